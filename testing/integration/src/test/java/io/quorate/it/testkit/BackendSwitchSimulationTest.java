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
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Simulates groups that switch between all backends under faults. */
@Tag("full")
@Tag("essential")
class BackendSwitchSimulationTest {
  private static final List<String> BACKENDS = List.of("raft", "vsr", "paxos", "s3");

  static Simulation simulation(long seed) {
    return Simulation.of(Backends.simulated(BACKENDS.get((int) (seed % BACKENDS.size()))))
        .switching()
        .seed(seed)
        .time(Duration.ofSeconds(6));
  }

  @Test
  void switchesBetweenAllPairsUnderFaults() {
    Set<String> missing = new TreeSet<>(List.of("switch.conversion resumed", "switch.log retired"));
    BACKENDS.forEach(from -> BACKENDS.forEach(to -> missing.add("switch." + from + " to " + to)));

    // Any change to the runtime alters the runs, so use more seeds if a case has not occurred yet.
    for (long seed = 1; seed <= (missing.isEmpty() ? 24 : 200); seed++) {
      SimResult result = simulation(seed).run();
      assertThat(result.failure()).as(result::report).isNull();
      missing.removeAll(result.coverage().keySet());
    }

    assertThat(missing).isEmpty();
  }

  @Test
  void aSeedReproducesARunWithBlockingStoreCalls() {
    // These seeds begin on S3. Faults may abort all switches of a run.
    long seed =
        LongStream.iterate(3, each -> each < 100, each -> each + BACKENDS.size())
            .filter(
                each -> withStoreFaults(each).run().coverage().containsKey("switch.seal logged"))
            .findFirst()
            .orElseThrow();
    Simulation simulation = withStoreFaults(seed);

    SimResult result = simulation.run();

    assertThat(simulation.capture().run().hash()).isEqualTo(result.hash());
    assertThat(result.reproduce())
        .isEqualTo(
            "./quorate sim --backend s3 --switch --seed %d --time 6s --faults"
                + " switch-step,store-error",
            seed);
  }

  private static Simulation withStoreFaults(long seed) {
    return simulation(seed).faults("switch-step,store-error");
  }
}
