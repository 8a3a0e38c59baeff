// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.bench.report;

import io.quorate.bench.StoredValues.OmitEmpty;
import io.quorate.bench.compare.HistoryValidationResult;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Determines the best contenders for each goal, such as highest throughput or lowest cost. A
 * contender that failed the history check never wins.
 */
final class WinnerSelector {
  /**
   * If the failover time exceeds a latency percentile by more than this factor, the report warns
   * that the percentile does not reflect the outage.
   */
  private static final int HIDDEN_GAP_RATIO = 20;

  /**
   * A criterion by which contenders are ranked. {@code id} is its identifier in {@code
   * results.json} and must not change.
   */
  enum Goal {
    CORRECTNESS("Wrong history", "Failed history check"),
    THROUGHPUT("Most commands a second", "Highest throughput"),
    SINGLE_CLIENT("Lowest latency for a lone caller", "Lowest latency with one caller"),
    P50("Lowest latency under this load, for most calls", "Lowest p50 latency"),
    P99("Lowest latency under this load, for all but one call in a hundred", "Lowest p99 latency"),
    FAILOVER("Shortest gap after the fault", "Fastest failover"),
    COST("Cheapest at this load", "Lowest cost per million commands, at the measured throughput"),
    IDLE_COST("Cheapest when idle", "Lowest monthly cost when idle"),
    LOW_LOAD_COST("Cheapest at a small load", "Lowest cost at low load"),
    SINGLE_MACHINE("No quorum, or a single machine", "Runs on a single machine");

    final String id;
    final String title;

    Goal(String id, String title) {
      this.id = id;
      this.title = title;
    }
  }

  record Finding(
      String need,
      String title,
      List<String> contenders,
      boolean tie,
      String text,
      @OmitEmpty String caution) {}

  private final Results results;
  private final List<Finding> findings = new ArrayList<>();
  private final String point;

  private WinnerSelector(Results results) {
    this.results = results;

    this.point = peakPoint(results.table());
  }

  /** Returns the value of the swept parameter that had the highest throughput. */
  static String peakPoint(List<ResultRow> table) {
    return table.stream()
        .max(
            Comparator.comparing((ResultRow row) -> !row.isReference())
                .thenComparingDouble(row -> row.mean(Metric.PER_SECOND)))
        .map(ResultRow::point)
        .orElse("");
  }

  static List<Finding> findings(Results results) {
    WinnerSelector all = new WinnerSelector(results);
    all.addFailures();
    all.addBest(Goal.THROUGHPUT, Metric.PER_SECOND, all.point);
    all.addLatencies();
    all.addBest(Goal.FAILOVER, Metric.GAP, all.point);
    all.addBest(Goal.COST, Metric.COST, all.point);
    all.addBest(Goal.IDLE_COST, Metric.IDLE_COST, all.point);
    all.addLowLoadCost();
    all.addSingleMachine();
    return all.findings;
  }

  private void addFailures() {
    for (ResultRow row : results.table()) {
      if (!row.history().passed()) {
        String name = row.contender();
        add(
            Goal.CORRECTNESS,
            List.of(name),
            "%s%s failed the history check: %s. Its results are invalid."
                .formatted(name, results.atPoint(row.point()), describeViolations(row.history())),
            "");
      }
    }
  }

  /** Describes the violations in a history. */
  static String describeViolations(HistoryValidationResult history) {
    List<String> violations = new ArrayList<>();
    if (!history.linearizable()) {
      violations.add("responses that are not linearizable");
    }
    if (history.lost() > 0) {
      violations.add(
          ReportNumberFormatter.formatNumber(history.lost()) + " acknowledged writes lost");
    }
    if (history.duplicates() > 0) {
      violations.add(
          ReportNumberFormatter.formatNumber(history.duplicates()) + " writes applied twice");
    }
    if (!history.statesAgree()) {
      violations.add("replicas with different states");
    }
    if (violations.isEmpty()) {
      violations.addAll(history.problems());
    }
    return ReportNumberFormatter.joinWithAnd(violations);
  }

