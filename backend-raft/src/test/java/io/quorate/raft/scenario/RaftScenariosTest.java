// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.raft.scenario;

import io.quorate.raft.RaftConfig;
import io.quorate.raft.world.RaftSimPlugin;
import io.quorate.raft.world.RaftWorlds;
import io.quorate.sim.cluster.SimBackend;
import io.quorate.sim.contract.QuorumContract;
import org.junit.jupiter.api.Test;

/** Runs the backend-independent failure scenarios against the Raft backend. */
public final class RaftScenariosTest implements QuorumContract {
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
  public void recoverySurvivesRestartsAfterLostMarker() {
    restartTwiceAfter("lose-marker");
  }
}
