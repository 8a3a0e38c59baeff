// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.it.testkit;

import static io.quorate.it.testkit.BackendSwitchScenarioFixture.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.NodeId;
import io.quorate.core.group.ChangeRequest;
import io.quorate.core.group.MemberChange;
import io.quorate.core.protocol.AdminCommand;
import io.quorate.sim.Backends;
import io.quorate.sim.cluster.SimNode;
import io.quorate.sim.disk.SimDisk;
import io.quorate.sim.scenario.Scenario;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks replacements that a leader admits ahead of their records. */
@Tag("full")
final class EarlyAdmissionScenariosTest {
  private static final Duration PAUSE = Duration.ofSeconds(2);

  @ParameterizedTest
  @ValueSource(strings = {"raft", "vsr", "paxos"})
  void replacementThatADeposedLeaderAdmittedIsRecordedAfterAnotherChange(String backend) {
    Scenario s = start(backend, 5);
    SimNode deposed = s.leader();
    SimNode replaced = s.follower(1);
    MemberChange addition = newLearner(s);
    replaced.loseDisk();
    s.partition(deposed, replaced);
    order(deposed, addition);
    replaced.start();
    s.until(() -> !replaced.hasForgotten(), TIMEOUT, "the leader admits the replacement");
    s.untilAnotherLeads(TIMEOUT, deposed);
    s.run(PAUSE);
    order(s.leader(), addition);
    s.run(PAUSE);

    s.heal();
    s.run(Duration.ofMinutes(5));

    assertThat(s.leader().membership().roster().holderOf(replaced.id()))
        .as("the holder of the name")
        .isEqualTo(replaced.membership().directoryId());
    s.check();
  }

  @ParameterizedTest
  @ValueSource(strings = {"raft", "vsr", "paxos"})
  void leaderThatAppliesSlowlyDoesNotGiveARecordedNameToAnAbandonedReplacement(String backend) {
    Scenario s = start(backend, 5);
    SimNode replaced = s.follower(1);
    SimNode slow = s.follower(2);
    MemberChange addition = newLearner(s);
    replaced.loseDisk();
    SimDisk.Copy abandoned = replaced.disk().copy();
    // The replica must lead within three seconds. Its backlog would then disqualify it.
    s.slowApply(slow, Duration.ofSeconds(1));
    s.puts(2, 20, 0);
    order(s.leader(), addition);
    s.run(Duration.ofMillis(100));
    s.cut(slow, replaced);
    replaced.loseDisk();
    replaced.start();
    s.until(
        () -> {
          long directory = replaced.membership().directoryId();
          return s.leader().membership().roster().holderOf(replaced.id()) == directory
              && !replaced.hasForgotten();
        },
        TIMEOUT,
        "the leader records the replacement");
    s.run(Duration.ofMillis(100));
    replaced.crash();
    SimDisk.Copy current = replaced.disk().copy();
    s.leader().order(new AdminCommand.TransferLeadership(slow.id()));
    s.until(slow::isLeader, TIMEOUT, "the slow replica leads");

    s.cluster().network().heal();
    s.cluster().nodes().stream()
        .filter(node -> node != slow && node != replaced)
        .forEach(node -> s.cut(node, replaced));
    replaced.putBack(abandoned);
    replaced.start();
    s.run(PAUSE.multipliedBy(2));
    s.cluster().network().heal();
    s.run(PAUSE);
    replaced.putBack(current);
    replaced.start();
    s.run(PAUSE);

    assertThat(replaced.membership().exclusion()).as("the recorded directory").isNull();
  }

  @ParameterizedTest
  @ValueSource(strings = {"raft", "vsr", "paxos"})
  void replacementThatADeposedLeaderAdmittedIsRecordedAfterItsOwnChange(String backend) {
    Scenario s = start(backend, 5);
    SimNode deposed = s.leader();
    SimNode replaced = s.follower(1);
    SimNode witness = s.follower(2);
    SimNode removed = s.follower(3);
    replaced.loseDisk();
    long slot = witness.status().lastSlot();
    s.cluster().nodes().stream()
        .filter(node -> node != deposed && node != replaced)
        .forEach(node -> s.cutOneWay(node, deposed));
    s.cluster().nodes().stream()
        .filter(node -> node != deposed && node != replaced)
        .forEach(node -> s.cut(node, replaced));
    s.client(1).put(1, 1);
    s.until(() -> witness.status().lastSlot() > slot, TIMEOUT, "a write is in flight");
    order(deposed, new MemberChange.Remove(removed.id()));
    s.until(() -> witness.status().lastSlot() > slot + 1, TIMEOUT, "the change is in flight");
    s.partition(deposed, replaced);
    replaced.start();
    s.until(() -> !replaced.hasForgotten(), TIMEOUT, "the leader admits the replacement");
    s.untilAnotherLeads(TIMEOUT, deposed);
    s.run(PAUSE);

    s.heal();
    s.run(TIMEOUT);

    assertThat(s.leader().membership().roster().holderOf(replaced.id()))
        .as("the holder in %s", s.leader().membership().roster().view())
        .isEqualTo(replaced.membership().directoryId());
  }

  private static Scenario start(String backend, int nodes) {
    Scenario s = Scenario.of(Backends.simulated(backend).ordinarily()).nodes(nodes).startCold();
    s.cluster().expectChanges();
    s.puts(1, 3, 0);
    s.untilEqual();
    s.run(PAUSE);
    return s;
  }

  private static MemberChange newLearner(Scenario s) {
    NodeId name = s.cluster().nextName();
    s.cluster().join(name);
    s.run(PAUSE);
    return new MemberChange.Add(name, name + ":1", /* learner= */ true);
  }

  private static void order(SimNode leader, MemberChange change) {
    leader.order(new AdminCommand.ChangeMembers(new ChangeRequest(change, null, true)));
  }
}
