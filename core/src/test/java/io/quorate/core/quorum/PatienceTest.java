// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.quorum;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.core.protocol.Now;
import org.junit.jupiter.api.Test;

/** Tests the adaptive election timeout with a heartbeat interval of 50 ms. */
final class PatienceTest {
  private static final long MS = 1_000_000;

  private final AdaptiveTimeout patience =
      new AdaptiveTimeout(150 * MS, 300 * MS, 3_000 * MS, 50 * MS);

  private static Now at(long millis) {
    return new Now(millis * MS, 0);
  }

  /** Reaches a steady state, in which heartbeats are on time and startup delays have decayed. */
  private void settle() {
    patience.heard(50 * MS, at(0));
    patience.heard(51 * MS, at(100_000));
  }

  @Test
  void signsOfLifeOnTimeLeaveItAsConfigured() {
    settle();
    assertThat(patience.minNanos(at(100_000))).isEqualTo(150 * MS);
    assertThat(patience.maxNanos(at(100_000))).isEqualTo(300 * MS);
    assertThat(patience.describe(at(100_000))).isEqualTo("election timeout 150 to 300 ms");
  }

  @Test
  void threeTimesTheLongestDelayIsBorne() {
    settle();
    patience.heard(250 * MS, at(100_000));
    patience.heard(50 * MS, at(100_050));
    assertThat(patience.minNanos(at(100_100))).isEqualTo((50 + 3 * 200) * MS);
    assertThat(patience.maxNanos(at(100_100))).isEqualTo(1_300 * MS);
    assertThat(patience.describe(at(100_100)))
        .isEqualTo("election timeout 650 to 1300 ms (heartbeats were up to 200 ms late)");
  }

  @Test
  void delaysAreForgotten() {
    settle();
    patience.heard(250 * MS, at(100_000));
    assertThat(patience.minNanos(at(122_000))).isBetween(320 * MS, 370 * MS);
    assertThat(patience.minNanos(at(180_000))).isEqualTo(150 * MS);
    patience.heard(250 * MS, at(200_000));
    assertThat(patience.minNanos(at(100_000_000))).isEqualTo(150 * MS);
  }

  @Test
  void itNeverGrowsBeyondItsBound() {
    patience.heard(60_000 * MS, at(0));
    assertThat(patience.minNanos(at(1))).isEqualTo(1_500 * MS);
    assertThat(patience.maxNanos(at(1))).isEqualTo(3_000 * MS);
  }

  /** Both leaders and followers are slow just after startup. */
  @Test
  void theFirstSignsOfLifeMayBeLate() {
    assertThat(patience.minNanos(at(0))).isEqualTo(150 * MS);
    patience.heard(MS, at(0));
    assertThat(patience.minNanos(at(0))).isBetween(299 * MS, 300 * MS);
    assertThat(patience.minNanos(at(60_000))).isEqualTo(150 * MS);
  }

  /** Otherwise detecting a partitioned leader would take up to 1 s longer in the first minute. */
  @Test
  void delaysOfTheStartEndWithIt() {
    patience.heard(MS, at(0));
    patience.heard(300 * MS, at(1_000));
    assertThat(patience.minNanos(at(5_999))).isGreaterThan(700 * MS);
    assertThat(patience.minNanos(at(6_000))).isEqualTo(150 * MS);
  }

  @Test
  void delaysThatOutlastTheStartAreKeptThoughTheyAreShorter() {
    patience.heard(300 * MS, at(0));
    patience.heard(150 * MS, at(5_500));
    assertThat(patience.minNanos(at(6_000))).isEqualTo((50 + 3 * 100) * MS);
  }

  @Test
  void whoLooksLateHasHeardNothing() {
    assertThat(patience.overslept(100 * MS, at(125))).isFalse();
    assertThat(patience.overslept(100 * MS, at(126))).isTrue();
  }

  @Test
  void aMajorityThatFallsSilentIsMissed() {
    settle();
    CheckQuorum silence = new CheckQuorum(patience, at(100_000));
    assertThat(silence.isTooLong(100_050 * MS, 100_060 * MS, at(100_060))).isFalse();
    assertThat(silence.isTooLong(100_050 * MS, 100_349 * MS, at(100_349))).isFalse();
    assertThat(silence.isTooLong(100_050 * MS, 100_350 * MS, at(100_350))).isTrue();
    assertThat(silence.isTooLong(100_050 * MS, 100_300 * MS, at(100_350)))
        .as("the leader itself was paused")
        .isFalse();
  }

  /** On high-latency links, the first response takes longer than any gap between heartbeats. */
  @Test
  void aNewLeaderWaitsForItsFirstAnswers() {
    settle();
    CheckQuorum silence = new CheckQuorum(patience, at(100_000));
    assertThat(silence.isTooLong(100_000 * MS, 102_999 * MS, at(102_999))).isFalse();
    assertThat(silence.isTooLong(100_000 * MS, 103_000 * MS, at(103_000))).isTrue();
  }
}
