// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.cli.exercise;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.quorate.cli.support.Json;
import io.quorate.cli.support.LongRange;
import io.quorate.core.port.Backend;
import java.io.PrintStream;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Runs the tests of the exercise on a submission. */
final class Grader {
  private static final Duration HANDLER_TIME_MAX = Duration.ofSeconds(10);

  /** Java cannot stop a looping thread, so each one slows down all later tests. */
  private static final int ENDLESS_LOOPS_MAX = 3;

  record FailedRun(long seed, Failure failure, GradedBackend backend) {}

  private Grader() {}

  /** Returns the first seed with which a test fails, or null if it passes with all. */
  static @Nullable FailedRun run(
      Stage stage, Stage.Test test, Submission submission, LongRange seeds)
      throws InterruptedException {
    Backend backend = submission.backend(stage.electionsOnly());
    for (long i = 0; i < seeds.count(); i++) {
      long seed = seeds.first() + i;
      GradedBackend graded = new GradedBackend(backend);
      Optional<Failure> failure = Watchdog.run(test.runner(), graded, seed, HANDLER_TIME_MAX);
      if (failure.isPresent()) {
        return new FailedRun(seed, failure.get(), graded);
      }
    }
    return null;
  }

  /**
   * Returns the result of every test, for a script that assigns marks.
   *
   * @param submission null if it does not compile
   */
  static ObjectNode runAll(List<Stage> stages, @Nullable Submission submission, LongRange seeds)
      throws InterruptedException {
    ObjectNode report =
        Json.object().put("compiled", submission != null).put("passed", submission != null);
    ArrayNode tests = report.putArray("tests");
    // A student's debugging output must not become part of the JSON.
    PrintStream stdout = System.out;
    System.setOut(System.err);
    int endlessLoops = 0;
    for (Stage stage : stages) {
      for (Stage.Test test : stage.tests()) {
        ObjectNode row = tests.addObject().put("stage", stage.name()).put("test", test.name());
        if (submission == null || endlessLoops == ENDLESS_LOOPS_MAX) {
          row.put("result", "skipped");
          continue;
        }
        FailedRun failed = run(stage, test, submission, seeds);
        row.put("result", failed == null ? "passed" : "failed");
        if (failed != null) {
          report.put("passed", false);
          row.put("seed", failed.seed)
              .put("violated", failed.failure.property().toString())
              .put("because", failed.failure.explanation());
          endlessLoops += failed.failure.property() == Property.TERMINATION ? 1 : 0;
        }
      }
    }
    if (endlessLoops == 0) {
      System.setOut(stdout);
    }
    return report;
  }
}
