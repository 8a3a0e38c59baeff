// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.raft.protocol;

import static io.quorate.raft.protocol.RaftFixture.N1;
import static io.quorate.raft.protocol.RaftFixture.N2;
import static io.quorate.raft.protocol.RaftFixture.N3;
import static io.quorate.raft.protocol.RaftFixture.append;
import static io.quorate.raft.protocol.RaftFixture.preVote;
import static io.quorate.raft.protocol.RaftFixture.requestVote;
import static io.quorate.raft.protocol.RaftFixture.snapshotOf;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.api.NodeId;
import io.quorate.api.Role;
import io.quorate.core.check.InvariantViolation;
import io.quorate.core.log.DurableWrite;
import io.quorate.core.log.LogBase;
import io.quorate.raft.message.RaftMessage.AppendEntries;
import io.quorate.raft.message.RaftMessage.AppendOk;
import io.quorate.raft.message.RaftMessage.PreVoteReply;
import io.quorate.raft.message.RaftMessage.RepairGoal;
import io.quorate.raft.message.RaftMessage.RepairQuery;
import io.quorate.raft.message.RaftMessage.TermQuery;
import io.quorate.raft.message.RaftMessage.TermReply;
import io.quorate.raft.message.RaftMessage.VoteReply;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests restarts after a crash or data loss (paper §5.5, Figure 2). */
public final class RestartTest {
  /**
   * Raft paper §5.5: term, vote and log are restored; the commit slot is learned from the leader.
   */
  @Test
  void restoresStateFromDisk() {
    RaftFixture replica = RaftFixture.ofThree().log(1, 2, 2).hardState(4, N3).start();
    assertThat(replica.status().epoch()).isEqualTo(4);
    assertThat(replica.epochs()).containsExactly(1L, 2L, 2L);
    assertThat(replica.status().commitSlot()).isZero();
    assertThat(replica.status().durableSlot()).isEqualTo(3);
  }

  /**
   * A crash loses the entries that were not yet durable. This is safe because they were never
   * acknowledged.
   */
  @Test
  void losesUnsyncedEntries() {
    RaftFixture replica = RaftFixture.ofThree().start().receive(N2, append(1, 0, 0, 1, 1));
    replica.out().writes.clear();
    replica.out().held.clear();
    replica.crashAndStart();
    assertThat(replica.epochs()).isEmpty();
    assertThat(replica.status().epoch()).isZero();
  }

  /**
   * A restart completes the log truncation if the replica crashed just after storing a snapshot.
   */
  @Test
  void snapshotBeyondLogBecomesLogBase() {
    RaftFixture replica =
        RaftFixture.ofThree().log(1, 1).snapshot(snapshotOf(4, 1, 1, 3, 3)).start();
    assertThat(replica.status().commitSlot()).isEqualTo(4);
    assertThat(replica.status().firstSlot()).isEqualTo(5);
    assertThat(replica.status().epoch()).as("the term of the snapshot").isEqualTo(3);
    DurableWrite write = replica.out().writes.get(0);
    assertThat(write.truncateFrom()).isEqualTo(1);
    assertThat(write.base()).isEqualTo(snapshotOf(4, 1, 1, 3, 3).base());
    replica.persist();
    assertThat(replica.status().durableSlot()).isEqualTo(4);
  }

  /** A log that contains the snapshot's last entry is kept, and is committed up to that entry. */
  @Test
  void commitsUpToSnapshotOnRestart() {
    RaftFixture replica = RaftFixture.ofThree().log(1, 1, 1).snapshot(snapshotOf(4, 1, 1)).start();
    assertThat(replica.status().commitSlot()).isEqualTo(2);
    assertThat(replica.epochs()).containsExactly(1L, 1L, 1L);
    assertThat(replica.out().writes).isEmpty();
  }

  /** The replica halts if no snapshot covers the compacted prefix of its log. */
  @Test
  void haltsIfSnapshotIsMissing() {
    RaftFixture replica = RaftFixture.ofThree();
    replica.write(
        new DurableWrite(0, null, 0, new LogBase(3, 1, snapshotOf(4, 1).hash()), List.of()));
    replica.start();
    assertThat(replica.out().halts).hasSize(1);
  }

  /** A replica whose term and vote are unreadable must not restart in term 0. */
  @Test
  void haltsOnCorruptHardState() {
    RaftFixture replica = RaftFixture.ofThree();
    replica.write(new DurableWrite(0, new byte[] {1, 2, 3}, 0, null, List.of()));
    assertThatThrownBy(replica::start)
        .isInstanceOf(InvariantViolation.class)
        .hasMessageContaining("keep this replica stopped");
  }

