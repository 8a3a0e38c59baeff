// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.paxos.world;

import io.quorate.sim.cluster.SimBackend;
import io.quorate.sim.cluster.SimPlugin;

/** Registers the Paxos backend with the simulator. */
public final class PaxosSimPlugin implements SimPlugin {
  @Override
  public SimBackend backend() {
    return PaxosWorlds.swarm();
  }
}
