// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.raft.protocol;

import static io.quorate.raft.protocol.RaftFixture.N2;
import static io.quorate.raft.protocol.RaftFixture.N3;
import static io.quorate.raft.protocol.RaftFixture.append;
import static io.quorate.raft.protocol.RaftFixture.preVote;
import static io.quorate.raft.protocol.RaftFixture.requestVote;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.core.protocol.Event;
import io.quorate.raft.RaftConfig;
import io.quorate.raft.RaftConfig.Safeguards;
import io.quorate.raft.message.RaftMessage;
import io.quorate.raft.message.RaftMessage.PreVoteReply;
import io.quorate.raft.message.RaftMessage.RequestVote;
import io.quorate.raft.message.RaftMessage.StaleTerm;
import io.quorate.raft.message.RaftMessage.TermReply;
import io.quorate.raft.message.RaftMessage.VoteReply;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests that no vote is granted while the leader may hold a lease (dissertation §6.4.1). */
public class LeaseVoteTest {
  private static final RaftConfig LEASES =
      RaftConfig.defaults().with(new Safeguards(true, true, true, 0.01));

  /** The messages, other than RequestVote, that make a voter advance to term 2. */
  private static final List<RaftMessage> TERM_TWO_MESSAGES =
      List.of(
          new PreVoteReply(2, 2, false),
          new StaleTerm(2),
          new VoteReply(2, false, 0),
          new TermReply(2, 7));

  @Test
  void rejectsVoteDuringLeaseAfterTermAdvances() {
    for (RaftMessage news : TERM_TWO_MESSAGES) {
      RaftFixture voter = followerOfN2().receive(N3, news).persist();
      assertThat(voter.status().epoch()).isEqualTo(2);
      assertThat(grantsVote(voter.advanceClock(149), requestVote(2, 1, 1)))
          .as("a vote during the lease, after %s", news.name())
          .isFalse();
      assertThat(grantsVote(voter.advanceClock(1), requestVote(2, 1, 1)))
          .as("a vote after the lease")
          .isTrue();
    }
  }

  /**
   * A restarted voter must not vote immediately, because it may have extended the leader's lease
   * and persisted the next term just before it crashed.
   */
  @Test
  void rejectsVoteDuringLeaseAfterRestart() {
    RaftFixture voter = followerOfN2().receive(N3, new StaleTerm(2)).persist().crashAndStart();
    assertThat(grantsVote(voter.advanceClock(149), requestVote(2, 1, 1)))
        .as("a vote during the lease")
        .isFalse();
    assertThat(grantsVote(voter.advanceClock(1), requestVote(2, 1, 1)))
        .as("a vote after the lease")
        .isTrue();
  }

  @Test
  void disconnectAndLeaderPreVoteDoNotEndLease() {
    RaftFixture voter = followerOfN2().advanceClock(1000).receive(N2, append(1, 1, 1, 1));
    voter.step(new Event.Disconnected(N2)).receive(N2, preVote(1, 1, 1));
    assertThat(voter.deadlineInNanos()).isGreaterThanOrEqualTo(Duration.ofMillis(150).toNanos());
    voter.receive(N3, new StaleTerm(2));
    assertThat(grantsVote(voter, requestVote(2, 1, 1))).isFalse();
  }

  /**
   * Voters need not wait for the lease to expire during a transfer, because the leader gives up its
   * lease before it sends {@code TimeoutNow}.
   */
  @Test
  void transferDoesNotWaitForLeaseExpiry() {
    RaftFixture voter = followerOfN2().receive(N3, new StaleTerm(2));
    assertThat(grantsVote(voter, new RequestVote(2, 1, 1, true, 0))).isTrue();
  }

  @Test
  void votesImmediatelyWhenLeasesAreDisabled() {
    RaftFixture voter = RaftFixture.ofThree().log(1).start().receive(N2, append(1, 1, 1, 1));
    assertThat(grantsVote(voter.receive(N3, new StaleTerm(2)), requestVote(2, 1, 1))).isTrue();
  }

  /** Returns a voter that has just answered a heartbeat of n2, the leader of term 1. */
  private static RaftFixture followerOfN2() {
    RaftFixture voter = RaftFixture.ofThree().config(LEASES).log(1).start();
    return voter.advanceClock(200).receive(N2, append(1, 1, 1, 1));
  }

  private static boolean grantsVote(RaftFixture voter, RequestVote request) {
    return voter
        .clearOutputs()
        .receive(N3, request)
        .persist()
        .lastSentTo(N3, VoteReply.class)
        .granted();
  }
}
