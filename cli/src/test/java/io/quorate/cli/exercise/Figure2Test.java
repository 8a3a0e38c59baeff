// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.cli.exercise;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvFileSource;

/** Breaks each rule of Figure 2, and expects a test to fail with every seed. */
final class Figure2Test {
  private static final int SEEDS = 5 * Integer.getInteger("quorate.exercise.seeds", 2);

  @TempDir Path directory;

  @ParameterizedTest
  @Tag("slow")
  @CsvFileSource(resources = "figure-2.txt", delimiterString = " | ", quoteCharacter = '\'')
  void aBrokenRuleFailsItsTest(
      String name, Property property, String file, String text, String replacement)
      throws Exception {
    List<Path> sources = Submission.sourcesOf(ExerciseTemplate.sample());
    try (Submission submission = compileMutant(sources, file, text, replacement, directory)) {
      for (int seed = 1; seed <= SEEDS; seed++) {
        Failure failure = run(submission, name, seed, Duration.ofMinutes(1));
        assertThat(failure.property())
            .as("seed %s: %s", seed, failure.message())
            .isEqualTo(property);
      }
    }
  }

  /** Replaces the only occurrence of a text in a file. A space also matches a line break. */
  static Submission compileMutant(
      List<Path> sources, String file, String text, String replacement, Path directory)
      throws IOException {
    Path original = sources.stream().filter(each -> each.endsWith(file)).findAny().orElseThrow();
    String code = Files.readString(original).replaceAll("//.*", "").replaceAll("\\s+", " ");
    assertThat(code).containsOnlyOnce(text);
    List<Path> changed = new ArrayList<>(sources);
    changed.set(
        sources.indexOf(original),
        Files.writeString(directory.resolve(file), code.replace(text, replacement)));
    Submission submission =
        Submission.compile(changed, new PrintWriter(System.err, true, StandardCharsets.UTF_8));
    assertThat(submission).as("the mutant compiles").isNotNull();
    return submission;
  }

  /** Runs a test that must fail. */
  static Failure run(Submission submission, String name, long seed, Duration limit)
      throws InterruptedException {
    Stage stage = assertThat(Stage.only(name)).as(name).singleElement().actual();
    GradedBackend backend = new GradedBackend(submission.backend(stage.electionsOnly()));
    return Watchdog.run(stage.tests().getFirst().runner(), backend, seed, limit)
        .orElseThrow(() -> new AssertionError(name + " passed with seed " + seed));
  }
}
