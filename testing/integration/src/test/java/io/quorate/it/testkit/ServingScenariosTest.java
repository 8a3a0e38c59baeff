// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.it.testkit;

import static java.time.Duration.ofSeconds;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.NodeId;
import io.quorate.core.group.ChangeRequest;
import io.quorate.core.group.Configuration;
import io.quorate.core.group.MemberChange;
import io.quorate.core.port.ReplicaReport;
import io.quorate.core.protocol.AdminCommand;
import io.quorate.sim.Backends;
import io.quorate.sim.cluster.SimNode;
import io.quorate.sim.scenario.Scenario;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Scenarios in which a replica has the log, but cannot serve. */
class ServingScenariosTest {
  private static final NodeId N4 = NodeId.of("n4");

  @ParameterizedTest // Rule: Promote only a member that can serve
  @ValueSource(strings = {"raft", "vsr", "paxos"})
  void joinerIsPromotedOnlyAfterItsRestore(String backend) {
    Scenario s = Scenario.of(Backends.simulated(backend)).startCold();
    s.cluster().expectChanges();
    compactLogs(s);
    NodeId replaced = s.follower(1).id();

    s.happens("replace " + replaced + " n4");
    s.run(ofSeconds(20));
    SimNode joiner = s.cluster().node(N4);
    assertThat(joiner.scheduler().isApplyHeld()).as("restoring").isTrue();
    assertThat(joiner.disk().lastSlot()).isEqualTo(s.leader().commitSlot());
    assertThat(members(s).voters()).contains(replaced).doesNotContain(N4);

    joiner.scheduler().holdApply(0);
    s.until(() -> !members(s).has(replaced), ofSeconds(1), "the replacement completes");
    assertThat(members(s).voters()).contains(N4);
  }

  @ParameterizedTest // Rule: Prefer a leader that can serve
  @CsvSource({
    "raft, crash",
    "raft, transfer",
    "vsr, crash",
    "vsr, transfer",
    "paxos, crash",
    "paxos, transfer",
    "s3, crash",
    "s3, transfer"
  })
  void restoringFollowerDoesNotDelayALeaderChange(String backend, String change) {
    Scenario s = Scenario.of(Backends.simulated(backend)).start();
    SimNode slow = restoringFollower(s);

    for (int i = 0; i < 3; i++) {
      SimNode old = s.leader();
      if (change.equals("crash")) {
        s.crash(old);
      } else {
        old.order(new AdminCommand.TransferLeadership(null));
      }
      // The members of VSR take turns, so there the restoring one leads until it has handed over.
      boolean skipsSlow = !backend.equals("vsr") || change.equals("transfer");
      SimNode next =
          skipsSlow
              ? s.untilAnotherLeads(ofSeconds(3), old)
              : s.untilAnotherLeads(ofSeconds(3), old, slow);
      assertThat(next).isNotEqualTo(slow);
      s.puts(1, 1, 0);
      if (!old.isUp()) {
        s.restart(old);
      }
      s.run(ofSeconds(8));
    }
    slow.scheduler().holdApply(0);
    s.check();
  }

  @ParameterizedTest
  @ValueSource(strings = {"raft", "vsr", "paxos", "s3"})
  void restoringReplicaThatWinsHandsOverOnceAnotherCanServe(String backend) {
    Scenario s = Scenario.of(Backends.simulated(backend)).start();
    SimNode slow = restoringFollower(s);
    SimNode old = s.leader();
    SimNode other = s.follower(1).equals(slow) ? s.follower(2) : s.follower(1);
    s.crash(other);
    s.puts(1, 3, 0); // Only the restoring replica has these entries.
    s.crash(old);
    if (backend.equals("s3")) {
      s.until(slow::isLeader, ofSeconds(10), "the only replica takes over");
    }

    s.restart(other);
    s.untilAnotherLeads(ofSeconds(10), old, slow);
    s.puts(1, 1, 0);
    slow.scheduler().holdApply(0);
    s.check();
  }

  @ParameterizedTest
  @ValueSource(strings = {"raft", "vsr", "paxos", "s3"})
  void restoringReplicaIsNotOkAndRefusesLeadership(String backend) {
    Scenario s = Scenario.of(Backends.simulated(backend)).start();
    SimNode slow = restoringFollower(s);
    SimNode leader = s.leader();

    ReplicaReport report = requireNonNull(slow.report());
    assertThat(report.health()).contains("restoring a snapshot");
    assertThat(report.healthy() || report.isServed() || report.canServe()).isFalse();
    assertThat(report.isCatchingUp()).isTrue();
    long epoch = requireNonNull(leader.status()).epoch();
    leader.order(new AdminCommand.TransferLeadership(slow.id()));
    s.run(ofSeconds(5));
    assertThat(requireNonNull(leader.status()).epoch()).isEqualTo(epoch);

    slow.scheduler().holdApply(0);
    s.run(ofSeconds(1));
    assertThat(requireNonNull(slow.report()).health()).isEqualTo("ok");
    leader.order(new AdminCommand.TransferLeadership(slow.id()));
    s.until(slow::isLeader, ofSeconds(2), "the transfer succeeds");
  }

  @ParameterizedTest
  @ValueSource(strings = {"raft", "vsr", "paxos"})
  void removalThatLeavesTheQuorumToARestoringVoterIsRefused(String backend) {
    Scenario s = Scenario.of(Backends.simulated(backend)).start();
    SimNode slow = restoringFollower(s);
    NodeId healthy = (s.follower(1).equals(slow) ? s.follower(2) : s.follower(1)).id();
    var removal =
        new AdminCommand.ChangeMembers(
            new ChangeRequest(new MemberChange.Remove(healthy), null, false));

    s.leader().order(removal);
    s.run(ofSeconds(5));

    assertThat(s.count("admin.refused UNSUPPORTED")).isEqualTo(1);
  }

  /** Returns a follower whose restore lasts until its state machine is released. */
  private static SimNode restoringFollower(Scenario s) {
    SimNode slow = s.follower(1);
    s.crash(slow);
    compactLogs(s);
    s.restart(slow);
    s.until(slow.scheduler()::isApplyHeld, ofSeconds(10), "the restore begins");
    s.run(ofSeconds(8));
    return slow;
  }

  private static void compactLogs(Scenario s) {
    for (int round = 0; round < 2; round++) {
      s.puts(1, 1_100, 0);
      s.cluster().nodes().forEach(node -> node.order(new AdminCommand.TakeSnapshot()));
      s.run(ofSeconds(5));
    }
    s.cluster().settings().observeRestores(node -> node.scheduler().holdApply(Long.MAX_VALUE));
  }

  private static Configuration members(Scenario s) {
    return requireNonNull(s.cluster().oracle().members());
  }
}
