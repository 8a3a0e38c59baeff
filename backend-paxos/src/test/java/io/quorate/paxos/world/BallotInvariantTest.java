// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.paxos.world;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.api.NodeId;
import io.quorate.core.group.Configuration;
import io.quorate.core.log.ChainHash;
import io.quorate.core.log.Entry;
import io.quorate.core.log.EntryKind;
import io.quorate.paxos.message.PaxosMessage.Accept;
import io.quorate.paxos.message.PaxosMessage.Accepted;
import io.quorate.paxos.message.PaxosMessage.Promise;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

final class BallotInvariantTest {
  private static final NodeId N1 = NodeId.of("n1");
  private static final NodeId N2 = NodeId.of("n2");

  private final BallotInvariant invariant = new BallotInvariant();

  @BeforeEach
  void n2VotesAfterAGap() {
    propose(N1, 1, valueOf(1));
    invariant.onLeave(N2, N1, new Accepted(1, 0, List.of(2L), 0, false));
  }

  @Test
  void voteThatWasReplacedBeforeTheDecisionMayBeOmitted() {
    propose(N2, 2, valueOf(2));
    propose(N1, 3, valueOf(1));
    invariant.onCommitted(N1, valueOf(1));

    assertThatCode(this::promiseWithoutVotes).doesNotThrowAnyException();
  }

  /** The proposer of ballot 2 may have written its values without sending them. */
  @Test
  void voteBeforeAnUnfinishedBallotMayBeOmitted() {
    propose(N1, 3, valueOf(1));
    invariant.onCommitted(N1, valueOf(1));

    assertThatCode(this::promiseWithoutVotes).doesNotThrowAnyException();
  }

  @Test
  void voteThatWasReplacedAfterTheDecisionMustBeReported() {
    invariant.onCommitted(N1, valueOf(1));
    propose(N2, 2, valueOf(2));

    assertThatThrownBy(this::promiseWithoutVotes).hasMessageContaining("omitted the vote");
  }

  @Test
  void voteThatWasProposedAgainMustBeReported() {
    propose(N2, 3, valueOf(1));
    invariant.onCommitted(N2, valueOf(1));

    assertThatThrownBy(this::promiseWithoutVotes).hasMessageContaining("omitted the vote");
  }

  @Test
  void changeAfterAGapMustNotBeCommitted() {
    assertThatThrownBy(() -> invariant.onCommitted(N1, change()))
        .hasMessageContaining("preceding entries");
  }

  @Test
  void changeThatWasCommittedBeforeTheCheckBeganMayBeLearned() {
    invariant.onLeave(N1, N2, new Accept(1, 2, 2, List.of(valueOf(1))));

    assertThatCode(() -> invariant.onCommitted(NodeId.of("n3"), change()))
        .doesNotThrowAnyException();
  }

  private static Entry change() {
    byte[] members = Configuration.ofVoters(List.of(N1, N2)).encode();
    return Entry.control(EntryKind.CONFIGURATION, 2, 1, 1, 0, ChainHash.ROOT, members);
  }

  private void propose(NodeId proposer, long ballot, Entry value) {
    invariant.onLeave(proposer, NodeId.of("n3"), new Accept(ballot, 1, 0, List.of(value)));
  }

  private void promiseWithoutVotes() {
    invariant.onLeave(N2, N1, new Promise(4, 0, 0, List.of(), 0));
  }

  private static Entry valueOf(long ballot) {
    return Entry.control(EntryKind.TAKEOVER, 2, ballot, 1, 0, ChainHash.ROOT, new byte[0]);
  }
}
