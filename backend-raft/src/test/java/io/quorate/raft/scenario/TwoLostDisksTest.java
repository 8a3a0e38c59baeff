// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.raft.scenario;

import static io.quorate.sim.contract.DiskLosses.loseLogAndVote;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.Role;
import io.quorate.core.protocol.AdminCommand;
import io.quorate.core.protocol.ReplicaStatus;
import io.quorate.raft.RaftConfig;
import io.quorate.raft.world.RaftWorlds;
import io.quorate.sim.cluster.SimNode;
import io.quorate.sim.net.Link;
import io.quorate.sim.scenario.Scenario;
import io.quorate.sim.workload.KvClient.Pending;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;

/** Tests recovery when two of five replicas lose their disks. */
public final class TwoLostDisksTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(2);

  private final Scenario s = Scenario.of(RaftWorlds.with(RaftConfig.defaults())).nodes(5).start();
  private final SimNode leader = s.leader();
  private final SimNode candidate = s.follower(1);
  private final SimNode voter = s.follower(2);
  private final SimNode survivor = s.follower(3);
  private final SimNode bystander = s.follower(4);

  @Test // Rule: Query peers twice when recovering from disk loss
  public void recoveryFindsTermKnownToOnlyOnePeer() {
    s.await(s.client(1).put(1, 1));
    s.run(Duration.ofMillis(200));
    long term = status(leader).epoch() + 1;

    loseVoterDiskAfterItsVote(term);
    loseCandidateDiskAfterItsElection(term);
    Pending write = s.client(1).put(1, 2);
    s.run(Duration.ofMillis(200));
    s.crash(leader);
    s.run(TIMEOUT);

    s.heal();
    s.await(write);
    Pending read = s.client(2).get(1);
    s.await(read);
    assertThat(read.value()).isEqualTo(2);
    s.check();
  }

  @Test
  void concurrentRecoveriesInIdleGroupDoNotDeadlock() {
    s.await(s.client(1).put(1, 1));
    s.run(Duration.ofSeconds(20));
    candidate.loseDisk();
    voter.loseDisk();

    s.heal();
    s.run(TIMEOUT);

    assertThat(status(candidate).role()).isEqualTo(Role.FOLLOWER);
    assertThat(status(voter).role()).isEqualTo(Role.FOLLOWER);
    s.check();
  }

  /**
   * Two of the four remaining voters are recovering, so the membership change cannot commit until
   * one of them has recovered.
   */
  @Test // Rule: Recover from disk loss using a committed configuration
  public void recoveryDoesNotDeadlockOnJointConfiguration() {
    s.await(s.client(1).put(1, 1));
    for (SimNode node : List.of(candidate, voter)) {
      node.loseDisk();
      link(node, survivor).dropKind("TermQuery");
      s.restart(node);
    }
    s.run(TIMEOUT);
    long joint = status(leader).lastSlot() + 2;
    s.happens("remove " + bystander.id());
    s.until(
        () -> status(leader).lastSlot() == joint, TIMEOUT, "the joint configuration is appended");
    s.run(TIMEOUT);

    s.heal();
    s.until(() -> leader.commitSlot() > joint, TIMEOUT, "the change is committed");
    s.await(s.client(1).put(1, 2));
    s.check();
  }

  /**
   * Erases the voter's disk after it has voted. The surviving replica answers the voter's TermQuery
   * before it learns of the new term.
   */
  private void loseVoterDiskAfterItsVote(long term) {
    link(candidate, leader).cut();
    link(candidate, bystander).cut();
    link(candidate, survivor).clog();
    link(voter, leader).dropKind("StaleTerm");
    leader.order(new AdminCommand.TransferLeadership(candidate.id()));
    s.until(() -> status(voter).epoch() == term, TIMEOUT, "the voter votes");
    s.run(Duration.ofMillis(10));

    link(candidate, voter).cut();
    loseLogAndVote(voter);
    s.restart(voter);
    s.run(Duration.ofMillis(80));
  }

  /**
   * Erases the candidate's disk after it has been elected, so that its reply to the voter's
   * TermQuery omits the term that it won.
   */
  private void loseCandidateDiskAfterItsElection(long term) {
    link(survivor, leader).cut();
    link(candidate, survivor).unclog();
    s.until(candidate::isLeader, TIMEOUT, "the candidate wins");
    s.run(Duration.ofMillis(10));
    assertThat(status(candidate).epoch()).isEqualTo(term);

    loseLogAndVote(candidate);
    link(survivor, candidate).cut();
    link(candidate, voter).mend();
    link(voter, leader).passKind("StaleTerm");
    s.restart(candidate);
    s.run(Duration.ofMillis(500));
  }

  private Link link(SimNode from, SimNode to) {
    return s.cluster().network().link(from.id().value(), to.id().value());
  }

  private static ReplicaStatus status(SimNode node) {
    return Objects.requireNonNull(node.status());
  }
}
