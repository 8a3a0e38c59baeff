// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.paxos.protocol;

import static io.quorate.paxos.protocol.PaxosFixture.N2;
import static io.quorate.paxos.protocol.PaxosFixture.N3;
import static io.quorate.paxos.protocol.PaxosFixture.accept;
import static io.quorate.paxos.protocol.PaxosFixture.entries;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.Role;
import io.quorate.paxos.message.PaxosMessage.Accepted;
import io.quorate.paxos.message.PaxosMessage.Fetch;
import io.quorate.paxos.message.PaxosMessage.FetchResponse;
import io.quorate.paxos.message.PaxosMessage.Heartbeat;
import io.quorate.paxos.message.PaxosMessage.Prepare;
import io.quorate.paxos.message.PaxosMessage.RecoveryRequest;
import io.quorate.paxos.message.PaxosMessage.RecoveryResponse;
import org.junit.jupiter.api.Test;

/**
 * Tests recovery when the disk loses recent log writes but keeps the latest hard state, so that
 * truncated entries reappear in the log.
 */
public final class LostTruncationTest {
  private static Heartbeat heartbeat(long commit) {
    return new Heartbeat(3, 3, commit, 1, Long.MAX_VALUE, 0);
  }

  /**
   * Returns an acceptor whose entry at slot 2 has been overwritten. The old entry was from ballot
   * 1. The new entry was created in ballot 2 and proposed again in ballot 3.
   */
  private static PaxosFixture afterTruncation() {
    PaxosFixture f = PaxosFixture.ofThree().receive(N2, accept(1, 1, 1, 1)).persist();
    return f.receive(N3, accept(3, 2, 1, 2)).persist();
  }

  private static PaxosFixture afterCommit() {
    PaxosFixture f = afterTruncation().receive(N3, heartbeat(2));
    return f.receive(N3, accept(3, 3, 1, 2, 3)).persist();
  }

  @Test // Rule: Ignore stored log metadata after lost writes
  public void doesNotAcknowledgeOrCommitRevertedEntry() {
    PaxosFixture f = afterTruncation().revertLogTo(entries(1, 1));

    for (int start = 1; start <= 2; start++) {
      f.start().receive(N3, heartbeat(2)).persist();
      assertThat(f.out().commits).as("slot 2 holds the replaced entry").isEmpty();
      assertThat(f.lastSentTo(N3, Accepted.class).through()).isZero();
    }
  }

  @Test // Rule: Ignore stored log metadata after lost writes
  public void overwritesRevertedEntryBelowCommitMarker() {
    // After the second restart, only the hard state records that writes were lost.
    PaxosFixture f = afterCommit().revertLogTo(entries(1, 1)).start().persist().start();

    f.receive(N3, heartbeat(3));
    f.receive(N3, new RecoveryResponse(3, f.lastSentTo(N3, RecoveryRequest.class).nonce(), 3));
    f.receive(N3, accept(3, 1, 1, 2, 3)).persist().receive(N3, heartbeat(3));

    assertThat(f.epochs()).as("the leader's log").containsExactly(1L, 2L, 3L);
    assertThat(f.status().commitSlot()).isEqualTo(3);
    assertThat(f.persist().status().role()).isEqualTo(Role.FOLLOWER);
  }

  @Test // Rule: Ignore stored log metadata after lost writes
  public void doesNotSendRevertedEntryToProposer() {
    PaxosFixture f =
        afterCommit().advanceClock(5_000).receive(N2, new Prepare(4, 0, 0, false, 0)).persist();

    f.revertLogTo(entries(1, 1)).start().receive(N2, new Fetch(4, 1, 2)).persist();

    assertThat(f.sentTo(N2, FetchResponse.class)).as("n2 considers slot 2 decided").isEmpty();
  }
}
