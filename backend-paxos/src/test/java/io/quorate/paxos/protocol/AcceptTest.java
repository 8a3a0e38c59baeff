// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.paxos.protocol;

import static io.quorate.paxos.protocol.PaxosFixture.N2;
import static io.quorate.paxos.protocol.PaxosFixture.N3;
import static io.quorate.paxos.protocol.PaxosFixture.accept;
import static io.quorate.paxos.protocol.PaxosFixture.vote;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.core.group.Configuration;
import io.quorate.core.log.SnapshotRef;
import io.quorate.core.protocol.Event;
import io.quorate.paxos.message.PaxosMessage.Accept;
import io.quorate.paxos.message.PaxosMessage.Accepted;
import io.quorate.paxos.message.PaxosMessage.Fetch;
import io.quorate.paxos.message.PaxosMessage.Heartbeat;
import io.quorate.paxos.message.PaxosMessage.Nack;
import io.quorate.paxos.message.PaxosMessage.Prepare;
import io.quorate.paxos.message.PaxosMessage.Promise;
import io.quorate.paxos.message.PaxosMessage.SnapshotChunk;
import io.quorate.sim.contract.LearnerLogFixture;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests phase 2 on the acceptor and the learner. */
public final class AcceptTest {
  private static Accepted accepted(long ballot, long through, Long... beyond) {
    return new Accepted(ballot, through, List.of(beyond), 0, false);
  }

  private static Heartbeat heartbeat(long ballot, long last, long commit) {
    return new Heartbeat(ballot, last, commit, 1, Long.MAX_VALUE, 0);
  }

  @Test // Rule: Reject proposals below the promised ballot
  public void rejectsAcceptBelowPromisedBallot() {
    PaxosFixture f = PaxosFixture.ofThree().receive(N3, new Prepare(3, 0, 0, false, 0)).persist();
    f.receive(N2, accept(2, 1, 2)).persist();
    assertThat(f.lastSentTo(N2, Nack.class)).isEqualTo(new Nack(2, 3));
    assertThat(f.epochs()).isEmpty();
  }

  @Test // Rule: Persist before responding
  public void sendsAcceptedOnlyWhenDurable() {
    PaxosFixture f = PaxosFixture.ofThree().receive(N2, accept(2, 1, 1, 2));
    assertThat(f.sentTo(N2, Accepted.class)).isEmpty();
    assertThat(f.persist().lastSentTo(N2, Accepted.class)).isEqualTo(accepted(2, 2));
    assertThat(f.start().status().epoch()).isEqualTo(2);
  }

  @Test
  public void acceptsEntryAfterGap() {
    PaxosFixture f = PaxosFixture.ofThree().receive(N2, accept(1, 1, 1)).persist();
    f.receive(N2, accept(1, 3, 1, 1, 1)).persist();
    assertThat(f.lastSentTo(N2, Accepted.class)).isEqualTo(accepted(1, 1, 3L));
    f.start().receive(N2, accept(1, 2, 1, 1)).persist();
    assertThat(f.lastSentTo(N2, Accepted.class))
        .as("the vote survives a restart")
        .isEqualTo(accepted(1, 3));
    assertThat(f.epochs()).containsExactly(1L, 1L, 1L);
  }

  @Test // Rule: Propose the value with the highest ballot
  public void reportsBufferedVoteAfterRestart() {
    PaxosFixture f = PaxosFixture.ofThree().receive(N2, accept(1, 1, 1, 1, 1)).persist();
    f.receive(N3, accept(4, 3, 1, 4, 4)).persist();
    assertThat(f.lastSentTo(N3, Accepted.class)).isEqualTo(accepted(4, 0, 3L));
    f.start().receive(N2, new Prepare(5, 3, 0, false, 0)).persist();
    assertThat(f.lastSentTo(N2, Promise.class).votes())
        .containsExactly(vote(1, 1, 1), vote(2, 1, 1), vote(3, 4, 4));
  }

  @Test // Overwriting an entry also removes the later entries that depend on its hash.
  public void laterBallotOverwritesValue() {
    PaxosFixture f = PaxosFixture.ofThree().receive(N2, accept(1, 1, 1, 1, 1)).persist();
    f.receive(N3, accept(4, 2, 1, 4)).persist();
    assertThat(f.epochs()).containsExactly(1L, 4L);
    assertThat(f.lastSentTo(N3, Accepted.class)).isEqualTo(accepted(4, 2));
  }

