// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.raft.protocol;

import static io.quorate.raft.protocol.RaftFixture.N1;
import static io.quorate.raft.protocol.RaftFixture.N2;
import static io.quorate.raft.protocol.RaftFixture.N3;
import static io.quorate.raft.protocol.RaftFixture.requestVote;
import static io.quorate.raft.protocol.RaftFixture.withConfiguration;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.NodeId;
import io.quorate.api.Role;
import io.quorate.core.group.Configuration;
import io.quorate.core.group.MemberChange;
import io.quorate.core.log.ChainHash;
import io.quorate.core.log.EntryKind;
import io.quorate.raft.message.RaftMessage.AppendEntries;
import io.quorate.raft.message.RaftMessage.PreVote;
import io.quorate.raft.message.RaftMessage.PreVoteReply;
import io.quorate.raft.message.RaftMessage.RequestVote;
import io.quorate.raft.message.RaftMessage.TimeoutNow;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests membership changes (dissertation §4). */
public final class MemberChangeTest {
  private static final NodeId N4 = NodeId.of("n4");
  private static final MemberChange LEARNER = new MemberChange.Add(N4, "d:1", true);

  /** Returns a follower of n2 whose committed configuration has the given voters. */
  private static RaftFixture follower(NodeId... voters) {
    Configuration members = Configuration.ofVoters(List.of(voters));
    return RaftFixture.ofThree()
        .start()
        .receive(
            N2,
            new AppendEntries(
                1,
                0,
                0,
                ChainHash.ROOT,
                2,
                0,
                Long.MAX_VALUE,
                0,
                0,
                withConfiguration(2, members, 1, 1)))
        .persist();
  }

  /**
   * A new leader makes no membership change until it has committed an entry of its term, because it
   * does not yet know whether the previous change is committed (§4.1).
   */
  @Test
  public void membershipChangeWaitsForCommitInCurrentTerm() {
    RaftFixture leader = follower(N1, N2, N3).becomeLeader().persist();
    long early = leader.change(LEARNER);
    assertThat(leader.out().adminResults).containsEntry(early, "OVERLOADED");
    assertThat(leader.status().lastSlot()).isEqualTo(3);

    leader.acknowledge(N2, 3);
    long granted = leader.change(LEARNER);
    assertThat(leader.entry(4).kind()).isEqualTo(EntryKind.CONFIGURATION);
    assertThat(leader.out().adminResults).doesNotContainKey(granted);
    leader.persist().acknowledge(N2, 4);
    assertThat(leader.out().adminResults).containsEntry(granted, "done");
  }

  /** A removed replica times out and campaigns, but must not disrupt the group (§4.2.3). */
  @Test
  public void removedReplicaCannotRaiseTerm() {
    RaftFixture voter = follower(N1, N2).receive(N3, requestVote(9, 2, 1)).persist();
    assertThat(voter.status().epoch()).isEqualTo(1);
    assertThat(voter.status().leader()).isEqualTo(N2);

    RaftFixture leader =
        follower(N1, N2).becomeLeader().receive(N3, requestVote(9, 2, 1)).persist();
    assertThat(leader.status().role()).isEqualTo(Role.LEADER);
  }

  /** A learner receives entries, but neither counts towards a quorum nor campaigns (§4.2.1). */
  @Test
  void learnerReplicatesButDoesNotVote() {
    RaftFixture leader = RaftFixture.ofThree().start().becomeLeaderAndCommit();
    leader.change(LEARNER);
    assertThat(leader.tick().sentTo(N4, AppendEntries.class)).isNotEmpty();
    leader.persist().acknowledge(N4, 3).acknowledge(N3, 2);
    assertThat(leader.status().commitSlot()).as("a learner does not count").isEqualTo(2);
    leader.acknowledge(N3, 3);
    assertThat(leader.status().commitSlot()).isEqualTo(3);

    RaftFixture learner = follower(N2, N3).tick().persist();
    assertThat(learner.sentTo(N3, PreVote.class)).isEmpty();
    assertThat(learner.status().role()).isEqualTo(Role.FOLLOWER);
  }

  /**
   * A leader that is being removed transfers leadership, and the new leader completes the
   * membership change (Raft dissertation §4.2.2).
   */
  @Test
  void leavingLeaderTransfersLeadership() {
    RaftFixture leader = RaftFixture.ofThree().start().becomeLeaderAndCommit();
    leader.change(new MemberChange.Remove(N1));
    leader.persist().acknowledge(N2, 3);
    assertThat(leader.status().lastSlot()).as("n1 is only marked as leaving").isEqualTo(3);
    assertThat(leader.sentTo(N2, TimeoutNow.class)).hasSize(1);
    assertThat(leader.sentTo(N3, TimeoutNow.class)).isEmpty();
  }

  /**
   * A learner never campaigns, but must still stop redirecting clients to an unresponsive leader.
   */
  @Test
  void learnerClearsLeaderAfterTimeout() {
    RaftFixture learner = follower(N2, N3);
    assertThat(learner.status().leader()).isEqualTo(N2);
    assertThat(learner.tick().status().leader()).isNull();
  }

  /**
   * A pre-vote must be counted even if the voter's term is stale. A voter with an outdated
   * configuration may never learn the current term, so ignoring its pre-vote could prevent any
   * election (Raft dissertation §9.6).
   */
  @Test
  void countsPreVoteFromEarlierTerm() {
    RaftFixture candidate = RaftFixture.ofThree().log(1, 3).start().tick();
    assertThat(candidate.lastSentTo(N3, PreVote.class).term()).isEqualTo(3);
    candidate.receive(N3, new PreVoteReply(2, 4, true)).persist();
    assertThat(candidate.lastSentTo(N3, RequestVote.class).term()).isEqualTo(4);
  }
}
