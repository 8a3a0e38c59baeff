// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.raft.protocol;

import static io.quorate.raft.protocol.RaftFixture.N2;
import static io.quorate.raft.protocol.RaftFixture.N3;
import static io.quorate.raft.protocol.RaftFixture.append;
import static io.quorate.raft.protocol.RaftFixture.requestVote;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.NodeId;
import io.quorate.raft.message.RaftMessage.AppendOk;
import io.quorate.raft.message.RaftMessage.AppendReject;
import io.quorate.raft.message.RaftMessage.VoteReply;
import org.junit.jupiter.api.Test;

/** Tests the commit rules (paper §5.3, §5.4.2 and Figure 8; dissertation §10.2.1). */
class CommitRulesTest {
  private static final NodeId N4 = NodeId.of("n4");
  private static final NodeId N5 = NodeId.of("n5");

  /** Raft paper §5.3: an entry is committed once it is durable on a majority. */
  @Test
  void commitsWhenDurableOnMajority() {
    RaftFixture leader = RaftFixture.ofGroup(5).start().becomeLeader().persist();
    leader.acknowledge(N2, 2);
    assertThat(leader.out().commits).as("two of five is not a majority").isEmpty();
    leader.acknowledge(N4, 1);
    assertThat(leader.out().commits).containsExactly(1L);
    leader.acknowledge(N5, 2);
    assertThat(leader.out().commits).containsExactly(1L, 2L);
  }

  /**
   * The leader counts itself towards the quorum only after the entry is durable on its own disk.
   */
  @Test
  void leaderCountsItselfOnlyWhenDurable() {
    RaftFixture leader = RaftFixture.ofThree().start().becomeLeader();
    leader.acknowledge(N2, 2);
    assertThat(leader.out().commits).isEmpty();
    leader.persist();
    assertThat(leader.out().commits).containsExactly(2L);
  }

  /**
   * Raft dissertation §10.2.1: a majority of followers can commit an entry before the leader has
   * persisted it.
   */
  @Test
  void followersCanCommitBeforeLeaderSyncs() {
    RaftFixture leader = RaftFixture.ofThree().start().becomeLeader();
    leader.acknowledge(N2, 2).acknowledge(N3, 2);
    assertThat(leader.out().commits).containsExactly(2L);
    assertThat(leader.status().durableSlot()).isZero();
  }

  /**
   * Acknowledgements are cumulative, so reordered or duplicate ones never lower the match index.
   */
  @Test
  void matchIndexNeverDecreases() {
    RaftFixture leader = RaftFixture.ofThree().start().becomeLeader().persist().acknowledge(N2, 2);
    leader.acknowledge(N2, 1).acknowledge(N2, 2);
    assertThat(leader.out().commits).containsExactly(2L);
    assertThat(leader.status().peers().get(0).matchSlot()).isEqualTo(2);
  }

  /** Raft paper §5.4.2: entries of earlier terms are not committed by counting replicas. */
  @Test
  void doesNotCommitEarlierTermByCountingReplicas() {
    RaftFixture leader =
        RaftFixture.ofThree().log(1, 2).hardState(3, null).start().becomeLeader().persist();
    assertThat(leader.status().epoch()).isEqualTo(4);
    leader.acknowledge(N2, 2).acknowledge(N3, 2);
    assertThat(leader.out().commits).as("slot 2 is replicated but from an earlier term").isEmpty();
    leader.acknowledge(N2, 3);
    assertThat(leader.out().commits)
        .as("committing slot 3 also commits earlier slots")
        .containsExactly(3L);
  }

  /**
   * Replays Figure 8 of the Raft paper from the perspective of server S1. In step (a), S1 leads
   * term 2 and replicates slot 2 to a minority. In step (c), it leads term 4 and replicates slot 2
   * to a majority. It must not commit the entry, because in step (d) S5 can still be elected and
   * overwrite it with an entry of term 3.
   */
  @Test
  void figure8EntryOnAMajorityMayStillBeOverwritten() {
    RaftFixture s1 =
        RaftFixture.ofGroup(5).log(1, 2).hardState(3, null).start().becomeLeader().persist();
    assertThat(s1.status().epoch()).isEqualTo(4);
    // Step (c): the entry of term 2 at slot 2 is now stored on S1, S2 and S3.
    s1.acknowledge(N2, 2).acknowledge(N3, 2);
    assertThat(s1.out().commits).isEmpty();
    // Step (d): S5 becomes leader and overwrites slot 2 with its entry of term 3.
    s1.receive(N5, append(5, 1, 1, 1, 3)).persist();
    assertThat(s1.epochs()).containsExactly(1L, 3L);
    assertThat(s1.lastSentTo(N5, AppendOk.class).match()).isEqualTo(2);
  }

  /**
   * Raft paper Figure 8 (e): once S1 commits an entry of term 4, every replica with that entry
   * rejects S5, so S5 cannot win.
   */
  @Test
  void figure8CurrentTermEntryProtectsEarlierEntries() {
    RaftFixture s1 =
        RaftFixture.ofGroup(5).log(1, 2).hardState(3, null).start().becomeLeader().persist();
    s1.acknowledge(N2, 4).acknowledge(N3, 4);
    assertThat(s1.out().commits).containsExactly(4L);
    RaftFixture s2 = RaftFixture.ofGroup(5).log(1, 2, 4).start();
    s2.receive(N5, requestVote(5, 2, 3)).persist();
    assertThat(s2.lastSentTo(N5, VoteReply.class).granted()).isFalse();
  }

  /** Raft paper §5.4.3: a new leader keeps its predecessor's entries and appends after them. */
  @Test
  void leaderNeverRewritesItsOwnLog() {
    RaftFixture leader = RaftFixture.ofThree().log(1, 2).start().becomeLeader().persist();
    leader.receive(N2, new AppendReject(3, 2, 1, 1, 5, 0)).propose("x").persist();
    assertThat(leader.epochs()).startsWith(1L, 2L, 3L);
    assertThat(leader.out().writes).allSatisfy(w -> assertThat(w.truncateFrom()).isZero());
  }

  /** In a four-node group, an entry is committed only when it is durable on three nodes. */
  @Test
  void evenSizedGroupRequiresStrictMajority() {
    RaftFixture leader = RaftFixture.ofGroup(4).start().becomeLeader().persist();
    leader.acknowledge(N2, 2);
    assertThat(leader.out().commits).isEmpty();
    leader.acknowledge(N4, 2);
    assertThat(leader.out().commits).containsExactly(2L);
  }
}
