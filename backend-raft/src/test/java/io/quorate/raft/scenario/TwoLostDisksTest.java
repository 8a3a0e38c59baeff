// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.raft.scenario;

import static io.quorate.sim.contract.DiskLosses.loseLogAndVote;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.core.protocol.AdminCommand;
import io.quorate.core.protocol.ReplicaStatus;
import io.quorate.raft.RaftConfig;
import io.quorate.raft.world.RaftWorlds;
import io.quorate.sim.cluster.SimNode;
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
    assertThat(s.read(2, 1)).isEqualTo(2);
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
      s.link(node, survivor).dropKind("TermQuery");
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
    s.link(candidate, leader).cut();
    s.link(candidate, bystander).cut();
    s.link(candidate, survivor).clog();
    s.link(voter, leader).dropKind("StaleTerm");
    leader.order(new AdminCommand.TransferLeadership(candidate.id()));
    s.until(() -> status(voter).epoch() == term, TIMEOUT, "the voter votes");
    s.run(Duration.ofMillis(10));

    s.link(candidate, voter).cut();
    loseLogAndVote(voter);
    s.restart(voter);
    s.run(Duration.ofMillis(80));
  }

  /**
   * Erases the candidate's disk after it has been elected, so that its reply to the voter's
   * TermQuery omits the term that it won.
   */
  private void loseCandidateDiskAfterItsElection(long term) {
    s.link(survivor, leader).cut();
    s.link(candidate, survivor).unclog();
    s.until(candidate::isLeader, TIMEOUT, "the candidate wins");
    s.run(Duration.ofMillis(10));
    assertThat(status(candidate).epoch()).isEqualTo(term);

    loseLogAndVote(candidate);
    s.link(survivor, candidate).cut();
    s.link(candidate, voter).repair();
    s.link(voter, leader).passKind("StaleTerm");
    s.restart(candidate);
    s.run(Duration.ofMillis(500));
  }

  private static ReplicaStatus status(SimNode node) {
    return Objects.requireNonNull(node.status());
  }
}
