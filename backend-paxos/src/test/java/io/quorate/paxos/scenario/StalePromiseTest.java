// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.paxos.scenario;

import static io.quorate.sim.contract.DiskLosses.loseLogAndVote;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.Role;
import io.quorate.core.protocol.AdminCommand;
import io.quorate.core.protocol.ReplicaStatus;
import io.quorate.paxos.PaxosConfig;
import io.quorate.paxos.world.PaxosWorlds;
import io.quorate.sim.cluster.SimNode;
import io.quorate.sim.scenario.Scenario;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** Tests a promise that is still in flight while its sender loses its disk and recovers. */
public final class StalePromiseTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(2);
  private static final Duration PROMISE_DELAY = Duration.ofSeconds(8);

  private final Scenario s = Scenario.of(PaxosWorlds.with(PaxosConfig.defaults())).start();
  private final SimNode leader = s.leader();
  private final SimNode proposer = s.follower(1);
  private final SimNode acceptor = s.follower(2);

  @Test // Rule: Ignore promises from earlier phase 1 attempts
  public void lostPromiseDoesNotCountForLaterAttempt() {
    long ballot = startAttempt();

    loseDiskAfterPromising(ballot);

    assertWriteSurvivesStalePromise();
  }

  @Test // Rule: Ignore promises from earlier phase 1 attempts
  public void lostPromiseDoesNotElectRestartedProposer() {
    long ballot = startAttemptWithDelayedPrepare();
    s.crash(proposer);
    s.restart(proposer);

    loseDiskAfterPromising(ballot);

    assertWriteSurvivesStalePromise();
  }

  /** Delays the Prepare so that it arrives after the proposer has restarted. */
  private long startAttemptWithDelayedPrepare() {
    long ballot = startAttempt();
    s.link(proposer, acceptor).single(1, TIMEOUT.toNanos());
    s.until(
        () -> status(proposer).role() == Role.CANDIDATE, TIMEOUT, "the proposer starts phase 1");
    return ballot;
  }

  /** Makes the proposer request the next ballot without deposing the leader. */
  private long startAttempt() {
    s.await(s.client(1).put(1, 1));
    s.run(Duration.ofMillis(200));
    s.link(proposer, leader).dropKind("Prepare");
    long ballot = status(leader).epoch() + 1;
    leader.order(new AdminCommand.TransferLeadership(proposer.id()));
    return ballot;
  }

  private void loseDiskAfterPromising(long ballot) {
    s.link(acceptor, proposer).single(1, PROMISE_DELAY.toNanos());
    s.until(() -> status(acceptor).epoch() == ballot, PROMISE_DELAY, "the acceptor promises");
    s.link(acceptor, leader).cut(); // Prevent the leader from learning of the promise.
    s.run(Duration.ofMillis(10));
    loseLogAndVote(acceptor);
    s.link(acceptor, leader).repair();
    s.until(() -> status(proposer).role() == Role.FOLLOWER, TIMEOUT, "the attempt ends");
    s.link(proposer, leader).passKind("Prepare");
    s.run(Duration.ofMillis(100));
    s.restart(acceptor);
    awaitRecovery(acceptor);
  }

  private void awaitRecovery(SimNode node) {
    s.run(Duration.ofMillis(10));
    s.until(() -> status(node).role() == Role.FOLLOWER, TIMEOUT, node.id() + " recovers");
  }

  /**
   * Commits a write while the proposer is partitioned and retrying phase 1, and then checks that
   * the write is not lost.
   */
  private void assertWriteSurvivesStalePromise() {
    s.link(leader, proposer).cut();
    s.link(proposer, leader).cut();
    s.await(s.client(1).put(1, 2));
    s.run(PROMISE_DELAY);
    s.heal();
    assertThat(s.read(2, 1)).isEqualTo(2);
    s.check();
  }

  private static ReplicaStatus status(SimNode node) {
    ReplicaStatus status = node.status();
    if (status == null) {
      throw new AssertionError(node.id() + " is not running");
    }
    return status;
  }
}
