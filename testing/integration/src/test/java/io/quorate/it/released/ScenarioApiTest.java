// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.it.released;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.core.runtime.RuntimeLimits;
import io.quorate.sim.Backends;
import io.quorate.sim.cluster.SimNode;
import io.quorate.sim.scenario.Scenario;
import io.quorate.sim.workload.KvClient.Pending;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** Tests the methods of the test kit that are called only by user-written scenarios. */
final class ScenarioApiTest {
  private final Scenario scenario = Scenario.of(Backends.RAFT.simulated().ordinarily()).start();

  @Test
  void aReplicaIsPausedUntilItResumes() {
    SimNode node = scenario.follower(1);

    scenario.pause(node);
    assertThat(node.isPaused()).isTrue();
    scenario.resume(node);
    assertThat(node.isPaused()).isFalse();
  }

  @Test
  void anOversizedCommandIsRefused() {
    Pending small = scenario.client(1).put(1, 10);
    scenario.await(small);
    Pending large = scenario.client(1).putLarge(1, 11, RuntimeLimits.DEFAULT.commandBytesMax());
    scenario.until(large::isDone, Duration.ofSeconds(5), "the client receives a response");

    assertThat(small.isRefused()).isFalse();
    assertThat(large.isRefused()).isTrue();
  }
}