  /** A replica that may have lost acknowledged entries neither votes nor campaigns. */
  @Test
  void recoveringReplicaDoesNotVoteOrCampaign() {
    RaftFixture replica = RaftFixture.ofThree().log(1, 1).uncertainHead().start();
    assertThat(replica.status().role()).isEqualTo(Role.RECOVERING);
    replica.tick();
    assertThat(replica.out().sent).isEmpty();
    replica.receive(N2, preVote(1, 9, 1));
    assertThat(replica.lastSentTo(N2, PreVoteReply.class).granted()).isFalse();
    replica.receive(N2, requestVote(2, 9, 1)).persist();
    assertThat(replica.lastSentTo(N2, VoteReply.class)).isEqualTo(new VoteReply(2, false, 0));
  }

  /** A recovering replica votes again once its log is durable up to the leader's last slot. */
  @Test
  void recoversLostTailFromLeader() {
    RaftFixture replica = RaftFixture.ofThree().log(1, 1).uncertainHead().start();
    replica.receive(N2, append(1, 4, 4, 1, 1, 1, 1));
    RepairQuery query = replica.lastSentTo(N2, RepairQuery.class);
    replica.receive(N2, new RepairGoal(1, query.nonce() + 1, 2)).assertIgnored("RepairGoal");
    replica.receive(N2, new RepairGoal(1, query.nonce(), 4));
    replica.receive(N2, append(1, 2, 3, 0, new long[] {1, 1, 1, 1})).persist();
    assertThat(replica.persist().status().role()).isEqualTo(Role.RECOVERING);
    replica.receive(N2, append(1, 3, 0, 1, 1, 1, 1));
    assertThat(replica.persist().status().role())
        .as("the hard state is not durable yet")
        .isEqualTo(Role.RECOVERING);
    replica.persist();
    assertThat(replica.persist().status().role()).isEqualTo(Role.FOLLOWER);
    replica.receive(N2, new RepairGoal(1, query.nonce(), 9)).assertIgnored("RepairGoal");
  }

  /**
   * If the leader changes during recovery, the replica discards the previous leader's last slot and
   * queries the new leader.
   */
  @Test
  void recoveryRestartsUnderNewLeader() {
    RaftFixture replica = RaftFixture.ofThree().log(1, 1).uncertainHead().start();
    replica.receive(N2, append(1, 2, 0, 1, 1)).persist();
    RepairQuery query = replica.lastSentTo(N2, RepairQuery.class);
    replica.receive(N2, new RepairGoal(1, query.nonce(), 3));
    replica.receive(N3, append(2, 2, 0, 1, 1, 2)).persist();
    assertThat(replica.status().role()).isEqualTo(Role.RECOVERING);
    assertThat(replica.sentTo(N3, RepairQuery.class)).hasSize(1);
  }

  /**
   * A recovering replica repeats its RepairQuery while appends keep failing, because an
   * acknowledgement from before the data loss may have reached the leader after the first query.
   */
  @Test
  public void repeatsQueryWhileAppendsKeepFailing() {
    RaftFixture replica = RaftFixture.ofThree().log(1, 1).uncertainHead().start();
    replica.receive(N2, append(1, 4, 4, 1, 1, 1, 1));
    long nonce = replica.lastSentTo(N2, RepairQuery.class).nonce();
    replica.receive(N2, new RepairGoal(1, nonce, 4));
    for (int heartbeats = 0; heartbeats < 9; heartbeats++) {
      replica.advanceClock(50).receive(N2, append(1, 4, 4, 1, 1, 1, 1));
      replica.receive(N2, append(1, 0, 0)); // The extra heartbeat for a congested follower.
    }
    assertThat(replica.sentTo(N2, RepairQuery.class)).hasSize(1);
    replica.advanceClock(50).receive(N2, append(1, 4, 4, 1, 1, 1, 1));
    assertThat(replica.sentTo(N2, RepairQuery.class)).hasSize(2);
  }

