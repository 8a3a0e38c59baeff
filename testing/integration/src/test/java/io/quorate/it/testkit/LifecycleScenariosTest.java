// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.it.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.core.group.BackendSpec;
import io.quorate.core.lifecycle.Bootstrap;
import io.quorate.core.lifecycle.LifecycleState;
import io.quorate.core.lifecycle.StartRefusedException;
import io.quorate.core.lifecycle.StartRefusedException.Reason;
import io.quorate.core.runtime.switching.ReplicaLifecycle;
import io.quorate.sim.Backends;
import io.quorate.sim.cluster.SimNode;
import io.quorate.sim.scenario.Scenario;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Starts and stops simulated replicas through the production life cycle. */
class LifecycleScenariosTest extends BackendSwitchScenarioFixture {

  private void startWithoutSwitches(String backend) {
    s = Scenario.of(Backends.simulated(backend)).start();
    s.puts(1, 3, 0);
    s.untilEqual();
  }

  private static @Nullable Reason refusalOf(SimNode node) {
    StartRefusedException refusal = node.startRefusal();
    return refusal == null ? null : refusal.reason();
  }

  @Test
  void servingDoesNotWaitForTheLockOfASwitch() {
    startWithoutSwitches("raft");
    ReplicaLifecycle lifecycle = s.leader().lifecycle();

    // A resumed switch holds this lock while it waits for the environment, which serve holds.
    synchronized (lifecycle) {
      var served =
          CompletableFuture.runAsync(lifecycle::onServing, Thread.ofPlatform().daemon()::start);
      assertThat(served).succeedsWithin(TIMEOUT);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"raft", "vsr", "paxos", "s3"})
  void leaderTransfersLeadershipBeforeItStops(String backend) {
    startWithoutSwitches(backend);
    SimNode leader = s.leader();

    leader.shutDown(() -> {});

    s.until(() -> !leader.isLeader(), TIMEOUT, "the leader steps down");
    assertThat(leader.state()).isEqualTo(LifecycleState.STOPPING);
    s.until(() -> !leader.isUp(), Duration.ofSeconds(1), "the process exits");
    s.puts(1, 3, 0);
    leader.start();
    s.untilEqual();
    s.check();
  }

  @ParameterizedTest
  @ValueSource(strings = {"raft", "vsr", "paxos", "s3"})
  void isolatedLeaderStopsAfterItsTimeouts(String backend) {
    startWithoutSwitches(backend);
    SimNode leader = s.leader();
    s.isolate(leader);

    leader.shutDown(() -> {});

    s.until(() -> !leader.isUp(), Duration.ofMillis(6_100), "the process exits");
  }

  @Test
  void emptyDirectoryWithOtherMembersIsExcludedUntilItIsRecovered() {
    startWithoutSwitches("raft");
    SimNode node = s.follower(1);
    node.wipe();
    node.writeConfigFile(node.configFile().withMembers(List.of(node.id(), s.leader().id())));

    node.start();

    s.until(node::isAside, TIMEOUT, "the replica is excluded");
    node.recoverOnceAside();
    s.untilEqual();
    assertThat(node.state()).isEqualTo(LifecycleState.RUNNING);
  }

  @Test
  void switchedReplicaAcceptsOnlyTheFilesOfItsOwnGroup() {
    start("raft");
    switchTo("vsr");
    switchTo("s3");
    SimNode node = s.follower(1);
    node.crash();
    node.writeConfigFile(node.configFile().withBackend(new BackendSpec("s3", "b/1")));

    node.start();

    assertThat(refusalOf(node)).as("the start with another prefix").isEqualTo(Reason.OTHER_HISTORY);
    for (int generation = 0; generation <= 2; generation++) {
      node.crash();
      node.writeConfigFile(node.configFile().withBackend(s.cluster().spec(generation)));
      node.start();
      assertThat(status(node).backend().name()).isEqualTo("s3");
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"raft", "vsr", "paxos"})
  void emptyMajorityCreatesNoGroupWithoutBootstrap(String backend) {
    startWithoutSwitches(backend);
    s.node(1).crash();

    for (SimNode node : List.of(s.node(2), s.node(3))) {
      node.wipe();
      node.writeConfigFile(node.configFile().withBootstrap(Bootstrap.NEVER));
      node.start();
      assertThat(refusalOf(node)).isEqualTo(Reason.UNINITIALIZED);
    }
  }

  @Test
  void emptyDirectoryTakesTheSettingsOfItsLogFromTheSeal() {
    start("raft");
    switchTo("vsr");
    switchTo("s3");
    SimNode node = s.follower(1);
    s.cluster().nodes().forEach(SimNode::crash); // A peer would supply its settings.
    node.wipe();
    node.writeConfigFile(node.configFile().withBackend(new BackendSpec("s3", "a/2")));
    node.disk().configure(2);

    node.start();

    s.until(() -> status(node).generation() == 2, TIMEOUT, "the directory is converted");
    assertThat(status(node).backend().settings()).isEqualTo("a/1");
  }

  @Test
  void replicaThatMissedASwitchStartsWithTheUpdatedFile() {
    start("raft");
    SimNode node = s.follower(1);
    node.crash();
    switchTo("vsr");
    node.writeConfigFile(node.configFile().withBackend(s.cluster().spec(1)));
    s.isolate(node);

    node.start();

    assertThat(refusalOf(node)).isEqualTo(Reason.OTHER_BACKEND);
    s.heal();
    awaitGeneration(node, 1);
  }
}
