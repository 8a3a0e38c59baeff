// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.cli.sim;

import io.quorate.sim.SimPlan;
import io.quorate.sim.SimResult;
import io.quorate.sim.Simulation;

/** The simulation of one backend and seed. */
record SimTask(Simulation simulation, SimPlan plan) {
  String backend() {
    return simulation.backend();
  }

  SimResult run() {
    return simulation.run(plan);
  }
}
