// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.paxos.scenario;

import static io.quorate.sim.contract.DiskLosses.loseLogAndVote;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.Role;
import io.quorate.core.protocol.AdminCommand;
import io.quorate.paxos.PaxosConfig;
import io.quorate.paxos.world.PaxosWorlds;
import io.quorate.sim.cluster.SimNode;
import io.quorate.sim.net.Link;
import io.quorate.sim.scenario.Scenario;
import io.quorate.sim.workload.KvClient.Pending;
import java.time.Duration;
import java.util.Objects;
import org.junit.jupiter.api.Test;

/** Tests recovery when two of five replicas lose their disks. */
public final class TwoLostDisksTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(2);

  private final Scenario s = Scenario.of(PaxosWorlds.with(PaxosConfig.defaults())).nodes(5).start();
  private final SimNode leader = s.leader();
  private final SimNode proposer = s.follower(1);
  private final SimNode acceptor = s.follower(2);
  private final SimNode survivor = s.follower(3);
  private final SimNode bystander = s.follower(4);

  @Test // Rule: Query peers twice when recovering from disk loss
  public void recoveryFindsBallotKnownToOnlyOnePeer() {
    s.await(s.client(1).put(1, 1));
    s.run(Duration.ofMillis(200));
    long ballot = ballotOf(leader) + 1;

    loseAcceptorDiskAfterItsPromise(ballot);
    loseProposerDiskAfterItsElection(ballot);
    Pending write = writeAndCrashTheLeader();

    s.heal();
    s.await(write);
    Pending read = s.client(2).get(1);
    s.await(read);
    assertThat(read.value()).isEqualTo(2);
    s.check();
  }

  @Test
  public void concurrentRecoveriesDoNotDeadlock() {
    s.await(s.client(1).put(1, 1));
    proposer.loseDisk();
    acceptor.loseDisk();

    s.heal();
    s.run(TIMEOUT);

    assertThat(Objects.requireNonNull(proposer.status()).role()).isEqualTo(Role.FOLLOWER);
    assertThat(Objects.requireNonNull(acceptor.status()).role()).isEqualTo(Role.FOLLOWER);
    s.check();
  }

  /**
   * Erases the acceptor's disk after it has promised. The surviving replica answers the acceptor's
   * recovery request before it learns of the new ballot.
   */
  private void loseAcceptorDiskAfterItsPromise(long ballot) {
    link(proposer, leader).cut();
    link(proposer, bystander).cut();
    link(proposer, survivor).cut();
    link(leader, proposer).dropKind("Heartbeat");
    link(acceptor, leader).dropKind("Nack");
    leader.order(new AdminCommand.TransferLeadership(proposer.id()));
    s.until(() -> ballotOf(acceptor) == ballot, TIMEOUT, "the acceptor promises");
    s.run(Duration.ofMillis(5));

    link(proposer, acceptor).cut();
    loseLogAndVote(acceptor);
    s.restart(acceptor);
    s.run(Duration.ofMillis(80));
  }

  /**
   * Erases the proposer's disk after it has been elected, so that its reply to the acceptor's
   * recovery request omits the ballot that it won.
   */
  private void loseProposerDiskAfterItsElection(long ballot) {
    link(survivor, leader).cut();
    link(proposer, survivor).mend();
    s.until(proposer::isLeader, TIMEOUT, "the proposer wins");
    s.run(Duration.ofMillis(5));
    assertThat(ballotOf(proposer)).isEqualTo(ballot);

    loseLogAndVote(proposer);
    link(survivor, proposer).cut();
    link(proposer, acceptor).mend();
    link(acceptor, leader).passKind("Nack");
    s.restart(proposer);
    s.run(Duration.ofMillis(500));
  }

  /**
   * Submits a write and crashes the old leader. Heartbeats are dropped, so if the leader commits
   * the write, no other replica learns of the commit.
   */
  private Pending writeAndCrashTheLeader() {
    link(leader, acceptor).dropKind("Heartbeat");
    link(leader, bystander).dropKind("Heartbeat");
    Pending write = s.client(1).put(1, 2);
    s.run(Duration.ofMillis(50));
    s.crash(leader);
    s.run(TIMEOUT);
    return write;
  }

  private Link link(SimNode from, SimNode to) {
    return s.cluster().network().link(from.id().value(), to.id().value());
  }

  private static long ballotOf(SimNode node) {
    return Objects.requireNonNull(node.status()).epoch();
  }
}
