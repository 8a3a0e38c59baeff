// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.raft.world;

import io.quorate.raft.scenario.RaftScenariosTest;
import io.quorate.sim.mutant.DivergenceMutants;
import io.quorate.sim.mutant.MutantCase;
import io.quorate.sim.mutant.MutantSuite;
import java.util.List;

/**
 * Injects bugs into the runtime's replica divergence detection, and checks that the test scenarios
 * catch each of them.
 */
final class DivergenceMutantsTest implements MutantSuite {
  @Override
  public List<MutantCase> mutants() {
    return DivergenceMutants.foundBy(RaftScenariosTest.class);
  }
}
