// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.node;

import io.quorate.api.GroupId;
import io.quorate.api.NodeId;
import io.quorate.api.statemachine.StateMachine;
import io.quorate.core.apply.Applier;
import io.quorate.core.apply.CapturedSnapshot;
import io.quorate.core.apply.FatalApplyException;
import io.quorate.core.apply.RestoreFailedException;
import io.quorate.core.apply.SnapshotFailedException;
import io.quorate.core.check.InvariantViolation;
import io.quorate.core.group.GroupHistory;
import io.quorate.core.group.GroupIdentity;
import io.quorate.core.group.LogSeal;
import io.quorate.core.log.DurableState;
import io.quorate.core.log.SnapshotRef;
import io.quorate.core.port.Backend;
import io.quorate.core.port.LogStore.StorageFault;
import io.quorate.core.port.SnapshotStore;
import io.quorate.core.recovery.LogRemains;
import io.quorate.core.recovery.RebuildPlan;
import io.quorate.core.recovery.RestoredGroupState;
import io.quorate.core.session.SessionLimits;
import io.quorate.core.snapshot.SnapshotHeader;
import io.quorate.core.snapshot.SnapshotInput;
import io.quorate.core.snapshot.SnapshotMismatchException;
import io.quorate.node.backup.BackupProgress;
import io.quorate.node.config.ConfigurationException;
import io.quorate.node.config.Endpoint;
import io.quorate.node.plugin.GroupSeed;
import io.quorate.node.plugin.SharedLog;
import io.quorate.node.plugin.StartException;
import io.quorate.node.plugin.StorageEngine;
import io.quorate.node.recovery.RecoveryTimestampGenerator;
import io.quorate.node.replica.StateMachineNameFile;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Rebuilds a damaged shared log by restoring its best remaining state under another prefix. It
 * never writes to the damaged log. Call {@link #plan}, {@link #prepare} and {@link #execute} in
 * this order. All methods block, and the data directories stay locked until {@link #close}.
 *
 * @hidden
 */
public final class LogRebuilder implements AutoCloseable {
  private final QuorateConfig config;
  private final Backups backups;
  private final SharedLog destination;
  private final LogRemains.Reader log;
  private final LogRemains remains = new LogRemains();
  private final Map<Path, StorageEngine.Opened> directories = new LinkedHashMap<>();
  private final SortedSet<NodeId> unreadMembers = new TreeSet<>();

  /** A temporary file with the state after a replay. */
  private @Nullable FileChannel replayed;

  /** Opens the damaged log that the configuration describes. */
  public LogRebuilder(Path file, Map<String, String> overrides, String newPrefix)
      throws IOException {
    config = ConfigReader.readAnyNode(file, overrides);
    backups = Backups.configured(file, overrides);
    SharedLog damaged = QuorateStorage.sharedLog(config).orElse(null);
    if (!(damaged instanceof LogRemains.Provider provider)) {
      throw new ConfigurationException(
          "only a log in a bucket can be rebuilt, but the configured backend is "
              + config.backend()
              + ". If the group has switched to s3, update the configuration. Otherwise see"
              + " docs/operating/recovery.md");
    }
    Map<String, String> moved = new LinkedHashMap<>(overrides);
    moved.remove("quorate.s3.prefix");
    moved.put("s3.prefix", newPrefix);
    destination = QuorateStorage.requireSharedLog(ConfigReader.readAnyNode(file, moved));
    if (damaged
        .remoteLog(config.group())
        .orElseThrow()
        .hasSameLocation(destination.remoteLog(config.group()).orElseThrow())) {
      throw new ConfigurationException(
          "--to-prefix must differ from quorate.s3.prefix, because the damaged log is kept"
              + " unchanged");
    }
    log = provider.openRemains(config.group());
  }

  /**
   * Reads the bucket, the data directories on this machine and the given sources.
   *
   * @param groupId the group to rebuild, or unknown if all sources belong to one group
   */
  public RebuildPlan plan(List<Path> copies, List<String> backupNames, GroupIdentity groupId)
      throws IOException {
    requireStopped();
    StorageEngine storage = ReplicaPlugins.of(config).storage();
    for (Path directory : OfflineCommandReader.listDirectories(config, remains::addProblem)) {
      if (!storage.filesOfReplica(directory).isEmpty()) {
        addDirectory(storage, directory);
      }
    }
    for (Path directory : copies) {
      addDirectory(storage, directory);
    }
    for (String name : backupNames) {
      StoredBackup backup = backups.find(name);
      GroupId owner = backup.verify(BackupProgress.NONE).group();
      if (!owner.equals(config.group())) {
        throw new ConfigurationException(
            name
                + " belongs to group "
                + owner
                + ", not to "
                + config.group()
                + ". Use another backup");
      }
      remains.addSnapshot("backup " + name, backup::open);
    }
    log.scan(remains);
    try {
      return new RebuildPlan(remains, groupId);
    } catch (Backend.CannotRecover e) {
      throw new StartException(String.valueOf(e.getMessage()), e);
    }
  }

  private void requireStopped() throws IOException {
    unreadMembers.addAll(config.members().keySet());
    NodeId running = PeerProbe.findRunningMember(config);
    for (Map.Entry<NodeId, String> member : log.members().entrySet()) {
      unreadMembers.add(member.getKey());
      if (running == null
          && !member.getValue().isEmpty()
          && PeerProbe.isRunning(config, member.getKey(), Endpoint.parse(member.getValue()))) {
        running = member.getKey();
      }
    }
    if (running != null) {
      throw new StartException(
          running
              + " is running, and may hold the last copy of the state in memory. Unless it has"
              + " halted, stop the clients and run 'quorate admin backup'. Then stop all replicas");
    }
  }

  private void addDirectory(StorageEngine storage, Path given) throws IOException {
    Path directory = Files.exists(given) ? given.toRealPath() : given;
    if (directories.containsKey(directory)) {
      return;
    }
    NodeId node = storage.storedNode(directory);
    String backend = Objects.requireNonNullElse(storage.storedBackend(directory), config.backend());
    StorageEngine.Opened files = storage.open(directory, config.group(), node, backend);
    directories.put(directory, files);
    unreadMembers.remove(node);
    SnapshotRef newest = null;
    GroupHistory history = GroupHistory.UNKNOWN;
    for (SnapshotRef snapshot : files.snapshots().found()) {
      newest = snapshot;
      try {
        history =
            remains.addSnapshot(
                "a snapshot in " + directory, () -> files.snapshots().open(snapshot));
      } catch (IOException | StorageFault e) {
        remains.addProblem("cannot use " + snapshot + " in " + directory + ": " + e.getMessage());
      }
    }
    long slot = newest == null ? 0 : newest.slot();
    try {
      DurableState durable = files.log().recover(newest, 1);
      slot = Math.max(slot, durable.committed());
      byte[] hardState = durable.hardState();
      if (hardState != null && backend.equals(config.backend())) {
        remains.addCommit(log.commitOf(directory.toString(), hardState, durable.committed()));
      }
    } catch (StorageFault | InvariantViolation e) {
      remains.addProblem(
          "cannot read the last committed slot in " + directory + ": " + e.getMessage());
    }
    remains.addReplica(directory.toString(), slot, history);
  }

  /** Returns the configured or registered members whose data directories were not read. */
  public List<NodeId> unreadMembers() {
    return List.copyOf(unreadMembers);
  }

  /**
   * Computes the rebuilt state and checks the destination, without writing to the bucket.
   *
   * @param machine called only if the plan needs a replay
   */
  public void prepare(RebuildPlan plan, Supplier<StateMachine> machine) throws IOException {
    if (plan.needsReplay()) {
      replay(plan, machine.get());
    }
    SnapshotRef state = readHeader(plan).draft("");
    LogSeal seal = LogSeal.of(state);
    if (seal != null
        && (plan.isEndedBy(seal) || !seal.successor().name().equals(config.backend()))) {
      throw new StartException(
          "the best source shows that the group switched to another log ("
              + seal.successor().name()
              + "), which may have later writes. Start the replicas to complete the switch, or run"
              + " 'quorate admin restore'");
    }
    if (!destination.occupant(config.group()).isEmpty()
        && !destination.isUnusedRestore(config.group(), state)) {
      throw new StartException(
          "the new prefix already holds a log of group "
              + config.group()
              + ". If an earlier rebuild created it, continue to use it. Otherwise choose another"
              + " --to-prefix");
    }
  }

  private void replay(RebuildPlan plan, StateMachine machine) throws IOException {
    directories.forEach(
        (directory, files) -> StateMachineNameFile.verify(files, directory, machine.name()));
    Applier applier =
        new Applier(
            config.group(), machine, SessionLimits.DEFAULT, config.replica().stateMachine());
    applier.assumeRocksDigest(config.replica().rocksDigest());
    if (plan.earlierRestoreFloor() > 0) {
      try (InputStream in = plan.openSnapshot()) {
        saveState(out ->
            new RestoredGroupState(config.group(), 0, plan.earlierRestoreFloor()).copy(in, out));
      }
    }
    try {
      plan.replay(applier, machine.version(), () -> openState(plan), log);
    } catch (FatalApplyException | SnapshotMismatchException | RestoreFailedException e) {
      throw new StartException(
          "cannot apply the entries with "
              + machine.name()
              + ". Pass the replicas' state machine with"
              + " --machine and --jars. Cause: "
              + e.getMessage(),
          e);
    } catch (UncheckedIOException e) {
      throw e.getCause();
    }
    try (CapturedSnapshot state = applier.capture(/* mayPreventRollback= */ true)) {
      saveState(state);
    } catch (SnapshotFailedException e) {
      throw new IOException(e.getMessage(), e);
    }
  }

  private void saveState(SnapshotStore.Content state) throws IOException {
    try {
      if (replayed == null) {
        replayed =
            FileChannel.open(
                Files.createTempFile("quorate-rebuild", null),
                StandardOpenOption.READ,
                StandardOpenOption.WRITE,
                StandardOpenOption.DELETE_ON_CLOSE);
      }
      state.writeTo(Channels.newOutputStream(replayed.truncate(0)));
    } catch (IOException e) {
      throw new IOException(
          "cannot save the state in the temporary directory (java.io.tmpdir): " + e.getMessage(),
          e);
    }
  }

  private InputStream openState(RebuildPlan plan) throws IOException {
    if (replayed == null) {
      return plan.openSnapshot();
    }
    return new BufferedInputStream(Channels.newInputStream(replayed.position(0))) {
      @Override
      public void close() {} // Closing the channel would delete the file.
    };
  }

  private SnapshotHeader readHeader(RebuildPlan plan) throws IOException {
    try (InputStream in = openState(plan)) {
      return new SnapshotInput(in).header();
    }
  }

  /** Creates the new log, and returns the number above which its indexes and epochs start. */
  public long execute(RebuildPlan plan) throws IOException {
    long second = RecoveryTimestampGenerator.nextSecond();
    var start = new RestoredGroupState(config.group(), second, plan.floor(second));
    SnapshotRef draft = start.draft(readHeader(plan));
    RecoveryTimestampGenerator.await(second);
    try (InputStream in = openState(plan)) {
      destination.found(
          config.group(),
          List.copyOf(config.members().keySet()),
          new GroupSeed(draft, start.floor(), out -> start.copy(in, out)));
    }
    return start.floor();
  }

  @Override
  public void close() throws IOException {
    directories.values().forEach(StorageEngine.Opened::close);
    log.close();
    if (replayed != null) {
      replayed.close();
    }
  }
}
