// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.balance;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.NodeId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class PreferredLeaderTrackerTest {
  private static final long SECOND = 1_000_000_000;
  private static final NodeId N1 = NodeId.of("n1");
  private static final NodeId N2 = NodeId.of("n2");

  private final PreferredLeaderTracker tracker = new PreferredLeaderTracker(Duration.ofSeconds(10));
  private long nowNanos;

  @Test
  void failedTransfersDoubleTheWaitUpToALimit() {
    List<Long> waits = new ArrayList<>();
    for (int i = 0; i < 8; i++) {
      waits.add(secondsUntilDue());
      tracker.onTransfer(N1);
    }

    assertThat(waits).containsExactly(10L, 20L, 40L, 80L, 160L, 320L, 640L, 640L);
  }

  @Test
  void backoffDoublesAfterShortTermAndResetsAfterLongTerm() {
    tracker.onTransfer(N1);
    leadForSeconds(299);
    assertThat(secondsUntilDue()).isEqualTo(20);
    leadForSeconds(299);
    assertThat(secondsUntilDue()).isEqualTo(40);
    leadForSeconds(300);
    assertThat(secondsUntilDue()).isEqualTo(10);
  }

  @Test
  void gapBetweenOffersRestartsWait() {
    secondsUntilDue();
    nowNanos += 2 * SECOND;

    assertThat(secondsUntilDue()).isEqualTo(10);
  }

  @Test
  void candidateMayTrailLeaderByOneOffer() {
    secondsUntilDue();

    assertThat(tracker.onOffer(N1, 0, 100, nowNanos)).isTrue();
    assertThat(tracker.onOffer(N1, 99, 200, nowNanos)).isFalse();
  }

  private void leadForSeconds(int seconds) {
    tracker.onLeader(N1, nowNanos);
    nowNanos += seconds * SECOND;
    tracker.onLeader(N2, nowNanos);
  }

  private long secondsUntilDue() {
    long seconds = 0;
    while (seconds < 1_000 && !tracker.onOffer(N1, 0, 0, nowNanos)) {
      nowNanos += SECOND;
      seconds++;
    }
    return seconds;
  }
}
