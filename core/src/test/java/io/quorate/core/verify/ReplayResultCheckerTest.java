// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.verify;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.core.log.ChainHash;
import org.junit.jupiter.api.Test;

final class ReplayResultCheckerTest {
  private final ResultHistoryFixture replay = new ResultHistoryFixture();

  private ReplayResultChecker check(int version) {
    ResultHistoryFixture first = new ResultHistoryFixture();
    first.apply(1, 2);
    first.applyWithDigest(7, 3);
    return new ReplayResultChecker(replay.history, first.record(), version);
  }

  @Test
  void matchingReplayIsVerifiedAtCheckpoint() {
    ReplayResultChecker check = check(1);

    assertThat(check.afterApply(replay.apply(1, 2))).isNull();
    assertThat(check.isPending()).isTrue();
    assertThat(check.afterApply(replay.applyWithDigest(7, 3))).isNull();
    assertThat(check.isPending()).isFalse();
    assertThat(check.verifiedIndex()).isEqualTo(3);
  }

  @Test
  void mismatchIsReportedOnlyAtCheckpoint() {
    ReplayResultChecker check = check(1);
    Divergence expected = new Divergence(false, 1, 2, 2);

    assertThat(check.afterApply(replay.apply(1, 9))).isNull();
    assertThat(check.difference()).isEqualTo(expected);
    assertThat(check.afterApply(replay.apply(3))).isEqualTo(expected);
  }

  @Test
  void digestsAreComparedOnlyWithinOneVersion() {
    ReplayResultChecker same = check(1);
    ReplayResultChecker newer = check(2);
    replay.apply(1, 2);
    var last = replay.applyWithDigest(8, 3);

    assertThat(same.afterApply(last)).isEqualTo(new Divergence(true, 2, 3, 7));
    assertThat(newer.afterApply(last)).isNull();
  }

  @Test
  void differentChainHashEndsCheck() {
    ReplayResultChecker check = check(1);
    assertThat(check.afterApply(replay.apply(9))).isNull();

    check.beforeApply(replay.next(1, 1));

    assertThat(check.isPending()).isFalse();
    assertThat(check.difference()).isNull();
  }

  @Test
  void entryBeyondRecordedEpochOrIndexEndsCheck() {
    ReplayResultChecker byEpoch = check(1);
    ReplayResultChecker byIndex = check(1);

    byEpoch.beforeApply(replay.next(2, 1));
    byIndex.beforeApply(replay.next(1, 4));

    assertThat(byEpoch.isPending()).isFalse();
    assertThat(byIndex.isPending()).isFalse();
  }

  @Test
  void snapshotBeyondRecordedSlotOrEpochEndsCheck() {
    replay.history.restart(new AppliedPosition(1, 1, ChainHash.ROOT, 2, StateDigest.NONE));
    assertThat(check(1).isPending()).isTrue();
    replay.history.restart(new AppliedPosition(2, 1, ChainHash.ROOT, 3, StateDigest.NONE));
    assertThat(check(1).isPending()).isFalse();
    replay.history.restart(new AppliedPosition(1, 2, ChainHash.ROOT, 2, StateDigest.NONE));
    assertThat(check(1).isPending()).isFalse();
  }
}
