// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.operator;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.sim.Backends;
import io.quorate.sim.SimResult;
import io.quorate.sim.Simulation;
import io.quorate.sim.cluster.SimBackend;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs random seeds of the simulated operator. The seed also selects the first backend. */
final class OperatorRunTest {
  private static final List<String> BACKENDS = List.of("raft", "vsr", "paxos", "s3");

  static SimResult run(long seed) {
    SimBackend backend = Backends.simulated(BACKENDS.get(Math.floorMod(seed, BACKENDS.size())));
    return Simulation.of(backend)
        .seed(seed)
        .time(Duration.ofSeconds(10))
        .features("operator")
        .faults("none")
        .run();
  }

  @Test
  @Tag("full")
  void seedsPassAndCoverTheMistakes() {
    assertThat(coverageOf(40))
        .contains(
            "operator.boots the old machine",
            "operator.forces a recovery on",
            "operator.mounts the original disks of",
            "operator.old history serves",
            "operator.recovers the lost disk of",
            "operator.restarts gracefully",
            "operator.restores",
            "operator.second group serves");
  }

  @Test
  @Tag("slow")
  void manySeedsPass() {
    assertThat(coverageOf(2_000))
        .containsAll(BACKENDS.stream().map(name -> "operator.switched to " + name).toList());
  }

  private static Set<String> coverageOf(int seeds) {
    Set<String> covered = new TreeSet<>();
    for (int seed = 1; seed <= seeds; seed++) {
      SimResult result = run(seed);
      assertThat(result.failure()).as(result::report).isNull();
      covered.addAll(result.coverage().keySet());
    }
    return covered;
  }
}
