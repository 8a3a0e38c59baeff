// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.paxos.world;

import io.quorate.paxos.PaxosConfig;
import io.quorate.sim.world.SimRandom;
import java.time.Duration;

/** Generates valid but unusual configurations, because some bugs need tiny limits to appear. */
public final class PaxosVariations {
  private PaxosVariations() {}

  /** Returns a random configuration; the same seed gives the same result. */
  public static PaxosConfig draw(SimRandom random) {
    long heartbeat = logarithmic(random, 10, 60);
    long least = heartbeat * random.between(3, 8);
    long most = least + random.between(20, least);
    PaxosConfig config = withoutLeases(random, heartbeat, least, most);
    return config.with(new PaxosConfig.Leases(random.coin(), 0.01));
  }

  private static PaxosConfig withoutLeases(
      SimRandom random, long heartbeat, long least, long most) {
    return new PaxosConfig(
        new PaxosConfig.Timing(
            Duration.ofMillis(least),
            Duration.ofMillis(most),
            PaxosConfig.Timing.patienceMax(Duration.ofMillis(most)),
            Duration.ofMillis(heartbeat),
            Duration.ofMillis(logarithmic(random, 300, 3_000))),
        0,
        PaxosConfig.Leases.defaults(),
        new PaxosConfig.Pipeline(
            (int) logarithmic(random, 500, 100_000),
            (int) random.between(0, 24_000),
            (int) logarithmic(random, 1, 32),
            logarithmic(random, 5_000, 1 << 20),
            logarithmic(random, 500, 1 << 20)),
        new PaxosConfig.Snapshots((int) logarithmic(random, 300, 100_000)));
  }

  /** Returns a log-uniform random value, so every order of magnitude is equally likely. */
  private static long logarithmic(SimRandom random, long least, long most) {
    double power = random.nextDouble() * Math.log((double) most / least);
    return Math.clamp((long) (least * Math.exp(power)), least, most);
  }
}
