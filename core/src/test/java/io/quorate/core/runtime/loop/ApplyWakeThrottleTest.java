// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.runtime.loop;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class ApplyWakeThrottleTest {
  private static final long MILLISECOND = 1_000_000;

  private final ApplyWakeThrottle throttle = new ApplyWakeThrottle();

  private boolean wakesForEntryAt(long millis, boolean awaited, long backlogBytes) {
    throttle.onQueued();
    return throttle.takeWakeUp(awaited, backlogBytes, millis * MILLISECOND);
  }

  @Test
  void closeEntriesShareAWakeUp() {
    assertThat(wakesForEntryAt(0, false, 100)).isTrue();
    assertThat(wakesForEntryAt(9, false, 100)).isFalse();
    assertThat(wakesForEntryAt(10, false, 200)).isTrue();
    assertThat(throttle.deadlineNanos()).isEqualTo(Long.MAX_VALUE);
  }

  @Test
  void lastEntryIsAppliedByTheDeadline() {
    assertThat(wakesForEntryAt(0, false, 100)).isTrue();
    assertThat(wakesForEntryAt(1, false, 100)).isFalse();

    assertThat(throttle.deadlineNanos()).isEqualTo(20 * MILLISECOND);
    assertThat(throttle.takeWakeUp(false, 100, 20 * MILLISECOND)).isTrue();
    assertThat(throttle.takeWakeUp(true, 100, 40 * MILLISECOND)).isFalse();
  }

  @Test
  void awaitedOrLargeEntriesDoNotWait() {
    assertThat(wakesForEntryAt(0, false, 100)).isTrue();
    assertThat(wakesForEntryAt(1, true, 100)).isTrue();
    assertThat(wakesForEntryAt(2, false, 1 << 20)).isTrue();
  }
}
