// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim;

import io.quorate.api.NodeId;
import io.quorate.api.Role;
import io.quorate.core.protocol.ReplicaStatus;
import io.quorate.sim.cluster.SimNode;
import java.util.List;
import java.util.function.BooleanSupplier;

/**
 * Replaces replicas that share a bucket with new ones of other names, as a Kubernetes Deployment
 * does with crashed pods. The loop continues after the other faults have ended, and then checks
 * that the former members do not delay a failover.
 */
final class CrashLoopExtension extends SimulationExtension {

  /** Covers the longest failure timeout of the random settings, but not a delay per member. */
  private static final long TAKEOVER_TIMEOUT_NANOS = 10_000 * MILLI;

  private static final long PROGRESS_TIMEOUT_NANOS = 60_000 * MILLI;
  private static final int SHORT_LIVED_MAX = 64;
  private static final int FAILOVERS_MAX = 12;

  CrashLoopExtension(SimRun run) {
    super(run, "crash loop");
    long meanGapNanos = random.logBetween(700 * MILLI, 7_000 * MILLI);
    cluster.expectChanges();
    repeat(
        () -> random.exponential(meanGapNanos),
        () -> {
          crash(random.pick(running()));
          startReplica();
        });
  }

  /** The other backends admit a new name only through a membership change. */
  static boolean appliesTo(SimRun run) {
    return run.cluster.bucket() != null
        && !run.cluster.isOperated()
        && !run.plan.has(SimFeature.SWITCH);
  }

  private List<SimNode> running() {
    return cluster.nodes().stream().filter(node -> !node.isLeaving()).toList();
  }

  private void crash(SimNode victim) {
    world.coverage().hit("crash loop.crashed");
    world.traceFault(victim + " crashes, and never returns");
    victim.retire();
    if (random.coin()) {
      victim.breakConnections(random);
    }
  }

  private SimNode startReplica() {
    NodeId name = cluster.nextName();
    cluster.join(name);
    return cluster.node(name);
  }

  @Override
  public void beforeRecovery() {
    workload.stop();
    awaitProgress();
    for (int left = random.below(SHORT_LIVED_MAX); left > 0 && world.failure() == null; left--) {
      SimNode started = startReplica();
      world.runUntil(world.now() + random.between(MILLI, 500 * MILLI));
      crash(started);
    }
    for (int left = 1 + random.below(FAILOVERS_MAX); left > 0 && world.failure() == null; left--) {
      failOver();
      awaitProgress();
    }
  }

  /** The new replica catches up first, so that the timeout need not cover a long download. */
  private void failOver() {
    long slot = cluster.oracle().lastSlot();
    SimNode started = startReplica();
    await(
        PROGRESS_TIMEOUT_NANOS, () -> started.commitSlot() >= slot, started + " does not catch up");
    SimNode leader = cluster.leader();
    if (leader != null && leader != started && world.failure() == null) {
      crash(leader);
      await(TAKEOVER_TIMEOUT_NANOS, this::hasTakeoverBegun, "no replica begins a takeover");
    }
  }

  private boolean hasTakeoverBegun() {
    return running().stream()
        .map(SimNode::status)
        .anyMatch(status -> status != null && claimsLeadership(status));
  }

  private static boolean claimsLeadership(ReplicaStatus status) {
    return status.role() == Role.CANDIDATE || status.role() == Role.LEADER;
  }

  private void awaitProgress() {
    workload.startLivenessCheck();
    await(PROGRESS_TIMEOUT_NANOS, workload::hasRecovered, "a client cannot commit a command");
  }

  private void await(long timeoutNanos, BooleanSupplier done, String problem) {
    await(timeoutNanos, () -> done.getAsBoolean() ? null : "in a crash loop, " + problem);
  }
}
