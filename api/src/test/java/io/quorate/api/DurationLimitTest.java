// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.effect.EffectOptions;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import org.junit.jupiter.api.Test;

final class DurationLimitTest {
  private static final Duration FOREVER = ChronoUnit.FOREVER.getDuration();
  private static final Duration CENTURY = Duration.ofDays(36_500);

  @Test
  void capsStaleness() {
    assertThat(new ReadConsistency.Bounded(FOREVER).maxStaleness()).isEqualTo(CENTURY);
    assertThat(new ReadConsistency.Bounded(Duration.ofDays(1)).maxStaleness()).hasDays(1);
  }

  @Test
  void capsSessionExpiry() {
    assertThat(new SessionOptions(SessionOptions.Order.NONE, FOREVER).expireAfter())
        .isEqualTo(CENTURY);
  }

  @Test
  void capsEffectBackoff() {
    EffectOptions options = EffectOptions.DEFAULT.withAttempts(100, Duration.ofSeconds(1), FOREVER);

    assertThat(options.pauseAfter(99)).isEqualTo(CENTURY);
  }
}
