// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.fault;

import io.quorate.api.NodeId;
import io.quorate.sim.cluster.BackendSwitchStep;
import io.quorate.sim.cluster.SimCluster;
import io.quorate.sim.cluster.SimNode;
import io.quorate.sim.world.SimRandom;
import io.quorate.sim.world.World;
import java.util.List;

/**
 * Injects faults at the steps of a backend switch, because randomly timed faults would rarely hit
 * these short steps.
 */
public final class BackendSwitchFaultInjector {
  private static final long MILLI = 1_000_000;
  private static final List<FaultKind> KINDS =
      List.of(
          FaultKind.CRASH,
          FaultKind.PAUSE,
          FaultKind.ISOLATE,
          FaultKind.MUTE,
          FaultKind.STALL_DISK,
          FaultKind.FILL_DISK,
          FaultKind.FAIL_SYNC,
          FaultKind.LOSE_DISK,
          FaultKind.ROT_SNAPSHOT,
          FaultKind.STORE_CUT);

  private final SimCluster cluster;
  private final World world;
  private final FaultInjector injector;
  private final SimRandom random;
  private final double probability;

  /** Creates an injector whose faults end when {@code injector} is stopped. */
  public BackendSwitchFaultInjector(SimCluster cluster, FaultInjector injector) {
    this.cluster = cluster;
    this.world = cluster.world();
    this.injector = injector;
    random = world.random("faults/" + FaultScheduleGenerator.SWITCH_STEP);
    probability = random.logBetween(3, 30) / 100.0;
  }

  /**
   * Randomly injects a fault into the node that has reached a step of a backend switch, or into its
   * peers.
   */
  public void onStep(SimNode node, BackendSwitchStep step) {
    if (!random.chance(probability)) {
      return;
    }
    world.coverage().hit("switch.fault when " + step);
    if (random.chance(0.4)) {
      injector.inject(injector.now(FaultKind.CRASH_WITHIN, node, random.between(1, 6), 0));
      return;
    }
    FaultKind kind = random.pick(KINDS);
    String target = (random.chance(0.7) ? node : random.pick(cluster.nodes())).machine().value();
    if (kind == FaultKind.CRASH && random.coin()) {
      target = String.join("+", cluster.machines().stream().map(NodeId::value).toList());
    }
    // Schedule the fault for later, because the node is still handling the current event.
    long atNanos = world.now() + random.logBetween(1_000, 30 * MILLI);
    injector.plan(
        List.of(new Fault(kind, atNanos, target, "-", 0, random.logBetween(10, 3_000) * MILLI)));
  }
}
