// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.it.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.NodeId;
import io.quorate.core.apply.ControlState;
import io.quorate.core.group.ChangeRequest;
import io.quorate.core.group.MemberChange;
import io.quorate.core.port.ReplicaReport;
import io.quorate.core.protocol.AdminCommand;
import io.quorate.sim.Backends;
import io.quorate.sim.cluster.SimNode;
import io.quorate.sim.scenario.Scenario;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests when a simulated group activates a feature level and records directories. */
final class FeatureLevelScenariosTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(30);
  private static final Duration IDLE = Duration.ofSeconds(3);
  private static final String COMMANDS = "apply.control logged";

  @ParameterizedTest
  @ValueSource(strings = {"raft", "vsr", "paxos"})
  void activatesOnceAllMembersAllowItAndRecordsOnlyNewDirectories(String backend) {
    Scenario group = start(backend);
    restart(group, group.node(1), 1);
    restart(group, group.node(2), 1);
    assertThat(group.count(COMMANDS)).as("n3 postpones").isZero();
    group.crash(group.node(3));
    group.run(IDLE);
    assertThat(group.count(COMMANDS)).as("n3 is down").isZero();
    restart(group, group.node(3), 1);
    awaitActive(group);

    restart(group, group.leader(), 1);
    assertThat(group.count(COMMANDS)).isOne();

    // The new directory starts at level 0 and postpones the activation, but must still catch up.
    SimNode replaced = group.follower(1);
    replaced.loseDisk();
    restart(group, replaced, 0);
    awaitActive(group);
    assertThat(group.count(COMMANDS)).isEqualTo(2);
    group.check();
  }

  @Test
  void learnerPostponesTheActivation() {
    Scenario group = start("raft");
    NodeId learner = group.cluster().nextName();
    group.cluster().expectChanges();
    group.cluster().join(learner);
    var add = new MemberChange.Add(learner, learner + ":1", true);
    group.leader().order(new AdminCommand.ChangeMembers(new ChangeRequest(add, null, true)));
    group.run(IDLE);
    for (int number = 1; number <= 3; number++) {
      restart(group, group.node(number), 1);
    }
    assertThat(group.count(COMMANDS)).isZero();
    restart(group, group.cluster().node(learner), 1);
    awaitActive(group);
  }

  @Test
  void s3GroupActivatesOnlyAfterASwitch() {
    try (var fixture = new BackendSwitchScenarioFixture("s3")) {
      Scenario group = fixture.scenario;
      group.cluster().nodes().forEach(node -> restart(group, node, 1));
      group.untilEqual();
      assertThat(group.count(COMMANDS)).isZero();
      fixture.requestSwitch("raft");
      awaitActive(group);
    }
  }

  private static Scenario start(String backend) {
    Scenario group = Scenario.of(Backends.simulated(backend).ordinarily()).start();
    group.puts(1, 3, 0);
    return group;
  }

  private static void restart(Scenario group, SimNode node, int featureLevelMax) {
    group.crash(node);
    group.cluster().settings().allowFeatureLevel(node.id(), featureLevelMax);
    group.restart(node);
    group.run(IDLE);
  }

  private static void awaitActive(Scenario group) {
    group.until(
        () -> group.cluster().nodes().stream().allMatch(FeatureLevelScenariosTest::isActive),
        TIMEOUT,
        "level 1 is active");
  }

  private static boolean isActive(SimNode node) {
    ReplicaReport report = node.report();
    return report != null && "1".equals(report.protocol().details().get(ControlState.LEVEL_DETAIL));
  }
}
