// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.raft.protocol;

import static io.quorate.raft.protocol.Fixture.N2;
import static io.quorate.raft.protocol.Fixture.N3;
import static io.quorate.raft.protocol.Fixture.preVote;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.NodeId;
import io.quorate.api.Role;
import io.quorate.core.log.ChainHash;
import io.quorate.core.protocol.Event;
import io.quorate.raft.RaftConfig;
import io.quorate.raft.message.RaftMessage.Append;
import io.quorate.raft.message.RaftMessage.AppendOk;
import io.quorate.raft.message.RaftMessage.PreVoteReply;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests that an idle group sends fewer heartbeats and still detects failures. */
final class RestTest {
  private static final Duration PAUSE = Duration.ofSeconds(2);
  private static final RaftConfig RESTING =
      RaftConfig.defaults().with(RaftConfig.defaults().timing().withRest(PAUSE));

  private static Fixture leader() {
    return Fixture.ofThree().config(RESTING).start().leadAndCommit();
  }

  /** Triggers one heartbeat and delivers replies from the given followers. */
  private static Append beat(Fixture leader, NodeId... answering) {
    leader.forget().tick();
    Append beat = leader.lastTo(N2, Append.class);
    for (NodeId follower : answering) {
      leader.receive(
          follower, new AppendOk(leader.status().epoch(), beat.prevSlot(), beat.round()));
    }
    return beat;
  }

  private static Fixture resting(NodeId... answering) {
    Fixture leader = leader();
    for (int i = 0; i < 60; i++) {
      if (beat(leader, answering).pauseNanos() > 0) {
        return leader;
      }
    }
    throw new AssertionError("the group did not become idle");
  }

  @Test
  void anIdleLeaderAnnouncesAPause() {
    Fixture leader = resting(N2, N3);
    assertThat(leader.deadlineInNanos()).isGreaterThan(PAUSE.toNanos());
    assertThat(beat(leader, N2, N3).pauseNanos()).isEqualTo(PAUSE.toNanos());
    assertThat(leader.status().role()).isEqualTo(Role.LEADER);
  }

  @Test
  void aCommandEndsThePause() {
    Fixture leader = resting(N2, N3).propose("news");
    assertThat(leader.deadlineInNanos()).isLessThanOrEqualTo(50_000_000);
    assertThat(beat(leader.persist(), N2, N3).pauseNanos()).isZero();
  }

  @Test
  void aDeadFollowerKeepsNobodyAwake() {
    assertThat(beat(resting(N2), N2).pauseNanos()).isEqualTo(PAUSE.toNanos());
  }

  @Test
  void aMajorityThatFellSilentInAPauseIsMissedSoonAfterIt() {
    Fixture leader = resting(N2, N3);
    beat(leader); // the missing replies are noticed only after the pause
    assertThat(beat(leader).pauseNanos()).isZero();
    assertThat(leader.status().role()).isEqualTo(Role.LEADER);
    for (int i = 0; i < 20; i++) {
      leader.tick();
    }
    assertThat(leader.status().role()).isNotEqualTo(Role.LEADER);
  }

  private static Fixture follower() {
    Fixture follower = Fixture.ofThree().config(RESTING).start();
    for (int i = 0; i < 10; i++) {
      follower.receive(N2, heartbeat(0)).persist().pass(50);
    }
    return follower.receive(N2, heartbeat(PAUSE.toNanos())).forget();
  }

  private static Append heartbeat(long pauseNanos) {
    return new Append(1, 0, 0, ChainHash.ROOT, 0, 1, Long.MAX_VALUE, 0, pauseNanos, List.of());
  }

  @Test
  void aFollowerWaitsForTheEndOfThePause() {
    Fixture follower = follower();
    assertThat(follower.deadlineInNanos()).isGreaterThan(PAUSE.toNanos());
    follower.pass(1_900).receive(N3, preVote(1, 0, 0));
    assertThat(follower.lastTo(N3, PreVoteReply.class).granted()).isFalse();
  }

  @Test
  void aBrokenConnectionTellsOfADeathInThePause() {
    Fixture follower = follower().step(new Event.Disconnected(N2));
    assertThat(follower.deadlineInNanos()).isLessThanOrEqualTo(0);
    follower.receive(N3, preVote(1, 0, 0));
    assertThat(follower.lastTo(N3, PreVoteReply.class).granted()).isTrue();
  }

  @Test
  void aLeaderThatAsksForVotesHasSteppedDown() {
    Fixture follower = follower().receive(N2, preVote(1, 0, 0));
    assertThat(follower.lastTo(N2, PreVoteReply.class).granted()).isTrue();
  }
}
