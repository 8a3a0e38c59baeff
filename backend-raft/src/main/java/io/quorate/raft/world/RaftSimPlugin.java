// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.raft.world;

import io.quorate.sim.cluster.SimBackend;
import io.quorate.sim.cluster.SimPlugin;

/** Registers the Raft backend with the simulator. */
public final class RaftSimPlugin implements SimPlugin {
  @Override
  public SimBackend backend() {
    return RaftWorlds.swarm();
  }
}
