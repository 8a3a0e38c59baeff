// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.bench.compare;

import io.quorate.core.port.ReplicaReport;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;

/**
 * A real replica group on free local ports, with a temporary data directory and a network client.
 */
final class LocalReplicaCluster implements ClusterUnderTest {
  private static final long TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(30);

  /**
   * The startup timeout. It is long because class loading is slow when three JVMs start at once on
   * a busy machine.
   */
  private static final long START_NANOS = TimeUnit.SECONDS.toNanos(120);

  private static final String PUT_BURST = "quorate.s3.put-burst";

  /** The default burst allowance would outlast a round. This one only absorbs slow requests. */
  private static final String SUSTAINED_BURST = "4";

  private final ClusterResources resources;
  private final ClusterUnderTestConfig setup;
  private final Contender contender;
  private final ConditionPoller poller;

  /** The running replicas by member number, counting from 1. */
  private final SortedMap<Integer, Replica> replicas = new ConcurrentSkipListMap<>();

  private final LoadClient target;

  /** The shutdown futures of the aborted replicas. */
  private final List<CompletableFuture<Void>> shutdowns = new CopyOnWriteArrayList<>();

  /** The CPU time of the aborted replicas. */
  private long killedCpuNanos;

  private final SortedMap<String, Long> killedCounters = new TreeMap<>();
  private int faultTarget;

  private LocalReplicaCluster(
      ClusterResources resources, ClusterUnderTestConfig setup, Contender contender, Path logs) {
    this.resources = resources;
    this.setup = setup;
    this.contender = contender;
    this.poller = new ConditionPoller(setup.contender(), this::check, System::nanoTime);
    try {
      for (int node = 1; node <= setup.ports().size(); node++) {
        replicas.put(
            node,
            isInProcess() || contender.isExternalProgram()
                ? contender.start(setup, node)
                : ProcessReplica.start(setup, node, logs));
      }
      // Wait for the replicas to start before connecting the client. Otherwise the client would
      // fall back to a replica's proxy address, and an injected partition would disconnect it too.
      for (Replica replica : replicas.values()) {
        if (setup.isProxied() && replica instanceof ProcessReplica process) {
          process.awaitStart();
        }
      }
      target = contender.connect(setup);
    } catch (RuntimeException e) {
      stopReplicas();
      throw e;
    }
  }

  /** Starts the replicas without waiting for a leader. */
  static ClusterUnderTest start(String name, CompareOptions options) {
    try {
      Contender contender = ContenderRegistry.named(name, options.mode());
      boolean usesBucket = ContenderRegistry.usesBucket(name);
      CompareOptions.Builder sustained = options.toBuilder();
      if (usesBucket && options.ratePerSecond() == 0) {
        sustained.settings.put(
            PUT_BURST, options.qualifiedSettings().getOrDefault(PUT_BURST, SUSTAINED_BURST));
      }
      ClusterResources resources = new ClusterResources(sustained.build());
      try {
        return new LocalReplicaCluster(
            resources,
            resources.allocate(name, contender.extraPorts(), usesBucket),
            contender,
            options.report().resolve("replicas"));
      } catch (IOException | RuntimeException e) {
        resources.close();
        throw e;
      }
    } catch (IOException e) {
      throw new RunFailedException("cannot set up the " + name + " group: " + e, e);
    }
  }

  @Override
  public LoadClient target() {
    return target;
  }

  @Override
  public ContenderDescription describe() {
    return contender.describe(setup);
  }

  @Override
  public WorkloadDriver driver(CompareOptions options) {

    return switch (setup.contender()) {
      case ContenderRegistry.ECHO -> new EchoWorkloadDriver(options);
      case ContenderRegistry.ETCD -> new IncrementDriver(options);
      default -> ClusterUnderTest.super.driver(options);
    };
  }

  @Override
  public boolean isInProcess() {
    return setup.mode().layout() == BenchmarkRunConfig.Layout.LOCAL;
  }

  @Override
  public long compileMillis() {
    return replicas.values().stream().mapToLong(Replica::compileMillis).sum();
  }

  @Override
  public List<Long> processes() {
    return replicas.values().stream().map(Replica::processId).distinct().toList();
  }

  @Override
  public void setWaiting(boolean waiting) {
    if (contender.setWaiting(waiting)) {
      for (Replica replica : replicas.values()) {
        if (replica instanceof ProcessReplica process) {
          process.setWaiting(waiting);
        }
      }
    }
  }

  @Override
  public synchronized long cpuNanos() {
    return killedCpuNanos + replicas.values().stream().mapToLong(Replica::cpuNanos).sum();
  }

  @Override
  public void check() {
    replicas.values().forEach(Replica::check);
  }

  @Override
  public String awaitLeader() {
    poller.await("no replica became leader", START_NANOS, () -> leader() != 0);

    poller.await("the leader did not accept requests", START_NANOS, this::isServing);
    int leader = leader();
    return leader == 0 ? "unknown" : "n" + leader;
  }

