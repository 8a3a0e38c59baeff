// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim;

import io.quorate.core.port.ReplicaReport;
import io.quorate.sim.cluster.SimNode;
import io.quorate.sim.fault.FaultInjector;

/**
 * Checks that only faults make a follower report itself as stalled, which takes it out of service.
 * Load, sleep, restarts and backend switches must not.
 */
final class StallCheck extends SimulationExtension {
  private static final long POLL_NANOS = 50_000_000;

  private final FaultInjector injector;

  StallCheck(SimRun run) {
    super(run, "stalls");
    injector = run.injector;
    if (plan.faults().isEmpty() && plan.cluster().peerLink().lossRate() == 0) {
      world.after(POLL_NANOS, this::poll);
    }
  }

  private void poll() {
    if (!stopped && injector.injected() == 0) {
      check(0, "in a group without faults");
      world.after(POLL_NANOS, this::poll);
    }
  }

  @Override
  public void finish() {
    check(cluster.oracle().lastSlot(), "although it has applied all committed entries");
  }

  private void check(long appliedSlotMin, String context) {
    for (SimNode node : cluster.nodes()) {
      ReplicaReport report = node.report();
      if (report != null && report.isStalled() && report.appliedSlot() >= appliedSlotMin) {
        world.fail(node.machine() + " reports a stall " + context);
      }
    }
  }
}
