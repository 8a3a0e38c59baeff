// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.raft.protocol;

import static io.quorate.raft.protocol.RaftFixture.N1;
import static io.quorate.raft.protocol.RaftFixture.N2;
import static io.quorate.raft.protocol.RaftFixture.N3;
import static io.quorate.raft.protocol.RaftFixture.append;
import static io.quorate.raft.protocol.RaftFixture.preVote;
import static io.quorate.raft.protocol.RaftFixture.requestVote;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.NodeId;
import io.quorate.api.Role;
import io.quorate.raft.RaftConfig;
import io.quorate.raft.RaftConfig.Safeguards;
import io.quorate.raft.message.RaftMessage.AppendEntries;
import io.quorate.raft.message.RaftMessage.AppendOk;
import io.quorate.raft.message.RaftMessage.PreVote;
import io.quorate.raft.message.RaftMessage.PreVoteReply;
import io.quorate.raft.message.RaftMessage.RequestVote;
import io.quorate.raft.message.RaftMessage.StaleTerm;
import io.quorate.raft.message.RaftMessage.VoteReply;
import io.quorate.raft.protocol.log.HardState;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests leader election (paper §5.1, §5.2, §5.4.1; dissertation §4.2.3, §6.2, §6.4.1, §9.6). */
public class ElectionTest {
  private static final RaftConfig WITHOUT_PRE_VOTE =
      RaftConfig.defaults().with(new Safeguards(false, true, false, 0));

  /** Raft paper §5.2: when servers start up, they begin as followers. */
  @Test
  void startsAsFollowerWithoutLeader() {
    RaftFixture replica = RaftFixture.ofThree().start();
    assertThat(replica.status().phase()).isEqualTo("follower");
    assertThat(replica.status().leader()).isNull();
    assertThat(replica.out().sent).isEmpty();
  }

  /**
   * Raft paper §5.2: election timeouts are chosen randomly from an interval. The interval doubles,
   * up to three times, after unanswered elections, so that slow replies eventually arrive in time.
   */
  @Test
  void timeoutsAreRandomWithinTheInterval() {
    RaftFixture replica = RaftFixture.ofThree().start();
    List<Long> waits = new ArrayList<>();
    for (int i = 0; i < 100; i++) {
      long wait = replica.deadlineInNanos() >> Math.clamp(i - 2, 0, 3);
      assertThat(wait)
          .isBetween(Duration.ofMillis(150).toNanos(), Duration.ofMillis(300).toNanos());
      waits.add(wait);
      replica.tick();
    }
    assertThat(waits.stream().distinct().count()).isGreaterThan(90);
  }

  /** Raft dissertation §9.6: a pre-vote neither increments the term nor writes to disk. */
  @Test
  void preVoteDoesNotChangeHardState() {
    RaftFixture replica = RaftFixture.ofThree().log(1, 1, 2).start().tick();
    assertThat(replica.status().phase()).isEqualTo("pre-candidate");
    assertThat(replica.status().epoch()).isEqualTo(2);
    assertThat(replica.out().writes).isEmpty();
    assertThat(replica.sentTo(N2, PreVote.class)).containsExactly(new PreVote(2, 3, 2));
    assertThat(replica.sentTo(N3, PreVote.class)).containsExactly(new PreVote(2, 3, 2));
  }

  /**
   * Raft paper §5.2, Figure 2: a candidate increments its term, votes for itself and requests
   * votes.
   */
  @Test
  void requestsVotesOnlyAfterHardStateIsDurable() {
    RaftFixture replica = RaftFixture.ofThree().log(1, 1, 2).start().tick();
    replica.receive(N3, new PreVoteReply(2, 3, true));
    assertThat(replica.status().phase()).isEqualTo("candidate");
    assertThat(replica.status().epoch()).isEqualTo(3);
    assertThat(replica.sentTo(N2, RequestVote.class)).isEmpty();
    assertThat(replica.out().writes.get(0).hardState()).isEqualTo(new HardState(3, N1).encode());
    replica.persist();
    assertThat(replica.sentTo(N2, RequestVote.class))
        .usingRecursiveFieldByFieldElementComparatorIgnoringFields("nonce")
        .containsExactly(requestVote(3, 3, 2));
    assertThat(replica.sentTo(N3, RequestVote.class))
        .usingRecursiveFieldByFieldElementComparatorIgnoringFields("nonce")
        .containsExactly(requestVote(3, 3, 2));
  }