  private boolean isServing() {
    try {
      target.probe().orTimeout(TIMEOUT_NANOS, TimeUnit.NANOSECONDS).join();
      return true;
    } catch (CompletionException e) {
      return false;
    }
  }

  /** Returns the number of a member that considers itself the leader, or 0 if there is none. */
  private int leader() {
    for (Map.Entry<Integer, Replica> each : replicas.entrySet()) {
      if (each.getValue().status().isLeader()) {
        return each.getKey();
      }
    }
    return 0;
  }

  @Override
  public String injectFault(CompareOptions.Fault fault) {
    if (fault == CompareOptions.Fault.S3_503) {
      resources.throttleStore();
      return "the object store returns 503 for every request";
    }
    poller.await("no replica became leader", TIMEOUT_NANOS, () -> leader() != 0);
    faultTarget = leader();
    Replica replica = replicas.get(faultTarget);
    if (replica == null) {
      return "skipped, because there was no leader";
    }
    return switch (fault) {
      case KILL_LEADER -> kill(replica);
      case PAUSE_LEADER -> {
        replica.pause();
        yield "paused the leader n" + faultTarget;
      }
      case PARTITION_LEADER -> {
        resources.isolate(faultTarget);
        yield "cut off the leader n" + faultTarget;
      }
      case STALL_DISK -> {
        replica.setDiskStalled(true);
        yield "stalled the disk of the leader n" + faultTarget;
      }
      case S3_503, NONE -> "none";
    };
  }

  private synchronized String kill(Replica replica) {
    killedCounters.putAll(replica.status().counters());
    killedCpuNanos += replica.cpuNanos();
    shutdowns.add(replica.abort());
    replicas.remove(faultTarget);
    return (isInProcess() ? "killed the leader n" : "SIGKILL to the leader n") + faultTarget;
  }

  @Override
  public String heal() {
    resources.heal();
    Replica replica = replicas.get(faultTarget);
    if (replica != null) {
      replica.resume();
      replica.setDiskStalled(false);
    }
    return "removed the fault";
  }

  @Override
  public SortedMap<String, Long> counters() {
    SortedMap<String, Long> sums = new TreeMap<>(killedCounters);
    for (Replica each : replicas.values()) {
      each.status().counters().forEach((name, count) -> sums.merge(name, count, Long::sum));
    }
    return sums;
  }

  @Override
  public long epoch() {
    return replicas.values().stream().mapToLong(each -> each.status().epoch()).max().orElse(0);
  }

  @Override
  public boolean statesAgree() {
    if (setup.customMachine() != null) {
      awaitVerifiedResults();
      return true;
    }
    // Compare twice, because a call that timed out may be applied while the states are being read.
    // Real divergence is permanent, so the retry cannot hide it.
    for (int attempt = 0; attempt < 2; attempt++) {
      if (countersAgree()) {
        return true;
      }
    }
    return false;
  }

  /** Waits until each replica has confirmed that its command results match those of a majority. */
  private void awaitVerifiedResults() {
    long applied = highestApplied();
    awaitCatchUp();
    replicas.forEach((node, replica) ->
        poller.await(
            "a majority did not confirm the command results of n" + node,
            TIMEOUT_NANOS,
            () ->
                replica.status().counters().getOrDefault(ReplicaReport.VERIFIED_INDEX, 0L)
                    >= applied));
  }

  private void awaitCatchUp() {
    for (Map.Entry<Integer, Replica> each : replicas.entrySet()) {
      // Wait until the replica reaches the leader's current applied index.
      poller.awaitApplied(
          "n" + each.getKey(),
          () -> each.getValue().status().applied(),
          highestApplied(),
          TIMEOUT_NANOS);
    }
  }

  private boolean countersAgree() {
    awaitCatchUp();
    byte[] first = null;
    for (Map.Entry<Integer, Replica> each : replicas.entrySet()) {
      byte[] state = each.getValue().clientStats();
      if (first != null && !Arrays.equals(first, state)) {
        return false;
      }
      first = state;
    }
    return true;
  }

  private long highestApplied() {
    return replicas.values().stream().mapToLong(each -> each.status().applied()).max().orElse(0);
  }

  private void stopReplicas() {
    replicas.values().forEach(replica -> shutdowns.add(replica.abort()));
    replicas.clear();
    // Ignore a failure. The replicas stop when this process exits, so at worst some files are left
    // behind.
    CompletableFuture.allOf(shutdowns.toArray(CompletableFuture[]::new))
        .orTimeout(TIMEOUT_NANOS, TimeUnit.NANOSECONDS)
        .handle((_, _) -> true)
        .join();
  }

  @Override
  public void close() {
    try (resources) {
      try (target) {
        heal();
      } finally {
        stopReplicas();
        contender.cleanUp(setup);
      }
    }
  }
}
