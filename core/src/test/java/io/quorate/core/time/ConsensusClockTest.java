// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.time;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.NodeId;
import io.quorate.api.Role;
import io.quorate.core.protocol.Now;
import io.quorate.core.protocol.RoleChange;
import java.util.Arrays;
import java.util.List;
import java.util.OptionalLong;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

final class ConsensusClockTest {
  private static final long SECOND = 1_000_000_000;
  private static final long DAY = 86_400 * SECOND;
  private static final long TRUE_TIME = 20_000 * DAY;
  private static final long WEEK_AGO = TRUE_TIME - 7 * DAY;
  private static final NodeId N1 = NodeId.of("n1");
  private static final NodeId N2 = NodeId.of("n2");
  private static final NodeId N3 = NodeId.of("n3");
  private static final List<NodeId> THREE = List.of(N1, N2, N3);
  private static final RoleChange CANDIDATE = new RoleChange(Role.CANDIDATE, 1, null, "");
  private static final long DELAY = 1_300_000_000;

  private record Voters(@Nullable List<NodeId> replicas, OptionalLong store)
      implements ConsensusClock.Voters {
    @Override
    public OptionalLong storeNanos(long monotonicNanos) {
      return store;
    }
  }

  private ConsensusClock clock;
  private long wallOffset;
  private long nanos;

  private void start(@Nullable List<NodeId> voters, long wallNanos) {
    wallOffset = wallNanos;
    clock =
        new ConsensusClock(
            N1, new Voters(voters, OptionalLong.empty()), SECOND, WEEK_AGO, false, now());
  }

  private Now now() {
    return new Now(nanos, wallOffset + nanos);
  }

  private void hear(NodeId peer, long wallNanos) {
    clock.onReading(
        peer, new ClockReading(wallNanos + nanos, ClockReading.NOT_LEADING, false), nanos);
  }

  private void hearLeader(NodeId peer, long wallNanos, long consensusNanos) {
    clock.onReading(
        peer, new ClockReading(wallNanos + nanos, consensusNanos + nanos, false), nanos);
  }

  /** Runs a turn that ends with this replica as the leader, and returns it like takeoverTime. */
  private long lead(long epoch) {
    var leader = new RoleChange(Role.LEADER, epoch, N1, "");
    Now turn = clock.beginTurn(now(), 0, leader);
    clock.endTurn(turn, leader);
    return turn.wallNanos() - nanos;
  }

  /** Returns the time with which the replica would lead, less the time since its start. */
  private long takeoverTime() {
    return clock.beginTurn(now(), 0, CANDIDATE).wallNanos() - nanos;
  }

  private long queryTime() {
    return clock.timeNanos(now(), 0) - nanos;
  }

  @Test
  void queriesSeeTheTimeOfTheLogUntilAMajorityAgrees() {
    start(THREE, TRUE_TIME + 2 * DAY);
    hear(N2, TRUE_TIME);
    nanos += SECOND;
    assertThat(takeoverTime()).isEqualTo(WEEK_AGO);
    assertThat(queryTime()).isEqualTo(WEEK_AGO);
    hear(N3, TRUE_TIME);
    assertThat(takeoverTime()).isEqualTo(TRUE_TIME);
    assertThat(queryTime()).isEqualTo(TRUE_TIME);
  }

  @Test
  void clocksThatAreSecondsApartAgreeThatAWeekHasPassed() {
    start(THREE, TRUE_TIME + 20 * SECOND);
    hear(N2, TRUE_TIME);
    assertThat(takeoverTime()).isEqualTo(TRUE_TIME);
  }

  @Test
  void learnersHaveNoVote() {
    start(THREE, TRUE_TIME + 2 * DAY);
    hear(NodeId.of("learner"), TRUE_TIME + 2 * DAY);
    assertThat(takeoverTime()).isEqualTo(WEEK_AGO);
  }

  @Test
  void oldReadingsHaveNoVote() {
    start(THREE, TRUE_TIME);
    hear(N2, TRUE_TIME + 2 * DAY);
    nanos += 61 * SECOND;
    hear(N3, TRUE_TIME + 2 * DAY);
    assertThat(takeoverTime()).isEqualTo(WEEK_AGO);
  }

  @Test
  void aReplicaWithoutAStoreClockTrustsItsOwnOnlyUntilItHearsAnother() {
    start(null, TRUE_TIME + 2 * DAY);
    assertThat(takeoverTime()).isEqualTo(TRUE_TIME + 2 * DAY);
    assertThat(queryTime()).isEqualTo(WEEK_AGO);
    hear(N2, TRUE_TIME);
    assertThat(takeoverTime()).isEqualTo(WEEK_AGO);
    nanos += DAY;
    assertThat(takeoverTime()).isEqualTo(WEEK_AGO);
  }

