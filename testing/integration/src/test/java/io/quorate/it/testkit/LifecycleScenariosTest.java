// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.it.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.core.group.BackendSpec;
import io.quorate.core.lifecycle.Bootstrap;
import io.quorate.core.lifecycle.LifecycleState;
import io.quorate.core.lifecycle.StartRefusedException;
import io.quorate.core.lifecycle.StartRefusedException.Reason;
import io.quorate.sim.Backends;
import io.quorate.sim.cluster.SimNode;
import io.quorate.sim.scenario.Scenario;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Starts and stops simulated replicas through the production life cycle. */
class LifecycleScenariosTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  private static Scenario start(String backend) {
    Scenario scenario = Scenario.of(Backends.simulated(backend)).start();
    scenario.puts(1, 3, 0);
    scenario.untilEqual();
    return scenario;
  }

  private static @Nullable Reason refusalOf(SimNode node) {
    StartRefusedException refusal = node.startRefusal();
    return refusal == null ? null : refusal.reason();
  }

  @ParameterizedTest
  @ValueSource(strings = {"raft", "vsr", "paxos", "s3"})
  void leaderTransfersLeadershipBeforeItStops(String backend) {
    Scenario scenario = start(backend);
    SimNode leader = scenario.leader();

    leader.shutDown(() -> {});

    scenario.until(() -> !leader.isLeader(), TIMEOUT, "the leader steps down");
    assertThat(leader.state()).isEqualTo(LifecycleState.STOPPING);
    scenario.until(() -> !leader.isUp(), Duration.ofSeconds(1), "the process exits");
    scenario.puts(1, 3, 0);
    leader.start();
    scenario.untilEqual();
    scenario.check();
  }

  @ParameterizedTest
  @ValueSource(strings = {"raft", "vsr", "paxos", "s3"})
  void isolatedLeaderStopsAfterItsTimeouts(String backend) {
    Scenario scenario = start(backend);
    SimNode leader = scenario.leader();
    scenario.isolate(leader);

    leader.shutDown(() -> {});

    scenario.until(() -> !leader.isUp(), Duration.ofMillis(6_100), "the process exits");
  }

  @Test
  void emptyDirectoryWithOtherMembersIsExcludedUntilItIsRecovered() {
    Scenario scenario = start("raft");
    SimNode node = scenario.follower(1);
    node.wipe();
    node.writeConfigFile(node.configFile().withMembers(List.of(node.id(), scenario.leader().id())));

    node.start();

    scenario.until(node::isAside, TIMEOUT, "the replica is excluded");
    node.recoverOnceAside();
    scenario.untilEqual();
    assertThat(node.state()).isEqualTo(LifecycleState.RUNNING);
  }

  @Test
  void switchedReplicaAcceptsOnlyTheFilesOfItsOwnGroup() {
    try (var group = new BackendSwitchScenarioFixture("raft")) {
      group.switchTo("vsr");
      group.switchTo("s3");
      SimNode node = group.scenario.follower(1);
      node.crash();
      node.writeConfigFile(node.configFile().withBackend(new BackendSpec("s3", "b/1")));

      node.start();

      assertThat(refusalOf(node))
          .as("the start with another prefix")
          .isEqualTo(Reason.OTHER_HISTORY);
      for (int generation = 0; generation <= 2; generation++) {
        node.crash();
        node.writeConfigFile(
            node.configFile().withBackend(group.scenario.cluster().spec(generation)));
        node.start();
        assertThat(group.status(node).backend().name()).isEqualTo("s3");
      }
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"raft", "vsr", "paxos"})
  void emptyMajorityCreatesNoGroupWithoutBootstrap(String backend) {
    Scenario scenario = start(backend);
    scenario.node(1).crash();

    for (SimNode node : List.of(scenario.node(2), scenario.node(3))) {
      node.wipe();
      node.writeConfigFile(node.configFile().withBootstrap(Bootstrap.NEVER));
      node.start();
      assertThat(refusalOf(node)).isEqualTo(Reason.UNINITIALIZED);
    }
  }

  @Test
  void emptyDirectoryTakesTheSettingsOfItsLogFromTheSeal() {
    try (var group = new BackendSwitchScenarioFixture("raft")) {
      group.switchTo("vsr");
      group.switchTo("s3");
      SimNode node = group.scenario.follower(1);
      group.scenario.cluster().nodes().forEach(SimNode::crash); // A peer would supply its settings.
      node.wipe();
      node.writeConfigFile(node.configFile().withBackend(new BackendSpec("s3", "a/2")));
      node.disk().configure(2);

      node.start();

      group.scenario.until(
          () -> group.status(node).generation() == 2, TIMEOUT, "the directory is converted");
      assertThat(group.status(node).backend().settings()).isEqualTo("a/1");
    }
  }

  @Test
  void replicaThatMissedASwitchStartsWithTheUpdatedFile() {
    try (var group = new BackendSwitchScenarioFixture("raft")) {
      SimNode node = group.scenario.follower(1);
      node.crash();
      group.switchTo("vsr");
      node.writeConfigFile(node.configFile().withBackend(group.scenario.cluster().spec(1)));
      group.scenario.isolate(node);

      node.start();

      assertThat(refusalOf(node)).isEqualTo(Reason.OTHER_BACKEND);
      group.scenario.heal();
      group.awaitGeneration(node, 1);
    }
  }
}
