// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim;

import io.quorate.core.port.ReplicaReport;
import io.quorate.core.protocol.StopReason;
import io.quorate.sim.cluster.SimNode;
import io.quorate.sim.fault.MinorityOutage;
import io.quorate.sim.workload.KvWorkload;
import io.quorate.sim.workload.ReadProbe;
import io.quorate.sim.world.Violation;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Checks that a healthy quorum serves its clients while all other machines are broken. Healing
 * everything would hide a group or a client that waits for one particular machine.
 */
final class ProgressCheck extends SimulationExtension {
  /** The time within which each client must succeed. */
  private static final long TIMEOUT_NANOS = 30_000_000_000L;

  /** How long the load continues, so that the broken replicas fall behind. */
  private static final long LOAD_NANOS = 500_000_000;

  private static final long POLL_NANOS = 50_000_000;
  private static final long COMPARISON_NANOS = 65_000_000_000L;

  /** One write can succeed before a defect has its effect. */
  private static final int WRITES = 3;

  ProgressCheck(SimRun run) {
    super(run, "progress");
  }

  /** No event has run since the faults were healed, so a chosen machine has not recovered. */
  @Override
  public void beforeRecovery() {
    MinorityOutage outage = new MinorityOutage(cluster);
    if (outage.broken().isEmpty()) {
      return;
    }
    outage.start();
    List<ReadProbe> readers = new ArrayList<>();
    for (SimNode node : outage.broken()) {
      if (workload instanceof KvWorkload kv && !cluster.oracle().isRemoved(node.id())) {
        readers.add(new ReadProbe(cluster, kv, plan.workload().client(), node.id()));
      }
    }
    world.runUntil(world.now() + LOAD_NANOS);
    boolean served = awaitWrites(outage);
    readers.forEach(reader -> reader.catchUp(cluster.oracle().lastIndex()));
    for (ReadProbe reader : readers) {
      served = served && await(outage, reader::describePendingWork);
    }
    if (workload instanceof KvWorkload kv) {
      served = served && await(outage, kv::describePendingEvent);
    }
    if (world.failure() == null) {
      world.coverage().hit(served ? "minority.tolerated" : "minority.became necessary");
      outage.end();
    }
  }

  /** Stops the load, and lets each client write. Returns false as {@link #await} does. */
  boolean awaitWrites(MinorityOutage outage) {
    workload.stop();
    boolean served = true;
    for (int i = 0; i < WRITES && served; i++) {
      workload.startLivenessCheck();
      served =
          await(outage, () -> workload.hasRecovered() ? null : "a client cannot commit a command");
    }
    return served;
  }

  /** Runs until nothing is pending. Returns false if the run fails, or no quorum remains. */
  private boolean await(MinorityOutage outage, Supplier<@Nullable String> pending) {
    long deadlineNanos = world.now() + TIMEOUT_NANOS;
    while (world.failure() == null && outage.leavesQuorum()) {
      String problem = pending.get();
      if (problem == null) {
        return true;
      }
      if (world.now() >= deadlineNanos) {
        if (endsInDispute(outage)) {
          return false;
        }
        RecoveryCheck.traceHealth(cluster);
        world.fail(
            Violation.Kind.NO_PROGRESS,
            "no progress within "
                + TIMEOUT_NANOS / 1_000_000_000
                + " s despite a healthy quorum ("
                + outage
                + "): "
                + problem);
      }
      world.runUntil(world.now() + POLL_NANOS);
    }
    return false;
  }

  /**
   * Returns true if the healthy S3 replica is suspended once its comparison has timed out. If only
   * a broken replica has other results, and does not deliver its state, either of them may be
   * wrong.
   */
  private boolean endsInDispute(MinorityOutage outage) {
    return cluster.bucket() != null
        && plan.has(SimFeature.REWORDED)
        && world.runUntil(
            () ->
                cluster.nodes().stream()
                    .anyMatch(node -> !outage.broken().contains(node) && isDisputed(node)),
            world.now() + COMPARISON_NANOS);
  }

  private static boolean isDisputed(SimNode node) {
    ReplicaReport report = node.report();
    return report != null
        && StopReason.RESULTS_DISPUTED
            .label()
            .equals(report.protocol().details().get(StopReason.DETAIL));
  }
}
