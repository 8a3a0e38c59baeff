// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.quorum;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class FollowerLagTrackerTest {
  private final FollowerLagTracker lag = new FollowerLagTracker();

  @Test
  void waitsFromTheThresholdUntilTheFollowerHasCaughtUp() {
    assertThat(waits(16, 100)).isFalse();
    assertThat(waits(17, 101)).isTrue();
    assertThat(waits(1, 102)).isTrue();
    assertThat(waits(0, 102)).isFalse();
    assertThat(waits(1, 103)).isFalse();
  }

  @Test
  void backsOffWhileWaitingDoesNotHelp() {
    long behind = 17;
    assertThat(waits(behind, behind)).isTrue();
    for (long backoff : new long[] {64, 256, 1024, 4096, 4096}) {
      behind += 65;
      assertThat(waits(behind, behind)).isFalse();
      behind += backoff;
      assertThat(waits(behind - 1, behind - 1)).isFalse();
      assertThat(waits(behind, behind)).isTrue();
    }
  }

  @Test
  void catchingUpEndsTheBackoff() {
    assertThat(waits(17, 17)).isTrue();
    assertThat(waits(82, 82)).isFalse();
    assertThat(waits(0, 82)).isFalse();
    assertThat(waits(17, 99)).isTrue();
  }

  private boolean waits(long lagMebibytes, long committedMebibytes) {
    return lag.update(lagMebibytes << 20, committedMebibytes << 20);
  }
}
