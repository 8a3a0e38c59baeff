// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.recovery;

import io.quorate.api.NodeId;
import io.quorate.core.group.BackendSpec;
import io.quorate.core.group.Configuration;
import io.quorate.core.group.LogSeal;
import io.quorate.core.identity.DirectoryTools;
import io.quorate.core.identity.IdentityReport;
import io.quorate.core.identity.PeerSurvey;
import io.quorate.core.identity.Tombstone;
import io.quorate.core.lifecycle.StartupConfig;
import io.quorate.core.port.Backend;
import io.quorate.core.port.LogStore;
import io.quorate.core.port.SmallFile;
import io.quorate.core.runtime.switching.BackendMetadata;
import io.quorate.core.runtime.switching.BackendSwitchStatus;
import java.util.SortedMap;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Prepares an empty directory to take the place of a member's lost disk. It gets the group id, and
 * the id of the directory that it replaces. The leader records it only in place of that one.
 */
public final class LostDiskRecovery {
  private final NodeId self;
  private final IdentityReport group;
  private final Backend backend;
  private final @Nullable BackendMetadata switched;
  private final byte[] hardState;

  /** Thrown if the members cannot identify the group now. The recovery can be planned again. */
  public static final class GroupUnavailable extends Exception {
    private static final long serialVersionUID = 1;

    GroupUnavailable(String message) {
      super(message);
    }
  }

  /**
   * Plans the recovery without writing anything.
   *
   * @param listed the addresses in the configuration file
   * @param statuses the responses from those addresses, by the name that was expected there
   * @param backends creates the backend of the configuration file, or the one that a peer reports
   * @throws Backend.CannotRecover if the replica is no member, or the backend cannot recover a disk
   *     in a group of this size
   */
  public LostDiskRecovery(
      StartupConfig config,
      SortedMap<NodeId, String> listed,
      SortedMap<NodeId, BackendSwitchStatus> statuses,
      Function<BackendSpec, Backend> backends)
      throws Backend.CannotRecover, GroupUnavailable {
    self = config.self();
    PeerSurvey survey = BackendSwitchStatus.survey(config, listed, statuses, Tombstone.NONE);
    IdentityReport found = survey.findGroup(/* needsLeader= */ true);
    if (found == null) {
      if (statuses.isEmpty()) {
        var _ = backends.apply(config.backend()).afterLostDisk(config.members().size());
      }
      throw new GroupUnavailable(
          "cannot ask the group to replace the disk: " + survey.describeDoubt());
    }
    group = found;
    BackendSwitchStatus peer =
        statuses.values().stream()
            .filter(each -> each.report().equals(found))
            .findAny()
            .orElseThrow();
    backend = backends.apply(peer.backend());
    switched = peer.seal() == null ? null : recordOf(peer);
    Configuration members = found.roster().members();
    hardState = backend.afterLostDisk(members.voters().size());
    if (!members.has(self)) {
      throw new Backend.CannotRecover(
          ("%s is not a member of group %s (members: %s). Start it with --join, and run 'quorate"
                  + " admin add'")
              .formatted(self, found.history().id(), members));
    }
  }

  private static BackendMetadata recordOf(BackendSwitchStatus peer) throws GroupUnavailable {
    LogSeal seal = peer.seal();
    if (seal == null
        || seal.generation() != peer.generation()
        || peer.members().voters().isEmpty()) {
      throw new GroupUnavailable(
          "the group is switching its backend. Wait for the switch to complete, and try again");
    }
    return new BackendMetadata(seal, peer.backend(), null, seal.predecessorLog() == null);
  }

  /** Returns the backend for which the directory is prepared. */
  public Backend backend() {
    return backend;
  }

  /** Returns true if the directory is prepared for a backend that the group has switched to. */
  public boolean followsSwitch() {
    return switched != null;
  }

  /**
   * Writes the directory. A file is null if the storage engine has none.
   *
   * @param withLog passes the backend's empty log to its argument
   */
  public void execute(
      @Nullable SmallFile members,
      @Nullable SmallFile backendFile,
      Consumer<Consumer<LogStore>> withLog) {
    if (members != null) {
      DirectoryTools.replaceLostDisk(members, self, group);
    }
    if (switched != null && backendFile != null) {
      backendFile.replace(switched.encode());
    }
    withLog.accept(log -> log.initialize(hardState, null));
  }
}
