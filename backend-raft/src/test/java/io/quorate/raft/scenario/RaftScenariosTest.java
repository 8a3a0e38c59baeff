// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.raft.scenario;

import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.raft.RaftConfig;
import io.quorate.raft.world.RaftSimPlugin;
import io.quorate.raft.world.RaftWorlds;
import io.quorate.sim.cluster.SimBackend;
import io.quorate.sim.cluster.SimMachines;
import io.quorate.sim.contract.FailoverContract;
import io.quorate.sim.scenario.Scenario;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Runs the backend-independent failure scenarios against the Raft backend. */
public final class RaftScenariosTest implements FailoverContract {
  @Override
  public SimBackend backend() {
    return new RaftSimPlugin().backend();
  }

  @Override
  public SimBackend withDefaults() {
    return RaftWorlds.with(RaftConfig.defaults());
  }

  @Override
  public SimBackend withLeases() {
    return RaftWorlds.with(
        RaftConfig.defaults().with(new RaftConfig.Safeguards(true, true, true, 0.01)));
  }

  @Override
  public SimBackend withSingleEntries() {
    return RaftWorlds.with(
        RaftConfig.defaults().with(new RaftConfig.Pipeline(1, 1, 1, 32, 16 << 20, 64 << 20)));
  }

  @Test
  public void anUnmonitoredPeerIsNotLeftOutBetweenRareHeartbeats() {
    var timing =
        new RaftConfig.Timing(
            ofSeconds(6), ofSeconds(12), ofSeconds(12), ofSeconds(2), ofSeconds(20), Duration.ZERO);
    Scenario s = Scenario.of(RaftWorlds.with(RaftConfig.defaults().with(timing))).startCold();
    var machines = new SimMachines(List.of(s.cluster()));
    s.until(() -> s.cluster().leader() != null, ofSeconds(30), "a leader is elected");
    machines.disableHeartbeats(s.follower(1).id());
    s.run(ofSeconds(30));

    assertThat(s.cluster().network().namesSeen()).doesNotContain("Sleep");
  }

  @Test
  public void recoverySurvivesRestartsAfterLostMarker() {
    restartTwiceAfter("lose-marker");
  }
}