  /** The leader resets a recovering follower's match index and resends the entries. */
  @Test
  void leaderResendsLogToRecoveringFollower() {
    RaftFixture leader = RaftFixture.ofThree().log(1, 1).start().becomeLeaderAndCommit();
    leader.receive(N2, new RepairQuery(2, 42));
    assertThat(leader.sentTo(N2, RepairGoal.class)).containsExactly(new RepairGoal(2, 42, 4));
    assertThat(leader.status().peers().get(0).matchSlot()).isZero();
    leader.receive(N2, RaftFixture.reject(2, 4, 1, 1, 1));
    assertThat(leader.lastSentTo(N2, AppendEntries.class).prevSlot()).isEqualTo(1);
    assertThat(leader.status().commitSlot()).isEqualTo(4);
    assertThat(leader.status().leader()).isEqualTo(N1);
  }

  /** A restart does not end recovery, even if the log has grown in the meantime. */
  @Test
  void recoveryStateSurvivesRestarts() {
    RaftFixture replica = RaftFixture.ofThree().log(1, 1).uncertainHead().start().persist();
    replica.receive(N2, append(1, 2, 4, 0, new long[] {1, 1, 1, 1})).persist().crashAndStart();
    assertThat(replica.status().role()).isEqualTo(Role.RECOVERING);
    replica.receive(N3, requestVote(2, 9, 1)).persist();
    assertThat(replica.lastSentTo(N3, VoteReply.class).granted()).isFalse();
    replica.receive(N3, append(2, 4, 0, 1, 1, 1, 1));
    replica.receive(N3, new RepairGoal(2, replica.lastSentTo(N3, RepairQuery.class).nonce(), 4));
    replica.receive(N3, append(2, 4, 0, 1, 1, 1, 1)).persist();
    assertThat(replica.status().role()).isEqualTo(Role.FOLLOWER);
    replica.persist().crashAndStart();
    assertThat(replica.status().role()).isEqualTo(Role.FOLLOWER);
  }

  /**
   * After a disk loss, a replica does not know how it voted. It waits for the leader's log and for
   * every other voter's term, and does not vote again in the current term.
   */
  @Test
  void diskLossRecoveryWaitsForAllTerms() {
    RaftFixture replica = RaftFixture.ofThree().diskLost().start().persist();
    assertThat(replica.persist().status().role()).isEqualTo(Role.RECOVERING);
    replica.receive(N2, append(3, 0, 0, 3)).persist();
    long nonce = replica.lastSentTo(N2, RepairQuery.class).nonce();
    replica.receive(N2, new RepairGoal(3, nonce, 1)).receive(N2, append(3, 1, 1, 3)).persist();
    replica.receive(N2, new TermReply(3, nonce));
    replica.receive(N3, new TermReply(2, nonce - 1)).assertIgnored("TermReply");
    assertThat(replica.persist().status().role())
        .as("n3 has not replied")
        .isEqualTo(Role.RECOVERING);
    assertThat(replica.status().roleReason()).endsWith("waiting for: n3");
    assertThat(replica.lastSentTo(N3, TermQuery.class).nonce()).isEqualTo(nonce);

    replica.receive(N3, new TermReply(2, nonce));
    answerNextTermQuery(replica, append(3, 1, 1, 3), N2, N3);
    assertThat(replica.persist().status().role()).isEqualTo(Role.FOLLOWER);
    replica
        .persist()
        .crashAndStart()
        .advanceClock(1000)
        .receive(N3, requestVote(3, 9, 3))
        .persist();
    assertThat(replica.lastSentTo(N3, VoteReply.class).granted())
        .as("term 3 has a leader")
        .isFalse();
    replica.receive(N3, requestVote(4, 9, 3)).persist();
    assertThat(replica.lastSentTo(N3, VoteReply.class).granted()).isTrue();
  }

  /**
   * A replica that has lost its disk waits for a commit in the leader's term. Until then, a joining
   * member may consider itself a voter and be elected with a vote that the replica has forgotten.
   */
  @Test
  void diskLossRecoveryWaitsForCommitInCurrentTerm() {
    RaftFixture replica = RaftFixture.ofThree().diskLost().start().persist();
    replica.receive(N2, append(3, 0, 1, 2, 3)).persist();
    long nonce = replica.lastSentTo(N2, RepairQuery.class).nonce();
    replica.receive(N2, new RepairGoal(3, nonce, 2)).receive(N2, append(3, 2, 1, 2, 3)).persist();
    replica.receive(N2, new TermReply(3, nonce)).receive(N3, new TermReply(3, nonce));
    answerNextTermQuery(replica, append(3, 2, 1, 2, 3), N2, N3);
    assertThat(replica.persist().status().role()).isEqualTo(Role.RECOVERING);
    assertThat(replica.status().roleReason()).endsWith("have committed the leader's log");

    replica.receive(N2, append(3, 2, 2, 2, 3));
    assertThat(replica.persist().status().role()).isEqualTo(Role.FOLLOWER);
  }

