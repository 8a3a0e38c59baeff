// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.bench.report;

import io.quorate.bench.compare.RunResult;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.apache.commons.math3.stat.StatUtils;

/** Generates warnings about conditions that make a benchmark result unreliable. */
final class RunWarnings {
  static final String COLD = "still warming up";
  static final String RATE_MISSED = "did not reach --rate";
  static final String BURST = "ran on the burst allowance";
  static final String EMPTY_ROUND = "no call completed in a round";
  private static final int RATE_PERCENT_MIN = 95;
  private static final int PUT_LIMIT_TOLERANCE_PERCENT = 10;

  private RunWarnings() {}

  /** Returns the warnings for the rounds of one contender. */
  static List<String> of(List<ResultRun> runs) {
    List<String> warnings = new ArrayList<>();
    if (runs.getFirst().isReference()) {
      warnings.add(
          "a bare gRPC server without replication or storage; it is neither checked nor ranked");
    }
    addWarmUpWarning(warnings, runs);
    addElectionWarning(warnings, runs);
    addRateWarning(warnings, runs);
    addPutLimitWarning(warnings, runs);
    addErrorWarning(warnings, runs);
    if (StatUtils.percentile(ResultRun.samples(runs, Metric.REJECTED), 50) >= 99) {
      warnings.add(
          "the state machine rejected nearly all calls; pass --setup if they need an initial"
              + " state");
    }
    if (runs.stream().anyMatch(run -> run.answered() == 0)) {
      warnings.add(EMPTY_ROUND + ", so its latency is understated; use a longer --duration");
    }
    return warnings;
  }

  /**
   * Adds a warning if the warm-up was incomplete. The median run is checked, because the first run
   * is always the least warmed up.
   */
  private static void addWarmUpWarning(List<String> warnings, List<ResultRun> runs) {
    if (runs.stream().anyMatch(ResultRun::warmUpTimedOut)) {
      warnings.add(COLD + ": no steady state within the time limit; use a longer --warmup");
      return;
    }
    List<Double> growths =
        runs.stream().map(ResultRun::growthPercent).filter(Objects::nonNull).sorted().toList();
    if (growths.isEmpty()) {
      return;
    }

    double growth = growths.get((growths.size() - 1) / 2);
    if (growth >= WarmUpTrendDetector.PERCENT_MIN) {
      warnings.add(
          COLD
              + ": throughput rose by %s%% during the measurement%s; use a longer --warmup"
                  .formatted(
                      ReportNumberFormatter.formatNumber(Math.round(growth)),
                      withoutFault(runs) ? "" : " before the fault"));
    }
  }

  /** Reports spurious elections: leader changes in runs without a fault. */
  private static void addElectionWarning(List<String> warnings, List<ResultRun> runs) {
    long changes = 0;
    int with = 0;
    for (ResultRun run : runs) {
      long own = Math.round(run.figure(Metric.LEADER_CHANGES));
      changes += own;
      with += own > 0 ? 1 : 0;
    }
    if (changes > 0 && withoutFault(runs)) {
      warnings.add(
          (changes == 1
                  ? "the leader changed once without a fault"
                  : "the leader changed %s times without a fault"
                      .formatted(ReportNumberFormatter.formatNumber(changes)))
              + (runs.size() == 1 ? "" : ", in %s of %s runs".formatted(with, runs.size())));
    }
  }

  private static void addRateWarning(List<String> warnings, List<ResultRun> runs) {
    double percent =
        runs.stream()
            .mapToDouble(run -> Objects.requireNonNullElse(run.ratePercent(), 100.0))
            .average()
            .orElseThrow();
    if (percent < RATE_PERCENT_MIN) {
      warnings.add(
          RATE_MISSED
              + (percent < 1 ? " (less than 1" : " (only " + (int) percent)
              + "%), so its latency is dominated by queueing; lower --rate or raise --clients");
    }
  }

  private static void addPutLimitWarning(List<String> warnings, List<ResultRun> runs) {
    double percent = runs.stream().mapToDouble(ResultRun::putLimitPercent).average().orElse(0);
    if (percent > 100 + PUT_LIMIT_TOLERANCE_PERCENT) {
      warnings.add(
          BURST
              + " of the PUT limit (s3.max-puts-per-second), so sustained load is slower and it"
              + " is not ranked; use a longer --warmup");
    } else if (percent >= 100 - PUT_LIMIT_TOLERANCE_PERCENT) {
      warnings.add(
          "ran at the PUT limit, which caps throughput; pass '--set s3.max-puts-per-second=0' to"
              + " remove it");
    }
  }

  private static void addErrorWarning(List<String> warnings, List<ResultRun> runs) {
    runs.stream()
        .filter(run -> !run.firstError().isEmpty())
        .findFirst()
        .ifPresent(
            run -> warnings.add("some calls failed; the first error was: " + run.firstError()));
  }

  private static boolean withoutFault(List<ResultRun> runs) {
    return runs.stream().allMatch(run -> run.fault().equals(RunResult.NO_FAULT));
  }

  /** Returns all warnings as sentences, each prefixed with its contender and sweep point. */
  static List<String> formatAll(Results results) {
    List<String> sentences = new ArrayList<>();
    for (ResultRow row : results.table()) {
      String point = row.point();
      String label = row.contender() + results.atPoint(point);
      row.remarks().forEach(remark -> sentences.add(label + ": " + remark + "."));
    }
    return sentences;
  }
}