  private void addLatencies() {
    if (Objects.equals(results.options().clients(), 1)) {
      addBest(Goal.SINGLE_CLIENT, Metric.P50, point);
      return;
    }
    if (results.options().clients() == null) { // The sweep varies it.
      addBest(Goal.SINGLE_CLIENT, Metric.P50, "1");
    }
    addBest(Goal.P50, Metric.P50, point);
    addBest(Goal.P99, Metric.P99, point);
  }

  private void addBest(Goal goal, Metric overall, String at) {
    Metric metric = overall.steady(results);
    MetricRanking ranking = new MetricRanking(results, results.rowsAt(at), metric);
    if (ranking.rows().size() < 2) {
      return;
    }
    List<String> leaders = ResultRow.names(ranking.topRanked());
    String values =
        ranking.rows().stream()
            .map(row -> row.contender() + " " + row.format(results, metric).joined())
            .collect(Collectors.joining("; "));
    List<String> warnings = new ArrayList<>();
    if (leaders.size() > 1 && !metric.isExact()) {
      warnings.add(
          ReportNumberFormatter.joinWithAnd(leaders)
              + " count as tied, because these runs do not establish a winner among them.");
    }
    FailureTolerance.caveat(results, results.rowsAt(at)).ifPresent(warnings::add);
    ResultRow best = ranking.rows().getFirst();
    double gap = best.mean(Metric.GAP);
    if (metric.isLatency()
        && metric == overall
        && results.options().ratePerSecond() == 0
        && gap > HIDDEN_GAP_RATIO * best.mean(metric)) {
      warnings.add(
          "This percentile does not reflect the outage of "
              + ReportNumberFormatter.withUnit(gap, "ms")
              + ", because an outage delays only one call per caller.");
    }
    String text = metric.title + results.atPoint(at) + ": " + values + ".";
    findings.add(
        new Finding(
            goal.id, goal.title, leaders, leaders.size() > 1, text, String.join(" ", warnings)));
  }

  /**
   * Adds a finding that names the cheapest contenders at low load, assuming the smallest possible
   * group.
   */
  private void addLowLoadCost() {
    Set<String> contenders = new LinkedHashSet<>();
    Map<List<Double>, String> byBreakEven = new LinkedHashMap<>();
    for (CostCurves.Crossover crossover : results.costs().crossovers()) {
      ResultRow cheaper = results.row(point, crossover.cheaperWhenIdle());
      if (crossover.machines() == 1 && cheaper != null && cheaper.history().passed()) {
        contenders.add(crossover.cheaperWhenIdle());
        byBreakEven.putIfAbsent(crossover.atPerSecond(), crossover.text());
      }
    }
    List<ResultRow> rows = results.rowsAt(point);
    if (!contenders.isEmpty()
        && rows.stream().noneMatch(row -> FailureTolerance.isWeaker(results, row))) {
      add(
          Goal.LOW_LOAD_COST,
          List.copyOf(contenders),
          String.join(" ", byBreakEven.values()),
          "Estimated from list prices within one region; see the Costs section."
              + FailureTolerance.caveat(results, rows).map(" "::concat).orElse(""));
    }
  }

  private void addSingleMachine() {
    List<String> names =
        ResultRow.names(
            results.rowsAt(point).stream()
                .filter(row -> row.usesBucket() && row.history().passed())
                .toList());
    if (!names.isEmpty()) {
      add(
          Goal.SINGLE_MACHINE,
          names,
          "The log is in the object store, so one replica is enough, and the data survives the loss"
              + " of all replicas. The other protocols need a majority.",
          "");
    }
  }

  private void add(Goal goal, List<String> contenders, String text, String caution) {
    findings.add(new Finding(goal.id, goal.title, contenders, false, text, caution));
  }
}
