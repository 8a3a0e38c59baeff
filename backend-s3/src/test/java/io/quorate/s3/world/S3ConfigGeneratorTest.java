// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.world;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.s3.S3Config;
import io.quorate.sim.world.SimRandom;
import java.time.Duration;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

final class S3ConfigGeneratorTest {
  /** Generated configurations must pass validation and cover the extremes of each range. */
  @Test
  void coversExtremeValues() {
    TreeSet<Integer> windows = new TreeSet<>();
    TreeSet<Duration> lingers = new TreeSet<>();
    int leases = 0;
    int quick = 0;
    for (int seed = 0; seed < 5_000; seed++) {
      S3Config config = S3ConfigGenerator.generate(new SimRandom(seed));
      windows.add(config.append().putsInFlightMax());
      lingers.add(config.append().linger());
      leases += config.reads().lease().isZero() ? 0 : 1;
      quick += config.timing().failureTimeout().toMillis() < 500 ? 1 : 0;
    }
    assertThat(windows).hasSize(16);
    assertThat(lingers).contains(Duration.ZERO, Duration.ofMillis(20)).hasSize(21);
    assertThat(leases).isBetween(2_000, 3_000);
    assertThat(quick).isGreaterThan(1_000);
  }

  @Test
  void sameSeedYieldsSameConfiguration() {
    assertThat(S3ConfigGenerator.generate(new SimRandom(4)))
        .isEqualTo(S3ConfigGenerator.generate(new SimRandom(4)));
  }
}
