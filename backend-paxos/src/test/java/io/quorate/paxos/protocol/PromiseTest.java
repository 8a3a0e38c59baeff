// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.paxos.protocol;

import static io.quorate.paxos.protocol.PaxosFixture.N2;
import static io.quorate.paxos.protocol.PaxosFixture.N3;
import static io.quorate.paxos.protocol.PaxosFixture.accept;
import static io.quorate.paxos.protocol.PaxosFixture.vote;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.NodeId;
import io.quorate.api.Role;
import io.quorate.core.group.Configuration;
import io.quorate.core.group.MemberChange;
import io.quorate.core.group.MembershipChangeRules;
import io.quorate.core.log.ChainHash;
import io.quorate.core.log.Entry;
import io.quorate.core.log.EntryKind;
import io.quorate.core.log.Memory;
import io.quorate.core.log.SnapshotRef;
import io.quorate.core.protocol.Event;
import io.quorate.paxos.message.PaxosMessage.Accept;
import io.quorate.paxos.message.PaxosMessage.Heartbeat;
import io.quorate.paxos.message.PaxosMessage.Nack;
import io.quorate.paxos.message.PaxosMessage.Prepare;
import io.quorate.paxos.message.PaxosMessage.Promise;
import io.quorate.paxos.message.PaxosMessage.RecoveryRequest;
import io.quorate.paxos.message.PaxosMessage.RecoveryResponse;
import io.quorate.paxos.message.PaxosMessage.SnapshotChunk;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests phase 1 on the acceptor. */
public final class PromiseTest {
  private static final Heartbeat HEARTBEAT = new Heartbeat(1, 0, 0, 1, Long.MAX_VALUE, 0);

  private static Prepare prepare(long ballot) {
    return new Prepare(ballot, 9, 0, false, 0);
  }

  @Test // Rule: Persist before responding
  public void sendsPromiseOnlyWhenDurable() {
    PaxosFixture f = PaxosFixture.ofThree().receive(N2, prepare(3));
    assertThat(f.sentTo(N2, Promise.class)).isEmpty();
    assertThat(f.persist().lastSentTo(N2, Promise.class))
        .isEqualTo(new Promise(3, 0, 0, List.of(), 0));
  }

  @Test // Rule: Persist before responding
  public void promiseSurvivesRestart() {
    PaxosFixture f = PaxosFixture.ofThree().receive(N2, prepare(3)).persist().start();
    assertThat(f.receive(N3, prepare(2)).lastSentTo(N3, Nack.class)).isEqualTo(new Nack(2, 3));
  }

  @Test // Rule: One proposer per ballot
  public void promisesBallotToOnlyOneProposer() {
    PaxosFixture f =
        PaxosFixture.ofThree().receive(N2, prepare(3)).receive(N3, prepare(3)).persist();
    assertThat(f.sentTo(N3, Promise.class)).isEmpty();
    assertThat(f.lastSentTo(N3, Nack.class)).isEqualTo(new Nack(3, 3));
    // A repeated Prepare from the same proposer is answered again, because the first promise may
    // have been lost.
    assertThat(f.receive(N2, prepare(3)).persist().sentTo(N2, Promise.class)).hasSize(2);
  }

  @Test
  public void promiseReportsAllVotes() {
    PaxosFixture f = PaxosFixture.ofThree().receive(N2, accept(2, 1, 1, 2)).persist();
    f.receive(N2, accept(2, 4, 1, 2, 2, 2))
        .persist()
        .advanceClock(500)
        .receive(N3, prepare(5))
        .persist();
    assertThat(f.lastSentTo(N3, Promise.class).votes())
        .containsExactly(vote(1, 2, 1), vote(2, 2, 2), vote(4, 2, 2));
  }

  // A proposer must not depose an active leader, because it may be the only replica that has lost
  // contact with the leader.
  @Test
  public void rejectsPrepareWhileLeaderIsActive() {
    PaxosFixture f =
        PaxosFixture.ofThree().receive(N2, HEARTBEAT).receive(N3, prepare(5)).persist();
    assertThat(f.sentTo(N3, Promise.class)).isEmpty();
    assertThat(f.status().epoch()).isEqualTo(1);
    f.receive(N3, new Prepare(5, 0, 0, true, 0)).persist();
    assertThat(f.sentTo(N3, Promise.class)).as("promises during a leadership transfer").hasSize(1);
  }

  // A proposer that lags far behind is rejected, because an up-to-date replica can take over
  // faster.
  @Test
  public void rejectsPrepareFromLaggingProposer() {
    long[] ballots = new long[1_030];
    Arrays.fill(ballots, 1);
    PaxosFixture f = PaxosFixture.ofThree().receive(N2, accept(1, 1, ballots));
    f.receive(N2, new Heartbeat(1, 1_030, 1_030, 1, Long.MAX_VALUE, 0)).persist().advanceClock(500);
    f.receive(N3, new Prepare(5, 5, 5, false, 0)).persist();
    assertThat(f.sentTo(N3, Promise.class)).isEmpty();
    f.receive(N3, new Prepare(5, 6, 5, false, 0)).persist();
    assertThat(f.sentTo(N3, Promise.class)).hasSize(1);
  }

