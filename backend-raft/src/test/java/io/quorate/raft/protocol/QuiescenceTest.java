// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.raft.protocol;

import static io.quorate.raft.protocol.RaftFixture.N2;
import static io.quorate.raft.protocol.RaftFixture.N3;
import static io.quorate.raft.protocol.RaftFixture.preVote;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.NodeId;
import io.quorate.api.Role;
import io.quorate.core.log.ChainHash;
import io.quorate.core.protocol.Event;
import io.quorate.raft.RaftConfig;
import io.quorate.raft.message.RaftMessage.AppendEntries;
import io.quorate.raft.message.RaftMessage.AppendOk;
import io.quorate.raft.message.RaftMessage.PreVoteReply;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests that an idle group sends fewer heartbeats and still detects failures. */
final class QuiescenceTest {
  private static final Duration PAUSE = Duration.ofSeconds(2);
  private static final RaftConfig QUIESCENT =
      RaftConfig.defaults().with(RaftConfig.defaults().timing().withRest(PAUSE));

  private static RaftFixture leader() {
    return RaftFixture.ofThree().config(QUIESCENT).start().becomeLeaderAndCommit();
  }

  /** Triggers one heartbeat and delivers replies from the given followers. */
  private static AppendEntries runHeartbeatRound(RaftFixture leader, NodeId... responders) {
    leader.clearOutputs().tick();
    AppendEntries beat = leader.lastSentTo(N2, AppendEntries.class);
    for (NodeId follower : responders) {
      leader.receive(
          follower,
          new AppendOk(leader.status().epoch(), beat.prevSlot(), beat.round(), false, false));
    }
    return beat;
  }

  private static RaftFixture idleLeader(NodeId... responders) {
    RaftFixture leader = leader();
    for (int i = 0; i < 60; i++) {
      if (runHeartbeatRound(leader, responders).pauseNanos() > 0) {
        return leader;
      }
    }
    throw new AssertionError("the group did not become idle");
  }

  @Test
  void idleLeaderAnnouncesHeartbeatDelay() {
    RaftFixture leader = idleLeader(N2, N3);
    assertThat(leader.deadlineInNanos()).isGreaterThan(PAUSE.toNanos());
    assertThat(runHeartbeatRound(leader, N2, N3).pauseNanos()).isEqualTo(PAUSE.toNanos());
    assertThat(leader.status().role()).isEqualTo(Role.LEADER);
  }

  @Test
  void commandEndsQuiescence() {
    RaftFixture leader = idleLeader(N2, N3).propose("news");
    assertThat(leader.deadlineInNanos()).isLessThanOrEqualTo(50_000_000);
    assertThat(runHeartbeatRound(leader.persist(), N2, N3).pauseNanos()).isZero();
  }

  @Test
  void deadFollowerDoesNotPreventQuiescence() {
    assertThat(runHeartbeatRound(idleLeader(N2), N2).pauseNanos()).isEqualTo(PAUSE.toNanos());
  }

  @Test
  void detectsQuorumLossAfterPause() {
    RaftFixture leader = idleLeader(N2, N3);
    // The leader notices the missing replies only after the idle heartbeat interval has elapsed.
    runHeartbeatRound(leader);
    assertThat(runHeartbeatRound(leader).pauseNanos()).isZero();
    assertThat(leader.status().role()).isEqualTo(Role.LEADER);
    for (int i = 0; i < 20; i++) {
      leader.tick();
    }
    assertThat(leader.status().role()).isNotEqualTo(Role.LEADER);
  }

  private static RaftFixture follower() {
    RaftFixture follower = RaftFixture.ofThree().config(QUIESCENT).start();
    for (int i = 0; i < 10; i++) {
      follower.receive(N2, heartbeat(0)).persist().advanceClock(50);
    }
    return follower.receive(N2, heartbeat(PAUSE.toNanos())).clearOutputs();
  }

  private static AppendEntries heartbeat(long pauseNanos) {
    return new AppendEntries(
        1, 0, 0, ChainHash.ROOT, 0, 1, Long.MAX_VALUE, 0, pauseNanos, List.of());
  }

  @Test
  void followerExtendsTimeoutByHeartbeatDelay() {
    RaftFixture follower = follower();
    assertThat(follower.deadlineInNanos()).isGreaterThan(PAUSE.toNanos());
    follower.advanceClock(1_900).receive(N3, preVote(1, 0, 0));
    assertThat(follower.lastSentTo(N3, PreVoteReply.class).granted()).isFalse();
  }

  @Test
  void disconnectTriggersFailoverDuringPause() {
    RaftFixture follower = follower().step(new Event.Disconnected(N2));
    assertThat(follower.deadlineInNanos()).isLessThanOrEqualTo(0);
    follower.receive(N3, preVote(1, 0, 0));
    assertThat(follower.lastSentTo(N3, PreVoteReply.class).granted()).isTrue();
  }

  @Test
  void grantsPreVoteRequestedByCurrentLeader() {
    RaftFixture follower = follower().receive(N2, preVote(1, 0, 0));
    assertThat(follower.lastSentTo(N2, PreVoteReply.class).granted()).isTrue();
  }
}
