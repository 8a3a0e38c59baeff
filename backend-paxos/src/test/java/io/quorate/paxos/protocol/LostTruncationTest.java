// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.paxos.protocol;

import static io.quorate.paxos.protocol.Fixture.N2;
import static io.quorate.paxos.protocol.Fixture.N3;
import static io.quorate.paxos.protocol.Fixture.accept;
import static io.quorate.paxos.protocol.Fixture.entries;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.Role;
import io.quorate.paxos.message.PaxosMessage.Accepted;
import io.quorate.paxos.message.PaxosMessage.Alive;
import io.quorate.paxos.message.PaxosMessage.Fetch;
import io.quorate.paxos.message.PaxosMessage.Fetched;
import io.quorate.paxos.message.PaxosMessage.Prepare;
import io.quorate.paxos.message.PaxosMessage.Recall;
import io.quorate.paxos.message.PaxosMessage.Recollection;
import org.junit.jupiter.api.Test;

/** Tests recovery when lost writes undo a log truncation but the hard state is current. */
public final class LostTruncationTest {
  private static Alive heartbeat(long commit) {
    return new Alive(3, 3, commit, 1, Long.MAX_VALUE, 0);
  }

  /** Slot 2 of ballot 1 is replaced by a value of ballot 2, which ballot 3 proposes again. */
  private static Fixture afterTruncation() {
    Fixture f = Fixture.ofThree().receive(N2, accept(1, 1, 1, 1)).persist();
    return f.receive(N3, accept(3, 2, 1, 2)).persist();
  }

  private static Fixture afterCommit() {
    Fixture f = afterTruncation().receive(N3, heartbeat(2));
    return f.receive(N3, accept(3, 3, 1, 2, 3)).persist();
  }

  @Test // Rule: Distrust the log after lost writes
  public void aReplacedEntryIsNeitherAcknowledgedNorCommitted() {
    Fixture f = afterTruncation().revertLogTo(entries(1, 1));

    for (int start = 1; start <= 2; start++) {
      f.start().receive(N3, heartbeat(2)).persist();
      assertThat(f.out().commits).as("slot 2 holds the replaced entry").isEmpty();
      assertThat(f.lastTo(N3, Accepted.class).through()).isZero();
    }
  }

  @Test // Rule: Distrust the log after lost writes
  public void aReplacedEntryBelowTheCommitMarkerIsReplacedAgain() {
    // The second start learns of the loss only from the hard state.
    Fixture f = afterCommit().revertLogTo(entries(1, 1)).start().persist().start();

    f.receive(N3, heartbeat(3));
    f.receive(N3, new Recollection(3, f.lastTo(N3, Recall.class).nonce(), 3));
    f.receive(N3, accept(3, 1, 1, 2, 3)).persist().receive(N3, heartbeat(3));

    assertThat(f.epochs()).as("the leader's log").containsExactly(1L, 2L, 3L);
    assertThat(f.status().commitSlot()).isEqualTo(3);
    assertThat(f.status().role()).isEqualTo(Role.FOLLOWER);
  }

  @Test // Rule: Distrust the log after lost writes
  public void aReplacedEntryIsNotSentToAProposer() {
    Fixture f = afterCommit().pass(5_000).receive(N2, new Prepare(4, 0, 0, false)).persist();

    f.revertLogTo(entries(1, 1)).start().receive(N2, new Fetch(4, 1, 2)).persist();

    assertThat(f.sentTo(N2, Fetched.class)).as("n2 considers slot 2 decided").isEmpty();
  }
}
