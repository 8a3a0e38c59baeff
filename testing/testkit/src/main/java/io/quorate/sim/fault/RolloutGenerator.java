// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.fault;

import io.quorate.sim.world.SimRandom;
import java.util.ArrayList;
import java.util.List;

/**
 * Generates the {@code upgrade} fault family: rolling deployments of newer versions, and rollbacks.
 */
final class RolloutGenerator {
  private static final long MILLI = 1_000_000;

  private RolloutGenerator() {}

  static List<Fault> generate(SimRandom random, int nodes, long meanGapNanos, long untilNanos) {
    List<Fault> faults = new ArrayList<>();
    int newest = 1;
    long at = 300 * MILLI + random.exponential(meanGapNanos) / MILLI * MILLI;
    while (at < untilNanos) {
      boolean back = newest > 1 && random.chance(0.4);
      if (!back) {
        newest += random.chance(0.2) ? 2 : 1;
      }
      int version = back ? newest - 1 : newest;
      // Sometimes upgrade only some of the replicas. The new version then stays inactive and can
      // still be rolled back.
      int replicas = random.chance(back ? 0.3 : 0.7) ? nodes : 1 + random.below(nodes);
      int first = random.below(nodes);
      for (int i = 0; i < replicas && at < untilNanos; i++) {
        String node = "n" + (1 + (first + i) % nodes);
        long downNanos = random.logBetween(1, 1_000) * MILLI;
        faults.add(new Fault(FaultKind.DEPLOY, at, node, "-", version, downNanos));
        at += random.logBetween(10, 2_000) * MILLI;
      }
      at += random.exponential(meanGapNanos) / MILLI * MILLI;
    }
    return faults;
  }
}
