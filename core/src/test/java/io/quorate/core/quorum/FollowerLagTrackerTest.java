// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.quorum;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class FollowerLagTrackerTest {
  private final FollowerLagTracker lag = new FollowerLagTracker();

  @Test
  void throttlesFromThresholdUntilFollowerCatchesUp() {
    assertThat(shouldThrottle(16, 100)).isFalse();
    assertThat(shouldThrottle(17, 101)).isTrue();
    assertThat(shouldThrottle(1, 102)).isTrue();
    assertThat(shouldThrottle(0, 102)).isFalse();
    assertThat(shouldThrottle(1, 103)).isFalse();
  }

  @Test
  void backsOffIfThrottlingIsIneffective() {
    long behind = 17;
    assertThat(shouldThrottle(behind, behind)).isTrue();
    for (long backoff : new long[] {64, 256, 1024, 4096, 4096}) {
      behind += 65;
      assertThat(shouldThrottle(behind, behind)).isFalse();
      behind += backoff;
      assertThat(shouldThrottle(behind - 1, behind - 1)).isFalse();
      assertThat(shouldThrottle(behind, behind)).isTrue();
    }
  }

  @Test
  void catchingUpEndsTheBackoff() {
    assertThat(shouldThrottle(17, 17)).isTrue();
    assertThat(shouldThrottle(82, 82)).isFalse();
    assertThat(shouldThrottle(0, 82)).isFalse();
    assertThat(shouldThrottle(17, 99)).isTrue();
  }

  private boolean shouldThrottle(long lagMebibytes, long committedMebibytes) {
    return lag.update(lagMebibytes << 20, committedMebibytes << 20);
  }
}
