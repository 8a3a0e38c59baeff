// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.paxos.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.paxos.PaxosConfig;
import io.quorate.paxos.world.PaxosWorlds;
import io.quorate.sim.net.SimNetwork;
import io.quorate.sim.scenario.Scenario;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** Scenarios written for an earlier release wait for messages by their original names. */
class RenamedMessagesTest {
  @Test
  void kindsSeenKeepsReleasedNames() {
    Scenario scenario = Scenario.of(PaxosWorlds.with(PaxosConfig.defaults())).start();
    scenario.run(Duration.ofMillis(500));

    SimNetwork network = scenario.cluster().network();
    assertThat(network.kindsSeen()).contains("Alive", "Prepare").doesNotContain("Heartbeat");
    assertThat(network.namesSeen()).contains("Heartbeat", "Prepare").doesNotContain("Alive");
  }
}
