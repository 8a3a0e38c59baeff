// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim;

import io.quorate.core.port.ReplicaReport;
import io.quorate.sim.cluster.SimNode;
import io.quorate.sim.world.World;

/**
 * Checks that only faults make a follower report itself as stalled, which takes it out of service.
 * Load, sleep, restarts and backend switches must not.
 */
final class StallCheck implements SimulationExtension {
  private static final long POLL_NANOS = 50_000_000;

  private final Context run;
  private final World world;
  private boolean stopped;

  StallCheck(Context run) {
    this.run = run;
    world = run.cluster().world();
    if (run.plan().faults().isEmpty() && run.plan().cluster().peerLink().lossRate() == 0) {
      world.after(POLL_NANOS, this::poll);
    }
  }

  private void poll() {
    if (!stopped && run.injector().injected() == 0) {
      check(0, "in a group without faults");
      world.after(POLL_NANOS, this::poll);
    }
  }

  @Override
  public void stop() {
    stopped = true;
  }

  @Override
  public void finish() {
    check(run.cluster().oracle().lastSlot(), "although it has applied all committed entries");
  }

  private void check(long appliedSlotMin, String context) {
    for (SimNode node : run.cluster().nodes()) {
      ReplicaReport report = node.report();
      if (report != null && report.isStalled() && report.appliedSlot() >= appliedSlotMin) {
        world.fail(node.machine() + " reports a stall " + context);
      }
    }
  }
}
