// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.raft.world;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.api.NodeId;
import io.quorate.core.check.InvariantViolation;
import io.quorate.raft.message.RaftMessage.AppendOk;
import io.quorate.raft.message.RaftMessage.RequestVote;
import io.quorate.raft.message.RaftMessage.TermQuery;
import io.quorate.raft.message.RaftMessage.VoteReply;
import io.quorate.raft.protocol.log.HardState;
import org.junit.jupiter.api.Test;

/** Tests the invariant checker directly, because correct Raft never triggers it in a simulation. */
final class VoteInvariantTest {
  private static final NodeId N1 = NodeId.of("n1");
  private static final NodeId N2 = NodeId.of("n2");
  private static final NodeId N3 = NodeId.of("n3");

  private final VoteInvariant invariant = new VoteInvariant();

  @Test // A replica may vote at most once per term (Raft paper §5.2).
  void detectsTwoVotesInOneTerm() {
    invariant.onLeave(N1, N2, new VoteReply(4, true, 0));

    assertThatThrownBy(() -> invariant.onLeave(N1, N3, new VoteReply(4, true, 0)))
        .isInstanceOf(InvariantViolation.class)
        .hasMessage("n1 voted twice in term 4; its first vote was for n2");
  }

  @Test // Requesting votes counts as the candidate's vote for itself (Raft paper §5.2).
  void detectsCandidateVotingForAnother() {
    invariant.onLeave(N1, N2, new RequestVote(4, 7, 3, false, 0));

    assertThatThrownBy(() -> invariant.onLeave(N1, N3, new VoteReply(4, true, 0)))
        .isInstanceOf(InvariantViolation.class)
        .hasMessageContaining("n1 voted twice in term 4; its first vote was for n1");
  }

  @Test // Raft paper §5.2: a vote that is not durable is a violation even if no crash follows.
  void detectsVoteThatIsNotDurable() {
    byte[] termOnly = new HardState(4, null).encode();

    assertThatThrownBy(() -> invariant.onPromise(N1, N2, new VoteReply(4, true, 0), termOnly))
        .isInstanceOf(InvariantViolation.class)
        .hasMessageContaining(
            "n1 sent a message in term 4 with a vote for n2 before persisting that state");
    assertThatThrownBy(
            () -> invariant.onPromise(N1, N2, new AppendOk(5, 1, 1, false, false), termOnly))
        .isInstanceOf(InvariantViolation.class)
        .hasMessageContaining("n1 sent a message in term 5 before persisting that state");
    assertThatCode(
            () -> {
              invariant.onPromise(N1, N2, new VoteReply(4, true, 0), new HardState(4, N2).encode());
              invariant.onPromise(N1, N2, new VoteReply(4, true, 0), new HardState(5, N3).encode());
              invariant.onPromise(N1, N2, new AppendOk(4, 1, 1, false, false), termOnly);
            })
        .doesNotThrowAnyException();
  }

  // A candidate that loses its disk may vote again in the same term, provided that no other replica
  // voted for it.
  @Test
  void diskLossCancelsOnlySelfVote() {
    invariant.onLeave(N1, N2, new RequestVote(4, 7, 3, false, 0));
    invariant.onLeave(N1, N2, new VoteReply(3, true, 0));
    invariant.onPromise(N1, N2, new TermQuery(0, 1), HardState.LOST.encode());

    assertThatCode(() -> invariant.onLeave(N1, N3, new VoteReply(4, true, 0)))
        .doesNotThrowAnyException();
    assertThatThrownBy(() -> invariant.onLeave(N1, N3, new VoteReply(3, true, 0)))
        .isInstanceOf(InvariantViolation.class);
  }

  @Test
  void allowsRepeatedVotesRejectionsAndNewTerms() {
    assertThatCode(
            () -> {
              invariant.onLeave(N1, N2, new VoteReply(4, true, 0));
              invariant.onLeave(N1, N2, new VoteReply(4, true, 0));
              invariant.onLeave(N1, N3, new VoteReply(4, false, 0));
              invariant.onLeave(N1, N3, new VoteReply(5, true, 0));
            })
        .doesNotThrowAnyException();
  }
}