  @Test
  void aNewLeaderContinuesFromALeaderThatADelayedReadingSetBack() {
    start(THREE, TRUE_TIME);
    hear(N2, TRUE_TIME - DELAY);
    assertThat(lead(1)).isEqualTo(TRUE_TIME - DELAY);
    ClockReading ofFirstLeader = clock.readingForPeer(now(), false);

    start(THREE, TRUE_TIME);
    hear(N3, TRUE_TIME);
    assertThat(takeoverTime()).isEqualTo(TRUE_TIME);
    clock.onReading(N2, ofFirstLeader, nanos);
    assertThat(takeoverTime()).isEqualTo(TRUE_TIME - DELAY);
    assertThat(queryTime()).isEqualTo(TRUE_TIME - DELAY);
    assertThat(lead(2)).isEqualTo(TRUE_TIME - DELAY);

    nanos += 30 * SECOND;
    assertThat(lead(2)).isEqualTo(TRUE_TIME - DELAY + 30 * SECOND / 100);
  }

  @Test
  void anInheritedLagDoesNotLowerTheVoteOfAClockThatWasCorrected() {
    start(THREE, TRUE_TIME - DAY);
    wallOffset = TRUE_TIME;
    hear(N3, TRUE_TIME);
    hearLeader(N2, TRUE_TIME, TRUE_TIME - DELAY);
    assertThat(lead(2)).isEqualTo(TRUE_TIME - DELAY);
    assertThat(clock.readingForPeer(now(), false).wallNanos()).isEqualTo(TRUE_TIME);
  }

  @Test
  void aLeaderThatIsElectedAgainContinuesFromItsOwnTime() {
    start(THREE, TRUE_TIME);
    hear(N2, TRUE_TIME - DELAY);
    lead(1);
    assertThat(clock.readingForPeer(now(), false).isFromLeader()).isTrue();
    hear(N2, TRUE_TIME);
    assertThat(lead(2)).isEqualTo(TRUE_TIME - DELAY);
  }

  @Test
  void aNewLeaderCatchesUpAtOnceIfTheLagIsLargeOrOutdated() {
    start(THREE, TRUE_TIME);
    hearLeader(N2, TRUE_TIME, TRUE_TIME - 6 * SECOND);
    assertThat(takeoverTime()).isEqualTo(TRUE_TIME);
    hearLeader(N2, TRUE_TIME, TRUE_TIME - DELAY);
    nanos += 61 * SECOND;
    assertThat(takeoverTime()).isEqualTo(TRUE_TIME);
  }

  @Test
  void aLeaderWithADelayedReadingOrAWrongClockDoesNotSeemToLag() {
    start(THREE, TRUE_TIME);
    hear(N3, TRUE_TIME);
    hearLeader(N2, TRUE_TIME - DELAY, TRUE_TIME - DELAY);
    assertThat(takeoverTime()).isEqualTo(TRUE_TIME);
    hearLeader(N2, TRUE_TIME + 3 * SECOND, TRUE_TIME);
    assertThat(takeoverTime()).isEqualTo(TRUE_TIME);
    hearLeader(N2, TRUE_TIME + DAY - DELAY, TRUE_TIME - DELAY);
    assertThat(takeoverTime()).isEqualTo(TRUE_TIME);
  }

  @Test
  void aTakeoverTurnThatStartsLateDoesNotCountItsDelayTwice() {
    start(THREE, TRUE_TIME);
    hear(N2, TRUE_TIME);
    takeoverTime();
    Now readByLoop = now();
    nanos += SECOND;
    queryTime();
    var leader = new RoleChange(Role.LEADER, 1, N1, "");
    clock.endTurn(clock.beginTurn(readByLoop, 0, leader), leader);
    assertThat(queryTime()).isEqualTo(TRUE_TIME);
  }

  @Test
  void laterQueriesAndCommandsNeverSeeAnEarlierTimeThanAQuery() {
    start(THREE, TRUE_TIME);
    hear(N3, TRUE_TIME);
    takeoverTime();
    long before = clock.timeNanos(now(), 0);
    hearLeader(N2, TRUE_TIME, TRUE_TIME - DELAY);
    takeoverTime();
    nanos += SECOND;
    assertThat(clock.timeNanos(now(), 0)).isEqualTo(before);
    assertThat(lead(2) + nanos).isEqualTo(before);
  }

  @Test
  void aMinorityOfWrongClocksNeverMovesTheMajorityTimeAhead() {
    var random = new SplittableRandom(1);
    for (int run = 0; run < 20_000; run++) {
      int voters = random.nextInt(2, 8);
      long[] readings = new long[voters];
      Arrays.fill(readings, TRUE_TIME);
      long error = random.nextLong(-(1L << random.nextInt(28, 58)), 1L << random.nextInt(28, 58));
      for (int i = 0; i < voters / 2; i++) {
        readings[random.nextInt(voters)] = TRUE_TIME + error + random.nextLong(SECOND);
      }
      long[] known = Arrays.copyOf(readings, random.nextInt(1, voters + 1));
      OptionalLong found = MajorityTime.find(known, voters, SECOND, WEEK_AGO);
      assertThat(found.orElse(0)).isLessThanOrEqualTo(TRUE_TIME + SECOND);
      if (known.length == voters && voters % 2 == 1) {
        assertThat(found.orElseThrow()).isGreaterThanOrEqualTo(TRUE_TIME - 2 * SECOND);
      }
    }
  }
}
