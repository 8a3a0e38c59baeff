// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.model;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;

/** Explores random interleavings of models that are too large to search exhaustively. */
final class RandomWalkExplorer {

  /**
   * Coverage totals, which show whether the walks reached interesting states.
   *
   * @param epochs the sum of the final epochs
   * @param truncated the number of walks that ended with a published snapshot
   * @param shown the sum of the highest slots that clients observed
   */
  record CoverageTotals(int walks, int epochs, int truncated, int shown) {}

  private RandomWalkExplorer() {}

  /** Runs the walks. A violation fails the test with the steps that led to it. */
  static CoverageTotals run(ModelBounds scope, long seed, int walks, int stepsMax) {
    Random random = new Random(seed);
    int epochs = 0;
    int truncated = 0;
    int shown = 0;
    for (int i = 0; i < walks; i++) {
      ModelState last = walk(scope, random, stepsMax);
      epochs += last.root.epoch;
      truncated += last.root.snapshot > 0 ? 1 : 0;
      shown += last.log().observed();
    }
    return new CoverageTotals(walks, epochs, truncated, shown);
  }

  private static ModelState walk(ModelBounds scope, Random random, int stepsMax) {
    List<String> steps = new ArrayList<>();
    ModelState state = new ModelState(scope);
    for (int i = 0; i < stepsMax; i++) {
      List<ModelState> next = new ArrayList<>();
      List<String> what = new ArrayList<>();
      try {
        ProtocolModel.next(
            state,
            (after, format, details) -> {
              next.add(after);
              what.add(format.formatted(details));
            });
      } catch (SafetyViolationException broken) {
        throw new AssertionError(String.join("\n", steps) + "\n" + broken.getMessage(), broken);
      }
      if (next.isEmpty()) {
        return state;
      }
      int chosen = random.nextInt(next.size());
      state = next.get(chosen);
      steps.add(what.get(chosen));
    }
    return state;
  }
}
