// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.raft.protocol;

import static io.quorate.raft.protocol.RaftFixture.N2;
import static io.quorate.raft.protocol.RaftFixture.N3;
import static io.quorate.raft.protocol.RaftFixture.append;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.Role;
import io.quorate.raft.message.RaftMessage.AppendOk;
import io.quorate.raft.message.RaftMessage.RequestVote;
import io.quorate.raft.message.RaftMessage.TimeoutNow;
import io.quorate.raft.message.RaftMessage.VoteReply;
import org.junit.jupiter.api.Test;

/** Tests leadership transfer (dissertation §3.10), on request and after a disk stall. */
class LeadershipTransferTest {

  /** Raft dissertation §3.10: the target starts an election immediately, without a pre-vote. */
  @Test
  void targetCampaignsImmediately() {
    RaftFixture target = RaftFixture.ofThree().start().receive(N2, append(1, 0, 0)).persist();
    target.receive(N2, new TimeoutNow(1)).persist();
    RequestVote request = target.lastSentTo(N3, RequestVote.class);
    assertThat(request).isEqualTo(new RequestVote(2, 0, 0, true, request.nonce()));
    RaftFixture follower = RaftFixture.ofThree().start().receive(N2, append(1, 0, 0)).persist();
    follower.receive(N3, new TimeoutNow(1)).assertIgnored("TimeoutNow");
    assertThat(follower.status().epoch()).isEqualTo(1);
  }

  /**
   * Raft dissertation §4.2.3: during a transfer, voters grant their votes even though the leader is
   * active.
   */
  @Test
  void grantsTransferVoteDespiteActiveLeader() {
    RaftFixture voter = RaftFixture.ofThree().start().receive(N2, append(1, 0, 0)).persist();
    voter.receive(N3, new RequestVote(2, 0, 0, true, 0)).persist();
    assertThat(voter.lastSentTo(N3, VoteReply.class)).isEqualTo(new VoteReply(2, true, 0));
  }

  /**
   * After a successful transfer, the old leader becomes a follower and completes the transfer
   * request.
   */
  @Test
  void completesAdminRequestAfterTransfer() {
    RaftFixture leader = RaftFixture.ofThree().start().becomeLeaderAndCommit();
    long request = leader.transfer(N2);
    assertThat(leader.sentTo(N2, TimeoutNow.class)).containsExactly(new TimeoutNow(1));
    leader.receive(N2, new RequestVote(2, 2, 1, true, 0)).persist();
    assertThat(leader.status().role()).isEqualTo(Role.FOLLOWER);
    assertThat(leader.out().adminResults).containsEntry(request, "done");
    assertThat(leader.lastSentTo(N2, VoteReply.class).granted()).isTrue();
  }

  /**
   * Raft dissertation §3.10: the leader aborts the transfer after an election timeout and resumes.
   */
  @Test
  void abortsTransferAfterTimeout() {
    RaftFixture leader = RaftFixture.ofThree().start().becomeLeaderAndCommit();
    long request = leader.transfer(N2);
    for (int i = 0; i < 8; i++) {
      leader.tick().acknowledge(N3, 2);
    }
    assertThat(leader.out().adminResults).containsEntry(request, "INDETERMINATE");
    assertThat(leader.isSaturated()).isFalse();
    leader.propose("goes on");
    assertThat(leader.status().lastSlot()).isEqualTo(3);
  }

  @Test
  void singleNodeRejectsTransfer() {
    RaftFixture alone = RaftFixture.ofGroup(1).start().tick().persist().persist();
    long request = alone.transfer(null);
    assertThat(alone.out().adminResults).containsEntry(request, "UNSUPPORTED");
  }

  @Test
  void stalledDiskTriggersTransfer() {
    RaftFixture leader = RaftFixture.ofThree().start().becomeLeaderAndCommit().propose("stuck");
    for (int i = 0; i < 41; i++) {
      leader.tick().acknowledge(N2, 3).acknowledge(N3, 3);
    }
    assertThat(leader.out().commits).as("committed by the followers").containsExactly(3L);
    assertThat(leader.sentTo(N2, TimeoutNow.class)).hasSize(1);
  }

  /**
   * A leader with a stalled disk steps down even if the leadership transfer times out. It does not
   * campaign again until the disk recovers.
   */
  @Test
  void leaderWithStalledDiskStepsDownAndDoesNotCampaign() {
    RaftFixture leader = RaftFixture.ofThree().start().becomeLeaderAndCommit().propose("stuck");
    for (int i = 0; i < 60 && leader.status().role() == Role.LEADER; i++) {
      leader.tick();
      if (leader.status().role() == Role.LEADER) {
        leader
            .receive(N2, new AppendOk(1, 2, 0, false, false))
            .receive(N3, new AppendOk(1, 2, 0, false, false));
      }
    }
    assertThat(leader.status().roleReason()).contains("disk");
    leader.tick().tick();
    assertThat(leader.status().phase()).isEqualTo("follower");
    leader.persist().tick();
    assertThat(leader.status().phase()).isEqualTo("pre-candidate");
  }
}