  /** Raft paper §5.2: a candidate wins with votes from a majority for the same term. */
  @Test
  void majorityOfVotesWins() {
    RaftFixture replica = RaftFixture.ofGroup(5).start().campaign();
    replica.receiveVote(N2, true);
    assertThat(replica.status().phase()).isEqualTo("candidate");
    replica.receiveVote(N2, true);
    assertThat(replica.status().phase()).as("a repeated vote counts once").isEqualTo("candidate");
    replica.receiveVote(N3, true);
    assertThat(replica.status().role()).isEqualTo(Role.LEADER);
    assertThat(replica.out().roles.get(replica.out().roles.size() - 1).leader()).isEqualTo(N1);
  }

  /**
   * A candidate sends its vote requests only after its own vote is durable, so the election timer
   * restarts at that point.
   */
  @Test
  public void electionTimerRestartsAfterVoteIsDurable() {
    RaftFixture replica = RaftFixture.ofThree().start().tick();
    replica.receive(N2, new PreVoteReply(0, 1, true));
    replica.advanceClock(replica.deadlineInNanos() / 1_000_000 - 1).persist();
    long left = replica.deadlineInNanos();
    assertThat(left)
        .as("remaining election timeout")
        .isGreaterThanOrEqualTo(RaftConfig.defaults().timing().electionTimeoutMin().toNanos());
    assertThat(replica.persist().deadlineInNanos())
        .as("the timer restarts only once")
        .isEqualTo(left);
  }

  /** Raft paper §5.2: a candidate steps down as soon as it can no longer win. */
  @Test
  void candidateStepsDownWhenMajorityRejects() {
    RaftFixture replica = RaftFixture.ofThree().start().campaign();
    replica.receiveVote(N2, false).receiveVote(N3, false);
    assertThat(replica.status().phase()).isEqualTo("follower");
  }

  /** Raft paper §5.2: a split vote times out and starts a new election in a new term. */
  @Test
  void splitVoteStartsNewTerm() {
    RaftFixture replica = RaftFixture.ofThree().config(WITHOUT_PRE_VOTE).start().tick().persist();
    assertThat(replica.status().epoch()).isEqualTo(1);
    replica.tick().persist();
    assertThat(replica.status().epoch()).isEqualTo(2);
    assertThat(replica.lastSentTo(N2, RequestVote.class).term()).isEqualTo(2);
  }

  /** A candidate does not start another election while its own vote is still being written. */
  @Test
  void doesNotRestartElectionWhileVoteIsUnsynced() {
    RaftFixture replica =
        RaftFixture.ofThree().config(WITHOUT_PRE_VOTE).start().tick().tick().tick();
    assertThat(replica.status().epoch()).isEqualTo(1);
    replica.persist();
    assertThat(replica.lastSentTo(N2, RequestVote.class).term()).isEqualTo(1);
    replica.tick();
    assertThat(replica.status().epoch()).isEqualTo(2);
  }

  /** Raft dissertation §9.6: the term is not incremented without a majority of pre-votes. */
  @Test
  void rejectedPreVoteDoesNotIncrementTerm() {
    RaftFixture replica = RaftFixture.ofThree().start().tick();
    replica.receive(N2, new PreVoteReply(0, 1, false)).receive(N3, new PreVoteReply(0, 1, false));
    assertThat(replica.status().phase()).isEqualTo("follower");
    assertThat(replica.status().epoch()).isZero();
  }

  /**
   * If two followers start pre-votes at the same time, the one with the lowest id wins. Here n2
   * rejects the first pre-vote because it still has a leader.
   */
  @Test
  void lowestIdWinsConcurrentPreVotes() {
    RaftFixture replica = RaftFixture.ofThree().log(1, 1).start().tick();
    replica.receive(N2, new PreVoteReply(1, 2, false)).clearOutputs();
    replica.receive(N2, preVote(1, 2, 1));
    assertThat(replica.lastSentTo(N2, PreVoteReply.class).granted()).isFalse();
    assertThat(replica.sentTo(N2, PreVote.class)).as("the pre-vote is resent").hasSize(1);
    replica.receive(N2, new PreVoteReply(1, 2, true));
    assertThat(replica.status().phase()).isEqualTo("candidate");
  }

