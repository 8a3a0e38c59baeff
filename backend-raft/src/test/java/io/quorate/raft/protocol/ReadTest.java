// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.raft.protocol;

import static io.quorate.raft.protocol.RaftFixture.N2;
import static io.quorate.raft.protocol.RaftFixture.N3;
import static io.quorate.raft.protocol.RaftFixture.append;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.ReadConsistency;
import io.quorate.core.protocol.RefusalCode;
import io.quorate.raft.message.RaftMessage.AppendEntries;
import io.quorate.raft.message.RaftMessage.AppendOk;
import io.quorate.raft.message.RaftMessage.ReadIndex;
import io.quorate.raft.message.RaftMessage.ReadIndexReply;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests linearizable and bounded reads (paper §8; dissertation §6.4). */
public class ReadTest {
  private static final ReadConsistency LINEARIZABLE = ReadConsistency.LINEARIZABLE;

  private static RaftFixture acknowledgeRound(RaftFixture leader, long round) {
    return leader.receive(
        N2,
        new AppendOk(leader.status().epoch(), leader.status().commitSlot(), round, false, false));
  }

  private static long lastRound(RaftFixture leader) {
    return leader.lastSentTo(N2, AppendEntries.class).round();
  }

  /**
   * Raft dissertation §6.4, step 1: reads wait until the leader has committed an entry of its own
   * term.
   */
  @Test
  void readsWaitForCommitInCurrentTerm() {
    RaftFixture leader = RaftFixture.ofThree().log(1, 1).start().becomeLeader().persist();
    long read = leader.read(LINEARIZABLE);
    leader
        .tick()
        .receive(N2, new AppendOk(2, 2, 1, false, false))
        .receive(N3, new AppendOk(2, 2, 1, false, false));
    assertThat(leader.out().readSlots).isEmpty();
    leader.receive(N2, new AppendOk(2, 4, 1, false, false));
    assertThat(leader.out().readSlots).as("needs a heartbeat round after the commit").isEmpty();
    acknowledgeRound(leader, lastRound(leader));
    assertThat(leader.out().readSlots).containsEntry(read, 4L);
  }

  /**
   * Raft dissertation §6.4: a follower requests the read index from the leader, and batches waiting
   * reads.
   */
  @Test
  void followerRequestsReadIndex() {
    RaftFixture follower = RaftFixture.ofThree().start().receive(N2, append(1, 0, 0)).persist();
    long first = follower.read(LINEARIZABLE);
    long second = follower.read(LINEARIZABLE);
    ReadIndex request = follower.lastSentTo(N2, ReadIndex.class);
    assertThat(follower.sentTo(N2, ReadIndex.class)).hasSize(1);
    follower.receive(N2, new ReadIndexReply(1, request.requestId(), 7));
    assertThat(follower.out().readSlots).containsOnlyKeys(first).containsValue(7L);
    follower.receive(
        N2, new ReadIndexReply(1, follower.lastSentTo(N2, ReadIndex.class).requestId(), 8));
    assertThat(follower.out().readSlots).containsEntry(second, 8L);
    follower.receive(N2, new ReadIndexReply(1, request.requestId(), 9));
    follower.assertIgnored("ReadIndexReply");
  }

  /**
   * A follower retries an unanswered ReadIndex request, and eventually fails the reads that are
   * waiting for it.
   */
  @Test
  void retriesReadIndexUntilTimeout() {
    RaftFixture follower = RaftFixture.ofThree().start().receive(N2, append(1, 0, 0)).persist();
    long read = follower.read(LINEARIZABLE);
    follower.tick();
    List<ReadIndex> questions = follower.sentTo(N2, ReadIndex.class);
    assertThat(questions).hasSize(2);
    assertThat(questions.get(0).requestId()).isNotEqualTo(questions.get(1).requestId());
    while (follower.out().rejectedReads.isEmpty()) {
      follower.tick();
    }
    assertThat(follower.out().rejectedReads.get(read).code()).isEqualTo(RefusalCode.NOT_READY);
  }

  @Test
  void lateReplyServesOnlyReadsThatPrecedeItsRequest() {
    RaftFixture follower = RaftFixture.ofThree().start().receive(N2, append(1, 0, 0)).persist();
    long before = follower.read(LINEARIZABLE);
    long first = follower.lastSentTo(N2, ReadIndex.class).requestId();
    long after = follower.read(LINEARIZABLE);
    follower.tick();
    long retry = follower.lastSentTo(N2, ReadIndex.class).requestId();

    follower.receive(N2, new ReadIndexReply(1, first - 1, 5));
    follower.receive(N2, new ReadIndexReply(1, retry + 1, 6));
    assertThat(follower.out().readSlots).as("replies to an earlier process").isEmpty();
    follower.receive(N2, new ReadIndexReply(1, first, 7));
    assertThat(follower.out().readSlots).as("reads of the late reply").containsOnlyKeys(before);
    follower.receive(N2, new ReadIndexReply(1, retry, 8));
    assertThat(follower.out().readSlots).containsEntry(before, 7L).containsEntry(after, 8L);
  }

