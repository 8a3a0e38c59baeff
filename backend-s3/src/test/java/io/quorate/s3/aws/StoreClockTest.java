// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.aws;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class StoreClockTest {
  private final StoreClock clock = new StoreClock();

  @Test
  void advancesFromTheFirstResponseOfASecond() {
    assertThat(clock.wallNanos(0)).isEmpty();
    clock.onDateHeader("Wed, 01 Jan 2025 00:00:00 GMT", 100);
    clock.onDateHeader("Wed, 01 Jan 2025 00:00:00 GMT", 900);
    assertThat(clock.wallNanos(1_100)).hasValue(1_735_689_600_500_001_000L);
  }

  @Test
  void ignoresAMalformedDate() {
    clock.onDateHeader("today", 0);
    assertThat(clock.wallNanos(0)).isEmpty();
  }
}
