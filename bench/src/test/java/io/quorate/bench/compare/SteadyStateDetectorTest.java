// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.bench.compare;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class SteadyStateDetectorTest {
  private static boolean isSteady(long compileMillisPerSecond, long... callsPerSecond) {
    SteadyStateDetector detector = new SteadyStateDetector();
    detector.sample(0, 0);
    long calls = 0;
    for (int i = 0; i < callsPerSecond.length; i++) {
      calls += callsPerSecond[i];
      detector.sample(calls, (i + 1) * compileMillisPerSecond);
    }
    return detector.isSteady();
  }

  @Test
  void flatThroughputIsSteady() {
    assertThat(isSteady(10, 10, 50, 100, 98, 101, 100)).isTrue();
  }

  @Test
  void waitsForTwoFullWindows() {
    assertThat(isSteady(0, 100, 100, 100)).isFalse();
  }

  @Test
  void waitsWhileThroughputRises() {
    assertThat(isSteady(0, 100, 110, 120, 130)).isFalse();
  }

  @Test
  void waitsWhileCompilerIsBusy() {
    assertThat(isSteady(900, 100, 100, 100, 100)).isFalse();
  }

  @Test
  void outageIsNotSteady() {
    assertThat(isSteady(0, 100, 100, 0, 0)).isFalse();
  }
}
