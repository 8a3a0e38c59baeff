// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

final class DurationsTest {
  private final Durations durations = new Durations();

  private long within(Duration bound) {
    return durations.countWithin(Durations.BOUNDS.indexOf(bound));
  }

  @Test
  void bucketBoundsAreInclusive() {
    durations.add(Duration.ofMillis(5).toNanos(), 1);
    durations.add(Duration.ofMillis(5).toNanos() + 1, 1);

    assertThat(within(Duration.ofNanos(2_500_000))).isZero();
    assertThat(within(Duration.ofMillis(5))).isEqualTo(1);
    assertThat(within(Duration.ofMillis(10))).isEqualTo(2);
  }

  @Test
  void countsValuesAboveLargestBound() {
    durations.add(Duration.ofMinutes(1).toNanos(), 3);

    assertThat(within(Duration.ofSeconds(10))).isZero();
    assertThat(durations.count()).isEqualTo(3);
    assertThat(durations.totalNanos()).isEqualTo(Duration.ofMinutes(3).toNanos());
  }

  @Test
  void quantileReturnsBucketBound() {
    durations.add(Duration.ofMillis(2).toNanos(), 99);
    durations.add(Duration.ofMillis(80).toNanos(), 1);

    assertThat(durations.most(0.99)).isEqualTo(Duration.ofNanos(2_500_000));
    assertThat(durations.most(1)).isEqualTo(Duration.ofMillis(100));
    durations.add(Duration.ofMinutes(1).toNanos(), 100);
    assertThat(durations.most(0.99)).isEqualTo(Duration.ofSeconds(10));
  }

  @Test
  void negativeDurationCountsAsZero() {
    durations.add(-50, 2);

    assertThat(within(Durations.BOUNDS.get(0))).isEqualTo(2);
    assertThat(durations.totalNanos()).isZero();
  }
}
