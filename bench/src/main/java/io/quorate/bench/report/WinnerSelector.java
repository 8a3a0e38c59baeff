// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.bench.report;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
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

  private final JsonNode root;
  private final ArrayNode findings;
  private final String point;

  private WinnerSelector(JsonNode root, ArrayNode findings) {
    this.root = root;
    this.findings = findings;
    this.point = peakPoint(root.get("table"));
  }

  /** Returns the value of the swept parameter that had the highest throughput. */
  static String peakPoint(JsonNode table) {
    return table
        .valueStream()
        .max(
            Comparator.comparing((JsonNode row) -> !RunAggregator.isReference(row))
                .thenComparingDouble(row -> row.at("/figures/perSecond/mean").asDouble()))
        .map(row -> row.get("point").textValue())
        .orElse("");
  }

  static void fill(ArrayNode findings, JsonNode root) {
    WinnerSelector all = new WinnerSelector(root, findings);
    all.addFailures();
    all.addBest(Goal.THROUGHPUT, "perSecond", all.point);
    all.addLatencies();
    all.addBest(Goal.FAILOVER, "gapMillis", all.point);
    all.addBest(Goal.COST, "dollarsPerMillion", all.point);
    all.addBest(Goal.IDLE_COST, "dollarsPerIdleMonth", all.point);
    all.addLowLoadCost();
    all.addSingleMachine();
  }

  private void addFailures() {
    for (JsonNode row : root.get("table")) {
      if (!row.at("/history/good").booleanValue()) {
        String name = row.get("contender").textValue();
        add(
            Goal.CORRECTNESS,
            List.of(name),
            "%s%s failed the history check: %s. Its results are invalid."
                .formatted(
                    name,
                    ReportNumberFormatter.atPoint(root, row.get("point").textValue()),
                    describeViolations(row.get("history"))));
      }
    }
  }

  /** Describes the violations in a history. */
  static String describeViolations(JsonNode history) {
    List<String> violations = new ArrayList<>();
    if (!history.get("linearizable").booleanValue()) {
      violations.add("responses that are not linearizable");
    }
    if (history.get("lost").longValue() > 0) {
      violations.add(
          ReportNumberFormatter.formatNumber(history.get("lost").longValue())
              + " acknowledged writes lost");
    }
    if (history.get("duplicates").longValue() > 0) {
      violations.add(
          ReportNumberFormatter.formatNumber(history.get("duplicates").longValue())
              + " writes applied twice");
    }
    if (!history.get("statesAgree").booleanValue()) {
      violations.add("replicas with different states");
    }
    if (violations.isEmpty()) {
      history.get("problems").forEach(problem -> violations.add(problem.textValue()));
    }
    return ReportNumberFormatter.joinWithAnd(violations);
  }

  private void addLatencies() {
    if (root.at("/options/clients").asInt() == 1) {
      addBest(Goal.SINGLE_CLIENT, "p50Millis", point);
      return;
    }
    if (root.at("/sweep/option").asText().equals("clients")) {
      addBest(Goal.SINGLE_CLIENT, "p50Millis", "1");
    }
    addBest(Goal.P50, "p50Millis", point);
    addBest(Goal.P99, "p99Millis", point);
  }

  private void addBest(Goal goal, String key, String at) {
    Metric metric = Metric.steady(root, key);
    MetricRanking ranking = new MetricRanking(root, RunAggregator.rowsAt(root, at), metric);
    if (ranking.rows().size() < 2) {
      return;
    }
    List<String> leaders = RunAggregator.names(ranking.topRanked());
    String values =
        ranking.rows().stream()
            .map(row ->
                row.get("contender").textValue() + " " + ComparisonTable.formatCell(row, metric))
            .collect(Collectors.joining("; "));
    ObjectNode finding =
        add(
            goal,
            leaders,
            metric.title() + ReportNumberFormatter.atPoint(root, at) + ": " + values + ".");
    finding.put("tie", leaders.size() > 1);
    List<String> warnings = new ArrayList<>();
    if (leaders.size() > 1 && !metric.isExact()) {
      warnings.add(
          "These runs show no clear difference between "
              + ReportNumberFormatter.joinWithAnd(leaders)
              + ".");
    }
    FailureTolerance.caveat(root, RunAggregator.rowsAt(root, at)).ifPresent(warnings::add);
    JsonNode best = ranking.rows().getFirst().get("figures");
    JsonNode gap = best.at("/gapMillis/mean");
    if (metric.isLatency()
        && metric.key().equals(key)
        && root.at("/options/ratePerSecond").intValue() == 0
        && gap.asDouble() > HIDDEN_GAP_RATIO * best.get(key).get("mean").asDouble()) {
      warnings.add(
          "This percentile does not reflect the outage of "
              + ReportNumberFormatter.withUnit(gap, "ms")
              + ", because an outage delays only one call per caller.");
    }
    if (!warnings.isEmpty()) {
      finding.put("caution", String.join(" ", warnings));
    }
  }

  /**
   * Adds a finding that names the cheapest contenders at low load, assuming the smallest possible
   * group.
   */
  private void addLowLoadCost() {
    Set<String> contenders = new LinkedHashSet<>();
    Map<JsonNode, String> byBreakEven = new LinkedHashMap<>();
    for (JsonNode crossover : root.at("/costs/crossovers")) {
      if (crossover.get("machines").intValue() == 1) {
        contenders.add(crossover.get("cheaperWhenIdle").textValue());
        byBreakEven.putIfAbsent(crossover.get("atPerSecond"), crossover.get("text").textValue());
      }
    }
    List<JsonNode> rows = RunAggregator.rowsAt(root, point);
    if (!contenders.isEmpty()
        && rows.stream().noneMatch(row -> FailureTolerance.isWeaker(root, row))) {
      add(Goal.LOW_LOAD_COST, List.copyOf(contenders), String.join(" ", byBreakEven.values()))
          .put(
              "caution",
              "Estimated from list prices within one region; see the Costs section."
                  + FailureTolerance.caveat(root, rows).map(" "::concat).orElse(""));
    }
  }

  private void addSingleMachine() {
    List<String> names =
        RunAggregator.names(
            RunAggregator.rowsAt(root, point).stream()
                .filter(row ->
                    row.get("figures").has("requestsPerThousand")
                        && row.at("/history/good").booleanValue())
                .toList());
    if (!names.isEmpty()) {
      add(
          Goal.SINGLE_MACHINE,
          names,
          "The log is in the object store, so one replica is enough, and the data survives the loss"
              + " of all replicas. The other protocols need a majority.");
    }
  }

  private ObjectNode add(Goal goal, List<String> contenders, String text) {
    ObjectNode finding = findings.addObject().put("need", goal.id).put("title", goal.title);
    contenders.forEach(finding.putArray("contenders")::add);
    return finding.put("tie", false).put("text", text);
  }
}