  @Test
  void longerLogWinsConcurrentPreVotes() {
    RaftFixture replica = RaftFixture.ofThree().log(1, 1).start().tick().clearOutputs();
    replica.receive(N2, preVote(1, 3, 1));
    assertThat(replica.lastSentTo(N2, PreVoteReply.class).granted()).isTrue();
    assertThat(replica.status().phase()).isEqualTo("follower");
    assertThat(replica.deadlineInNanos()).isGreaterThan(Duration.ofMillis(149).toNanos());
  }

  /**
   * A pre-candidate has priority over its competitors only for a limited time. Otherwise a
   * pre-candidate that cannot reach a majority would block all other candidates.
   */
  @Test
  void preCandidatePriorityExpires() {
    RaftFixture replica = RaftFixture.ofThree().log(1, 1).start().tick().clearOutputs();
    replica.advanceClock(50).receive(N2, preVote(1, 2, 1));
    assertThat(replica.lastSentTo(N2, PreVoteReply.class).granted()).isTrue();
    assertThat(replica.sentTo(N2, PreVote.class)).isEmpty();
    assertThat(replica.status().phase()).isEqualTo("pre-candidate");
  }

  /** Raft paper §5.2: a candidate becomes a follower when it discovers the leader of its term. */
  @Test
  void candidateStepsDownOnDiscoveringLeader() {
    RaftFixture replica = RaftFixture.ofThree().start().campaign();
    replica.receive(N3, append(1, 0, 0));
    assertThat(replica.status().phase()).isEqualTo("follower");
    assertThat(replica.status().leader()).isEqualTo(N3);
    replica.receiveVote(N2, true).assertIgnored("VoteReply");
    assertThat(replica.status().phase()).as("late votes are ignored").isEqualTo("follower");
  }

  /** Raft paper §5.2: a heartbeat resets the election timer. */
  @Test
  void heartbeatRestartsTheTimer() {
    RaftFixture replica = RaftFixture.ofThree().start().advanceClock(140);
    replica.receive(N2, append(1, 0, 0));
    assertThat(replica.deadlineInNanos()).isGreaterThanOrEqualTo(Duration.ofMillis(150).toNanos());
  }

  /** Raft paper §5.2, Figure 2: a vote is sent only after it is durable. */
  @Test
  void persistsVoteBeforeSendingIt() {
    RaftFixture replica = RaftFixture.ofThree().start();
    replica.receive(N2, requestVote(1, 0, 0));
    assertThat(replica.sentTo(N2, VoteReply.class)).isEmpty();
    assertThat(replica.out().writes.get(0).hardState()).isEqualTo(new HardState(1, N2).encode());
    replica.persist();
    assertThat(replica.sentTo(N2, VoteReply.class)).containsExactly(new VoteReply(1, true, 0));
  }

  /** Raft paper Figure 2: a vote is persisted even if the term does not change. */
  @Test
  void persistsVoteWhenTermIsUnchanged() {
    RaftFixture replica = RaftFixture.ofThree().hardState(5, null).start();
    replica.receive(N2, requestVote(5, 0, 0)).persist().crashAndStart();
    replica.receive(N3, requestVote(5, 0, 0)).persist();
    assertThat(replica.sentTo(N3, VoteReply.class)).containsExactly(new VoteReply(5, false, 0));
  }

  /**
   * A replica votes only for the first candidate that asks in a term, and grants repeated requests
   * from that candidate (Raft paper §5.2).
   */
  @Test
  void oneVotePerTerm() {
    RaftFixture replica = RaftFixture.ofThree().start();
    replica.receive(N2, requestVote(1, 0, 0)).receive(N3, requestVote(1, 0, 0)).persist();
    assertThat(replica.sentTo(N3, VoteReply.class)).containsExactly(new VoteReply(1, false, 0));
    replica.receive(N2, requestVote(1, 0, 0)).persist();
    assertThat(replica.lastSentTo(N2, VoteReply.class)).isEqualTo(new VoteReply(1, true, 0));
  }

  /** Raft paper Figure 2: votedFor is persistent, so a restart does not allow a second vote. */
  @Test
  void voteSurvivesARestart() {
    RaftFixture replica = RaftFixture.ofThree().start();
    replica.receive(N2, requestVote(1, 0, 0)).persist().crashAndStart();
    replica.receive(N3, requestVote(1, 0, 0)).persist();
    assertThat(replica.sentTo(N3, VoteReply.class)).containsExactly(new VoteReply(1, false, 0));
  }

