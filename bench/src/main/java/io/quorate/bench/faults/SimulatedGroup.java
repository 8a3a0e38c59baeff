// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.bench.faults;

import io.quorate.api.SessionOptions;
import io.quorate.bench.compare.PriceList;
import io.quorate.bench.compare.RunFailedException;
import io.quorate.core.client.ClientOptions;
import io.quorate.sim.cluster.ClusterOptions;
import io.quorate.sim.cluster.SimBackend;
import io.quorate.sim.cluster.SimCluster;
import io.quorate.sim.cluster.SimNode;
import io.quorate.sim.fault.Fault;
import io.quorate.sim.fault.FaultInjector;
import io.quorate.sim.objectstore.StoreOptions;
import io.quorate.sim.trace.TraceLog;
import io.quorate.sim.workload.KvClient;
import io.quorate.sim.workload.KvWorkload;
import io.quorate.sim.workload.WorkloadOptions;
import io.quorate.sim.world.SimRandom;
import io.quorate.sim.world.World;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;

/**
 * A simulated group with one client that sends one command at a time. Both use their default
 * settings. An instance serves one measurement, and checks the simulator's invariants throughout.
 */
final class SimulatedGroup {
  private static final long MILLI = 1_000_000;

  /** Longer than the failure timeouts, so that a late election is not missed. */
  private static final long OBSERVED_NANOS = 3000 * MILLI;

  /** The mean pause between commands, which keeps the load below the PUT limit of S3. */
  private static final long PAUSE_NANOS = 100 * MILLI;

  private static final long EVENTS_MAX = 5_000_000;
  private static final int COUNTED_COMMANDS = 100;
  private static final int PADDING_BYTES = 200;

  /** Close to the latency of S3 Standard in the measured rounds. */
  private static final StoreOptions STORE = new StoreOptions(15 * MILLI, 15 * MILLI, 0, 0, 0, 1000);

  private final World world;
  private final SimRandom random;
  private final KvWorkload workload;
  private final SimCluster cluster;
  private final FaultInjector injector;
  private final KvClient client;
  private int commands;

  SimulatedGroup(SimBackend backend, int replicas, long seed, TraceLog trace) {
    world = new World(seed, EVENTS_MAX, trace);
    random = world.random("matrix");
    workload = new KvWorkload(world, WorkloadOptions.CALM.withClients(0));
    cluster =
        new SimCluster(
            world,
            ClusterOptions.calm(replicas).withStore(STORE),
            backend.ordinarily(),
            workload::stateMachine);
    workload.connect(cluster);
    injector = new FaultInjector(world, cluster, workload);
    cluster.start();
    client =
        new KvClient(
            1,
            cluster.client("c1", ClientOptions.DEFAULT),
            workload.ledger(),
            SessionOptions.DEFAULT);
  }

  /** Injects the fault, and returns the longest time that the client waited for a commit. */
  long longestWaitNanos(FaultScenario fault) {
    warmUp();
    fault.inject(this);
    world.after(fault.duration.toNanos(), injector::stop);
    long longest = runLoad(fault.stopsLeader() ? PAUSE_NANOS : OBSERVED_NANOS);
    workload.ledger().checkAll();
    check();
    return longest;
  }

  /** Counts the work for commands that are sent back to back, so that none shares a batch. */
  FaultMatrix.Counts countPerCommand() {
    warmUp();
    AtomicLong messages = new AtomicLong();
    AtomicLong bytes = new AtomicLong();
    cluster
        .network()
        .intercept((from, to, frame) -> {
          messages.addAndGet(frame.messages().size());
          bytes.addAndGet(
              frame.messages().stream().mapToLong(message -> message.sizeBytes()).sum());
          return false;
        });
    SortedMap<String, Long> before = counters();
    for (int i = 0; i < COUNTED_COMMANDS; i++) {
      commit();
    }
    SortedMap<String, Long> counts = counters();
    counts.replaceAll((name, count) -> count - before.getOrDefault(name, 0L));
    return new FaultMatrix.Counts(
        perCommand(messages.get()),
        Math.round((double) bytes.get() / COUNTED_COMMANDS),
        perCommand(counts.getOrDefault("log_syncs", 0L)),
        perCommand(PriceList.writes(counts)));
  }

  /** Rounds to one decimal place. */
  private static double perCommand(long total) {
    return Math.round(10.0 * total / COUNTED_COMMANDS) / 10.0;
  }

  private SortedMap<String, Long> counters() {
    SortedMap<String, Long> sums = new TreeMap<>();
    for (SimNode node : nodes()) {
      Objects.requireNonNull(node.report())
          .counters()
          .forEach((name, count) -> sums.merge(name, count, Long::sum));
    }
    return sums;
  }

  private void warmUp() {
    commit();
    // Followers ignore a broken connection during their first failure timeout with a leader.
    world.runUntil(world.now() + (cluster.bucket() == null ? 500 : 2000) * MILLI);
    runLoad(200 * MILLI);
  }

  private long runLoad(long nanos) {
    long longest = 0;
    long end = world.now() + nanos;
    while (world.now() < end) {
      long start = world.now();
      commit();
      longest = Math.max(longest, world.now() - start);
      world.runUntil(world.now() + random.between(PAUSE_NANOS / 2, PAUSE_NANOS * 3 / 2));
    }
    return longest;
  }

  /** Sends a command, and runs the simulation until it is acknowledged. */
  void commit() {
    KvClient.Pending write = client.putLarge(1, ++commands, PADDING_BYTES);
    world.runUntil(write::isDone, world.now() + ClientOptions.DEFAULT.timeout().toNanos());
    check();
    if (!write.succeeded()) {
      throw new RunFailedException("a command was not committed: " + write);
    }
  }

  private void check() {
    String failure = world.failure();
    if (failure != null) {
      throw new RunFailedException(failure);
    }
  }

  /**
   * Injects a fault in the syntax of a scenario file. Store faults affect only users of a store.
   */
  void inject(String line) {
    Fault fault = Fault.parse("at " + world.now() / MILLI + "ms " + line);
    if (!fault.kind().needsStore() || cluster.bucket() != null) {
      injector.apply(fault);
    }
  }

  /**
   * Kills a process. Its kernel closes every connection, which each peer sees after the data that
   * was already sent. The {@code crash} fault is harsher: it leaves random peers unaware.
   */
  void kill(SimNode node) {
    node.crash();
    for (SimNode peer : nodes()) {
      if (peer.isUp()) {
        cluster
            .network()
            .carry(node.id().value(), peer.id().value(), 0, () -> peer.loseConnection(node.id()));
      }
    }
  }

  List<SimNode> nodes() {
    return cluster.nodes();
  }

  SimNode leader() {
    return Objects.requireNonNull(cluster.leader(), "there is no leader");
  }

  /** Picks a follower by the seed, because its position matters for the primary order of VSR. */
  SimNode randomFollower() {
    List<SimNode> followers = nodes().stream().filter(node -> !node.equals(leader())).toList();
    return followers.get(random.below(followers.size()));
  }
}
