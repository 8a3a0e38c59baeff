// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.vsr.world;

import io.quorate.sim.cluster.SimBackend;
import io.quorate.sim.contract.DivergenceContract;

/** Runs the scenarios of diverging and upgraded state machines on this backend. */
final class VsrDivergenceTest implements DivergenceContract {
  @Override
  public SimBackend backend() {
    return new VsrSimPlugin().backend();
  }
}
