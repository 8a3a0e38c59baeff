// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.cli.exercise;

import io.quorate.bench.FileErrors;
import io.quorate.cli.sim.SeedRange;
import io.quorate.cli.support.CommandException;
import io.quorate.cli.support.FormatUtils;
import io.quorate.cli.support.Subcommand;
import io.quorate.core.port.Backend;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code quorate exercise grade}: compiles an exercise and runs its stages in order. */
@Command(
    name = "grade",
    sortOptions = false,
    description = "Compiles an exercise and tests it in the simulator.",
    footer = {"", "Stops at the first failure, and exits with status 1."})
final class GradeCommand extends Subcommand {
  private static final Duration HANDLER_TIME_MAX = Duration.ofSeconds(10);

  @Parameters(paramLabel = "<directory>", description = "The directory of the exercise.")
  private Path directory;

  @Option(
      names = "--stage",
      paramLabel = "<name>",
      description =
          "The last stage to grade: election, replication, recovery or figure8 (the default).")
  private @Nullable String lastStage;

  @Option(
      names = "--test",
      paramLabel = "<name>",
      description = "Run only the test that a failure names.")
  private @Nullable String onlyTest;

  @Option(
      names = "--seed",
      paramLabel = "<n|a..b>",
      defaultValue = "1..5",
      converter = SeedRange.Converter.class,
      description = "The seeds with which each test runs; default ${DEFAULT-VALUE}.")
  private SeedRange seeds;

  static String commandFor(Path directory) {
    return "./quorate exercise grade " + FormatUtils.shellQuote(directory.toString());
  }

  @Override
  public Integer call() throws InterruptedException {
    List<Stage> stages = selectStages();
    try (Submission submission = Submission.compile(directory, err())) {
      for (Stage stage : stages) {
        if (!grade(stage, submission)) {
          return 1;
        }
      }
      return 0;
    } catch (IOException e) {
      throw CommandException.failed("cannot grade " + directory + ": " + FileErrors.reason(e));
    }
  }

  private List<Stage> selectStages() {
    if (onlyTest != null && lastStage != null) {
      throw CommandException.usageError("--test cannot be combined with --stage");
    }
    if (onlyTest != null) {
      var names = Stage.ALL.stream().flatMap(stage -> stage.tests().stream()).map(Stage.Test::name);
      requireKnown("--test", onlyTest, names.toList());
      return Stage.ALL.stream().filter(stage -> !selectTests(stage).isEmpty()).toList();
    }
    List<String> names = Stage.ALL.stream().map(Stage::name).toList();
    String last = Objects.requireNonNullElse(lastStage, names.getLast());
    requireKnown("--stage", last, names);
    return Stage.ALL.subList(0, names.indexOf(last) + 1);
  }

  private List<Stage.Test> selectTests(Stage stage) {
    return stage.tests().stream()
        .filter(test -> onlyTest == null || test.name().equals(onlyTest))
        .toList();
  }

  private static void requireKnown(String option, String value, List<String> names) {
    if (!names.contains(value)) {
      throw CommandException.usageError(
          option + ": \"" + value + "\" is unknown; available: " + String.join(", ", names));
    }
  }

  private boolean grade(Stage stage, Submission submission)
      throws IOException, InterruptedException {
    Backend backend = submission.backend(stage.electionsOnly());
    for (Stage.Test test : selectTests(stage)) {
      for (long i = 0; i < seeds.count(); i++) {
        long seed = seeds.first() + i;
        GradedBackend graded = new GradedBackend(backend);
        Optional<Failure> failure = Watchdog.run(test.runner(), graded, seed, HANDLER_TIME_MAX);
        if (failure.isPresent()) {
          out().println(stage.name() + ": FAILED in test " + test.name());
          report(test, seed, failure.get(), graded);
          return false;
        }
      }
    }
    out().println(Objects.requireNonNullElse(onlyTest, stage.name()) + ": passed");
    return true;
  }

  private void report(Stage.Test test, long seed, Failure failure, GradedBackend backend)
      throws IOException {
    out().println();
    out().println("Scenario  " + test.description());
    out().println("Violated  " + failure.property());
    out().println("Because   " + failure.explanation());
    out().println();
    if (!failure.trace().isEmpty()) {
      failure.shortTrace().forEach(out()::println);
      out().println();
      backend.describeServers().forEach(out()::println);
      out().println();
      out()
          .println(
              "Trace     "
                  + Files.write(directory.resolve("target/trace.txt"), failure.fullTrace()));
    }
    out()
        .println(
            "Replay    " + commandFor(directory) + " --test " + test.name() + " --seed " + seed);
  }
}
