// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.protocol.pacing;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.s3.S3Config;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** Tests when the leader sends its next batch. */
final class DeparturesTest {
  private static final long MS = 1_000_000L;

  private static Departures departures(int window, int lingerMillis, int perSecond, int burst) {
    return new Departures(
        new S3Config.Append(
            window,
            1_000,
            1_000,
            100,
            Duration.ofMillis(lingerMillis),
            Duration.ofSeconds(2),
            perSecond,
            burst));
  }

  @Test
  void nobodyIsWaitedForOnceAllWhoWereAnsweredAreBack() {
    Departures departures = departures(4, 20, 0, 1);
    departures.left(0);
    departures.gathered(30); // submitted while the batch of 100 was in flight
    departures.committed(1, 100, 40 * MS);
    departures.gathered(129);
    assertThat(departures.nextAt(false, 0, 0, 41 * MS)).isEqualTo(43 * MS);
    departures.gathered(130);
    assertThat(departures.nextAt(false, 0, 0, 41 * MS)).isLessThanOrEqualTo(41 * MS);
  }

  @Test
  void theCallersOfTwoSlotsAreWaitedForTogether() {
    Departures departures = departures(4, 20, 0, 1);
    departures.committed(1, 100, 40 * MS);
    departures.committed(2, 100, 40 * MS);
    departures.gathered(199);
    assertThat(departures.nextAt(false, 0, 0, 41 * MS)).isEqualTo(43 * MS);
    departures.gathered(200);
    assertThat(departures.nextAt(false, 0, 0, 41 * MS)).isLessThanOrEqualTo(41 * MS);
  }

  @Test
  void whoDidNotComeBackIsNotMissedTheNextTime() {
    Departures departures = departures(4, 20, 0, 1);
    departures.committed(1, 100, 40 * MS);
    departures.gathered(60);
    departures.left(43 * MS);
    departures.committed(2, 60, 80 * MS);
    departures.gathered(60);
    assertThat(departures.nextAt(false, 0, 0, 81 * MS)).isLessThanOrEqualTo(81 * MS);
  }

  @Test
  void putsAreRationedWhileMoreThanHalfOfTheBurstIsSpent() {
    Departures departures = departures(4, 20, 10, 9);
    for (int put = 0; put < 5; put++) {
      departures.left(0);
      assertThat(departures.isRationed(0)).isFalse();
    }
    departures.repeated(0);
    assertThat(departures.isRationed(0)).isTrue();
    assertThat(departures.isRationed(100 * MS)).isFalse();
  }

  @Test
  void withoutALimitNothingIsRationed() {
    Departures departures = departures(4, 20, 0, 1);
    departures.left(0);
    departures.left(0);
    assertThat(departures.isRationed(0)).isFalse();
  }

  @Test
  void theFirstAfterAPauseLeavesAtOnce() {
    Departures departures = departures(4, 20, 0, 1);
    assertThat(departures.nextAt(false, 0, 0, 5 * MS)).isLessThanOrEqualTo(5 * MS);
    departures.left(5 * MS);
    assertThat(departures.nextAt(false, 0, 0, 6 * MS)).isLessThanOrEqualTo(6 * MS);
  }

  @Test
  void theNextLingersWhileOneIsOnItsWay() {
    Departures departures = departures(4, 20, 0, 1);
    departures.left(5 * MS);
    assertThat(departures.nextAt(false, 1, 10, 6 * MS)).isEqualTo(25 * MS);
    assertThat(departures.nextAt(false, 1, 10, 25 * MS)).isLessThanOrEqualTo(25 * MS);
  }

