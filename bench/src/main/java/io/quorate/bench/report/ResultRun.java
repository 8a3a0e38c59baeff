// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.bench.report;

import static io.quorate.bench.report.Metric.round;

import io.quorate.bench.compare.CallStatistics;
import io.quorate.bench.compare.ContenderRegistry;
import io.quorate.bench.compare.HistoryValidationResult;
import io.quorate.bench.compare.ParameterSweepResult;
import io.quorate.bench.compare.RunResult;
import io.quorate.bench.compare.ThroughputTimeline;
import io.quorate.bench.report.ResultsJson.OmitEmpty;
import io.quorate.bench.report.ResultsJson.OmitNull;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalDouble;
import org.HdrHistogram.Histogram;
import org.jspecify.annotations.Nullable;

/** One round of one contender in {@link Results}. */
record ResultRun(
    String point,
    String contender,
    String durability,
    String settings,
    String fault,
    double measuredSeconds,
    long answered,
    long calls,
    @OmitEmpty double putLimitPercent,
    @OmitEmpty boolean warmUpTimedOut,
    @OmitNull @Nullable Double ratePercent,
    @OmitEmpty String firstError,
    @OmitEmpty List<OverloadSection.Burst> bursts,
    Map<String, Double> figures,
    List<List<Double>> latencyCurve,
    Timeline timeline,
    @OmitNull @Nullable Double growthPercent,
    Map<String, Long> counts,
    HistoryValidationResult history) {

  /** The fewest scheduled calls that show whether a run reached its target rate. */
  private static final int RATE_CALLS_MIN = 40;

  private static final double[] PERCENTILES = {
    0, 10, 20, 30, 40, 50, 60, 70, 80, 90, 95, 98, 99, 99.5, 99.8, 99.9, 99.95, 99.98, 99.99,
    99.995, 99.998, 99.999, 99.9999
  };

  record Timeline(
      double intervalMillis, @OmitNull @Nullable Double faultMillis, List<Long> answers) {
    static Timeline of(ThroughputTimeline timeline) {
      return new Timeline(
          round(timeline.intervalNanos() / 1e6),
          timeline.faultNanos() < 0 ? null : round(timeline.faultNanos() / 1e6),
          timeline.answers());
    }
  }

  static ResultRun of(ParameterSweepResult run, boolean diskInMemory) {
    RunResult measured = run.measured();
    CallStatistics calls = measured.calls();
    String durability = measured.description().durability();
    // Errors are expected when a fault is injected into a run of the built-in state machine.
    boolean errorsExpected =
        !measured.fault().equals(RunResult.NO_FAULT) && run.options().customMachine() == null;
    OptionalDouble growth = WarmUpTrendDetector.growthPercent(calls.timeline());
    return new ResultRun(
        run.point(),
        measured.contender(),
        diskInMemory && durability.startsWith("fsync") ? "none (in memory)" : durability,
        measured.description().settings(),
        measured.fault(),
        round(calls.measuredNanos() / 1e9),
        calls.answered(),
        calls.total(),
        percentOfPutLimit(run),
        !measured.warmedUp(),
        percentOfRate(run),
        errorsExpected ? "" : calls.firstError(),
        measured.bursts().stream()
            .map(burst -> OverloadSection.Burst.of(burst, calls.perSecond()))
            .toList(),
        metricsOf(run),
        curveOf(calls.latencies()),
        Timeline.of(calls.timeline()),
        growth.isPresent() ? round(growth.getAsDouble()) : null,
        measured.counts(),
        measured.verdict());
  }

  /** Returns the values of a metric in the given runs, skipping the runs that lack it. */
  static double[] samples(List<ResultRun> runs, String key) {
    return runs.stream()
        .filter(run -> run.figures.containsKey(key))
        .mapToDouble(run -> run.figure(key))
        .toArray();
  }

  /** Returns the value of a metric, or 0 if it does not apply. */
  double figure(String key) {
    return figures.getOrDefault(key, 0.0);
  }

  /** Returns true for the echo, which is neither checked, priced nor ranked. */
  boolean isReference() {
    return contender.equals(ContenderRegistry.ECHO);
  }

  private static Map<String, Double> metricsOf(ParameterSweepResult run) {
    boolean priced = !run.measured().contender().equals(ContenderRegistry.ECHO);
    Map<String, Double> figures = new LinkedHashMap<>();
    for (Metric metric : Metric.ALL) {
      double value = metric.value().applyAsDouble(run);
      if (Double.isFinite(value) && (priced || !metric.unit().equals("$"))) {
        figures.put(metric.key(), round(value));
      }
    }
    return figures;
  }

  private static double percentOfPutLimit(ParameterSweepResult run) {
    RunResult measured = run.measured();
    int limit =
        Integer.parseInt(
            measured.description().effectiveSettings().getOrDefault(CostModel.PUT_LIMIT_KEY, "0"));
    return limit > 0 && measured.usesObjectStore() && !CostModel.isCustomStoreBackend(run)
        ? round(100 * measured.batchesPerSecond() / limit)
        : 0;
  }

  private static @Nullable Double percentOfRate(ParameterSweepResult run) {
    double rate = run.options().ratePerSecond();
    return rate * (run.measured().calls().measuredNanos() / 1e9) >= RATE_CALLS_MIN
        ? round(100 * run.measured().steadyPerSecond() / rate)
        : null;
  }

  /** Returns the percentiles for which there are enough samples, and the maximum. */
  private static List<List<Double>> curveOf(Histogram latencies) {
    List<List<Double>> curve = new ArrayList<>();
    long calls = latencies.getTotalCount();
    for (double percentile : PERCENTILES) {
      if (calls * (100 - percentile) / 100 >= 1) {
        curve.add(List.of(percentile, round(latencies.getValueAtPercentile(percentile) / 1e6)));
      }
    }
    if (calls > 0) {
      curve.add(List.of(100.0, round(latencies.getMaxValue() / 1e6)));
    }
    return curve;
  }
}