  /** The leader answers a ReadIndex request after a heartbeat round. */
  @Test
  void leaderAnswersReadIndex() {
    RaftFixture leader =
        RaftFixture.ofThree().start().becomeLeaderAndCommit().receive(N3, new ReadIndex(1, 77));
    assertThat(leader.sentTo(N3, ReadIndexReply.class)).isEmpty();
    acknowledgeRound(leader, lastRound(leader));
    assertThat(leader.sentTo(N3, ReadIndexReply.class))
        .containsExactly(new ReadIndexReply(1, 77, 2));
  }

  /**
   * A linearizable read fails immediately if there is no leader, because only the leader can
   * confirm it.
   */
  @Test
  void rejectsReadsWithoutLeader() {
    RaftFixture follower = RaftFixture.ofThree().start();
    long read = follower.read(LINEARIZABLE);
    assertThat(follower.out().rejectedReads.get(read).code()).isEqualTo(RefusalCode.NOT_LEADER);
    follower.receive(N2, new ReadIndex(0, 1)).assertIgnored("ReadIndex");
  }

  /** A single replica needs no heartbeat round to serve a read. */
  @Test
  void singleNodeServesReadsImmediately() {
    RaftFixture alone = RaftFixture.ofGroup(1).start().tick().persist().persist();
    long read = alone.read(LINEARIZABLE);
    assertThat(alone.out().readSlots).containsEntry(read, 2L);
  }

  /**
   * A follower measures its staleness from the last time that a quorum confirmed the leader. The
   * leader includes that time in its heartbeats.
   */
  @Test
  void measuresStalenessFromLastQuorumConfirmation() {
    RaftFixture follower = RaftFixture.ofThree().log(1, 1).start();
    long age = Duration.ofMillis(30).toNanos();
    AppendEntries heartbeat = append(1, 2, 2, 1, 1);
    follower.receive(
        N2, new AppendEntries(1, 2, 1, heartbeat.prevHash(), 2, 1, age, 0, 0, List.of()));
    follower.receive(
        N2, new AppendEntries(1, 2, 1, heartbeat.prevHash(), 2, 2, age, 1, 0, List.of()));
    // The follower does not know yet how old the two heartbeats are. Both may have been delayed in
    // the network, and the follower may have acknowledged round 1 before a restart.
    long early = follower.read(ReadConsistency.bounded(Duration.ofSeconds(9)));
    assertThat(follower.out().rejectedReads).as("stale reads").containsKey(early);
    follower.advanceClock(15);
    follower.receive(
        N2, new AppendEntries(1, 2, 1, heartbeat.prevHash(), 2, 3, age, 2, 0, List.of()));
    follower.advanceClock(5);
    long fresh = follower.read(ReadConsistency.bounded(Duration.ofMillis(50)));
    assertThat(follower.out().readSlots).containsEntry(fresh, 2L);
    long stale = follower.read(ReadConsistency.bounded(Duration.ofMillis(49)));
    assertThat(follower.out().rejectedReads.get(stale).code()).isEqualTo(RefusalCode.NOT_READY);
  }

  /** A follower that lacks committed entries rejects bounded reads. */
  @Test
  void laggingFollowerRejectsBoundedReads() {
    RaftFixture follower = RaftFixture.ofThree().log(1, 1).start();
    follower.receive(N2, new AppendEntries(1, 2, 1, null, 9, 1, 0, 0, 0, List.of()));
    long read = follower.read(ReadConsistency.bounded(Duration.ofSeconds(9)));
    assertThat(follower.out().rejectedReads).containsKey(read);
  }

  /** A new leader's commit slot may be stale until it commits an entry of its own term. */
  @Test
  void newLeaderReportsUnknownStaleness() {
    RaftFixture leader = RaftFixture.ofThree().log(1, 1).start().becomeLeader().persist().tick();
    leader.receive(N2, new AppendOk(2, 2, lastRound(leader), false, false)).tick();
    assertThat(leader.lastSentTo(N2, AppendEntries.class).quorumAgeNanos())
        .isEqualTo(Long.MAX_VALUE);
    leader.receive(N2, new AppendOk(2, 4, lastRound(leader), false, false)).tick();
    assertThat(leader.lastSentTo(N2, AppendEntries.class).quorumAgeNanos())
        .isLessThan(100_000_000L);
  }

  /**
   * Each heartbeat carries the last round that its receiver acknowledged. The follower uses that
   * round to bound the heartbeat's age when it serves bounded-staleness reads.
   */
  @Test
  void heartbeatCarriesLastAcknowledgedRound() {
    RaftFixture leader = RaftFixture.ofThree().start().becomeLeaderAndCommit().tick();
    long round = lastRound(leader);
    acknowledgeRound(leader, round).tick();
    assertThat(leader.lastSentTo(N2, AppendEntries.class).echoedRound())
        .isPositive()
        .isEqualTo(round);
    assertThat(leader.lastSentTo(N3, AppendEntries.class).echoedRound()).isZero();
  }
}