  @Test
  void thoseWhoWereJustAnsweredAreExpectedBack() {
    Departures departures = departures(4, 20, 0, 1);
    departures.left(0);
    departures.committed(1, 100, 40 * MS);
    assertThat(departures.nextAt(false, 0, 0, 40 * MS))
        .isEqualTo(43 * MS); // 20 µs per caller + 1 ms
    assertThat(departures.nextAt(true, 0, 0, 40 * MS)).isLessThanOrEqualTo(40 * MS);
    departures.applied(0, 40 * MS);
    assertThat(departures.nextAt(false, 0, 0, 40 * MS)).isEqualTo(43 * MS);
    departures.applied(1, 40 * MS + MS / 2); // wait twice the 0.5 ms apply time, plus 1 ms
    assertThat(departures.nextAt(false, 0, 0, 41 * MS)).isEqualTo(42 * MS);
    assertThat(departures.nextAt(false, 0, 0, 42 * MS)).isLessThanOrEqualTo(42 * MS);
  }

  @Test
  void howeverManyTheyAreTheyAreNotExpectedForLongerThanTheLinger() {
    Departures departures = departures(4, 20, 0, 1);
    departures.committed(1, 10_000, 0);
    assertThat(departures.nextAt(false, 0, 0, 0)).isEqualTo(20 * MS);
    departures.applied(1, 500 * MS);
    assertThat(departures.nextAt(false, 0, 0, 500 * MS)).isLessThanOrEqualTo(500 * MS);
  }

  @Test
  void aLoneCallerIsNotWaitedFor() {
    Departures departures = departures(4, 20, 0, 1);
    departures.committed(1, 1, 0);
    assertThat(departures.nextAt(false, 0, 0, 0)).isLessThanOrEqualTo(0);
  }

  @Test
  void aFullOneLeavesAtOnce() {
    Departures departures = departures(4, 20, 0, 1);
    departures.left(5 * MS);
    assertThat(departures.nextAt(true, 1, 10, 6 * MS)).isLessThanOrEqualTo(6 * MS);
  }

  @Test
  void noneLeavesWhileTheWindowHasNoRoom() {
    Departures departures = departures(2, 0, 0, 1);
    departures.left(0);
    departures.left(0);
    assertThat(departures.nextAt(true, 2, 20, MS)).isEqualTo(Long.MAX_VALUE);
    assertThat(departures.nextAt(true, 1, 10, MS)).isLessThanOrEqualTo(MS);
    assertThat(departures.nextAt(true, 1, 1_000, MS)).isEqualTo(Long.MAX_VALUE);
  }

  @Test
  void alwaysOneMayBeOnItsWayHoweverLarge() {
    Departures departures = departures(1, 0, 0, 1);
    assertThat(departures.nextAt(true, 0, 0, MS)).isLessThanOrEqualTo(MS);
  }

  @Test
  void theGovernorHoldsBackEvenAFullOne() {
    Departures departures = departures(4, 20, 10, 2);
    departures.left(0);
    departures.left(0);
    assertThat(departures.nextAt(true, 0, 0, MS)).isEqualTo(100 * MS);
    assertThat(departures.nextAt(false, 1, 10, MS)).isEqualTo(100 * MS);
  }

  @Test
  void aRepetitionCostsAsMuchAsABatch() {
    Departures departures = departures(4, 0, 10, 1);
    departures.left(0);
    departures.repeated(0);
    assertThat(departures.nextAt(true, 0, 0, 0)).isEqualTo(200 * MS);
  }

  @Test
  void theStoreAsksForLessLoadAndGetsIt() {
    Departures departures = departures(8, 20, 0, 1);
    departures.throttled(1, 2);
    assertThat(departures.window()).isEqualTo(4);
    assertThat(departures.lingerNanos()).isEqualTo(40 * MS);
    departures.throttled(1, 3);
    assertThat(departures.window()).isEqualTo(4);
    assertThat(departures.lingerNanos()).isEqualTo(40 * MS);
    for (int i = 0; i < 1_000; i++) {
      departures.stored();
    }
    assertThat(departures.window()).isEqualTo(8);
    assertThat(departures.lingerNanos()).isEqualTo(20 * MS);
  }
}
