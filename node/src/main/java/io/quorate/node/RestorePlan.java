// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.node;

import com.typesafe.config.Config;
import io.quorate.api.GroupId;
import io.quorate.api.NodeId;
import io.quorate.core.log.RecoveryStartPosition;
import io.quorate.core.log.SnapshotRef;
import io.quorate.core.port.Backend;
import io.quorate.core.port.LogStore.StorageFault;
import io.quorate.core.port.SmallFile;
import io.quorate.core.port.SnapshotStore;
import io.quorate.core.recovery.RestoredGroupState;
import io.quorate.node.backup.BackupManifest;
import io.quorate.node.backup.BackupProgress;
import io.quorate.node.backup.DamagedBackup;
import io.quorate.node.config.ConfigurationException;
import io.quorate.node.config.Endpoint;
import io.quorate.node.plugin.GroupSeed;
import io.quorate.node.plugin.SharedLog;
import io.quorate.node.plugin.StartException;
import io.quorate.node.plugin.StorageEngine;
import io.quorate.node.recovery.RecoveryTimestampGenerator;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A plan for restoring a backup as a new group. See {@link Backups#planRestore}.
 *
 * <p>The new group's log continues after the backup's last entry. Its indexes and epochs start
 * above a value derived from the time of the restore, so they never repeat those of the old group
 * or of an earlier recovery.
 */
public final class RestorePlan {
  private final StoredBackup backup;
  private final RestoredGroupState start;
  private final SortedMap<NodeId, QuorateConfig> localMembers;
  private final List<NodeId> remoteMembers;
  private final QuorateConfig group;
  private final Backend backend;
  private final StorageEngine storage;
  private final @Nullable SharedLog log;

  private RestorePlan(
      StoredBackup backup,
      long restore,
      SortedMap<NodeId, QuorateConfig> localMembers,
      List<NodeId> remoteMembers,
      QuorateConfig group) {
    this.backup = backup;
    BackupManifest manifest = backup.manifest();
    long floor =
        RecoveryStartPosition.floor(
            restore, manifest.taken().getEpochSecond(), manifest.epoch(), manifest.index());
    this.start = new RestoredGroupState(group.group(), restore, floor);
    this.localMembers = localMembers;
    this.remoteMembers = remoteMembers;
    this.group = group;
    ReplicaPlugins plugins = ReplicaPlugins.of(group);
    this.backend = plugins.backend();
    this.storage = plugins.storage();
    this.log = plugins.log();
  }

  static RestorePlan of(
      StoredBackup backup, Config config, Optional<NodeId> node, OptionalLong restore)
      throws IOException {
    long given = restore.orElse(0);
    if (given < 0 || given > RecoveryStartPosition.SECOND_MAX) {
      throw new ConfigurationException(
          "the restore number must be a Unix timestamp in seconds, was "
              + given
              + ". Pass the number that was printed when the first member was restored");
    }
    QuorateConfig group =
        node.isPresent()
            ? new ConfigReader(config).readNode(node.get())
            : new ConfigReader(config).readAnyNode();
    SortedMap<NodeId, QuorateConfig> localMembers = new TreeMap<>();
    List<NodeId> remoteMembers = new ArrayList<>();
    group
        .members()
        .forEach((member, address) -> {
          if (node.isPresent() ? member.equals(node.get()) : isLocal(address)) {
            localMembers.put(member, new ConfigReader(config).readNode(member));
          } else {
            remoteMembers.add(member);
          }
        });
    RestorePlan plan =
        new RestorePlan(
            backup,
            restore.orElseGet(RecoveryTimestampGenerator::nextSecond),
            localMembers,
            remoteMembers,
            group);
    var _ = plan.checkDestination();
    plan.requireGroupStopped();
    return plan;
  }

  /**
   * Fails if any member is running. Restored replicas accept only each other, and would disrupt the
   * running group.
   */
  private void requireGroupStopped() {
    NodeId running = PeerProbe.findRunningMember(group);
    if (running != null) {
      throw new StartException(
          running
              + " of group "
              + group()
              + " is running, but a restore creates a new group. Stop all members first, or use"
              + " another group name and other addresses. To recover a single replica, run"
              + " 'quorate recover --lost-disk'");
    }
  }

  private static boolean isLocal(Endpoint address) {
    try {
      for (InetAddress each : InetAddress.getAllByName(address.host())) {
        if (each.isLoopbackAddress()
            || each.isAnyLocalAddress()
            || NetworkInterface.getByInetAddress(each) != null) {
          return true;
        }
      }
      return false;
    } catch (IOException e) {
      return false; // A host name that does not resolve is not local.
    }
  }

  /**
   * Fails if the destination contains anything but an unused restore of the same backup. That
   * restore is replaced instead of continued, because other members may have used its number.
   *
   * @return the data directories that contain an unused restore
   */
  private List<Path> checkDestination() throws IOException {
    SharedLog shared = log;
    if (shared != null) {
      String occupant = shared.occupant(group());
      if (!occupant.isEmpty() && !shared.isUnusedRestore(group(), readDraft())) {
        throw new StartException(occupant);
      }
    } else if (localMembers.isEmpty()) {
      throw new ConfigurationException(
          "none of the members "
              + remoteMembers
              + " has a local address. Pass --node to select the member to restore");
    }
    List<Path> replaced = new ArrayList<>();
    for (QuorateConfig config : localMembers.values()) {
      List<String> found = storage.filesOfReplica(config.dataDirectory());
      if (!found.isEmpty() && shared == null && isUnusedRestore(config)) {
        replaced.add(config.dataDirectory());
      } else if (!found.isEmpty()) {
        throw new StartException(
            config.dataDirectory()
                + " already contains replica files ("
                + String.join(", ", found)
                + "). Move them aside, or use a different data directory or group name");
      }
    }
    return replaced;
  }

  private boolean isUnusedRestore(QuorateConfig config) throws IOException {
    Path directory = config.dataDirectory();
    try {
      if (!backend.name().equals(storage.storedBackend(directory))) {
        return false;
      }
      try (StorageEngine.Opened files =
          storage.open(directory, group(), config.node(), backend.name())) {
        return RestoredGroupState.isUnused(readDraft(), backend, files.log(), files.snapshots());
      }
    } catch (StartException | StorageFault | Backend.CannotRecover e) {
      return false; // The directory is in use, is damaged, or belongs to another replica.
    }
  }

  private SnapshotRef readDraft() throws IOException {
    return start.draft(backup.header());
  }

  /** Returns the manifest of the backup. */
  public BackupManifest manifest() {
    return backup.manifest();
  }

  /** Returns the id of the new group. */
  public GroupId group() {
    return group.group();
  }

  /** Returns the backend of the new group. */
  public String backend() {
    return backend.name();
  }

  /**
   * Returns the number that identifies this restore. It must be the same for all members of the new
   * group.
   */
  public long restore() {
    return start.restore();
  }

  /** Returns the exclusive lower bound of the new group's epochs. */
  public long epoch() {
    return start.floor();
  }

  /** Returns the exclusive lower bound of the new group's command indexes. */
  public long index() {
    return start.floor();
  }

  /** Returns the data directory of each member restored here, or empty if the log is shared. */
  public Map<NodeId, String> folders() {
    SortedMap<NodeId, String> directories = new TreeMap<>();
    if (log == null) {
      localMembers.forEach(
          (node, config) -> directories.put(node, config.dataDirectory().toString()));
    }
    return directories;
  }

  /** Returns the members that must be restored on other machines, or empty if the log is shared. */
  public List<NodeId> elsewhere() {
    return log == null ? List.copyOf(remoteMembers) : List.of();
  }

  /**
   * Restores the shared log, or the members on this machine. If the restore is interrupted, plan
   * and run it again before starting any replica. This call blocks.
   *
   * @throws DamagedBackup if the backup is corrupt
   * @throws StartException if the destination is occupied or cannot be used
   */
  public void carryOut(BackupProgress progress) throws IOException {
    try {
      GroupSeed seed = new GroupSeed(readDraft(), epoch(), out -> copy(out, progress));
      RecoveryTimestampGenerator.await(start.restore());
      SharedLog shared = log;
      if (shared != null) {
        shared.found(group(), List.copyOf(group.members().keySet()), seed);
      } else {
        byte[] hardState = backend.afterRestore(seed.snapshot().base(), seed.epoch());
        List<Path> replaced = checkDestination();
        if (!replaced.isEmpty()) {
          // Verify the backup before discarding what may be its only intact copy.
          copy(OutputStream.nullOutputStream(), BackupProgress.NONE);
          replaced.forEach(storage::discard);
        }
        stage(new TreeMap<>(), staged -> write(staged, seed, hardState));
      }
    } catch (UncheckedIOException e) {
      throw e.getCause();
    } catch (Backend.CannotRecover e) {
      throw new ConfigurationException(String.valueOf(e.getMessage()));
    }
  }

  private void copy(OutputStream out, BackupProgress progress) throws IOException {
    var _ =
        backup.read(
            progress,
            content -> {
              start.copy(content, out);
              return true;
            });
  }

  /**
   * Marks all directories as incomplete, runs the writer, and then completes them. After a failed
   * write, no member can therefore start as an empty replica.
   */
  private void stage(
      Map<NodeId, StorageEngine.Opened> staged,
      Consumer<Map<NodeId, StorageEngine.Opened>> writer) {
    if (staged.size() == localMembers.size()) {
      writer.accept(staged);
      return;
    }
    QuorateConfig config = List.copyOf(localMembers.values()).get(staged.size());
    storage.replaceLost(
        config.dataDirectory(),
        config.group(),
        config.node(),
        backend.name(),
        files -> {
          staged.put(config.node(), files);
          stage(staged, writer);
        });
  }

  private void write(Map<NodeId, StorageEngine.Opened> staged, GroupSeed seed, byte[] hardState) {
    SnapshotStore.Content state = seed.state();
    for (Map.Entry<NodeId, StorageEngine.Opened> member : staged.entrySet()) {
      StorageEngine.Opened files = member.getValue();
      SnapshotRef saved = files.snapshots().save(seed.snapshot(), state);
      files.log().initialize(hardState, saved.base());
      SmallFile record = files.members();
      if (record != null) {
        start.writeMembers(record, List.copyOf(group.members().keySet()), manifest().sha256());
      }
      // Copy the local snapshot instead of downloading the backup again.
      state = out -> files.snapshots().copy(saved, out);
    }
  }
}
