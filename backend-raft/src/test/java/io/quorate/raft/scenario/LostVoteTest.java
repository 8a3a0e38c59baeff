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
import io.quorate.sim.scenario.Scenario;
import io.quorate.sim.workload.KvClient.Pending;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** Tests a replica that votes and then loses its disk, including its current term. */
public final class LostVoteTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(2);
  private static final Duration LONG_DELAY = Duration.ofSeconds(5);

  private Scenario s = startGroup(3);

  @Test // Rule: Exclude a replica from quorums while it recovers from disk loss
  public void wipedVoterDoesNotConfirmReadOfDeposedLeader() {
    deposeLeaderAndWipeVoter();

    Pending read = s.client(1).get(1);
    s.run(TIMEOUT);
    s.heal();
    s.await(read);

    assertThat(read.value()).as("the value that was read").isEqualTo(2);
    s.check();
  }

  @Test // Rule: Exclude a replica from quorums while it recovers from disk loss
  public void wipedVoterDoesNotCommitWriteOfDeposedLeader() {
    deposeLeaderAndWipeVoter();

    Pending write = s.client(1).put(2, 3);
    s.run(TIMEOUT);
    s.heal();
    s.await(write);

    s.check();
  }

  /**
   * Elects a new leader and erases the disk of one of its voters. The old leader can then reach
   * only that voter, which has forgotten the new term.
   */
  private void deposeLeaderAndWipeVoter() {
    SimNode old = s.leader();
    s.pause(old);
    s.isolate(old);
    SimNode next = s.untilAnotherLeads(TIMEOUT, old);
    SimNode voter = s.follower(1) == old ? s.follower(2) : s.follower(1);
    s.await(s.client(2).put(1, 2));
    loseLogAndVote(voter);
    s.cluster().network().heal();
    s.isolate(next);
    s.restart(voter);
    s.resume(old);
  }

  @Test // Rule: Ignore votes requested before a restart
  public void lostVoteDoesNotElectCandidateAfterDiskLoss() {
    SimNode leader = s.leader();
    SimNode candidate = s.follower(1);
    SimNode voter = s.follower(2);
    long term = status(leader).epoch() + 1;

    s.link(candidate, voter).single(1, TIMEOUT.toNanos());
    s.link(candidate, leader).cut();
    leader.order(new AdminCommand.TransferLeadership(candidate.id()));
    s.until(() -> status(candidate).epoch() == term, TIMEOUT, "the candidate campaigns");
    s.run(Duration.ofMillis(20));
    loseLogAndVote(candidate);
    awaitRecovery(candidate, leader);

    s.link(voter, candidate).single(1, LONG_DELAY.toNanos());
    s.until(() -> status(voter).epoch() == term, TIMEOUT, "the voter gets the old request");
    long voteArrives = s.world().now() + LONG_DELAY.toNanos();
    s.link(voter, leader).cut();
    s.run(Duration.ofMillis(20));
    loseLogAndVote(voter);
    awaitRecovery(voter, leader);

    // Delay a TimeoutNow message so that the candidate starts another election in the same term
    // just before the stale vote arrives.
    s.run(Duration.ofMillis(200));
    long delay = voteArrives - Duration.ofMillis(50).toNanos() - s.world().now();
    s.link(leader, candidate).single(1, delay);
    leader.order(new AdminCommand.TransferLeadership(candidate.id()));
    s.link(leader, candidate).dropKind("AppendEntries");
    s.await(s.client(1).put(1, 2));
    s.link(candidate, leader).cut();
    s.link(candidate, voter).cut();
    s.until(() -> status(candidate).epoch() == term, LONG_DELAY, "the term is used again");
    s.run(Duration.ofMillis(100));

    assertThat(status(candidate).role()).isEqualTo(Role.CANDIDATE);
    s.check();
  }

  private void awaitRecovery(SimNode node, SimNode leader) {
    s.link(node, leader).repair();
    s.restart(node);
    s.run(Duration.ofMillis(10));
    s.until(() -> status(node).role() == Role.FOLLOWER, TIMEOUT, node.id() + " recovers");
  }

  /**
   * The candidate is no longer a member according to the leader's log, so the recovering replica
   * does not query it for its term.
   */
  @Test // Rule: Recover from disk loss using a committed configuration
  public void electingLeavingMemberWithLostVoteLosesNoWrite() {
    s = startGroup(4);
    SimNode leader = s.leader();
    SimNode leaving = s.follower(1);
    SimNode voter = s.follower(2);
    SimNode slow = s.follower(3);
    long term = status(leader).epoch() + 1;

    // Delay the TimeoutNow message, so that the election starts at a time when only the leader has
    // the final configuration.
    s.link(leader, leaving).single(1, TIMEOUT.toNanos());
    leader.order(new AdminCommand.TransferLeadership(leaving.id()));
    s.run(TIMEOUT.minusMillis(80));
    long joint = status(leader).lastSlot() + 2;
    s.happens("remove " + leaving.id());
    s.until(() -> status(leader).lastSlot() == joint, TIMEOUT, "the joint configuration is sent");
    s.link(leader, leaving).dropKind("AppendEntries");
    s.link(leader, voter).dropKind("AppendEntries");
    s.link(leader, slow).dropKind("AppendEntries");
    s.until(
        () -> status(leader).lastSlot() > joint, TIMEOUT, "the final configuration is appended");
    s.link(leaving, leader).cut();
    s.link(leaving, slow).single(1, LONG_DELAY.toNanos());
    s.until(() -> status(voter).epoch() == term, TIMEOUT, "the voter receives the vote request");
    s.run(Duration.ofMillis(20));
    s.pause(leaving);

    voter.loseDisk();
    s.link(leader, leaving).cut();
    s.link(voter, leaving).cut();
    s.link(leaving, voter).cut();
    s.link(leader, voter).passKind("AppendEntries");
    s.restart(voter);
    s.run(TIMEOUT);
    Pending write = s.client(1).put(1, 2);
    s.until(
        () -> status(slow).epoch() == term, LONG_DELAY, "the last voter receives the vote request");
    s.run(Duration.ofMillis(20));
    s.resume(leaving);
    s.until(leaving::isLeader, TIMEOUT, "the leaving member is elected");
    s.heal();
    s.await(write);

    s.check();
  }

  private static Scenario startGroup(int size) {
    Scenario group = Scenario.of(RaftWorlds.with(RaftConfig.defaults())).nodes(size).start();
    group.await(group.client(1).put(1, 1));
    group.run(Duration.ofMillis(200));
    return group;
  }

  private static ReplicaStatus status(SimNode node) {
    ReplicaStatus status = node.status();
    if (status == null) {
      throw new AssertionError(node.id() + " is not running");
    }
    return status;
  }
}
