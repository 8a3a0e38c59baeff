// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.sim.cluster.SimBackend;
import io.quorate.sim.fake.FixedLeaderBackend;
import io.quorate.sim.fake.FixedLeaderBackend.InjectedBug;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Verifies that the simulator detects and correctly reports each bug injected into a protocol. */
@Tag("full")
final class InjectedBugTest {
  private static Simulation simulation(InjectedBug bug, long seed) {
    return Simulation.of(SimBackend.of("toy", random -> new FixedLeaderBackend(bug)))
        .seed(seed)
        .time(Duration.ofSeconds(3))
        .faults("partition,slow,clog");
  }

  @Test
  void correctProtocolPasses() {
    for (long seed = 1; seed <= 20; seed++) {
      assertThat(simulation(InjectedBug.NONE, seed).run().failure()).as("seed %s", seed).isNull();
    }
  }

  @ParameterizedTest
  @CsvSource({
    "COMMITS_ALONE, entry is durable on",
    "ACKNOWLEDGES_BEFORE_DURABLE, entry is durable on",
    "EVERYBODY_LEADS, two leaders in epoch",
    "FOLLOWERS_FORGE, logs diverge",
    "COMMIT_GOES_BACK, decreased its commit slot",
    "NEVER_COMMITS, no recovery within",
    "DENIES_WHAT_IT_COMMITS, reported to clients as not committed",
    "SPINS, is busy-looping",
  })
  void detectsInjectedBug(InjectedBug bug, String expected) {
    StringBuilder found = new StringBuilder();
    for (long seed = 1; seed <= 20; seed++) {
      SimResult result = simulation(bug, seed).run();
      if (result.failure() != null) {
        found.append(result.failure()).append('\n');
        assertThat(result.report()).contains("./quorate sim --backend toy --seed " + seed);
        if (result.failure().contains(expected)) {
          return;
        }
      }
    }
    assertThat(found.toString()).contains(expected);
  }
}