  @Test // Rule: Learn only what was accepted in the leader's ballot
  public void doesNotCommitValueFromEarlierBallot() {
    PaxosFixture f = PaxosFixture.ofThree().receive(N2, accept(1, 1, 1, 1)).persist();
    f.receive(N3, heartbeat(4, 2, 2)).persist();
    assertThat(f.out().commits).isEmpty();
    f.receive(N3, accept(4, 2, 1, 4)).receive(N3, heartbeat(4, 2, 2)).persist();
    assertThat(f.out().commits).containsExactly(2L);
  }

  @Test
  public void fetchesMissedEntries() {
    PaxosFixture f =
        PaxosFixture.ofThree().receive(N2, accept(1, 1, 1)).receive(N2, heartbeat(1, 4, 0));
    assertThat(f.sentTo(N2, Fetch.class)).as("the entries may still be in flight").isEmpty();
    f.advanceClock(50).receive(N2, heartbeat(1, 4, 0));
    assertThat(f.lastSentTo(N2, Fetch.class)).isEqualTo(new Fetch(1, 2, 4));
    f.receive(N2, accept(1, 2, 1, 1));
    assertThat(f.lastSentTo(N2, Fetch.class)).isEqualTo(new Fetch(1, 3, 4));
  }

  @Test
  public void snapshotRestoresCorruptConfiguration() {
    SnapshotRef snapshot = LearnerLogFixture.snapshot();
    PaxosFixture n1 =
        PaxosFixture.ofThree().receive(N2, new Accept(1, 0, 3, LearnerLogFixture.entries()));
    n1.persist().corruptSlots(2).start().receive(N2, new Heartbeat(1, 3, 3, 1, Long.MAX_VALUE, 0));
    assertThat(n1.status().commitSlot()).isEqualTo(3);
    assertThat(n1.out().members).doesNotContain(LearnerLogFixture.MEMBERS);
    n1.receive(N2, new SnapshotChunk(1, snapshot, 0, new byte[4]));
    n1.step(new Event.SnapshotReceived(snapshot, 4, true));
    assertThat(n1.out().members)
        .as("members after the snapshot")
        .endsWith(LearnerLogFixture.MEMBERS);
  }

  @Test // Rule: Report the latest ballot in which each value was accepted
  public void reportsGapFillingEntryInAcknowledgedBallot() {
    PaxosFixture f = PaxosFixture.ofThree().receive(N2, accept(3, 2, 1, 3));
    f.receive(N3, accept(5, 3, 1, 3, 5)).receive(N3, accept(5, 1, 1)).persist();
    assertThat(f.lastSentTo(N3, Accepted.class)).isEqualTo(accepted(5, 3));

    f.start().receive(N2, new Prepare(6, 3, 0, false, 0)).persist();

    assertThat(f.lastSentTo(N2, Promise.class).votes())
        .as("a value of ballot 4 must not win slot 2")
        .containsExactly(vote(1, 5, 1), vote(2, 5, 3), vote(3, 5, 5));
  }

  @Test // Rule: Report the latest ballot in which each value was accepted
  public void voteKeepsBallotAfterCommitMarkerLoss() {
    PaxosFixture f =
        PaxosFixture.ofThree().receive(N3, accept(5, 1, 1)).receive(N3, heartbeat(5, 2, 1));
    f.advanceClock(5_000).receive(N2, new Prepare(6, 1, 0, false, 0)).persist();

    f.withoutCommitMarker().start().receive(N2, new Prepare(7, 1, 0, false, 0)).persist();

    assertThat(f.lastSentTo(N2, Promise.class).votes()).containsExactly(vote(1, 5, 1));
  }

  @Test // Rule: Report the latest ballot in which each value was accepted
  public void voteKeepsBallotAfterSnapshotReplacesCorruptEntry() {
    SnapshotRef snapshot =
        PaxosFixture.snapshot(
            PaxosFixture.entries(1, 1).getLast(),
            Configuration.ofVoters(List.of(PaxosFixture.N1, N2, N3)));
    PaxosFixture f =
        PaxosFixture.ofThree().receive(N3, accept(5, 1, 1, 1, 1)).persist().corruptSlots(1).start();
    f.receive(N3, new SnapshotChunk(5, snapshot, 0, new byte[4]));
    f.step(new Event.SnapshotReceived(snapshot, 4, true)).persist();

    f.advanceClock(5_000).receive(N2, new Prepare(6, 3, 2, false, 0)).persist();

    assertThat(f.lastSentTo(N2, Promise.class).votes()).containsExactly(vote(3, 5, 1));
  }
}
