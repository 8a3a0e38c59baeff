// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.paxos.protocol;

import static io.quorate.paxos.protocol.Fixture.N2;
import static io.quorate.paxos.protocol.Fixture.N3;
import static io.quorate.paxos.protocol.Fixture.accept;
import static io.quorate.paxos.protocol.Fixture.vote;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.NodeId;
import io.quorate.api.Role;
import io.quorate.core.group.ChangeRules;
import io.quorate.core.group.Configuration;
import io.quorate.core.group.MemberChange;
import io.quorate.core.log.ChainHash;
import io.quorate.core.log.Entry;
import io.quorate.core.log.EntryKind;
import io.quorate.core.log.Memory;
import io.quorate.paxos.message.PaxosMessage.Accept;
import io.quorate.paxos.message.PaxosMessage.Alive;
import io.quorate.paxos.message.PaxosMessage.Outbid;
import io.quorate.paxos.message.PaxosMessage.Prepare;
import io.quorate.paxos.message.PaxosMessage.Promise;
import io.quorate.paxos.message.PaxosMessage.Recall;
import io.quorate.paxos.message.PaxosMessage.Recollection;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests phase 1 on the acceptor. */
public final class PromiseTest {
  private static final Alive SIGN_OF_LIFE = new Alive(1, 0, 0, 1, Long.MAX_VALUE, 0);

  private static Prepare prepare(long ballot) {
    return new Prepare(ballot, 9, 0, false);
  }

  @Test // Rule: Promise only what is durable
  public void aPromiseLeavesOnceItIsDurable() {
    Fixture f = Fixture.ofThree().receive(N2, prepare(3));
    assertThat(f.sentTo(N2, Promise.class)).isEmpty();
    assertThat(f.persist().lastTo(N2, Promise.class)).isEqualTo(new Promise(3, 0, 0, List.of()));
  }

  @Test // Rule: Promise only what is durable
  public void aPromiseIsKeptAfterARestart() {
    Fixture f = Fixture.ofThree().receive(N2, prepare(3)).persist().start();
    assertThat(f.receive(N3, prepare(2)).lastTo(N3, Outbid.class)).isEqualTo(new Outbid(2, 3));
  }

  @Test // Rule: One proposer a ballot
  public void aBallotIsPromisedToOneProposer() {
    Fixture f = Fixture.ofThree().receive(N2, prepare(3)).receive(N3, prepare(3)).persist();
    assertThat(f.sentTo(N3, Promise.class)).isEmpty();
    assertThat(f.lastTo(N3, Outbid.class)).isEqualTo(new Outbid(3, 3));
    // The first promise may have been lost.
    assertThat(f.receive(N2, prepare(3)).persist().sentTo(N2, Promise.class)).hasSize(2);
  }

  @Test
  public void aPromiseNamesAllThatWasAccepted() {
    Fixture f = Fixture.ofThree().receive(N2, accept(2, 1, 1, 2)).persist();
    f.receive(N2, accept(2, 4, 1, 2, 2, 2)).persist().pass(500).receive(N3, prepare(5)).persist();
    assertThat(f.lastTo(N3, Promise.class).votes())
        .containsExactly(vote(1, 2, 1), vote(2, 2, 2), vote(4, 2, 2));
  }

  @Test // The proposer may be the only replica that has lost contact with the leader.
  public void whoHearsTheLeaderLeavesItInPeace() {
    Fixture f = Fixture.ofThree().receive(N2, SIGN_OF_LIFE).receive(N3, prepare(5)).persist();
    assertThat(f.sentTo(N3, Promise.class)).isEmpty();
    assertThat(f.status().epoch()).isEqualTo(1);
    f.receive(N3, new Prepare(5, 0, 0, true)).persist();
    assertThat(f.sentTo(N3, Promise.class)).as("promises during a leadership transfer").hasSize(1);
  }

  @Test // An up-to-date replica can take over faster.
  public void aProposerThatLagsFarGetsNoPromise() {
    long[] ballots = new long[1_030];
    Arrays.fill(ballots, 1);
    Fixture f = Fixture.ofThree().receive(N2, accept(1, 1, ballots));
    f.receive(N2, new Alive(1, 1_030, 1_030, 1, Long.MAX_VALUE, 0)).persist().pass(500);
    f.receive(N3, new Prepare(5, 5, 5, false)).persist();
    assertThat(f.sentTo(N3, Promise.class)).isEmpty();
    f.receive(N3, new Prepare(5, 6, 5, false)).persist();
    assertThat(f.sentTo(N3, Promise.class)).hasSize(1);
  }