  /** Raft paper §5.4.1: the voter denies its vote if its own log is more up to date. */
  @ParameterizedTest(name = "candidate with slot {0} of term {1}: {2}")
  @CsvSource({
    "3, 2, true", // The candidate's log is identical.
    "4, 2, true", // The candidate's log is longer.
    "2, 2, false", // The candidate's log is shorter.
    "9, 1, false", // The candidate's log is longer, but ends in an earlier term.
    "1, 3, true", // The candidate's log is shorter, but ends in a later term.
  })
  void votesOnlyForLogsThatAreUpToDate(long lastSlot, long lastTerm, boolean granted) {
    RaftFixture voter = RaftFixture.ofThree().log(1, 2, 2).start();
    voter.receive(N2, requestVote(5, lastSlot, lastTerm)).persist();
    assertThat(voter.sentTo(N2, VoteReply.class)).containsExactly(new VoteReply(5, granted, 0));
    RaftFixture asked = RaftFixture.ofThree().log(1, 2, 2).start();
    asked.receive(N2, preVote(4, lastSlot, lastTerm));
    assertThat(asked.lastSentTo(N2, PreVoteReply.class).granted()).isEqualTo(granted);
  }

  /** Raft paper §5.1: a leader that sees a later term adopts it and steps down. */
  @Test
  void leaderStepsDownForALaterTerm() {
    RaftFixture replica = RaftFixture.ofThree().start().becomeLeaderAndCommit();
    replica.receive(N2, new StaleTerm(7));
    assertThat(replica.status().phase()).isEqualTo("follower");
    assertThat(replica.status().epoch()).isEqualTo(7);
    assertThat(replica.out().writes.get(0).hardState()).isEqualTo(new HardState(7, null).encode());
  }

  /**
   * Raft paper §5.1: a request with a stale term is rejected, and the reply carries the current
   * term.
   */
  @Test
  void rejectsStaleTerms() {
    RaftFixture replica = RaftFixture.ofThree().hardState(5, null).start();
    replica.receive(N2, append(4, 0, 0)).assertIgnored("Heartbeat");
    assertThat(replica.lastSentTo(N2, StaleTerm.class)).isEqualTo(new StaleTerm(5));
    replica.receive(N2, requestVote(4, 9, 4)).assertIgnored("RequestVote");
    assertThat(replica.lastSentTo(N2, VoteReply.class)).isEqualTo(new VoteReply(5, false, 0));
    replica.receive(N2, preVote(3, 9, 3));
    assertThat(replica.lastSentTo(N2, PreVoteReply.class)).isEqualTo(new PreVoteReply(5, 4, false));
    replica.receive(N3, new AppendOk(4, 9, 1, false, false)).assertIgnored("AppendOk");
    assertThat(replica.status().epoch()).isEqualTo(5);
  }

  /**
   * Raft dissertation §4.2.3: a follower with an active leader neither votes nor adopts the
   * candidate's term.
   */
  @Test
  void rejectsDisruptiveCandidateWhileLeaderIsActive() {
    RaftFixture replica =
        RaftFixture.ofThree().start().receive(N2, append(1, 0, 0)).persist().clearOutputs();
    replica.advanceClock(100).receive(N3, requestVote(9, 9, 8)).assertIgnored("RequestVote");
    assertThat(replica.status().epoch()).isEqualTo(1);
    assertThat(replica.lastSentTo(N3, VoteReply.class)).isEqualTo(new VoteReply(1, false, 0));
    replica.receive(N3, preVote(8, 9, 8));
    assertThat(replica.lastSentTo(N3, PreVoteReply.class).granted()).isFalse();
    replica.advanceClock(51).receive(N3, preVote(8, 9, 8));
    assertThat(replica.lastSentTo(N3, PreVoteReply.class).granted()).isTrue();
    replica.receive(N3, requestVote(9, 9, 8)).persist();
    assertThat(replica.lastSentTo(N3, VoteReply.class)).isEqualTo(new VoteReply(9, true, 0));
  }

  /** Raft dissertation §4.2.3: the leader also rejects disruptive candidates. */
  @Test
  void leaderRejectsDisruptiveCandidate() {
    RaftFixture replica = RaftFixture.ofThree().start().becomeLeaderAndCommit();
    replica.receive(N3, requestVote(9, 9, 8)).assertIgnored("RequestVote");
    assertThat(replica.status().role()).isEqualTo(Role.LEADER);
  }

