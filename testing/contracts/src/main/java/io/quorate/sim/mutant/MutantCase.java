// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.mutant;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/**
 * A mutant and the test that must detect it.
 *
 * @param found a substring of the expected failure message, or empty to accept any failure
 */
public record MutantCase(SourceMutant mutant, Scene scene, String found) {

  /**
   * The test that must detect a mutant: either a range of simulation seeds or a JUnit test method.
   */
  public sealed interface Scene {}

  /**
   * A test that runs the simulator with consecutive seeds until the mutant causes a failure.
   *
   * @param noticed the class of a function that runs the simulation for a given seed and returns
   *     the failure message, or null if the simulation passes
   * @param firstSeed the first seed to try. Choose one that is known to detect the mutant, so that
   *     one run is usually enough.
   * @param seeds the maximum number of seeds to try. After a change to the simulator, the first
   *     seed may no longer detect the mutant.
   */
  public record Worlds(
      Class<? extends LongFunction<@Nullable String>> noticed, long firstSeed, int seeds)
      implements Scene {}

  /**
   * A JUnit test method that must fail on the mutant and pass on the unmodified code.
   *
   * @param method the name of a test method without parameters
   */
  public record Story(Class<?> test, String method) implements Scene {}

  /** Returns a case in which a test method must fail with the given message. */
  public static MutantCase story(SourceMutant mutant, Class<?> test, String method, String found) {
    return new MutantCase(mutant, new Story(test, method), found);
  }

  /**
   * Asserts that the mutant is detected, and that the unmodified code passes with the same seed.
   */
  void check() throws ReflectiveOperationException {
    switch (scene) {
      case Worlds worlds -> check(worlds);
      case Story story -> {
        assertThat(
                SourceMutant.findTestMethod(story.test(), story.method())
                    .isAnnotationPresent(Test.class))
            .as("%s must have @Test, so that it also runs on the unmodified code", story)
            .isTrue();
        assertThat(mutant.tell(story.test(), story.method()))
            .as("failure message of %s for the mutant \"%s\"", story, mutant)
            .isNotNull()
            .contains(found);
      }
    }
  }

  private void check(Worlds worlds) throws ReflectiveOperationException {
    SourceMutant.Sighting seen = mutant.hunt(worlds.noticed(), worlds.firstSeed(), worlds.seeds());
    assertThat(seen).as("mutant \"%s\" is detected by %s", mutant, worlds).isNotNull();
    if (seen != null) {
      assertThat(seen.failure()).contains(found);
      LongFunction<?> shipped = (LongFunction<?>) MutantLoader.newInstance(worlds.noticed());
      assertThat(shipped.apply(seen.seed()))
          .as("failure of the unmodified code with seed %s", seen.seed())
          .isNull();
    }
  }
}