  @Test // Rule: Do not promise a ballot until recovery completes
  public void recoveringAcceptorDoesNotPromise() {
    PaxosFixture f = PaxosFixture.ofThree().receive(N2, accept(1, 1, 1, 1)).persist();
    f.withDataLoss(Memory.END_LOST).start();
    assertThat(f.persist().status().role()).isEqualTo(Role.RECOVERING);
    f.receive(N3, prepare(5)).persist();
    assertThat(f.sentTo(N3, Promise.class)).isEmpty();

    f.receive(N2, HEARTBEAT);
    long nonce = f.lastSentTo(N2, RecoveryRequest.class).nonce();
    f.receive(N2, new RecoveryResponse(1, nonce, 3)).persist();
    assertThat(f.persist().status().role()).as("slot 3 is missing").isEqualTo(Role.RECOVERING);
    f.receive(N2, accept(1, 3, 1, 1, 1)).persist();
    assertThat(f.persist().status().role()).isEqualTo(Role.FOLLOWER);
  }

  @Test // Rule: Do not promise a ballot until recovery completes
  public void diskLossRecoveryWaitsForAllBallots() {
    PaxosFixture f =
        PaxosFixture.ofThree().withDataLoss(Memory.PROMISES_LOST).start().receive(N2, HEARTBEAT);
    long nonce = f.lastSentTo(N2, RecoveryRequest.class).nonce();
    assertThat(f.lastSentTo(N3, RecoveryRequest.class).nonce()).isEqualTo(nonce);
    f.receive(N2, new RecoveryResponse(1, nonce, 0)).persist();
    assertThat(f.persist().status().role())
        .as("n3 may hold a lost promise")
        .isEqualTo(Role.RECOVERING);
    f.receive(N3, new RecoveryResponse(4, nonce, -1)).persist();
    assertThat(f.status().epoch()).isEqualTo(4);
    assertThat(f.receive(N2, HEARTBEAT).lastSentTo(N2, Nack.class)).isEqualTo(new Nack(1, 4));
  }

  @Test // Rule: Do not promise a ballot until recovery completes
  public void recoveryQueriesJoiningMember() {
    NodeId n4 = NodeId.of("n4");
    Configuration joining =
        MembershipChangeRules.firstStep(
            Configuration.ofVoters(List.of(PaxosFixture.N1, N2, N3)),
            new MemberChange.Add(n4, "n4:1", false));
    Entry change =
        Entry.control(EntryKind.CONFIGURATION, 1, 1, 1, 1, ChainHash.ROOT, joining.encode());
    PaxosFixture f = PaxosFixture.ofThree().withDataLoss(Memory.PROMISES_LOST).start();
    f.receive(N2, new Accept(1, 0, 1, List.of(change))).receive(N2, HEARTBEAT).persist();

    answerRecoveryRequest(f, N2, N3);
    answerRecoveryRequest(f, N2, N3);
    assertThat(f.persist().status().role())
        .as("n4 may hold a lost promise")
        .isEqualTo(Role.RECOVERING);

    answerRecoveryRequest(f, n4);
    answerRecoveryRequest(f, N2, N3, n4);
    assertThat(f.persist().status().role()).isEqualTo(Role.FOLLOWER);
  }

  @Test // Rule: Query peers twice when recovering from disk loss
  public void duplicateReplyDoesNotCountForSecondRound() {
    PaxosFixture f =
        PaxosFixture.ofThree().withDataLoss(Memory.PROMISES_LOST).start().receive(N2, HEARTBEAT);
    long nonce = f.lastSentTo(N2, RecoveryRequest.class).nonce();

    for (int copy = 1; copy <= 2; copy++) {
      f.receive(N2, new RecoveryResponse(1, nonce, 0))
          .receive(N3, new RecoveryResponse(1, nonce, -1));
    }
    assertThat(f.persist().status().role())
        .as("each peer was queried only once")
        .isEqualTo(Role.RECOVERING);

    answerRecoveryRequest(f, N2, N3);
    assertThat(f.persist().status().role()).isEqualTo(Role.FOLLOWER);
  }

  /** Delivers a heartbeat from the leader, n2, and answers the resulting recovery requests. */
  private static void answerRecoveryRequest(PaxosFixture f, NodeId... members) {
    f.advanceClock(50).receive(N2, HEARTBEAT);
    for (NodeId member : members) {
      long last = member.equals(N2) ? f.status().lastSlot() : -1;
      f.receive(
          member,
          new RecoveryResponse(1, f.lastSentTo(member, RecoveryRequest.class).nonce(), last));
    }
  }

  @Test
  public void removedAcceptorPromisesAProposerThatLacksOnlyItsCommitMarker() {
    SnapshotRef snapshot =
        PaxosFixture.snapshot(
            PaxosFixture.entries(1, 1).getLast(), Configuration.ofVoters(List.of(N2)));
    PaxosFixture f = PaxosFixture.ofThree();
    f.receive(N2, new SnapshotChunk(1, snapshot, 0, new byte[4]));
    f.step(new Event.SnapshotReceived(snapshot, 4, true)).persist().advanceClock(5_000);

    f.receive(N2, new Prepare(5, 1, 0, false, 0)).persist();
    assertThat(f.sentTo(N2, Promise.class)).as("slot 2 cannot be fetched").isEmpty();
    f.receive(N2, new Prepare(5, 2, 0, false, 0)).persist();
    assertThat(f.sentTo(N2, Promise.class)).as("no other replica can lead").hasSize(1);
  }
}