  @Test // Rule: Promise only with a whole memory
  public void whoHasForgottenWhatItAcceptedPromisesNothing() {
    Fixture f = Fixture.ofThree().receive(N2, accept(1, 1, 1, 1)).persist();
    f.memory(Memory.END_LOST).start();
    assertThat(f.status().role()).isEqualTo(Role.RECOVERING);
    f.receive(N3, prepare(5)).persist();
    assertThat(f.sentTo(N3, Promise.class)).isEmpty();

    f.receive(N2, SIGN_OF_LIFE);
    long nonce = f.lastTo(N2, Recall.class).nonce();
    f.receive(N2, new Recollection(1, nonce, 3)).persist();
    assertThat(f.status().role()).as("slot 3 is missing").isEqualTo(Role.RECOVERING);
    f.receive(N2, accept(1, 3, 1, 1, 1)).persist();
    assertThat(f.status().role()).isEqualTo(Role.FOLLOWER);
  }

  @Test // Rule: Promise only with a whole memory
  public void whoHasForgottenPromisesHearsAllBallotsFirst() {
    Fixture f = Fixture.ofThree().memory(Memory.PROMISES_LOST).start().receive(N2, SIGN_OF_LIFE);
    long nonce = f.lastTo(N2, Recall.class).nonce();
    assertThat(f.lastTo(N3, Recall.class).nonce()).isEqualTo(nonce);
    f.receive(N2, new Recollection(1, nonce, 0)).persist();
    assertThat(f.status().role()).as("n3 may hold a lost promise").isEqualTo(Role.RECOVERING);
    f.receive(N3, new Recollection(4, nonce, -1)).persist();
    assertThat(f.status().epoch()).isEqualTo(4);
    assertThat(f.receive(N2, SIGN_OF_LIFE).lastTo(N2, Outbid.class)).isEqualTo(new Outbid(1, 4));
  }

  @Test // Rule: Promise only with a whole memory
  public void aJoiningMemberIsAskedForItsBallotToo() {
    NodeId n4 = NodeId.of("n4");
    Configuration joining =
        ChangeRules.begun(
            Configuration.ofVoters(List.of(Fixture.N1, N2, N3)),
            new MemberChange.Add(n4, "n4:1", false));
    Entry change =
        Entry.control(EntryKind.CONFIGURATION, 1, 1, 1, 1, ChainHash.ROOT, joining.encode());
    Fixture f = Fixture.ofThree().memory(Memory.PROMISES_LOST).start();
    f.receive(N2, new Accept(1, 0, 1, List.of(change))).receive(N2, SIGN_OF_LIFE).persist();

    answerRecall(f, N2, N3);
    answerRecall(f, N2, N3);
    assertThat(f.status().role()).as("n4 may hold a lost promise").isEqualTo(Role.RECOVERING);

    answerRecall(f, n4);
    answerRecall(f, N2, N3, n4);
    assertThat(f.status().role()).isEqualTo(Role.FOLLOWER);
  }

  @Test // Rule: Ask twice after a lost disk
  public void aRepeatedAnswerDoesNotCountAsTheSecondOne() {
    Fixture f = Fixture.ofThree().memory(Memory.PROMISES_LOST).start().receive(N2, SIGN_OF_LIFE);
    long nonce = f.lastTo(N2, Recall.class).nonce();

    for (int copy = 1; copy <= 2; copy++) {
      f.receive(N2, new Recollection(1, nonce, 0)).receive(N3, new Recollection(1, nonce, -1));
    }
    assertThat(f.status().role()).as("each peer was queried only once").isEqualTo(Role.RECOVERING);

    answerRecall(f, N2, N3);
    assertThat(f.status().role()).isEqualTo(Role.FOLLOWER);
  }

  /** Delivers a heartbeat from the leader, n2, and answers the resulting recovery requests. */
  private static void answerRecall(Fixture f, NodeId... members) {
    f.pass(50).receive(N2, SIGN_OF_LIFE);
    for (NodeId member : members) {
      long last = member.equals(N2) ? f.status().lastSlot() : -1;
      f.receive(member, new Recollection(1, f.lastTo(member, Recall.class).nonce(), last));
    }
  }
}
