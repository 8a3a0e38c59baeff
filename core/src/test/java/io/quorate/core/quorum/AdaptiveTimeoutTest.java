// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.quorum;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.core.protocol.Now;
import org.junit.jupiter.api.Test;

/** Tests the adaptive election timeout with a heartbeat interval of 50 ms. */
final class AdaptiveTimeoutTest {
  private static final long MS = 1_000_000;

  private final AdaptiveTimeout timeout =
      new AdaptiveTimeout(150 * MS, 300 * MS, 3_000 * MS, 50 * MS);

  private static Now at(long millis) {
    return new Now(millis * MS, 0);
  }

  /** Delivers on-time heartbeats until the startup delays no longer affect the timeout. */
  private void finishWarmup() {
    timeout.recordHeartbeat(50 * MS, at(0));
    timeout.recordHeartbeat(51 * MS, at(100_000));
  }

  @Test
  void timelyHeartbeatsKeepConfiguredTimeout() {
    finishWarmup();
    assertThat(timeout.minNanos(at(100_000))).isEqualTo(150 * MS);
    assertThat(timeout.maxNanos(at(100_000))).isEqualTo(300 * MS);
    assertThat(timeout.describe(at(100_000))).isEqualTo("election timeout 150 to 300 ms");
  }

  @Test
  void toleratesThreeTimesLongestDelay() {
    finishWarmup();
    timeout.recordHeartbeat(250 * MS, at(100_000));
    timeout.recordHeartbeat(50 * MS, at(100_050));
    assertThat(timeout.minNanos(at(100_100))).isEqualTo((50 + 3 * 200) * MS);
    assertThat(timeout.maxNanos(at(100_100))).isEqualTo(1_300 * MS);
    assertThat(timeout.describe(at(100_100)))
        .isEqualTo("election timeout 650 to 1300 ms (heartbeats were up to 200 ms late)");
  }

  @Test
  void delaysDecay() {
    finishWarmup();
    timeout.recordHeartbeat(250 * MS, at(100_000));
    assertThat(timeout.minNanos(at(122_000))).isBetween(320 * MS, 370 * MS);
    assertThat(timeout.minNanos(at(180_000))).isEqualTo(150 * MS);
    timeout.recordHeartbeat(250 * MS, at(200_000));
    assertThat(timeout.minNanos(at(100_000_000))).isEqualTo(150 * MS);
  }

  @Test
  void timeoutNeverExceedsLimit() {
    timeout.recordHeartbeat(60_000 * MS, at(0));
    assertThat(timeout.minNanos(at(1))).isEqualTo(1_500 * MS);
    assertThat(timeout.maxNanos(at(1))).isEqualTo(3_000 * MS);
  }

  /**
   * The timeout must tolerate late heartbeats just after startup, when both leaders and followers
   * are slow.
   */
  @Test
  void toleratesLateHeartbeatsAtStartup() {
    assertThat(timeout.minNanos(at(0))).isEqualTo(150 * MS);
    timeout.recordHeartbeat(MS, at(0));
    assertThat(timeout.minNanos(at(0))).isBetween(299 * MS, 300 * MS);
    assertThat(timeout.minNanos(at(60_000))).isEqualTo(150 * MS);
  }

  /**
   * Delays measured during startup must be discarded. Otherwise detecting a partitioned leader
   * would take up to 1 s longer in the first minute.
   */
  @Test
  void startupDelaysAreDiscardedAfterWarmup() {
    timeout.recordHeartbeat(MS, at(0));
    timeout.recordHeartbeat(300 * MS, at(1_000));
    assertThat(timeout.minNanos(at(5_999))).isGreaterThan(700 * MS);
    assertThat(timeout.minNanos(at(6_000))).isEqualTo(150 * MS);
  }

  @Test
  void shorterDelaysAfterWarmupAreRetained() {
    timeout.recordHeartbeat(300 * MS, at(0));
    timeout.recordHeartbeat(150 * MS, at(5_500));
    assertThat(timeout.minNanos(at(6_000))).isEqualTo((50 + 3 * 100) * MS);
  }

  @Test
  void detectsLateTimer() {
    assertThat(timeout.isTimerLate(100 * MS, at(125))).isFalse();
    assertThat(timeout.isTimerLate(100 * MS, at(126))).isTrue();
  }

  @Test
  void detectsLostQuorum() {
    finishWarmup();
    CheckQuorum checkQuorum = new CheckQuorum(timeout, at(100_000));
    assertThat(checkQuorum.hasTimedOut(100_050 * MS, 100_060 * MS, at(100_060))).isFalse();
    assertThat(checkQuorum.hasTimedOut(100_050 * MS, 100_349 * MS, at(100_349))).isFalse();
    assertThat(checkQuorum.hasTimedOut(100_050 * MS, 100_350 * MS, at(100_350))).isTrue();
    assertThat(checkQuorum.hasTimedOut(100_050 * MS, 100_300 * MS, at(100_350)))
        .as("the leader itself was paused")
        .isFalse();
  }

  /** On high-latency links, the first response takes longer than any gap between heartbeats. */
  @Test
  void newLeaderWaitsLongerForFirstResponses() {
    finishWarmup();
    CheckQuorum checkQuorum = new CheckQuorum(timeout, at(100_000));
    assertThat(checkQuorum.hasTimedOut(100_000 * MS, 102_999 * MS, at(102_999))).isFalse();
    assertThat(checkQuorum.hasTimedOut(100_000 * MS, 103_000 * MS, at(103_000))).isTrue();
  }

  @Test
  void backoffEndsAtTwiceTheLimitUnlessTheConfiguredTimeoutGrowsFurther() {
    finishWarmup();
    Now now = at(100_000);
    assertThat(timeout.backOff(300 * MS, 4, now)).isEqualTo(4_800 * MS);

    timeout.recordHeartbeat(2_000 * MS, now);

    assertThat(timeout.backOff(3_000 * MS, 0, now)).isEqualTo(3_000 * MS);
    assertThat(timeout.backOff(1_500 * MS, 4, now)).isEqualTo(3_000 * MS);
    assertThat(timeout.backOff(3_000 * MS, 4, now)).isEqualTo(6_000 * MS);
    assertThat(timeout.backOff(3_000 * MS, 5, now)).isEqualTo(9_600 * MS);
  }
}
