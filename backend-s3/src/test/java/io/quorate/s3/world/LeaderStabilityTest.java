// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.world;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.s3.S3Config;
import io.quorate.sim.SimResult;
import io.quorate.sim.SimScript;
import io.quorate.sim.Simulation;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A degraded store affects all replicas equally, so it must not cause a leader change. */
@Tag("full")
final class LeaderStabilityTest {
  private static final String[] FAULTS = {
    "store-throttle by 10",
    "store-slow /sim/ by 2s",
    "store-lose by 100",
    "store-slow /log/ by 3s",
    "store-error by 200",
    "store-throttle by 5"
  };

  /** Injects two store faults at a time for most of an hour, with the default settings. */
  @ParameterizedTest
  @ValueSource(longs = {1, 2})
  void leaderIsStableDuringAnHourOfStoreFaults(long seed) {
    SimResult result =
        Simulation.of(S3SimBackends.with(S3Config.defaults()))
            .run(SimScript.parse(oneHourScript(seed)));
    assertThat(result.failure()).as(result.report()).isNull();
    assertThat(result.counts().elections())
        .as("number of leaders elected in one hour")
        .isEqualTo(1);
  }

  private static String oneHourScript(long seed) {
    Random random = new Random(seed);
    StringBuilder script = new StringBuilder("time 60min\nnetwork calm\nclients 1\n");
    script.append("seed ").append(seed).append('\n');
    for (int second = 10; second < 3_500; second += 55) {
      int one = random.nextInt(FAULTS.length);
      int other = (one + 1 + random.nextInt(FAULTS.length - 1)) % FAULTS.length;
      script.append("at %ss %s for 40s\n".formatted(second, FAULTS[one]));
      script.append("at %ss %s for 30s\n".formatted(second + 5, FAULTS[other]));
    }
    return script.toString();
  }
}
