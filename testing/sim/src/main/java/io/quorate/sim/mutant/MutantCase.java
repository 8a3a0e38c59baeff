// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.mutant;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.sim.script.ScenarioSuite;
import java.lang.reflect.Method;
import java.util.List;
import java.util.Optional;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/**
 * A mutant and the test that must detect it. {@link SourceMutant#failsTest} and {@link
 * SourceMutant#failsSeeds} create one.
 *
 * @param found a substring of the expected failure message, or empty to accept any failure
 */
public record MutantCase(SourceMutant mutant, Detector detector, String found) {
  /** A test method, or a range of simulation seeds. */
  public sealed interface Detector {}

  record TestMethod(Class<?> test, String method) implements Detector {}

  record Seeds(LongFunction<@Nullable String> run, long first, int count)
      implements Detector, LongFunction<@Nullable String> {
    @Override
    public @Nullable String apply(long seed) {
      return run.apply(seed);
    }
  }

  /**
   * Asserts that the mutant is detected, and that the unmodified code passes with the same seed.
   *
   * @param index the position of this case in its suite
   */
  void check(Class<?> suite, int index) throws ReflectiveOperationException {
    switch (detector) {
      case Seeds seeds -> {
        // The simulation must use the mutant's classes, so it comes from a reloaded suite.
        SourceMutant.SeedFailure seen =
            mutant.runIsolated(
                suite,
                reloaded -> {
                  Object same = ((List<?>) call(reloaded, "mutants")).get(index);
                  return SourceMutant.firstFailure(
                      call(same, "detector"), seeds.first, seeds.count);
                });
        assertThat(seen).as("a seed that detects the mutant \"%s\"", mutant).isNotNull();
        if (seen != null) {
          assertThat(seen.failure()).contains(found);
          assertThat(seeds.apply(seen.seed()))
              .as("failure of the unmodified code with seed %s", seen.seed())
              .isNull();
        }
      }
      case TestMethod(Class<?> test, String method) ->
          assertThat(mutant.runTest(test, method))
              .as("failure message of %s for the mutant \"%s\"", method, mutant)
              .isNotNull()
              .contains(found);
    }
  }

  /** Asserts that the test exists, and that it also runs on the unmodified code. */
  void checkDetector() throws ReflectiveOperationException {
    if (detector instanceof TestMethod(Class<?> test, String name)) {
      Optional<Method> method = SourceMutant.findTestMethod(test, name);
      boolean runs =
          method.isPresent()
              ? method.get().isAnnotationPresent(Test.class)
              : MutantLoader.newInstance(test) instanceof ScenarioSuite suite
                  && suite.hasScenario(name);
      assertThat(runs).as("%s has the test or scenario %s", test.getSimpleName(), name).isTrue();
    }
  }

  private static Object call(Object target, String name) throws ReflectiveOperationException {
    Method method = target.getClass().getMethod(name);
    method.setAccessible(true);
    return method.invoke(target);
  }
}
