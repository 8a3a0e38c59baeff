// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.node;

import io.quorate.core.check.InvariantViolation;
import io.quorate.core.group.BackendSpec;
import io.quorate.core.group.GroupHistory;
import io.quorate.core.group.GroupIdentity;
import io.quorate.core.group.LogSeal;
import io.quorate.core.group.peers.Tombstone;
import io.quorate.core.lifecycle.StartupProbe;
import io.quorate.core.log.SnapshotRef;
import io.quorate.core.port.LogStore;
import io.quorate.core.port.LogStore.StorageFault;
import io.quorate.core.port.RemoteLogManager;
import io.quorate.core.port.RemoteLogManager.LogState;
import io.quorate.core.port.SmallFile;
import io.quorate.core.recovery.ForcedRecovery;
import io.quorate.core.runtime.switching.BackendMetadata;
import io.quorate.node.config.ConfigurationException;
import io.quorate.node.plugin.StartException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Deletes the files of a stopped replica and the objects of its log, and leaves a {@link
 * Tombstone}.
 */
record ReplicaEraser(QuorateConfig config, ReplicaPlugins plugins) {
  /** One log in an object store. A later group at the same location has another id. */
  private record StoredLog(RemoteLogManager location, UUID id) {}

  /**
   * The group to which a directory belongs. With an object store, the directory has no group id.
   *
   * @param hasLog whether it has read a log in an object store
   * @param isLogLive whether that log still exists
   */
  record Owner(GroupHistory history, boolean hasLog, boolean isLogLive) {}

  SmallFile tombstoneFile() {
    SmallFile file = plugins.storage().tombstoneFile(config.dataDirectory());
    if (file == null) {
      throw new IllegalArgumentException("this storage engine does not support destroying a group");
    }
    return file;
  }

  Owner findOwner() throws IOException {
    try (StoppedReplica replica = StoppedReplica.open(config, plugins)) {
      GroupHistory history = replica.membership().history();
      requireOwnTarget(pendingSeal(replica));
      StoredLog log = currentLog(replica);
      if (log == null) {
        return new Owner(history, false, false);
      }
      requireOwnStore(replica);
      LogState state = log.location.state();
      if (state == null) {
        throw refusal("the object store has no log of the group. Check the bucket and prefix");
      }
      if (!state.id().equals(log.id)) {
        return new Owner(history, true, false);
      }
      return new Owner(
          history.id().isKnown() ? history : GroupHistory.of(state.retiredBy()),
          true,
          !state.retired());
    }
  }

  /** The copy of a switched directory still names the bucket of its original. */
  private void requireOwnStore(StoppedReplica replica) throws IOException {
    if (new PeerProbe(config, plugins).locate(replica.stored().spec())
        != StartupProbe.Location.SAME) {
      throw otherStore(replica.stored().spec(), "Set quorate.backend and these settings");
    }
  }

  /** During a switch, the file still has the old backend, so only its settings are compared. */
  private void requireOwnTarget(@Nullable LogSeal seal) throws IOException {
    RemoteLogManager target = seal == null ? null : locate(seal.successor());
    if (seal == null || target == null || locate(seal.predecessor()) != null) {
      return;
    }
    try {
      RemoteLogManager named =
          locate(new PeerProbe(config, plugins).settingsOf(seal.successor().name()));
      if (named != null && named.hasSameLocation(target)) {
        return;
      }
    } catch (StartException | ConfigurationException e) {
      // The file has no usable settings for that backend.
    }
    throw otherStore(seal.successor(), "Add these settings");
  }

  private static IOException otherStore(BackendSpec store, String fix) {
    return refusal(
        "the group was switched to an object store that the configuration does not name. %s, unless this directory is a copy: %s { %s }"
            .formatted(fix, store.name(), store.settings().trim().replace("\n", ", ")));
  }

  static IOException refusal(String problem) {
    return new IOException(
        "nothing was deleted, because "
            + problem
            + ". To delete only this replica, remove its data directory or call"
            + " QuorateHost.forceDelete");
  }

