// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.it.testkit;

import static io.quorate.it.testkit.BackendSwitchScenarioFixture.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.core.runtime.switching.BackendSwitchStatus.Phase;
import io.quorate.sim.cluster.SimNode;
import io.quorate.sim.scenario.Scenario;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A group switches from one bucket to another, which takes only one running replica. */
final class BucketSwitchScenariosTest {
  @Test
  void majorityFindsTheNewBucketWithoutTheReplicaThatCreatedIt() {
    try (var group = new BackendSwitchScenarioFixture("s3")) {
      Scenario s = group.scenario;
      List<SimNode> late = switchAlone(group);
      s.run(Duration.ofSeconds(5));
      s.leader().crash();

      late.forEach(SimNode::start);

      late.forEach(node -> group.awaitGeneration(node, 1));
      late.forEach(node -> group.awaitPhase(node, Phase.ACTIVE));
    }
  }

  @Test
  void oldLogIsDeletedEvenIfTheMajorityNeverReturns() {
    try (var group = new BackendSwitchScenarioFixture("s3")) {
      switchAlone(group);

      group.scenario.run(Duration.ofSeconds(5));
      assertThat(group.status(group.scenario.leader()).problem()).contains("a majority to switch");
      group.scenario.run(TIMEOUT);

      assertThat(group.status(group.scenario.leader()).phase()).isEqualTo(Phase.ACTIVE);
    }
  }

  @Test
  void oneStoppedReplicaDoesNotDelayTheDeletion() {
    try (var group = new BackendSwitchScenarioFixture("s3")) {
      SimNode leader = group.scenario.leader();
      group.scenario.follower(1).crash();
      group.requestSwitch("s3");
      group.awaitGeneration(leader, 1);

      group.scenario.run(Duration.ofSeconds(5));

      assertThat(group.status(leader).phase()).isEqualTo(Phase.ACTIVE);
    }
  }

  /** Stops both followers after their checks, and returns them once the leader has switched. */
  private static List<SimNode> switchAlone(BackendSwitchScenarioFixture group) {
    SimNode leader = group.scenario.leader();
    List<SimNode> followers =
        group.scenario.cluster().nodes().stream().filter(node -> !node.equals(leader)).toList();
    var seal = group.checkSwitch("s3", followers);
    followers.forEach(SimNode::crash);
    var _ = group.requestSeal(seal);
    group.awaitGeneration(leader, 1);
    return followers;
  }
}
