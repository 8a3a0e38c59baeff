// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.paxos.scenario;

import static io.quorate.sim.contract.DiskLosses.loseLogAndVote;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.core.protocol.AdminCommand;
import io.quorate.paxos.PaxosConfig;
import io.quorate.paxos.world.PaxosWorlds;
import io.quorate.sim.cluster.SimNode;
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
    assertThat(s.read(2, 1)).isEqualTo(2);
    s.check();
  }

  /**
   * Erases the acceptor's disk after it has promised. The surviving replica answers the acceptor's
   * recovery request before it learns of the new ballot.
   */
  private void loseAcceptorDiskAfterItsPromise(long ballot) {
    s.link(proposer, leader).cut();
    s.link(proposer, bystander).cut();
    s.link(proposer, survivor).cut();
    s.link(leader, proposer).dropKind("Heartbeat");
    s.link(acceptor, leader).dropKind("Nack");
    leader.order(new AdminCommand.TransferLeadership(proposer.id()));
    s.until(() -> ballotOf(acceptor) == ballot, TIMEOUT, "the acceptor promises");
    s.run(Duration.ofMillis(5));

    s.link(proposer, acceptor).cut();
    loseLogAndVote(acceptor);
    s.restart(acceptor);
    s.run(Duration.ofMillis(80));
  }

  /**
   * Erases the proposer's disk after it has been elected, so that its reply to the acceptor's
   * recovery request omits the ballot that it won.
   */
  private void loseProposerDiskAfterItsElection(long ballot) {
    s.link(survivor, leader).cut();
    s.link(proposer, survivor).repair();
    s.until(proposer::isLeader, TIMEOUT, "the proposer wins");
    s.run(Duration.ofMillis(5));
    assertThat(ballotOf(proposer)).isEqualTo(ballot);

    loseLogAndVote(proposer);
    s.link(survivor, proposer).cut();
    s.link(proposer, acceptor).repair();
    s.link(acceptor, leader).passKind("Nack");
    s.restart(proposer);
    s.run(Duration.ofMillis(500));
  }

  /**
   * Submits a write and crashes the old leader. Heartbeats are dropped, so if the leader commits
   * the write, no other replica learns of the commit.
   */
  private Pending writeAndCrashTheLeader() {
    s.link(leader, acceptor).dropKind("Heartbeat");
    s.link(leader, bystander).dropKind("Heartbeat");
    Pending write = s.client(1).put(1, 2);
    s.run(Duration.ofMillis(50));
    s.crash(leader);
    s.run(TIMEOUT);
    return write;
  }

  private static long ballotOf(SimNode node) {
    return Objects.requireNonNull(node.status()).epoch();
  }
}
