// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.vsr.scenario;

import io.quorate.sim.cluster.SimBackend;
import io.quorate.sim.contract.GoldenTrace;
import io.quorate.vsr.world.VsrWorlds;

/** Compares the protocol's traces with golden files. */
final class GoldenTraceTest implements GoldenTrace {
  @Override
  public SimBackend backend() {
    return VsrWorlds.swarm().ordinarily();
  }
}