  /**
   * Deletes the files last, because a repeated call needs them to find the objects.
   *
   * @param applied the last seal that the replica applied before it stopped, if that is known
   */
  void erase(GroupIdentity group, @Nullable LogSeal applied) throws IOException {
    try (StoppedReplica replica = StoppedReplica.open(config, plugins)) {
      SmallFile file = tombstoneFile();
      file.replace(Tombstone.read(file).with(group, replica.membership()).encode());
      LogSeal seal = isPending(applied, replica) ? applied : pendingSeal(replica);
      StoredLog next = seal == null ? null : logAt(seal.successor(), seal.id());
      if (next != null) {
        // A member that is down would otherwise complete the switch, and upload the state.
        next.location.preventCreation(next.id, group);
        next.location.destroy(next.id, group);
      }
      for (StoredLog log : allLogs(replica, group)) {
        log.location.destroy(log.id, group);
      }
    } catch (StorageFault e) {
      throw StoppedReplica.unusable(config, e);
    }
    plugins.storage().delete(config.dataDirectory(), config.group(), config.node());
  }

  private static boolean isPending(@Nullable LogSeal seal, StoppedReplica replica) {
    return LogSeal.generationOf(seal) > replica.stored().generation();
  }

  /** Returns the seal of an unfinished switch, which may be in the log but in no snapshot yet. */
  private @Nullable LogSeal pendingSeal(StoppedReplica replica) {
    LogSeal seal = DataDirectoryBackendInfo.newestSeal(replica.files());
    if (!isPending(seal, replica) && locate(replica.stored().spec()) == null) {
      List<SnapshotRef> snapshots = replica.files().snapshots().found();
      try {
        LogStore log = replica.files().log();
        seal =
            ForcedRecovery.findSeal(
                log, log.recover(snapshots.isEmpty() ? null : snapshots.getLast(), 1));
      } catch (StorageFault | LogStore.DamagedEntries | InvariantViolation e) {
        return null; // A damaged replica must be deletable too.
      }
    }
    return isPending(seal, replica) ? seal : null;
  }

  private List<StoredLog> allLogs(StoppedReplica replica, GroupIdentity group) {
    List<@Nullable StoredLog> logs = new ArrayList<>();
    logs.add(currentLog(replica));
    BackendMetadata last = replica.stored().record();
    if (last != null && !last.oldLogDeleted()) {
      logs.add(logAt(last.seal().predecessor(), last.seal().predecessorLog()));
    }

    if (last != null) {
      logs.add(retiredConfiguredLog(group, last.seal()));
    }
    return logs.stream().filter(Objects::nonNull).toList();
  }

  private @Nullable StoredLog currentLog(StoppedReplica replica) {
    BackendMetadata last = replica.stored().record();
    if (last != null) {
      return logAt(replica.stored().spec(), last.seal().id());
    }
    RemoteLogManager location = locate(replica.stored().spec());
    if (location == null) {
      return null;
    }
    byte[] hardState = replica.files().log().recover(null, 1).hardState();
    LogState seen = hardState == null ? null : location.lastSeen(hardState);
    return seen == null ? null : new StoredLog(location, seen.id());
  }

  /** Finds the tombstone of a switch, which would stop a new group that uses the same file. */
  private @Nullable StoredLog retiredConfiguredLog(GroupIdentity group, LogSeal seal) {
    RemoteLogManager location = plugins.remoteLog(config);
    try {
      LogState state = location == null ? null : location.state();
      return location != null
              && state != null
              && (state.id().equals(seal.predecessorLog())
                  || (group.isKnown() && group.equals(state.retiredBy())))
          ? new StoredLog(location, state.id())
          : null;
    } catch (IOException e) {
      return null; // The bucket may have been deleted since the group left it.
    }
  }

  private @Nullable StoredLog logAt(BackendSpec backend, @Nullable UUID id) {
    RemoteLogManager location = id == null ? null : locate(backend);
    return location == null || id == null ? null : new StoredLog(location, id);
  }

  private @Nullable RemoteLogManager locate(BackendSpec backend) {
    QuorateConfig effective = DataDirectoryBackendInfo.overlay(config, backend);
    return (effective.equals(config) ? plugins : plugins.afterSwitch(effective))
        .remoteLog(effective);
  }
}
