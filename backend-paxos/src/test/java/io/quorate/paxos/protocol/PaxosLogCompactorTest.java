// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.paxos.protocol;

import static io.quorate.paxos.protocol.PaxosFixture.N2;
import static io.quorate.paxos.protocol.PaxosFixture.N3;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.Role;
import io.quorate.core.log.Entry;
import io.quorate.core.log.SnapshotRef;
import io.quorate.core.protocol.Event;
import io.quorate.paxos.message.PaxosMessage.Fetch;
import io.quorate.sim.contract.LogFixture;
import org.junit.jupiter.api.Test;

/** Tests which entries the leader retains for an acceptor that needs a snapshot. */
public final class PaxosLogCompactorTest {
  private final PaxosFixture leader = PaxosFixture.ofThree().becomeLeader();

  /** Commits one more slot without n3, takes a snapshot, and returns the slot. */
  private long commitAndSnapshot() {
    long slot = leader.propose("x").persist().status().lastSlot();
    Entry last = leader.entry(slot);
    SnapshotRef saved = LogFixture.snapshotAt(last, new byte[0], 4);
    leader.receiveAccepted(N2, slot).step(new Event.Applied(slot));
    leader.step(new Event.SnapshotSaved(saved)).persist();
    return slot;
  }

  private long sendSnapshot() {
    commitAndSnapshot();
    long slot = commitAndSnapshot();
    leader.receive(N3, new Fetch(leader.status().epoch(), 1, slot));
    assertThat(leader.out().chunkReads).hasSize(1);
    return slot;
  }

  @Test
  public void retainsLogAfterSentSnapshot() {
    long sent = sendSnapshot();
    commitAndSnapshot();
    for (long has = sent; has < sent + 3; has++) {
      leader.receiveAccepted(N3, has);
      commitAndSnapshot();
      assertThat(leader.status().firstSlot()).as("first retained slot").isEqualTo(has + 1);
    }
  }

  @Test
  void retainsNoLogForDeadSnapshotReceiver() {
    long last = sendSnapshot();
    for (int beat = 0; beat < 200; beat++) {
      leader.tick().receiveAccepted(N2, last).persist();
    }
    for (int i = 0; i < 3; i++) {
      last = commitAndSnapshot();
    }
    assertThat(leader.status().role()).isEqualTo(Role.LEADER);
    assertThat(leader.status().firstSlot()).isEqualTo(last);
  }
}
