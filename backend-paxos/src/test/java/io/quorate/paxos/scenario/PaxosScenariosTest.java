// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.paxos.scenario;

import io.quorate.paxos.PaxosConfig;
import io.quorate.paxos.world.PaxosSimPlugin;
import io.quorate.paxos.world.PaxosWorlds;
import io.quorate.sim.cluster.SimBackend;
import io.quorate.sim.contract.QuorumContract;
import org.junit.jupiter.api.Test;

/** Runs the backend-independent failure scenarios against the Paxos backend. */
public final class PaxosScenariosTest implements QuorumContract {
  @Override
  public SimBackend backend() {
    return new PaxosSimPlugin().backend();
  }

  @Override
  public SimBackend withDefaults() {
    return PaxosWorlds.with(PaxosConfig.defaults());
  }

  @Override
  public SimBackend withLeases() {
    return PaxosWorlds.with(PaxosConfig.defaults().with(new PaxosConfig.Leases(true, 0.01)));
  }

  @Override
  public SimBackend withSingleEntries() {
    return PaxosWorlds.with(
        PaxosConfig.defaults().with(new PaxosConfig.Pipeline(1, 0, 32, 16 << 20, 64 << 20)));
  }

  @Test // Rule: Do not promise a ballot until recovery completes
  public void recoverySurvivesRestartsAfterLostMarker() {
    restartTwiceAfter("lose-marker");
  }
}
