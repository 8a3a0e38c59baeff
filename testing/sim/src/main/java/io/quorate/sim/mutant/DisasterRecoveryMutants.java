// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.mutant;

import java.util.List;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/** Mutants of restore and forced recovery, shared by all disk-based protocols. */
public final class DisasterRecoveryMutants {
  private DisasterRecoveryMutants() {}

  /**
   * Returns the mutants.
   *
   * @param seeds runs random disasters, which must detect a mutant within 40 seeds
   */
  public static List<MutantCase> foundBy(LongFunction<@Nullable String> seeds) {
    return List.of(
        SourceMutant.named("do not advance the index in a forced recovery")
            .replace("ForcedRecovery", "head.hash(), floor + 1,", "head.hash(), head.nextIndex(),")
            .failsSeeds(seeds, 1, 40, "index"),
        SourceMutant.named("do not advance the epoch in a forced recovery")
            .replace(
                "ForcedRecovery",
                "endingAt(recovered, end), floor)",
                "endingAt(recovered, end), 0)")
            .failsSeeds(seeds, 1, 40, "decreased from"),
        SourceMutant.named("keep the sessions of entries that may have been replaced")
            .replace("ForcedRecovery", "if (!sessions.isEmpty())", "if (false)")
            .failsSeeds(seeds, 1, 40, "was assigned to both"),
        SourceMutant.named("derive the index floor from the data instead of the clock")
            .replace(
                "RecoveryStartPosition",
                "long clock = nowSecond + lead;",
                "long clock = nowSecond; if (clock > writtenSecond) { return"
                    + " (Math.max(epoch, index) / PER_SECOND + clock - writtenSecond + 3600)"
                    + " * PER_SECOND; }")
            .failsSeeds(seeds, 1, 40, "decreased from"),
        SourceMutant.named("trust a clock that is behind")
            .replace("RecoveryStartPosition", "if (clock > reached)", "if (true)")
            .failsSeeds(seeds, 1, 40, ""),
        SourceMutant.named("let a watch continue across a forced recovery")
            .replace("Applier", "events.markGap(entry.firstIndex() - 1);", "")
            .failsSeeds(seeds, 1, 40, "expected the watch to fail"));
  }
}
