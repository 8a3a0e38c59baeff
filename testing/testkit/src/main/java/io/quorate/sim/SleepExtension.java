// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim;

import io.quorate.api.Role;
import io.quorate.core.group.Configuration;
import io.quorate.core.port.ReplicaReport;
import io.quorate.core.protocol.ReplicaStatus;
import io.quorate.sim.cluster.SimMachines;
import io.quorate.sim.cluster.SimNode;
import io.quorate.sim.fault.Fault;
import io.quorate.sim.fault.FaultKind;
import io.quorate.sim.fault.HealthyQuorum;
import io.quorate.sim.workload.KvWorkload;
import io.quorate.sim.workload.LoadProfile;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Interrupts the load with quiet periods, in which the group can sleep. */
final class SleepExtension extends SimulationExtension {
  private static final long SAMPLE_NANOS = 250 * MILLI;
  private static final long TIMEOUT_NANOS = 120_000 * MILLI;

  /** Shorter than the 35 s after which a sleeping follower wakes by itself. */
  private static final long FAILOVER_NANOS = 25_000 * MILLI;

  private final boolean mustSleep;
  private final long lastRollbackNanos;
  private final LoadProfile profile;
  private long periodEndNanos;

  SleepExtension(SimRun run) {
    super(run, "sleep");
    mustSleep =
        plan.has(SimFeature.DEFAULTS)
            && !plan.has(SimFeature.SWITCH)
            && plan.quorum() == 0
            && workload instanceof KvWorkload;
    lastRollbackNanos =
        plan.faults().stream()
            .filter(fault -> fault.kind() == FaultKind.ROLL_BACK)
            .mapToLong(Fault::endNanos)
            .max()
            .orElse(0);
    profile = workload.profile();
    if (!plan.has(SimFeature.GROUPS)) {
      new SimMachines(List.of(cluster));
    }
    world.after(random.between(1_000 * MILLI, 4_000 * MILLI), this::sample);
  }

  private void sample() {
    if (stopped) {
      return;
    }
    if (world.now() >= periodEndNanos) {
      profile.setQuiet(!profile.isQuiet());
      periodEndNanos =
          world.now()
              + (profile.isQuiet()
                  ? random.logBetween(1_200 * MILLI, 40_000 * MILLI)
                  : random.logBetween(100 * MILLI, 8_000 * MILLI));
    }
    if (isLeaderAsleep()) {
      world.coverage().hit("sleep.leader");
    }
    world.after(SAMPLE_NANOS, this::sample);
  }

  private boolean isLeaderAsleep() {
    SimNode leader = cluster.leader();
    ReplicaReport report = leader == null ? null : leader.report();
    return report != null && report.protocol().details().containsKey("asleep");
  }

  @Override
  public void stop() {
    super.stop();
    profile.setQuiet(false);
  }

  /** Checks that the group sleeps again, unless settings or a user's timers may keep it awake. */
  @Override
  public void finish() {
    if (mustSleep) {
      // A replica that has lost data counts as failed, so the leader must not fail before that
      // ends. A rollback can still be pending after the other faults have ended.
      if (world.now() <= lastRollbackNanos) {
        world.runUntil(lastRollbackNanos + SAMPLE_NANOS);
      }
      await(TIMEOUT_NANOS, this::describeRecoveringReplica);
      await(TIMEOUT_NANOS, () -> isLeaderAsleep() ? null : "the idle group does not sleep");
      checkFailover();
    }
  }

  /** Checks that followers replace a leader that loses power, although no client wakes them. */
  private void checkFailover() {
    SimNode leader = cluster.leader();
    if (leader == null || world.failure() != null) {
      return;
    }
    Configuration members = cluster.oracle().configurationOf(leader.id());
    if (members != null
        && members.quorumHolds(id -> !id.equals(leader.id()) && canVote(cluster.node(id)))) {
      world.coverage().hit("sleep.failover");
      leader.crash();
      await(
          FAILOVER_NANOS,
          () -> cluster.leader() != null ? null : "the sleeping group elects no new leader");
      leader.start();
    }
  }

  private @Nullable String describeRecoveringReplica() {
    for (SimNode node : cluster.nodes()) {
      ReplicaStatus status = node.status();
      if (status != null
          && status.role() == Role.RECOVERING
          && canVote(node)
          && !cluster.oracle().isRemoved(node.id())) {
        return node.id() + " does not complete its recovery in an idle group";
      }
    }
    return null;
  }

  private boolean canVote(SimNode node) {
    return node.isLive() && !HealthyQuorum.waitsForDeadVoter(cluster, node);
  }
}
