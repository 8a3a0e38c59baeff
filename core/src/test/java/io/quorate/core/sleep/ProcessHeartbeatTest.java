// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.sleep;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class ProcessHeartbeatTest {
  private static final long SECOND = 1_000_000_000;

  @Test
  void aLocalPauseDelaysTheVerdictByOneCheck() {
    var detector = new ProcessFailureDetector(0);
    assertThat(detector.check(SECOND, 0)).isFalse();
    assertThat(detector.check(2 * SECOND, 0)).isTrue();
    assertThat(detector.check(3 * SECOND, 0)).as("a second report").isFalse();
    assertThat(detector.onHeartbeat(3 * SECOND)).isTrue();
    assertThat(detector.isOverdue()).isFalse();
  }

  @Test
  void wakeUpsBeyondTheBurstAreSpaced() {
    var pacer = new WakeUpPacer();
    for (int i = 0; i < 32; i++) {
      assertThat(pacer.reserve(0)).isZero();
    }
    for (int i = 1; i <= 200; i++) {
      assertThat(pacer.reserve(0)).isEqualTo(i * SECOND / 200);
    }
    assertThat(pacer.reserve(2 * SECOND)).isZero();
  }
}
