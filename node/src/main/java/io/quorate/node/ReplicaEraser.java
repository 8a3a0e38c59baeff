// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.node;

import io.quorate.core.apply.SealedLogRewriter;
import io.quorate.core.check.InvariantViolation;
import io.quorate.core.group.BackendSpec;
import io.quorate.core.group.GroupHistory;
import io.quorate.core.group.GroupIdentity;
import io.quorate.core.group.LogSeal;
import io.quorate.core.identity.Tombstone;
import io.quorate.core.lifecycle.StartupProbe;
import io.quorate.core.log.DurableState;
import io.quorate.core.log.SnapshotRef;
import io.quorate.core.port.LogStore;
import io.quorate.core.port.LogStore.StorageFault;
import io.quorate.core.port.RemoteLogManager;
import io.quorate.core.port.RemoteLogManager.LogState;
import io.quorate.core.port.SmallFile;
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
      StoredLog log = currentLog(replica);
      switches().requireOwn(pendingSeals(replica, log));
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
    if (new PeerProbe(config, plugins).locate(replica.backend()) != StartupProbe.Location.SAME) {
      throw PendingSwitches.otherStore(replica.backend(), "Set quorate.backend and these settings");
    }
  }

  static IOException refusal(String problem) {
    return new IOException(
        "nothing was deleted, because "
            + problem
            + ". To delete only this replica, remove its data directory or call"
            + " QuorateHost.forceDelete");
  }

  /** Returns true if an earlier call of {@link #erase} has left at most some files to delete. */
  boolean isPartlyErased() {
    return tombstoneFile().read() != null
        && plugins.storage().storedBackend(config.dataDirectory()) == null;
  }

  /** Deletes the files last, because a repeated call needs them to find the objects. */
  void erase(GroupIdentity group) throws IOException {
    if (!isPartlyErased()) {
      eraseObjects(group);
    }
    try {
      plugins.storage().delete(config.dataDirectory(), config.group(), config.node());
    } catch (StorageFault e) {
      throw new IOException(e.getMessage(), e);
    }
  }

  private void eraseObjects(GroupIdentity group) throws IOException {
    try (StoppedReplica replica = StoppedReplica.open(config, plugins)) {
      SmallFile file = tombstoneFile();
      file.replace(Tombstone.read(file).with(group).encode());
      StoredLog current = currentLog(replica);
      switches().destroyTargets(pendingSeals(replica, current), group);
      for (StoredLog log : allLogs(replica, current, group)) {
        log.location.destroy(log.id, group);
      }
    } catch (StorageFault e) {
      throw StoppedReplica.unusable(config.dataDirectory(), e);
    }
  }

  private PendingSwitches switches() {
    return new PendingSwitches(config, plugins);
  }

  /** Returns the seals of unfinished switches, which may be in the log but in no snapshot yet. */
  private List<LogSeal> pendingSeals(StoppedReplica replica, @Nullable StoredLog current)
      throws IOException {
    SnapshotRef newest = replica.files().snapshots().newestFound();
    LogSeal saved = LogSeal.of(newest);
    if (saved != null && saved.generation() > replica.generation()) {
      return List.of(saved);
    }
    if (plugins.remoteLog(config, replica.backend()) != null) {
      return current == null ? List.of() : current.location.findSeals(current.id);
    }
    try {
      LogStore log = replica.files().log();
      DurableState state = log.recover(newest, 1);
      LogSeal logged =
          state.supersedingSnapshot() == null ? new SealedLogRewriter(log, state).seal() : null;
      return logged == null ? List.of() : List.of(logged);
    } catch (StorageFault | LogStore.DamagedEntries | InvariantViolation e) {
      return List.of(); // Damaged entries must not prevent the deletion.
    }
  }

  private List<StoredLog> allLogs(
      StoppedReplica replica, @Nullable StoredLog current, GroupIdentity group) {
    List<@Nullable StoredLog> logs = new ArrayList<>();
    logs.add(current);
    BackendMetadata last = replica.lastSwitch();
    if (last != null && !last.oldLogDeleted()) {
      logs.add(logAt(last.seal().predecessor(), last.seal().predecessorLog()));
    }

    if (last != null) {
      logs.add(retiredConfiguredLog(group, last.seal()));
    }
    return logs.stream().filter(Objects::nonNull).toList();
  }

  private @Nullable StoredLog currentLog(StoppedReplica replica) {
    BackendMetadata last = replica.lastSwitch();
    if (last != null) {
      return logAt(replica.backend(), last.seal().id());
    }
    RemoteLogManager location = plugins.remoteLog(config, replica.backend());
    if (location == null) {
      return null;
    }
    byte[] hardState = replica.files().log().recover(null, 1).hardState();
    LogState seen = hardState == null ? null : location.lastSeen(hardState);
    return seen == null ? null : new StoredLog(location, seen.id());
  }

  /**
   * Finds the tombstone of a switch, which would stop a new group that uses the same file. The
   * backup of that switch is beside it.
   */
  private @Nullable StoredLog retiredConfiguredLog(GroupIdentity group, LogSeal seal) {
    try {
      RemoteLogManager location = plugins.remoteLog(config);
      if (location == null && config.document().config().hasPath("quorate.s3")) {
        location = plugins.remoteLog(config, BackendSpecs.of("s3", config.document().config()));
      }
      LogState state = location == null ? null : location.state();
      return location != null
              && state != null
              && (state.id().equals(seal.predecessorLog())
                  || (group.isKnown() && group.equals(state.retiredBy())))
          ? new StoredLog(location, state.id())
          : null;
    } catch (IOException | StartException | ConfigurationException e) {
      return null; // The bucket may have been deleted since the group left it.
    }
  }

  private @Nullable StoredLog logAt(BackendSpec backend, @Nullable UUID id) {
    RemoteLogManager location = id == null ? null : plugins.remoteLog(config, backend);
    return location == null || id == null ? null : new StoredLog(location, id);
  }
}
