// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.mutant;

import java.util.List;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/** Mutants of restore and forced recovery, shared by all disk-based protocols. */
public final class DisasterRecoveryMutants {
  private static final String NUMBERING = "io.quorate.core.log.RecoveryStartPosition";
  private static final String FORCED = "io.quorate.core.recovery.ForcedRecovery";

  private DisasterRecoveryMutants() {}

  /**
   * Returns the mutants.
   *
   * @param seeds runs random disasters, which must detect a mutant within 40 seeds
   * @param scenarios the test class that implements {@code QuorumContract}
   */
  public static List<MutantCase> foundBy(
      Class<? extends LongFunction<@Nullable String>> seeds, Class<?> scenarios) {
    MutantCase.Worlds worlds = new MutantCase.Worlds(seeds, 1, 40);
    return List.of(
        new MutantCase(
            SourceMutant.named("do not advance the index in a forced recovery")
                .replace(FORCED, "head.hash(), floor + 1,", "head.hash(), head.nextIndex(),"),
            worlds,
            "index"),
        new MutantCase(
            SourceMutant.named("do not advance the epoch in a forced recovery")
                .replace(
                    FORCED, "endingAt(recovered, end), floor)", "endingAt(recovered, end), 0)"),
            worlds,
            "decreased from"),
        new MutantCase(
            SourceMutant.named("keep the sessions of entries that may have been replaced")
                .replace(FORCED, "if (!sessions.isEmpty())", "if (false)"),
            new MutantCase.Story(scenarios, "forcedRecoveryFromDeposedLeaderReusesNoSession"),
            "was assigned to both"),
        new MutantCase(
            SourceMutant.named("derive the index floor from the data instead of the clock")
                .replace(
                    NUMBERING,
                    "long clock = nowSecond + lead;",
                    "long clock = nowSecond; if (clock > writtenSecond) { return"
                        + " (Math.max(epoch, index) / PER_SECOND + clock - writtenSecond + 3600)"
                        + " * PER_SECOND; }"),
            worlds,
            "decreased from"),
        new MutantCase(
            SourceMutant.named("trust a clock that is behind")
                .replace(NUMBERING, "if (clock > reached)", "if (true)"),
            worlds,
            ""),
        new MutantCase(
            SourceMutant.named("let a watch continue across a forced recovery")
                .replace(
                    "io.quorate.core.apply.Applier", "events.markGap(entry.firstIndex() - 1);", ""),
            worlds,
            "expected the watch to fail"));
  }
}
