// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.vsr.world;

import io.quorate.sim.world.SimRandom;
import io.quorate.vsr.VsrConfig;
import java.time.Duration;

/**
 * Generates valid but unusual configurations, because some bugs appear only when limits are very
 * small.
 */
public final class VsrConfigGenerator {
  private VsrConfigGenerator() {}

  /** Returns a random configuration; the same seed gives the same result. */
  public static VsrConfig generate(SimRandom random) {
    long heartbeat = random.bitsBetween(10, 60);
    long timeout = heartbeat * random.between(6, 16);
    VsrConfig config = withoutIdleDelay(random, heartbeat, timeout);
    long idleDelay = random.between(0, 2) == 0 ? random.bitsBetween(100, 5_000) : 0;
    return config.with(config.timing().withRest(Duration.ofMillis(idleDelay)));
  }

  private static VsrConfig withoutIdleDelay(SimRandom random, long heartbeat, long timeout) {
    return new VsrConfig(
        new VsrConfig.Timing(
            Duration.ofMillis(timeout),
            Duration.ofMillis(heartbeat),
            Duration.ofMillis(random.bitsBetween(300, 3_000))),
        new VsrConfig.Safeguards(
            random.coin(), 0.01, Duration.ofMillis(random.bitsBetween(1, 1_000)), 0, 0),
        new VsrConfig.Pipeline(
            (int) random.bitsBetween(500, 100_000),
            random.between(0, 3) == 0 ? 0 : random.bitsBetween(1_000, 1 << 20),
            (int) random.bitsBetween(1, 32),
            random.bitsBetween(5_000, 1 << 20),
            random.bitsBetween(500, 1 << 20)),
        new VsrConfig.Snapshots(
            (int) random.bitsBetween(300, 100_000),
            random.coin() ? 0 : random.bitsBetween(1, 300)));
  }
}
