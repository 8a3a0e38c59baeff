// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.world;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs {@link BucketLossSimulation}. {@code -Dquorate.loss.seed} sets the first of many seeds. */
final class BucketLossTest {
  @Test
  @Tag("full")
  void historyIsCompleteOrLossIsReported() {
    runSeeds(1, 40);
  }

  @Test
  @Tag("slow")
  void manySeeds() {
    System.out.println(
        runSeeds(
            Long.getLong("quorate.loss.seed", 1_000),
            Integer.getInteger("quorate.loss.seeds", 2_000)));
  }

  private static Map<BucketLossSimulation.Outcome, Integer> runSeeds(long first, int count) {
    Map<BucketLossSimulation.Outcome, Integer> outcomes = new TreeMap<>();
    List<String> failures = new ArrayList<>();
    for (long seed = first; seed < first + count; seed++) {
      try {
        outcomes.merge(new BucketLossSimulation(seed).run(), 1, Integer::sum);
      } catch (AssertionError e) {
        failures.add(
            "seed "
                + seed
                + ": "
                + String.valueOf(e.getMessage()).lines().limit(2).toList()
                + "\n");
      }
    }
    assertThat(failures).isEmpty();
    return outcomes;
  }
}
