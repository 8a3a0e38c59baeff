// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.raft.world;

import io.quorate.raft.RaftConfig;
import io.quorate.sim.world.SimRandom;
import java.time.Duration;

/**
 * Generates valid but unusual configurations, because some bugs appear only when limits are very
 * small.
 */
public final class RaftConfigGenerator {
  private RaftConfigGenerator() {}

  /** Returns a random configuration; the same seed gives the same result. */
  public static RaftConfig generate(SimRandom random) {
    long heartbeat = random.bitsBetween(10, 60);
    long electionMin = heartbeat * random.between(3, 8);
    long electionMax = electionMin + random.between(electionMin / 2, electionMin * 2);
    RaftConfig config = withoutIdleDelay(random, heartbeat, electionMin, electionMax);
    long idleDelay = random.between(0, 2) == 0 ? random.bitsBetween(100, 5_000) : 0;
    return config.with(config.timing().withRest(Duration.ofMillis(idleDelay)));
  }

  private static RaftConfig withoutIdleDelay(
      SimRandom random, long heartbeat, long electionMin, long electionMax) {
    return new RaftConfig(
        new RaftConfig.Timing(
            Duration.ofMillis(electionMin),
            Duration.ofMillis(electionMax),
            Duration.ofMillis(heartbeat),
            Duration.ofMillis(random.bitsBetween(300, 3_000))),
        new RaftConfig.Safeguards(true, true, random.coin(), 0.01),
        new RaftConfig.Pipeline(
            (int) random.bitsBetween(500, 100_000),
            (int) random.bitsBetween(1, 64),
            random.bitsBetween(2_000, 1 << 20),
            (int) random.bitsBetween(1, 32),
            random.bitsBetween(5_000, 1 << 20),
            random.bitsBetween(500, 1 << 20)),
        new RaftConfig.Snapshots(
            (int) random.bitsBetween(300, 100_000),
            random.coin() ? 0 : random.bitsBetween(100, 100_000),
            random.coin() ? 0 : random.bitsBetween(1, 300)));
  }
}
