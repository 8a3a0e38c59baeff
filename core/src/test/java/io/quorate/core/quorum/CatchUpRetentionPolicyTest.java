// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.quorum;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** Tests how long a leader retains its log for a follower that was sent a snapshot. */
final class CatchUpRetentionPolicyTest {
  private static final long ALL = Long.MAX_VALUE;

  private final CatchUpRetentionPolicy follower = new CatchUpRetentionPolicy();

  @Test
  void retainsNothingWithoutSnapshotTransfer() {
    assertThat(follower.compactionLimit(0, 500)).isEqualTo(ALL);
  }

  @Test
  void retainsEntriesUntilFollowerCatchesUp() {
    follower.onSnapshotStarted(100);
    assertThat(follower.compactionLimit(100, 100)).isEqualTo(100);
    assertThat(follower.compactionLimit(100, 200)).isEqualTo(100);
    assertThat(follower.compactionLimit(210, 200))
        .as("the follower is past the newest snapshot")
        .isEqualTo(210);
    assertThat(follower.compactionLimit(250, 300)).isEqualTo(250);
    assertThat(follower.compactionLimit(400, 400)).isEqualTo(ALL);
    assertThat(follower.compactionLimit(400, 500)).isEqualTo(ALL);
  }

  @Test
  void releasesEntriesWhenFollowerLagDoubles() {
    follower.onSnapshotStarted(100);
    assertThat(follower.compactionLimit(100, 200)).isEqualTo(100);
    assertThat(follower.compactionLimit(110, 310)).isEqualTo(110);
    assertThat(follower.compactionLimit(110, 311)).isEqualTo(ALL);
    assertThat(follower.compactionLimit(300, 311)).isEqualTo(ALL);
    follower.onSnapshotStarted(311);
    assertThat(follower.compactionLimit(311, 900)).isEqualTo(311);
  }
}
