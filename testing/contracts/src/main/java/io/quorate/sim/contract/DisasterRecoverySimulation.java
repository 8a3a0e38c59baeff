// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.contract;

import io.quorate.api.NodeId;
import io.quorate.core.identity.Membership;
import io.quorate.core.log.Entry;
import io.quorate.core.log.RecoveryStartPosition;
import io.quorate.core.log.SnapshotRef;
import io.quorate.core.port.Backend;
import io.quorate.core.port.LogStore;
import io.quorate.core.port.SnapshotStore;
import io.quorate.core.recovery.ForcedRecovery;
import io.quorate.core.recovery.RestoredGroupState;
import io.quorate.core.snapshot.SnapshotInput;
import io.quorate.sim.clock.SimClock;
import io.quorate.sim.cluster.ClusterOptions;
import io.quorate.sim.cluster.SimBackend;
import io.quorate.sim.cluster.SimCluster;
import io.quorate.sim.cluster.SimNode;
import io.quorate.sim.disk.SimDisk;
import io.quorate.sim.disk.SimLogStore;
import io.quorate.sim.disk.SimSnapshotStore;
import io.quorate.sim.trace.TraceLog;
import io.quorate.sim.world.CrashSwitch;
import io.quorate.sim.world.SimRandom;
import io.quorate.sim.world.World;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Simulates a random sequence of disasters and recoveries. A group runs, is backed up, and is lost.
 * Seconds or decades later, it is recovered from any earlier backup or from one surviving replica,
 * and the cycle repeats. The clients run throughout.
 *
 * <p>Recovery uses {@code io.quorate.core.recovery}, as the command line does. Each group has its
 * own oracle.
 */
public final class DisasterRecoverySimulation {
  private static final int DISASTERS = 4;
  private static final long SECOND = 1_000_000_000;
  private static final long YEARS_30 = 30 * 365 * 86_400L;

  /** Writes a restored group into its object store, for backends that keep their log there. */
  public interface BucketRestore {
    /** Creates the group in {@code group.bucket()}, with epochs above {@code epoch}. */
    void restore(SimCluster group, SnapshotRef draft, long epoch, SnapshotStore.Content state)
        throws IOException;
  }

  private interface Steps {
    void run() throws IOException, Backend.CannotRecover;
  }

  /** A backed-up snapshot, its manifest, and the information needed to verify a restore. */
  private static final class Backup {
    final SnapshotRef snapshot;
    final byte[] content;
    final long takenSecond;
    final long epoch;
    final SimCluster group;
    final NavigableMap<Long, String> acknowledgedWrites;

    Backup(DisasterRecoverySimulation of, SnapshotRef snapshot, byte[] content, long epoch) {
      this.snapshot = snapshot;
      this.content = content;
      this.epoch = Math.max(epoch, snapshot.epoch());
      takenSecond = of.wallSecond();
      group = of.group;
      acknowledgedWrites = of.clients.acknowledgedWritesUpTo(snapshot.lastIndex());
    }
  }

  private final World world;
  private final SimRandom random;
  private final SimBackend backend;
  private final @Nullable BucketRestore bucketRestore;
  private final DisasterRecoveryClients clients;
  private final List<Backup> backups = new ArrayList<>();
  private SimCluster group;

  /**
   * The total time by which the wall clocks were advanced. Simulating years of virtual time would
   * take too long.
   */
  private long skippedSeconds;

  private DisasterRecoverySimulation(
      SimBackend backend, @Nullable BucketRestore bucketRestore, long seed) {
    this.backend = backend;
    this.bucketRestore = bucketRestore;
    world = new World(seed, 5_000_000, new TraceLog(false));
    random = world.random("disasters");
    group = newGroup(3);
    group.start();
    clients = new DisasterRecoveryClients(world, () -> group);
  }

  /**
   * Runs the simulation for a seed.
   *
   * @param bucketRestore null for a backend that keeps its log on the replicas' disks
   * @return the finished simulation, whose {@link World#failure} is null if it passed
   */
  public static World run(SimBackend backend, @Nullable BucketRestore bucketRestore, long seed) {
    DisasterRecoverySimulation history =
        new DisasterRecoverySimulation(backend, bucketRestore, seed);
    return history.execute(history::randomDisasters);
  }

