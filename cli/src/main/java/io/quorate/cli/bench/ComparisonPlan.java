// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.cli.bench;

import io.quorate.bench.FileErrors;
import io.quorate.bench.compare.CompareOptions;
import io.quorate.bench.compare.ContenderRegistry;
import io.quorate.bench.compare.DiskProfile;
import io.quorate.bench.compare.ParameterSweep;
import io.quorate.bench.compare.RunResult;
import io.quorate.bench.faults.FaultMatrix;
import io.quorate.bench.faults.FaultMatrixProcess;
import io.quorate.bench.report.ComparisonReport;
import io.quorate.bench.report.Results;
import io.quorate.bench.report.SavedResults;
import io.quorate.cli.support.CommandException;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;

/**
 * A comparison whose inputs have been checked.
 *
 * @param disk the disk of the replicas, or null for a group that is already running
 * @param matrixBackends the backends of the fault matrix, or null to omit it
 */
record ComparisonPlan(
    ParameterSweep sweep,
    @Nullable SavedResults baseline,
    @Nullable DiskProfile disk,
    @Nullable List<String> matrixBackends) {
  record Outcome(ComparisonReport report, List<RunResult> runs) {}

  /** Finds the mistakes that would otherwise end a comparison after it has started. */
  static ComparisonPlan prepare(
      ParameterSweep sweep,
      @Nullable SavedResults baseline,
      @Nullable List<String> matrixBackends) {
    if (baseline != null) {
      ComparisonReport.check(sweep, baseline);
    }
    sweep.points().forEach(ContenderRegistry::check);
    CompareOptions options = sweep.points().getFirst();
    DiskProfile disk =
        options.runningGroup() == null ? DiskProfile.measure(options.dataDirectory()) : null;
    createReportDirectory(options.report());
    return new ComparisonPlan(sweep, baseline, disk, matrixBackends);
  }

  /** Runs all rounds, and prints the progress. The report quotes the command's arguments. */
  Outcome run(List<String> arguments, PrintWriter err, boolean verbose)
      throws IOException, InterruptedException {
    List<RunResult> runs;
    FaultMatrixProcess matrix =
        matrixBackends == null ? null : new FaultMatrixProcess(matrixBackends);
    IntConsumer beforeRound = matrix == null ? _ -> {} : matrix::beforeRound;
    try (matrix;
        var progress = new CompareProgressBar(err, verbose, sweep, beforeRound)) {
      runs = sweep.run(progress);
    }
    FaultMatrix faults = matrix == null ? null : matrix.await();
    Results results = Results.of(sweep, runs, disk, arguments, faults, Instant.now());
    return new Outcome(ComparisonReport.of(results, baseline), runs);
  }

  /**
   * Creates the report directory before the benchmarks run, so that an unwritable path is detected
   * before any results can be lost.
   */
  static void createReportDirectory(Path directory) {
    try {
      Files.createDirectories(directory);
    } catch (IOException e) {
      throw CommandException.usageError(
          "cannot create directory %s: %s. Pass a writable directory to --report"
              .formatted(directory, FileErrors.reason(e)));
    }
  }
}
