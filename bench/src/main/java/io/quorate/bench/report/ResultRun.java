// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.bench.report;

import static io.quorate.bench.StoredValues.millisAt;
import static io.quorate.bench.StoredValues.round;

import io.quorate.bench.StoredValues.OmitEmpty;
import io.quorate.bench.StoredValues.OmitNull;
import io.quorate.bench.compare.BurstResult;
import io.quorate.bench.compare.CallStatistics;
import io.quorate.bench.compare.ContenderRegistry;
import io.quorate.bench.compare.HistoryValidationResult;
import io.quorate.bench.compare.RunResult;
import io.quorate.bench.compare.ThroughputTimeline;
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
    @OmitEmpty List<BurstResult> bursts,
    Map<String, Double> figures,
    List<List<Double>> latencyCurve,
    ThroughputTimeline timeline,
    @OmitNull @Nullable Double growthPercent,
    Map<String, Long> counts,
    HistoryValidationResult history) {

  /** The fewest scheduled calls that show whether a run reached its target rate. */
  private static final int RATE_CALLS_MIN = 40;

  private static final double[] PERCENTILES = {
    0, 10, 20, 30, 40, 50, 60, 70, 80, 90, 95, 98, 99, 99.5, 99.8, 99.9, 99.95, 99.98, 99.99,
    99.995, 99.998, 99.999, 99.9999
  };

  static ResultRun of(RunResult run, boolean diskInMemory) {
    CallStatistics calls = run.calls();
    String durability = run.description().durability();
    // Errors are expected when a fault is injected into a run of the built-in state machine.
    boolean errorsExpected =
        !run.fault().equals(RunResult.NO_FAULT) && run.options().customMachine() == null;
    OptionalDouble growth = WarmUpTrendDetector.growthPercent(calls.timeline());
    return new ResultRun(
        run.options().point(),
        run.contender(),
        diskInMemory && durability.startsWith("fsync") ? "none (in memory)" : durability,
        run.description().settings(),
        run.fault(),
        round(calls.measuredNanos() / 1e9),
        calls.answered(),
        calls.total(),
        percentOfPutLimit(run),
        !run.warmedUp(),
        percentOfRate(run),
        errorsExpected ? "" : calls.firstError(),
        run.bursts(),
        metricsOf(run),
        curveOf(calls.latencies()),
        calls.timeline(),
        growth.isPresent() ? round(growth.getAsDouble()) : null,
        run.counts(),
        run.verdict());
  }

  /** Returns the values of a metric in the given runs, skipping the runs that lack it. */
  static double[] samples(List<ResultRun> runs, Metric metric) {
    return runs.stream()
        .filter(run -> run.figures.containsKey(metric.key))
        .mapToDouble(run -> run.figure(metric))
        .toArray();
  }

  /** Returns the value of a metric, or 0 if it does not apply. */
  double figure(Metric metric) {
    return figures.getOrDefault(metric.key, 0.0);
  }

  /** Returns true for the echo, which is neither checked, priced nor ranked. */
  boolean isReference() {
    return contender.equals(ContenderRegistry.ECHO);
  }

  private static Map<String, Double> metricsOf(RunResult run) {
    boolean priced = !run.contender().equals(ContenderRegistry.ECHO);
    Map<String, Double> figures = new LinkedHashMap<>();
    for (Metric metric : Metric.values()) {
      double value = metric.value.applyAsDouble(run);
      if (Double.isFinite(value) && (priced || !metric.unit.equals("$"))) {
        figures.put(metric.key, round(value));
      }
    }
    return figures;
  }

  private static double percentOfPutLimit(RunResult run) {
    int limit =
        Integer.parseInt(
            run.description().effectiveSettings().getOrDefault(CostModel.PUT_LIMIT_KEY, "0"));
    return limit > 0 && run.usesObjectStore() && !CostModel.isCustomStoreBackend(run)
        ? round(100 * run.batchesPerSecond() / limit)
        : 0;
  }

  private static @Nullable Double percentOfRate(RunResult run) {
    double rate = run.options().ratePerSecond();
    return rate * (run.calls().measuredNanos() / 1e9) >= RATE_CALLS_MIN
        ? round(100 * run.steadyPerSecond() / rate)
        : null;
  }

  /** Returns the percentiles for which there are enough samples, and the maximum. */
  private static List<List<Double>> curveOf(Histogram latencies) {
    List<List<Double>> curve = new ArrayList<>();
    long calls = latencies.getTotalCount();
    for (double percentile : PERCENTILES) {
      if (calls * (100 - percentile) / 100 >= 1) {
        curve.add(List.of(percentile, millisAt(latencies, percentile)));
      }
    }
    if (calls > 0) {
      curve.add(List.of(100.0, round(latencies.getMaxValue() / 1e6)));
    }
    return curve;
  }
}
