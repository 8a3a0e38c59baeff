// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.browser;

import io.quorate.sim.SimResult;
import io.quorate.sim.SimScript;
import io.quorate.sim.Simulation;
import io.quorate.sim.mutant.RuleMutants;
import io.quorate.sim.mutant.SourceMutant.SeedFailure;
import io.quorate.sim.rule.Rule;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/** Runs scenarios on the JVM with a rule disabled, using the classes from {@code RuleMutants}. */
final class DisabledRuleRunner {
  /**
   * The name of the JUnit resource lock for tests that run simulations. It is needed because
   * disabling a rule affects the whole JVM.
   */
  static final String LOCK = "disabled rule";

  private static final Path ROOT = Path.of(System.getProperty("quorate.root"));

  private DisabledRuleRunner() {}

  /** Returns the sample scenario that demonstrates why the rule is needed. */
  static String scenario(Rule rule) throws IOException {
    return Files.readString(ROOT.resolve("samples/rules/" + rule.word() + ".txt"));
  }

  /**
   * Runs the rule's scenario with the rule disabled. Returns the trace hash, or null if the run
   * passes.
   */
  static @Nullable String hash(Rule rule) {
    return text(RuleMutants.without(rule).runSeeds(TraceHashFunction.class, rule.ordinal(), 1));
  }

  private static @Nullable String text(@Nullable SeedFailure seen) {
    return seen == null ? null : seen.failure();
  }

  /** Computes the trace hash for the rule with the given ordinal. */
  static final class TraceHashFunction implements LongFunction<@Nullable String> {
    @Override
    public @Nullable String apply(long number) {
      Rule rule = Rule.values()[(int) number];
      Rule.leaveOut(rule); // The invariant checks also read this setting.
      try {
        SimResult result =
            Simulation.of(SeedRunner.backend(rule.protocols().get(0)))
                .run(SimScript.parse(scenario(rule)));
        return result.failure() == null ? null : result.hashText();
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
  }
}
