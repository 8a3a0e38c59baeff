// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.paxos.world;

import io.quorate.core.quorum.AdaptiveTimeout;
import io.quorate.paxos.PaxosConfig;
import io.quorate.sim.world.SimRandom;
import java.time.Duration;

/**
 * Generates valid but unusual configurations, because some bugs appear only when limits are very
 * small.
 */
public final class PaxosConfigGenerator {
  private PaxosConfigGenerator() {}

  /** Returns a random configuration; the same seed gives the same result. */
  public static PaxosConfig generate(SimRandom random) {
    long heartbeat = logUniform(random, 10, 60);
    long min = heartbeat * random.between(3, 8);
    long max = min + random.between(20, min);
    PaxosConfig config = withoutLeases(random, heartbeat, min, max);
    return config.with(new PaxosConfig.Leases(random.coin(), 0.01));
  }

  private static PaxosConfig withoutLeases(SimRandom random, long heartbeat, long min, long max) {
    return new PaxosConfig(
        new PaxosConfig.Timing(
            Duration.ofMillis(min),
            Duration.ofMillis(max),
            AdaptiveTimeout.defaultLimit(Duration.ofMillis(max)),
            Duration.ofMillis(heartbeat),
            Duration.ofMillis(logUniform(random, 300, 3_000))),
        0,
        PaxosConfig.Leases.defaults(),
        new PaxosConfig.Pipeline(
            (int) logUniform(random, 500, 100_000),
            (int) random.between(0, 24_000),
            (int) logUniform(random, 1, 32),
            logUniform(random, 5_000, 1 << 20),
            logUniform(random, 500, 1 << 20)),
        new PaxosConfig.Snapshots((int) logUniform(random, 300, 100_000)));
  }

  /**
   * Returns a random value between {@code min} and {@code max} from a log-uniform distribution, in
   * which every order of magnitude is equally likely.
   */
  private static long logUniform(SimRandom random, long min, long max) {
    double power = random.nextDouble() * Math.log((double) max / min);
    return Math.clamp((long) (min * Math.exp(power)), min, max);
  }
}
