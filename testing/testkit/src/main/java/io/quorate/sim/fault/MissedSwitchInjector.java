// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.fault;

import io.quorate.sim.cluster.BackendSwitchStep;
import io.quorate.sim.cluster.SimCluster;
import io.quorate.sim.cluster.SimNode;
import io.quorate.sim.world.SimRandom;
import java.util.List;

/**
 * Makes a replica miss a switch to S3. It then returns during a store outage, as the only peer of a
 * replica with an empty disk.
 */
public final class MissedSwitchInjector {
  private static final long MILLI = 1_000_000;
  private static final long POLL_MILLIS = 10;
  private static final long DOWN_MILLIS_MAX = 2_000;

  private final SimCluster cluster;
  private final FaultInjector injector;
  private final SimRandom random;
  private boolean active;

  /** Creates an injector whose faults end when {@code injector} is stopped. */
  public MissedSwitchInjector(SimCluster cluster, FaultInjector injector) {
    this.cluster = cluster;
    this.injector = injector;
    random = cluster.world().random("faults/" + FaultScheduleGenerator.SWITCH_MISSED);
  }

  /** Sometimes stops a follower when its leader is asked to switch. */
  public void onStep(SimNode leader, BackendSwitchStep step) {
    if (step == BackendSwitchStep.REQUESTED && !active && cluster.bucket() == null) {
      SimNode outdated = random.pick(cluster.nodes());
      if (outdated != leader && outdated.isLive()) {
        active = true;
        plan(FaultKind.CRASH, outdated, DOWN_MILLIS_MAX);
        awaitSwitch(outdated, DOWN_MILLIS_MAX);
      }
    }
  }

  private void awaitSwitch(SimNode outdated, long remainingMillis) {
    SimNode leader = cluster.leader();
    if (cluster.bucket() != null && leader != null && leader.generation() == cluster.switches()) {
      cluster.world().coverage().hit("switch.outdated peer of an empty disk");
      long outageMillis = random.between(1_000, 4_000);
      plan(FaultKind.STORE_OUTAGE, leader, outageMillis);
      for (SimNode node : cluster.nodes()) {
        if (node != outdated && node != leader) {
          plan(FaultKind.CRASH, node, outageMillis);
        }
      }
      plan(FaultKind.RESTART, outdated, 0);
      plan(FaultKind.WIPE, leader, POLL_MILLIS);
    } else if (remainingMillis > 0) {
      cluster
          .world()
          .after(POLL_MILLIS * MILLI, () -> awaitSwitch(outdated, remainingMillis - POLL_MILLIS));
      return;
    }
    // The replica needs time to catch up, or the next crash would leave no quorum.
    cluster.world().after(1_000 * MILLI, () -> active = false);
  }

  private void plan(FaultKind kind, SimNode node, long millis) {
    injector.plan(List.of(injector.now(kind, node, 0, millis * MILLI)));
  }
}
