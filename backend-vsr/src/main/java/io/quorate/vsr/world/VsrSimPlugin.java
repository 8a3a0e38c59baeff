// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.vsr.world;

import io.quorate.sim.cluster.SimBackend;
import io.quorate.sim.cluster.SimPlugin;

/** Registers the VSR backend with the simulator. */
public final class VsrSimPlugin implements SimPlugin {
  @Override
  public SimBackend backend() {
    return VsrWorlds.swarm();
  }
}
