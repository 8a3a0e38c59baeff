// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.paxos.protocol;

import static io.quorate.paxos.protocol.PaxosFixture.N2;
import static io.quorate.paxos.protocol.PaxosFixture.N3;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.Role;
import io.quorate.core.group.ChangeRequest;
import io.quorate.core.group.MemberChange;
import io.quorate.core.protocol.AdminCommand;
import io.quorate.core.protocol.Event;
import io.quorate.paxos.message.PaxosMessage.Accepted;
import io.quorate.paxos.message.PaxosMessage.Heartbeat;
import io.quorate.paxos.message.PaxosMessage.Nack;
import io.quorate.paxos.message.PaxosMessage.Prepare;
import io.quorate.paxos.message.PaxosMessage.TakeOver;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** Tests phase 2 on the leader. */
public final class LeaderTest {
  private static Accepted accepted(PaxosFixture f, long through, Long... beyond) {
    return new Accepted(f.status().epoch(), through, List.of(beyond), 0, false);
  }

  @Test // Rule: Count votes within one ballot
  public void doesNotCombineVotesFromDifferentBallots() {
    PaxosFixture f = PaxosFixture.ofThree().becomeLeader();
    long last = f.status().lastSlot();
    f.receive(N2, new Accepted(f.status().epoch() - 1, last, List.of(), 0, false));
    assertThat(f.out().commits).isEmpty();
    f.receiveAccepted(N2, last);
    assertThat(f.out().commits).containsExactly(last);
  }

  @Test // Rule: Apply in order
  public void slotsAreDecidedInAnyOrderAndAppliedInOrder() {
    PaxosFixture f = PaxosFixture.ofThree().becomeLeader();
    long before = f.status().lastSlot();
    f.receiveAccepted(N2, before).propose("a").propose("b").propose("c").persist();
    f.receive(N2, accepted(f, before, before + 2, before + 3));
    assertThat(f.status().commitSlot()).as("the first slot is undecided").isEqualTo(before);
    f.receive(N3, accepted(f, before + 1));
    assertThat(f.status().commitSlot()).isEqualTo(before + 3);
  }

  @Test // Rule: Persist before responding
  public void ownVoteCountsOnlyWhenDurable() {
    PaxosFixture f = PaxosFixture.ofThree().becomeLeader();
    f.receiveAccepted(N2, f.status().lastSlot()).propose("a");
    f.receiveAccepted(N2, f.status().lastSlot());
    assertThat(f.status().commitSlot()).isLessThan(f.status().lastSlot());
    assertThat(f.persist().status().commitSlot()).isEqualTo(f.status().lastSlot());
  }

  @Test
  public void preemptedLeaderRetriesWithHigherBallot() {
    PaxosFixture f = PaxosFixture.ofThree().becomeLeader();
    f.receive(N3, new Nack(f.status().epoch(), 9));
    assertThat(f.status().role()).isEqualTo(Role.CANDIDATE);
    assertThat(f.lastSentTo(N2, Prepare.class).ballot()).isEqualTo(10);
  }

  @Test // Rule: Commit a membership change only after a quorum has all preceding entries
  public void removalWaitsUntilRemainingVotersHaveTheLog() {
    PaxosFixture f = PaxosFixture.ofThree().becomeLeader();
    long before = f.status().lastSlot();
    f.receiveAccepted(N2, before)
        .receiveAccepted(N3, before)
        .propose("a")
        .persist()
        .receiveAccepted(N3, before + 1);
    ChangeRequest removal = new ChangeRequest(new MemberChange.Remove(N3), null, true);
    f.step(new Event.Admin(1, new AdminCommand.ChangeMembers(removal)));

    // n2 never received command "a", so it accepts each configuration entry out of order.
    for (int step = 0; step < 4; step++) {
      long last = f.persist().status().lastSlot();
      Long[] beyond = LongStream.rangeClosed(before + 2, last).boxed().toArray(Long[]::new);
      f.receiveAccepted(N3, last).receive(N2, accepted(f, before, beyond));
    }
    long waiting = f.status().lastSlot();
    assertThat(f.status().commitSlot()).as("only n1 would have the entry").isLessThan(waiting);

    f.receiveAccepted(N2, waiting);
    assertThat(f.status().commitSlot()).isEqualTo(waiting);
  }

  @Test
  public void transferPrefersVoterWithFreeDiskSpace() {
    for (boolean bothFull : new boolean[] {false, true}) {
      PaxosFixture f = PaxosFixture.ofThree().becomeLeader();
      long last = f.status().lastSlot();
      f.receive(N2, new Accepted(f.status().epoch(), last, List.of(), 0, true));
      f.receive(N3, new Accepted(f.status().epoch(), last, List.of(), 0, bothFull));
      f.step(new Event.Admin(1, new AdminCommand.TransferLeadership(null)));
      assertThat(f.sentTo(bothFull ? N2 : N3, TakeOver.class)).hasSize(1);
    }
  }

  @Test
  public void leaderSendsNoHeartbeatWhenSteppingDown() {
    PaxosFixture f = PaxosFixture.ofThree().becomeLeader();
    long durable = f.status().lastSlot();
    f.propose("stalls on the disk");
    for (int i = 0; i < 100 && f.status().role() == Role.LEADER; i++) {
      f.receiveAccepted(N2, durable).out().sent.clear();
      f.tick();
    }
    assertThat(f.status().roleReason()).contains("the disk is stalled");
    assertThat(f.sentTo(N2, Heartbeat.class)).isEmpty();
  }
}