  /**
   * A replica whose term is higher than the leader's replies with its own term. This forces the
   * group into a newer term, so that the replica can rejoin even if it cannot win an election.
   */
  @Test
  void replicaWithHigherTermCanRejoin() {
    RaftFixture replica = RaftFixture.ofThree().hardState(9, N1).start();
    replica.receive(N2, append(3, 0, 0));
    assertThat(replica.lastSentTo(N2, StaleTerm.class).term()).isEqualTo(9);
  }

  /**
   * Raft dissertation §6.2: a leader steps down if no majority responds within an election timeout.
   */
  @Test
  void leaderWithoutAMajorityStepsDown() {
    RaftFixture replica = RaftFixture.ofThree().start().becomeLeaderAndCommit();
    while (replica.status().role() == Role.LEADER) {
      replica.tick();
    }
    assertThat(replica.status().roleReason()).contains("no majority");
    assertThat(replica.status().leader()).isNull();
  }

  /**
   * In a group of three, the leader does not step down as long as one follower responds (Raft
   * dissertation §6.2).
   */
  @Test
  void leaderWithQuorumDoesNotStepDown() {
    RaftFixture replica = RaftFixture.ofThree().start().becomeLeaderAndCommit();
    for (int i = 0; i < 50; i++) {
      replica.tick().acknowledge(N3, 0);
    }
    assertThat(replica.status().role()).isEqualTo(Role.LEADER);
  }

  /**
   * If lease reads are enabled, a restarted replica waits for any lease to expire before it votes
   * (Raft dissertation §6.4.1).
   */
  @Test
  void restartedVoterWaitsForLeaseExpiry() {
    RaftConfig leases = RaftConfig.defaults().with(new Safeguards(true, true, true, 0.01));
    RaftFixture replica = RaftFixture.ofThree().config(leases).start().advanceClock(149);
    replica.receive(N2, requestVote(1, 0, 0)).assertIgnored("RequestVote");
    assertThat(replica.lastSentTo(N2, VoteReply.class).granted()).isFalse();
    replica.advanceClock(1).receive(N2, requestVote(1, 0, 0)).persist();
    assertThat(replica.lastSentTo(N2, VoteReply.class).granted()).isTrue();
  }

  /** A single replica becomes leader as soon as its vote is durable, and commits on its own. */
  @Test
  void singleNodeElectsItself() {
    RaftFixture replica = RaftFixture.ofGroup(1).start();
    assertThat(replica.deadlineInNanos()).isZero();
    replica.tick();
    assertThat(replica.status().phase()).isEqualTo("candidate");
    replica.persist();
    assertThat(replica.status().role()).isEqualTo(Role.LEADER);
    assertThat(replica.out().commits).isEmpty();
    replica.persist();
    assertThat(replica.out().commits).containsExactly(2L);
    replica.propose("x").persist();
    assertThat(replica.out().commits).containsExactly(2L, 3L);
  }

  /** Raft paper §8: a leader starts its term with a no-op entry. */
  @Test
  void newLeaderAppendsNoOp() {
    RaftFixture replica = RaftFixture.ofThree().log(1, 2).start().becomeLeader();
    assertThat(replica.epochs()).containsExactly(1L, 2L, 3L, 3L);
    assertThat(replica.entry(3).kind()).isEqualTo(io.quorate.core.log.EntryKind.TAKEOVER);
    assertThat(replica.lastSentTo(N2, AppendEntries.class).prevSlot()).isEqualTo(2);
    assertThat(replica.lastSentTo(N2, AppendEntries.class).entries()).hasSize(2);
  }

  /** Unexpected messages and messages from unknown peers are dropped and traced. */
  @Test
  void ignoresUnknownPeers() {
    RaftFixture replica = RaftFixture.ofThree().start();
    replica.receive(NodeId.of("n9"), new VoteReply(0, true, 0)).assertIgnored("VoteReply");
    replica.receive(N1, requestVote(1, 0, 0)).assertIgnored("RequestVote");
    assertThat(replica.status().epoch()).isZero();
    replica.receive(N2, new PreVoteReply(0, 1, true)).assertIgnored("PreVoteReply");
  }

  /**
   * Raft dissertation §4.1: a replica votes for an unknown candidate, which may have been added by
   * a configuration that the replica has not received yet.
   */
  @Test
  void votesForCandidateFromNewerConfiguration() {
    RaftFixture replica = RaftFixture.ofThree().start();
    NodeId newMember = NodeId.of("n9");
    replica.receive(newMember, requestVote(1, 0, 0)).persist();
    assertThat(replica.lastSentTo(newMember, VoteReply.class).granted()).isTrue();
  }
}
