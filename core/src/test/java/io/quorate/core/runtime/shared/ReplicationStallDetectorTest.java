// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.runtime.shared;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class ReplicationStallDetectorTest {
  private static final long TURN_NANOS = 100_000_000;

  private long nowNanos;
  private long applied = 5;
  private boolean applying;
  private boolean leading;
  private final ReplicationStallDetector detector =
      new ReplicationStallDetector(() -> applied, () -> applying);

  private boolean stallsWithin(int seconds, long leaderCommit) {
    boolean stalled = false;
    for (int i = 0; i < seconds * 10; i++) {
      nowNanos += TURN_NANOS;
      detector.onPeerCommit(leaderCommit, true);
      detector.turn(leading, nowNanos);
      stalled |= detector.isStalled();
    }
    return stalled;
  }

  @Test
  void stallEndsWithTheNextEntry() {
    assertThat(stallsWithin(4, 100)).isTrue();
    applied++;
    assertThat(detector.isStalled()).isFalse();
  }

  @Test
  void slowFollowerIsNotStalled() {
    for (; applied < 20; applied++) {
      assertThat(stallsWithin(2, 100)).isFalse();
    }
    applying = true;
    assertThat(stallsWithin(60, 100)).isFalse();
  }

  @Test
  void leaderIsNotStalled() {
    leading = true;
    assertThat(stallsWithin(60, 100)).isFalse();
  }

  @Test
  void pauseIsNoStall() {
    assertThat(stallsWithin(60, 5)).isFalse();
    nowNanos += 600 * TURN_NANOS;
    assertThat(stallsWithin(1, 6)).isFalse();
  }

  @Test
  void leaderOverridesOtherPeers() {
    detector.onPeerCommit(100, false);
    assertThat(stallsWithin(60, 5)).isFalse();
  }
}
