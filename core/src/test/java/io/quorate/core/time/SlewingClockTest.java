// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.time;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

/** Checks that time advances with the monotonic clock, even if the wall clock jumps. */
final class SlewingClockTest {
  private static final long SECOND = 1_000_000_000;
  private static final long YEAR = 365 * 86_400 * SECOND;
  private static final long WALL = 1_700_000_000 * SECOND;

  @Test
  void tracksAccurateClockExactly() {
    SlewingClock time = new SlewingClock(WALL, 5);
    assertThat(time.slewTowards(WALL + 3 * SECOND, 5 + 3 * SECOND)).isEqualTo(WALL + 3 * SECOND);
  }

  @Test
  void slewsByOnePercentAfterClockStep() {
    SlewingClock time = new SlewingClock(WALL, 0);
    assertThat(time.slewTowards(WALL + SECOND + 2 * YEAR, SECOND))
        .isEqualTo(WALL + SECOND * 101 / 100);
    assertThat(time.slewTowards(WALL - 2 * YEAR, 2 * SECOND)).isEqualTo(WALL + 2 * SECOND);
    assertThat(time.slewTowards(WALL + 3 * SECOND, 3 * SECOND)).isEqualTo(WALL + 3 * SECOND);
  }

  @Test
  void timeNeverDecreases() {
    SlewingClock time = new SlewingClock(WALL, 0);
    assertThat(time.advanceTo(WALL + YEAR)).isEqualTo(WALL + YEAR);
    assertThat(time.advanceTo(Long.MIN_VALUE)).isEqualTo(WALL + YEAR);
    assertThat(time.slewTowards(WALL + SECOND, SECOND)).isEqualTo(WALL + YEAR + SECOND * 99 / 100);
  }

  @Test
  void rateStaysWithinOnePercent() {
    for (long seed = 0; seed < 200; seed++) {
      SplittableRandom random = new SplittableRandom(seed);
      SlewingClock time = new SlewingClock(WALL, 0);
      long now = 0;
      long last = WALL;
      for (int i = 0; i < 1_000; i++) {
        now += random.nextLong(1 + random.nextLong(10 * SECOND));
        long next = time.slewTowards(WALL + now + random.nextLong(-2 * YEAR, 2 * YEAR), now);
        assertThat(next).as("seed %s", seed).isGreaterThanOrEqualTo(last);
        last = next;
      }
      assertThat(last - WALL).as("seed %s", seed).isBetween(now / 100 * 99, now / 100 * 101 + 100);
    }
  }
}
