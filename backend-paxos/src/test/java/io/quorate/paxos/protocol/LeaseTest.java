// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.paxos.protocol;

import static io.quorate.paxos.protocol.PaxosFixture.N2;
import static io.quorate.paxos.protocol.PaxosFixture.N3;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.core.protocol.Event;
import io.quorate.paxos.PaxosConfig;
import io.quorate.paxos.PaxosConfig.Leases;
import io.quorate.paxos.message.PaxosMessage.Heartbeat;
import io.quorate.paxos.message.PaxosMessage.Nack;
import io.quorate.paxos.message.PaxosMessage.Prepare;
import io.quorate.paxos.message.PaxosMessage.Promise;
import io.quorate.paxos.message.PaxosMessage.RecoveryRequest;
import io.quorate.paxos.message.PaxosMessage.RecoveryResponse;
import io.quorate.paxos.message.PaxosMessage.TakeOver;
import org.junit.jupiter.api.Test;

/** Tests lease reads and the rules that make them safe. */
public final class LeaseTest {
  private static final PaxosConfig LEASES = PaxosConfig.defaults().with(new Leases(true, 0.1));
  private static final Heartbeat HEARTBEAT = new Heartbeat(1, 0, 0, 1, Long.MAX_VALUE, 0);

  private static PaxosFixture group() {
    return PaxosFixture.ofGroup(3).config(LEASES).start();
  }

  private static boolean grantsPromise(PaxosFixture f, Prepare request) {
    return !f.receive(N3, request).persist().sentTo(N3, Promise.class).isEmpty();
  }

  @Test // Rule: Drop the lease on a leadership transfer
  public void takeOverIsValidOnlyForNextBallot() {
    PaxosFixture f = group().receive(N2, HEARTBEAT).persist();
    f.receive(N3, new Nack(1, 7)).receive(N2, new TakeOver(1)).persist();
    assertThat(f.sentTo(N3, Prepare.class)).as("ballot 7 may have been abandoned").isNotEmpty();
    f.receive(N3, new Nack(2, 7)).persist();
    assertThat(f.sentTo(N3, Prepare.class))
        .as("the leader of ballot 7 may have a lease")
        .allMatch(request -> request.ballot() == 2);
    PaxosFixture next = group().receive(N2, HEARTBEAT).receive(N2, new TakeOver(1)).persist();
    Prepare sent = next.lastSentTo(N3, Prepare.class);
    assertThat(sent).isEqualTo(new Prepare(2, 0, 0, true, sent.attempt()));
  }

  @Test // Rule: Wait for lease expiry before promising
  public void restartedAcceptorWaitsForLeaseExpiry() {
    Prepare request = new Prepare(5, 9, 0, false, 0);
    assertThat(grantsPromise(group().advanceClock(149), request)).isFalse();
    assertThat(grantsPromise(group().advanceClock(150), request)).isTrue();
  }

  @Test // Rule: Wait for lease expiry before promising
  public void disconnectDoesNotEndLease() {
    PaxosFixture f = group().receive(N2, HEARTBEAT).persist();
    for (int i = 0; i < 10; i++) {
      f.advanceClock(100).receive(N2, HEARTBEAT);
    }
    f.step(new Event.Disconnected(N2));
    assertThat(grantsPromise(f.advanceClock(149), new Prepare(5, 9, 0, false, 0))).isFalse();
  }

  @Test // Rule: Wait for lease expiry before promising
  public void higherBallotDoesNotEndLease() {
    PaxosFixture f = group().advanceClock(1_000).receive(N2, HEARTBEAT).receive(N3, new Nack(1, 4));
    assertThat(grantsPromise(f.advanceClock(149), new Prepare(4, 9, 0, false, 0))).isFalse();
    assertThat(grantsPromise(f, new Prepare(5, 9, 0, false, 0))).isFalse();
    assertThat(grantsPromise(f.advanceClock(1), new Prepare(5, 9, 0, false, 0))).isTrue();
  }

  @Test // Rule: Wait for lease expiry before promising
  public void latePrepareOfLeaderDoesNotEndLease() {
    Prepare late = new Prepare(5, 9, 0, false, 0);
    PaxosFixture f = group().advanceClock(1_000).receive(N3, HEARTBEAT).persist();
    assertThat(grantsPromise(f.advanceClock(149), late)).isFalse();
    assertThat(grantsPromise(f.advanceClock(1), late)).isTrue();
  }

  @Test
  public void transferDoesNotHideAHigherRequestedBallot() {
    PaxosFixture f = group().receive(N2, HEARTBEAT).persist().receive(N3, new Nack(1, 7)).tick();
    assertThat(f.lastSentTo(N3, Prepare.class).ballot()).isEqualTo(8);

    f.receive(N2, new TakeOver(1)).receive(N3, new RecoveryRequest(0, 1)).persist();

    assertThat(f.lastSentTo(N3, Prepare.class).ballot()).isEqualTo(2);
    assertThat(f.lastSentTo(N3, RecoveryResponse.class).ballot()).isEqualTo(8);
  }
}
