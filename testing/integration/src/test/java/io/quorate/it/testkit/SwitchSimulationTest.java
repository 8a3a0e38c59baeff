// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.it.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.sim.Backends;
import io.quorate.sim.SimResult;
import io.quorate.sim.Simulation;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/** Simulates groups that switch between all backends under faults. */
class SwitchSimulationTest {
  private static final List<String> BACKENDS = List.of("raft", "vsr", "paxos", "s3");

  static Simulation simulation(long seed) {
    return Simulation.of(Backends.simulated(BACKENDS.get((int) (seed % BACKENDS.size()))))
        .switching()
        .seed(seed)
        .time(Duration.ofSeconds(6));
  }

  @Test
  void switchesBetweenAllPairsUnderFaults() {
    Set<String> covered = new TreeSet<>();
    for (long seed = 1; seed <= 36; seed++) {
      SimResult result = simulation(seed).run();
      assertThat(result.failure()).as(result::report).isNull();
      covered.addAll(result.coverage().keySet());
    }

    for (String from : BACKENDS) {
      for (String to : BACKENDS) {
        assertThat(covered).contains("switch." + from + " to " + to);
      }
    }
    assertThat(covered).contains("switch.conversion resumed", "switch.log retired");
  }

  @Test
  void aSeedReproducesARunWithBlockingStoreCalls() {
    Simulation simulation = simulation(3).faults("switch-step,store-error");

    SimResult result = simulation.run();

    assertThat(result.coverage()).containsKey("switch.log retired");
    assertThat(simulation.capture().run().hash()).isEqualTo(result.hash());
    assertThat(result.reproduce())
        .isEqualTo(
            "./quorate sim --backend s3 --switch --seed 3 --time 6s --faults"
                + " switch-step,store-error");
  }
}
