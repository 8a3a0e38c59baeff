// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.log;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class RecoveryStartPositionTest {
  private static final long NOW = 1_800_000_000;
  private static final long DAY = 86_400;
  private static final long MILLION = 1_000_000;

  @Test
  void floorIsCurrentTimeRegardlessOfDataAge() {
    assertThat(RecoveryStartPosition.floor(NOW, NOW - 1, 3, 100)).isEqualTo(NOW * MILLION);
    assertThat(RecoveryStartPosition.floor(NOW, NOW - 40 * 365 * DAY, 3, 100))
        .isEqualTo(NOW * MILLION);
  }

  @Test
  void floorForOlderBackupExceedsEarlierRecoveries() {
    long first = RecoveryStartPosition.floor(NOW, NOW - DAY, 3, 100);
    long second = RecoveryStartPosition.floor(NOW + 60, NOW + 30, first + 1, first + 5_000);
    long third = RecoveryStartPosition.floor(NOW + 120, NOW - DAY, 3, 100);

    assertThat(second - first).isEqualTo(60 * MILLION);
    assertThat(third - second).isEqualTo(60 * MILLION);
  }

  @Test
  void marginForLaggingClockIsAtMostOneDay() {
    assertThat(RecoveryStartPosition.floor(NOW, NOW, 3, 100)).isEqualTo((NOW + 1) * MILLION);
    assertThat(RecoveryStartPosition.floor(NOW - 5, NOW, 3, 100)).isEqualTo((NOW + 5) * MILLION);
    assertThat(RecoveryStartPosition.floor(0, NOW, 3, 100)).isEqualTo((NOW + DAY) * MILLION);
  }

  @Test
  void floorPreservesOffsetOfGroupAheadOfClock() {
    long ahead = (NOW + DAY) * MILLION;

    assertThat(RecoveryStartPosition.floor(NOW + 60, NOW, ahead + 1, ahead + 9))
        .isEqualTo(ahead + 60 * MILLION);
  }

  @Test
  void floorExceedsIndexThatIsAboveEpoch() {
    long index = (NOW + 10) * MILLION;

    assertThat(RecoveryStartPosition.floor(NOW, NOW - DAY, 3, index))
        .isEqualTo(index + 10 * MILLION);
  }

  @Test
  void recoveryGapMustEndAtFloor() {
    assertThat(RecoveryStartPosition.isRecoveryGap(7, MILLION + 1)).isTrue();
    assertThat(RecoveryStartPosition.isRecoveryGap(7, MILLION + 2)).isFalse();
    assertThat(RecoveryStartPosition.isRecoveryGap(MILLION, MILLION + 1)).isFalse();
    assertThat(RecoveryStartPosition.isRecoveryGap(MILLION + 7, MILLION + 1)).isFalse();
  }
}
