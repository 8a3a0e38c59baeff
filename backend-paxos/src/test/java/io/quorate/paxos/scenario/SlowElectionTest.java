// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.paxos.scenario;

import io.quorate.paxos.PaxosConfig;
import io.quorate.paxos.world.PaxosWorlds;
import io.quorate.sim.cluster.SimNode;
import io.quorate.sim.scenario.Scenario;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** Tests elections when the round trip is longer than the election timeout. */
public final class SlowElectionTest {
  private static final Duration ONE_WAY = Duration.ofMillis(200);

  @Test // Rule: Back off until a leader is known
  public void competingProposersElectALeaderOverSlowLinks() {
    Scenario s = Scenario.of(PaxosWorlds.with(PaxosConfig.defaults())).startCold();
    for (SimNode from : s.cluster().nodes()) {
      for (SimNode to : s.cluster().nodes()) {
        s.link(from, to).slow(ONE_WAY.toNanos());
      }
    }

    s.until(() -> s.cluster().leader() != null, Duration.ofSeconds(20), "a leader is elected");

    s.await(s.client(1).put(1, 1));
    s.check();
  }
}
