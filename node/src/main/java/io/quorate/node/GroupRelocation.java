// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.node;

import io.quorate.api.NodeId;
import io.quorate.core.group.GroupIdentity;
import io.quorate.core.identity.DirectoryTools;
import io.quorate.core.identity.Membership;
import io.quorate.core.port.LogStore.StorageFault;
import io.quorate.core.port.SmallFile;
import io.quorate.core.runtime.switching.BackendMetadata;
import io.quorate.node.client.NetworkConnector;
import io.quorate.node.plugin.StartException;
import java.util.SortedMap;
import java.util.TreeMap;

/** Records whether a directory at new addresses was moved or copied. See {@link QuorateStorage}. */
final class GroupRelocation {
  private GroupRelocation() {}

  /** Returns the id of the group to which the directory belongs afterwards. */
  static GroupIdentity declare(QuorateConfig config, boolean copy) {
    try (StoppedReplica replica = StoppedReplica.openExisting(config)) {
      if (ReplicaPlugins.backendOf(config, replica.backend()).needs().objects()) {
        throw new StartException(
            "the group's log is in an object store, so a move needs no declaration. For a copy,"
                + " restore a backup to another prefix");
      }
      Membership membership = replica.membership();
      SortedMap<NodeId, String> listed = new TreeMap<>(NetworkConnector.toText(config.members()));
      if (!membership.isNew() && !membership.isMovedBy(listed, false)) {
        throw new StartException(
            ("nothing was changed, because quorate.members lists a member at an address that %s has"
                 + " recorded. If you have already run this command, start the replica. Otherwise"
                 + " list all members at new addresses, or move a single member with 'quorate admin"
                 + " move'")
                .formatted(config.dataDirectory()));
      }
      if (copy) {
        declareCopy(replica, membership, listed);
      } else {
        DirectoryTools.declareMoved(membership, listed);
      }
      return membership.identity();
    } catch (StorageFault e) {
      throw StoppedReplica.unusable(config.dataDirectory(), e);
    }
  }

  private static void declareCopy(
      StoppedReplica replica, Membership membership, SortedMap<NodeId, String> listed) {
    if (!membership.identity().isKnown()) {
      throw new StartException(
          replica.config().dataDirectory()
              + " has no group id yet. Start the original group once, and copy it again");
    }
    BackendMetadata record = replica.lastSwitch();
    SmallFile file = replica.files().backendFile();
    if (record != null && file != null && !record.oldLogDeleted()) {
      file.replace(record.withoutOldLog().encode()); // That log belongs to the original.
    }
    DirectoryTools.declareCopy(membership, listed);
  }
}