  @Test
  void diskLossRecoverySkipsCommitWaitIfNeededForQuorum() {
    RaftFixture replica = RaftFixture.ofGroup(2).diskLost().start().persist();
    replica.receive(N2, append(3, 0, 0, 3)).persist();
    long nonce = replica.lastSentTo(N2, RepairQuery.class).nonce();
    replica.receive(N2, new RepairGoal(3, nonce, 1)).receive(N2, append(3, 1, 0, 3)).persist();
    replica.receive(N2, new TermReply(3, nonce));
    answerNextTermQuery(replica, append(3, 1, 0, 3), N2);
    assertThat(replica.persist().status().role()).isEqualTo(Role.FOLLOWER);
  }

  @Test // Rule: Query peers twice when recovering from disk loss
  public void duplicateReplyDoesNotCountForSecondRound() {
    RaftFixture replica = RaftFixture.ofThree().diskLost().start().persist();
    replica.receive(N2, append(3, 0, 0, 3)).persist();
    long nonce = replica.lastSentTo(N2, RepairQuery.class).nonce();
    replica.receive(N2, new RepairGoal(3, nonce, 1)).receive(N2, append(3, 1, 1, 3)).persist();
    for (int copy = 0; copy < 2; copy++) {
      replica.receive(N2, new TermReply(3, nonce)).receive(N3, new TermReply(3, nonce));
    }
    assertThat(replica.persist().status().role()).isEqualTo(Role.RECOVERING);

    answerNextTermQuery(replica, append(3, 1, 1, 3), N2, N3);
    assertThat(replica.persist().status().role()).isEqualTo(Role.FOLLOWER);
  }

  /**
   * Delivers a heartbeat from n2, which makes the replica repeat its TermQuery, and then delivers
   * the replies of the given voters.
   */
  private static void answerNextTermQuery(
      RaftFixture replica, AppendEntries heartbeat, NodeId... voters) {
    replica.advanceClock(50).receive(N2, heartbeat).persist();
    for (NodeId voter : voters) {
      long nonce = replica.lastSentTo(voter, TermQuery.class).nonce();
      replica.receive(voter, new TermReply(heartbeat.term(), nonce));
    }
  }

  @Test
  void acksSentDuringRecoveryDoNotCountAfterReordering() {
    RaftFixture leader =
        RaftFixture.ofThree().log(1, 1).start().becomeLeaderAndCommit().propose("x").persist();
    leader.receive(N2, new AppendOk(2, 5, 0, false, true)).acknowledge(N2, 4);
    assertThat(leader.status().commitSlot()).isEqualTo(4);

    leader.acknowledge(N2, 5);
    assertThat(leader.status().commitSlot()).isEqualTo(5);
  }

  /**
   * The replica may have voted in a later term before losing its disk, so it waits for the leader
   * of the highest term that a peer reports.
   */
  @Test
  void diskLossRecoveryAdoptsHighestTerm() {
    RaftFixture replica = RaftFixture.ofThree().diskLost().start().persist();
    replica.receive(N2, append(3, 0, 0, 3)).persist();
    long nonce = replica.lastSentTo(N2, RepairQuery.class).nonce();
    replica.receive(N2, new RepairGoal(3, nonce, 1)).receive(N2, append(3, 1, 0, 3)).persist();
    replica.receive(N2, new TermReply(3, nonce)).receive(N3, new TermReply(7, nonce)).persist();
    assertThat(replica.persist().status().role()).isEqualTo(Role.RECOVERING);
    assertThat(replica.status().epoch()).isEqualTo(7);
  }

  /** A TermQuery is answered regardless of the sender's term, and changes no state. */
  @Test
  void answersTermQueryInAnyTerm() {
    RaftFixture replica = RaftFixture.ofThree().log(1, 4).start();
    replica.receive(N2, new TermQuery(0, 7)).receive(N3, new TermQuery(9, 8));
    assertThat(replica.lastSentTo(N2, TermReply.class)).isEqualTo(new TermReply(4, 7));
    assertThat(replica.lastSentTo(N3, TermReply.class)).isEqualTo(new TermReply(4, 8));
    assertThat(replica.out().writes).isEmpty();
  }
}
