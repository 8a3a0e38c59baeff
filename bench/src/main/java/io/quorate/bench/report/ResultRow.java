// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.bench.report;

import static io.quorate.bench.StoredValues.round;

import io.quorate.bench.StoredValues.OmitEmpty;
import io.quorate.bench.StoredValues.OmitNull;
import io.quorate.bench.compare.ContenderRegistry;
import io.quorate.bench.compare.HistoryValidationResult;
import io.quorate.bench.compare.RunResult;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.apache.commons.math3.stat.StatUtils;
import org.jspecify.annotations.Nullable;

/** The summary of all rounds of one contender at one sweep point, in {@link Results}. */
record ResultRow(
    String point,
    String contender,
    List<Integer> runs,
    int shown,
    String durability,
    Map<String, Statistics> figures,
    @OmitEmpty List<String> remarks,
    HistoryValidationResult history,
    @OmitEmpty Map<String, String> everySetting,
    @OmitNull @Nullable Ratio ratio) {

  record Statistics(
      double median, double min, double max, double mean, @OmitNull @Nullable Double error) {
    static Statistics of(double... samples) {
      MeanEstimate estimate = MeanEstimate.of(samples);
      return new Statistics(
          round(StatUtils.percentile(samples, 50)),
          StatUtils.min(samples),
          StatUtils.max(samples),
          round(estimate.mean()),
          estimate.storedError());
    }
  }

  record Ratio(double mean, @OmitNull @Nullable Double error) {}

  /** Returns one row for each sweep point and contender, in order of first appearance. */
  static List<ResultRow> aggregate(List<ResultRun> all, List<RunResult> measured) {
    Map<List<String>, List<Integer>> groups = new LinkedHashMap<>();
    for (int i = 0; i < all.size(); i++) {
      groups
          .computeIfAbsent(
              List.of(all.get(i).point(), all.get(i).contender()), key -> new ArrayList<>())
          .add(i);
    }
    Map<String, List<ResultRun>> firstContender = new LinkedHashMap<>();
    List<ResultRow> table = new ArrayList<>();
    for (List<Integer> indexes : groups.values()) {
      List<ResultRun> rounds = indexes.stream().map(all::get).toList();
      ResultRun first = rounds.getFirst();
      List<Integer> byThroughput = new ArrayList<>(indexes);
      byThroughput.sort(Comparator.comparingDouble(i -> all.get(i).figure(Metric.PER_SECOND)));
      table.add(
          new ResultRow(
              first.point(),
              first.contender(),
              indexes,
              byThroughput.get((indexes.size() - 1) / 2),
              first.durability(),
              statisticsOf(rounds),
              RunWarnings.of(rounds),
              HistoryValidationResult.combine(rounds.stream().map(ResultRun::history).toList()),
              measured.get(indexes.getFirst()).description().effectiveSettings(),
              throughputRatio(
                  firstContender.computeIfAbsent(first.point(), key -> rounds), rounds)));
    }
    return table;
  }

  private static Map<String, Statistics> statisticsOf(List<ResultRun> rounds) {
    Map<String, Statistics> figures = new LinkedHashMap<>();
    for (Metric metric : Metric.values()) {
      double[] samples = ResultRun.samples(rounds, metric);
      if (samples.length > 0) {
        figures.put(metric.key, Statistics.of(samples));
      }
    }
    return figures;
  }

  /** Divides the throughputs within each round. Returns null if one of them is zero. */
  private static @Nullable Ratio throughputRatio(List<ResultRun> base, List<ResultRun> rounds) {
    boolean withFault = rounds.getFirst().figures().containsKey(Metric.PER_SECOND_BEFORE_FAULT.key);
    Metric metric = withFault ? Metric.PER_SECOND_BEFORE_FAULT : Metric.PER_SECOND;
    double[] first = ResultRun.samples(base, metric);
    double[] own = ResultRun.samples(rounds, metric);
    if (StatUtils.min(first) > 0 && StatUtils.min(own) > 0) {
      RelativeDifference paired = RelativeDifference.paired(first, own, 0.05);
      double ratio = Math.exp(paired.logRatio());
      return new Ratio(
          round(ratio), new MeanEstimate(ratio, ratio * paired.margin()).storedError());
    }
    return null;
  }

  static List<String> names(List<ResultRow> rows) {
    return rows.stream().map(ResultRow::contender).toList();
  }

  boolean has(Metric metric) {
    return figures.containsKey(metric.key);
  }

  /** Returns the statistics of a metric that this row {@link #has}. */
  Statistics figure(Metric metric) {
    return Objects.requireNonNull(figures.get(metric.key), metric.key);
  }

  /** Returns the mean of a metric, or 0 if it does not apply. */
  double mean(Metric metric) {
    return has(metric) ? figure(metric).mean() : 0;
  }

  /** Returns this row's values of a metric, in the order of the rounds. */
  double[] samples(Results results, Metric metric) {
    return ResultRun.samples(runs.stream().map(results.runs()::get).toList(), metric);
  }

  /** Formats a metric that this row {@link #has}. All tables and findings use this text. */
  MeanEstimate.Text format(Results results, Metric metric) {
    return metric.estimate(figure(metric)).format(metric.unit, samples(results, metric));
  }

  /** Formats the throughput relative to that of the first contender. */
  MeanEstimate.Text formatRatio(Results results) {
    if (ratio == null) {
      return new MeanEstimate.Text("-", "");
    }
    Metric metric = Metric.PER_SECOND.steady(results);
    double[] first = results.rowsAt(point).getFirst().samples(results, metric);
    double[] own = samples(results, metric);
    double[] ratios = new double[Math.min(first.length, own.length)];
    Arrays.setAll(ratios, i -> own[i] / first[i]);
    return MeanEstimate.stored(ratio.mean(), ratio.error()).format("", ratios);
  }

  ResultRow without(Metric metric) {
    Map<String, Statistics> rest = new LinkedHashMap<>(figures);
    rest.remove(metric.key);
    return new ResultRow(
        point, contender, runs, shown, durability, rest, remarks, history, everySetting, ratio);
  }

  /** Returns true for the echo, which is neither checked, priced nor ranked. */
  boolean isReference() {
    return contender.equals(ContenderRegistry.ECHO);
  }

  /** Returns true if this row has a warning that starts with a constant of {@link RunWarnings}. */
  boolean hasWarning(String prefix) {
    return remarks.stream().anyMatch(remark -> remark.startsWith(prefix));
  }

  boolean usesBucket() {
    return has(Metric.REQUESTS);
  }
}
