// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.contract;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.sim.SimResult;
import io.quorate.sim.SimScript;
import io.quorate.sim.Simulation;
import io.quorate.sim.cluster.SimBackend;
import io.quorate.sim.world.SimRandom;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests restores and forced recoveries while clients keep running. */
public interface DisasterRecoveryScenarios {
  /** Returns the backend under test. */
  SimBackend backend();

  /** Runs three seeds, or the number given by {@code -Dquorate.disasters}. */
  @Test
  default void noTokenIsReusedAndNoLaterWriteIsLost() {
    for (long seed = 1; seed <= Long.getLong("quorate.disasters", 3); seed++) {
      SimResult result = run(backend(), seed);
      assertThat(result.failure()).as(result::report).isNull();
      assertThat(result.coverage()).containsEntry("operator.loses", 4L);
    }
  }

  /** Runs four disasters, with restarts and membership changes between them. */
  static SimResult run(SimBackend backend, long seed) {
    var random = new SimRandom(seed);
    var script = new StringBuilder("seed " + seed + "\ntime 1ms\nnodes 3\nfeatures operator\n");
    for (int i = 0; i < 8; i++) {
      String step = i % 2 == 0 ? "disaster" : random.pick(List.of("power-off", "grow", "rebuild"));
      script.append("at 0s operate " + step + " by " + random.below(1_000_000) + "\n");
    }
    return Simulation.of(backend).run(SimScript.parse(script.toString()));
  }
}
