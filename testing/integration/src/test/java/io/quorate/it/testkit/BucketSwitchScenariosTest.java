// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.it.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.core.runtime.switching.BackendSwitchStatus.Phase;
import io.quorate.sim.cluster.SimNode;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A group switches from one bucket to another, which takes only one running replica. */
final class BucketSwitchScenariosTest extends BackendSwitchScenarioFixture {
  @Test
  void majorityFindsTheNewBucketWithoutTheReplicaThatCreatedIt() {
    start("s3");
    List<SimNode> late = switchAlone();
    s.run(Duration.ofSeconds(5));
    s.leader().crash();

    late.forEach(SimNode::start);

    late.forEach(node -> awaitGeneration(node, 1));
    late.forEach(node -> awaitPhase(node, Phase.ACTIVE));
  }

  @Test
  void oldLogIsDeletedEvenIfTheMajorityNeverReturns() {
    start("s3");
    switchAlone();

    s.run(Duration.ofSeconds(5));
    assertThat(status(s.leader()).problem()).contains("a majority to switch");
    s.run(TIMEOUT);

    assertThat(status(s.leader()).phase()).isEqualTo(Phase.ACTIVE);
  }

  @Test
  void oneStoppedReplicaDoesNotDelayTheDeletion() {
    start("s3");
    SimNode leader = s.leader();
    s.follower(1).crash();
    requestSwitch("s3");
    awaitGeneration(leader, 1);

    s.run(Duration.ofSeconds(5));

    assertThat(status(leader).phase()).isEqualTo(Phase.ACTIVE);
  }

  /** Stops both followers after their checks, and returns them once the leader has switched. */
  private List<SimNode> switchAlone() {
    SimNode leader = s.leader();
    List<SimNode> followers =
        s.cluster().nodes().stream().filter(node -> !node.equals(leader)).toList();
    var seal = checkSwitch("s3", followers);
    followers.forEach(SimNode::crash);
    var _ = requestSeal(seal);
    awaitGeneration(leader, 1);
    return followers;
  }
}