  /**
   * Forces a recovery from a deposed leader whose log opens sessions at indexes that the majority
   * has used for other commands. Random disasters rarely produce such a log.
   *
   * @return the finished simulation, whose {@link World#failure} is null if it passed
   */
  public static World runFromDeposedLeader(SimBackend backend, long seed) {
    DisasterRecoverySimulation history = new DisasterRecoverySimulation(backend, null, seed);
    return history.execute(history::recoverFromDeposedLeader);
  }

  private World execute(Steps steps) {
    try {
      steps.run();
    } catch (GroupFaultInjector.SimulationFailedException e) {
      world.fail(String.valueOf(e.getMessage()));
    } catch (Backend.CannotRecover e) {
      world.fail("the recovery was rejected: " + e.getMessage());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return world;
  }

  private void randomDisasters() throws IOException, Backend.CannotRecover {
    runWorkload();
    for (int i = 0; i < DISASTERS; i++) {
      loseAndRecover();
      runWorkload();
    }
  }

  private void recoverFromDeposedLeader() throws IOException, Backend.CannotRecover {
    GroupFaultInjector driver = new GroupFaultInjector(group, random);
    driver.runUntil(clients::allServed, "the group serves all clients");
    SimNode survivor = driver.awaitLeader();
    driver.isolateWithClient(survivor);
    clients.openSessions(10);
    driver.run(3 * SECOND);
    group.nodes().forEach(SimNode::crash);
    driver.run(SECOND);
    forceRecovery(survivor, wallSecond());
    GroupFaultInjector recovered = new GroupFaultInjector(group, random);
    recovered.run(3 * SECOND); // Let the client retry its requests.
    recovered.runUntil(clients::allServed, "the recovered group serves all clients");
    checkState(recovered);
  }

  private SimCluster newGroup(int nodes) {
    SimCluster cluster =
        new SimCluster(
            world, ClusterOptions.calm(nodes), backend, node -> new ContractTestStateMachine());
    cluster.expectChanges();
    cluster.stepClocks(skippedSeconds * SECOND);
    return cluster;
  }

  private void runWorkload() throws IOException {
    GroupFaultInjector driver = new GroupFaultInjector(group, random);
    driver.runUntil(
        clients::allServed, "the group serves all clients, and the watch has caught up");
    backUp(driver);
    for (int steps = random.below(4); steps > 0; steps--) {
      driver.step();
      if (random.chance(0.3)) {
        backUp(driver);
      }
    }
    checkState(driver);
  }

  private void checkState(GroupFaultInjector driver) {
    CompletableFuture<?> read = clients.checkState();
    driver.runUntil(() -> read.isDone() && !read.isCompletedExceptionally(), "the state is read");
  }

  private void backUp(GroupFaultInjector driver) throws IOException {
    SimNode node = driver.snapshotLeader();
    SnapshotStore snapshots = snapshotsOf(node.disk());
    SnapshotRef newest = snapshots.list().getLast();
    try (InputStream in = snapshots.open(newest)) {
      long epoch = Objects.requireNonNull(node.status()).epoch();
      backups.add(new Backup(this, newest, in.readAllBytes(), epoch));
    }
  }

  private void loseAndRecover() throws IOException, Backend.CannotRecover {
    GroupFaultInjector driver = new GroupFaultInjector(group, random);
    boolean force = bucketRestore == null && driver.voters().size() > 1 && random.chance(0.6);
    SimNode survivor = group.node(random.pick(driver.voters()));
    if (force) {
      survivor = random.chance(0.5) ? driver.awaitLeader() : survivor;
      if (random.chance(0.7)) {
        driver.isolateWithClient(survivor);
        if (random.chance(0.5)) {
          clients.renewSessions();
        }
        driver.run(random.between(SECOND / 10, 2 * SECOND));
      }
    }
    group.nodes().forEach(SimNode::crash);
    driver.run(SECOND / 10); // Let in-flight responses arrive.
    skippedSeconds += random.chance(0.5) ? 0 : random.logBetween(1, YEARS_30);
    long second = wallSecond() + 1;
    driver.runUntil(() -> wallSecond() >= second, "the wall clock reaches the recovery time");
    if (force) {
      forceRecovery(survivor, operatorClockSeconds(second, true));
    } else {
      Backup backup = random.pick(backups);
      restore(backup, operatorClockSeconds(second, backup.group.equals(group)));
    }
  }

  /**
   * Returns the time on the operator's clock, which is sometimes far behind. After a recovery with
   * a wrong clock, new indexes are only guaranteed to exceed those of the group being recovered.
   * This method therefore discards the existing backups whenever it returns a wrong time.
   */
  private long operatorClockSeconds(long second, boolean ofLastGroup) {
    if (!ofLastGroup || !random.chance(0.2)) {
      return second;
    }
    world.coverage().hit("disaster.clock behind");
    backups.clear();
    return SimClock.EPOCH_WALL_NANOS / SECOND - random.logBetween(600, YEARS_30);
  }

  private void restore(Backup backup, long second) throws IOException, Backend.CannotRecover {
    world.coverage().hit(backup.group.equals(group) ? "disaster.restore" : "disaster.older backup");
    SnapshotRef old = backup.snapshot;
    long floor =
        RecoveryStartPosition.floor(second, backup.takenSecond, backup.epoch, old.lastIndex());
    SimCluster next = newGroup(random.chance(0.2) ? 1 : 3);
    RestoredGroupState start = new RestoredGroupState(next.group(), second, floor);
    SnapshotRef draft =
        start.draft(new SnapshotInput(new ByteArrayInputStream(backup.content)).header());
    SnapshotStore.Content state = out -> start.copy(new ByteArrayInputStream(backup.content), out);
    if (bucketRestore != null) {
      bucketRestore.restore(next, draft, floor, state);
    } else {
      byte[] hardState = next.backend().afterRestore(draft.base(), floor);
      for (SimNode node : next.nodes()) {
        SimDisk disk = node.disk();
        logOf(disk).initialize(hardState, snapshotsOf(disk).save(draft, state).base());
        start.writeMembers(disk.members(), next.members(), old.sha256());
      }
    }
    next.oracle().inherit(committedEntries(backup.group, old.slot()), floor);
    replaceGroup(next, backup.acknowledgedWrites, floor);
  }

  private void forceRecovery(SimNode survivor, long second) throws Backend.CannotRecover {
    world.coverage().hit("disaster.force");
    NodeId self = survivor.id();
    SimCluster next = newGroup(group.members().size());
    group.machines().forEach(next::join);
    next.nodes().stream().filter(node -> !node.id().equals(self)).forEach(SimNode::retire);
    next.node(self).crash();
    SimDisk disk = next.node(self).disk();
    disk.putBack(survivor.disk().copy());
    Membership members = Membership.read(disk.members(), self, group.members(), 0);
    ForcedRecovery start =
        ForcedRecovery.plan(
            next.backend(), self, members, logOf(disk), snapshotsOf(disk), second, seal -> true);
    start.execute(random.nextLong() | 1);
    List<Entry> log = committedEntries(group, disk.base().slot());
    for (long slot = log.size() + 1L; slot <= disk.lastSlot(); slot++) {
      log.add(Objects.requireNonNull(disk.entry(slot)));
    }
    next.oracle().inherit(log, log.getLast().lastIndex());
    replaceGroup(next, clients.acknowledgedWritesUpTo(lastCommittedIndex(log)), start.floor());
  }

  /**
   * Returns the last index at which a survivor's log matches the committed log of the lost group.
   */
  private long lastCommittedIndex(List<Entry> log) {
    long index = 0;
    for (Entry entry : log) {
      Entry committed = group.oracle().entry(entry.slot());
      if (committed != null && committed.hash().equals(entry.hash())) {
        index = entry.lastIndex();
      }
    }
    return index;
  }

  private void replaceGroup(
      SimCluster next, NavigableMap<Long, String> acknowledgedWrites, long floor) {
    clients.onGroupRecovered(group, acknowledgedWrites, floor);
    group = next;
    next.start();
  }

  private static List<Entry> committedEntries(SimCluster of, long throughSlot) {
    List<Entry> log = new ArrayList<>();
    for (long slot = 1; slot <= throughSlot; slot++) {
      log.add(Objects.requireNonNull(of.oracle().entry(slot)));
    }
    return log;
  }

  private long wallSecond() {
    return (SimClock.EPOCH_WALL_NANOS + world.now()) / SECOND + skippedSeconds;
  }

  private LogStore logOf(SimDisk disk) {
    return new SimLogStore(disk, new CrashSwitch(), random, (write, discarded) -> {});
  }

  private static SnapshotStore snapshotsOf(SimDisk disk) {
    return new SimSnapshotStore(disk, new CrashSwitch());
  }
}
