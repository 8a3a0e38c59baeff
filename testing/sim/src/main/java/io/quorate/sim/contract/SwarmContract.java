// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.contract;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.sim.SimResult;
import io.quorate.sim.SimScript;
import io.quorate.sim.Simulation;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Randomized simulation tests that every backend must pass. They check that no invariant is
 * violated, and that the faults are severe enough to exercise the backend's rarely used code paths.
 */
public interface SwarmContract {
  /** The first simulation seed. It is fixed, so every build runs the same simulations. */
  long FIRST = 2_000;

  /**
   * The minimum number of seeds to run. Further seeds are run in batches of ten until every
   * required coverage counter has been hit.
   */
  int WORLDS_MIN = 20;

  /** The maximum number of seeds to run. Every required coverage counter must be hit by then. */
  int WORLDS_MAX = 100;

  /** Returns the simulation under test, whose options and faults are derived from the seed. */
  Simulation swarm();

  /** Returns the names of the coverage counters that the simulations must hit at least once. */
  List<String> rare();

  @Test
  default void theSameSeedGivesTheSameTrace() {
    assertRepeatable(1);
  }

  @Test
  @Tag("full")
  default void moreSeedsAreRepeatable() {
    assertRepeatable(2);
    assertRepeatable(3);
  }

  /** The soak sets the property from the commit, so that it does not repeat old seeds. */
  private static long soakSeed(long offset) {
    return Long.getLong("quorate.seed", 0) + offset;
  }

  private void assertRepeatable(long seed) {
    SimResult first = swarm().seed(seed).run();
    assertThat(first.failure()).as(first.report()).isNull();
    assertThat(swarm().seed(seed).run().hash()).isEqualTo(first.hash());
  }

  @Test
  @Tag("full")
  @Tag("essential")
  default void aSwarmMeetsTheRareEventsAndStaysRight() {
    Map<String, Long> coverage = new TreeMap<>();
    for (int seeds = 0;
        seeds < WORLDS_MIN || (seeds < WORLDS_MAX && !coverage.keySet().containsAll(rare()));
        seeds += 10) {
      staysRight(swarm(), FIRST + seeds, 10)
          .forEach((name, count) -> coverage.merge(name, count, Long::sum));
    }
    assertThat(coverage).containsKeys(rare().toArray(String[]::new));
  }

  /** Runs the seeds of the regular build and 1,000 more. */
  @Test
  @Tag("slow")
  default void aLargeSwarmStaysRight() {
    staysRight(swarm(), FIRST, WORLDS_MAX);
    assertThat(staysRight(swarm(), soakSeed(10_000), 1_000))
        .containsKeys(rare().toArray(String[]::new));
  }

  @Test
  default void upgradesAndRollbacksKeepTheGroupCorrect() {
    String script =
        """
        time 9s
        clients 1
        at 1s deploy n1 by 2 for 100ms
        at 1500ms deploy n1 by 1 for 100ms
        at 2s deploy n1+n2+n3 by 2 for 100ms
        at 8s deploy follower by 1 for 100ms
        """;
    SimResult result = swarm().run(SimScript.parse(script));
    assertThat(result.failure()).as(result.report()).isNull();
    assertThat(result.coverage())
        .containsEntry("upgrade.rollback", 1L)
        .containsEntry("upgrade.activated", 1L)
        .containsEntry("upgrade.late rollback", 1L)
        .containsEntry("upgrade.too old", 1L);
  }

  @Test
  @Tag("slow")
  default void manyRandomSeedsWithUpgradesPass() {
    assertThat(staysRight(swarm().faults("swarm,upgrade"), soakSeed(20_000), 200))
        .containsKeys("upgrade.activated", "upgrade.rollback", "upgrade.too old");
  }

  /**
   * Runs consecutive seeds, and fails with the report of the first seed that fails.
   *
   * @return the coverage counters, summed over all seeds
   */
  static Map<String, Long> staysRight(Simulation simulation, long firstSeed, int seeds) {
    Map<String, Long> coverage = new TreeMap<>();
    // Keep only a summary of each result, because a thousand traces do not fit in the heap.
    record Outcome(Map<String, Long> coverage, @Nullable String failure) {}
    List<Outcome> outcomes =
        LongStream.range(firstSeed, firstSeed + seeds)
            .parallel()
            .mapToObj(seed -> simulation.seed(seed).run())
            .map(run -> new Outcome(run.coverage(), run.failure() == null ? null : run.report()))
            .toList();
    for (Outcome outcome : outcomes) {
      assertThat(outcome.failure()).isNull();
      outcome.coverage().forEach((name, count) -> coverage.merge(name, count, Long::sum));
    }
    assertThat(coverage).doesNotContainKey("search.undecided");
    return coverage;
  }

  /**
   * Runs a scenario with sixteen periods of repeated elections, asserts that it passes, and returns
   * the coverage counters.
   */
  static Map<String, Long> runElectionStorms(Simulation simulation) {
    StringBuilder script = new StringBuilder("time 160s\nclients 1\n");
    for (int storm = 0; storm < 16; storm++) {
      script.append("at " + 10 * storm + "s election-storm by " + storm + "\n");
    }
    SimResult result = simulation.run(SimScript.parse(script.toString()));
    assertThat(result.failure()).as(result.report()).isNull();
    return result.coverage();
  }
}
