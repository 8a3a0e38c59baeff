// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.bench.report;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Generates the report's recommendation from the rankings. */
final class RecommendationGenerator {
  private RecommendationGenerator() {}

  /**
   * Returns the recommendation as a list of sentences. The list is empty if fewer than two
   * contenders passed their checks.
   */
  static List<String> generate(JsonNode root) {
    String point = WinnerSelector.peakPoint(root.get("table"));
    List<JsonNode> rows =
        RunAggregator.rowsAt(root, point).stream()
            .filter(row -> row.at("/history/good").booleanValue())
            .toList();
    if (rows.size() < 2) {
      return List.of();
    }
    String at = ReportNumberFormatter.atPoint(root, point);
    List<String> sentences = new ArrayList<>();
    if (rows.getFirst().get("runs").size() == 1) {
      sentences.add("A single round is not enough to determine a winner. Pass '--repeat 6'.");
    } else {
      addWinners(sentences, root, rows, at);
    }
    List<JsonNode> buckets = rows.stream().filter(FailureTolerance::usesBucket).toList();
    List<JsonNode> quorums =
        rows.stream()
            .filter(row -> !buckets.contains(row) && !RunAggregator.isReference(row))
            .toList();
    if (!quorums.isEmpty()
        && buckets.stream().anyMatch(row -> FailureTolerance.isWeaker(root, row))) {
      sentences.addFirst(
          "To survive the loss of a %s, choose %s."
              .formatted(
                  FailureTolerance.failureDomain(root),
                  ReportNumberFormatter.joinWithOr(RunAggregator.names(quorums))));
    }
    if (root.has(FaultMatrixSection.FIELD)) {
      sentences.addAll(
          new FaultMatrixSection(root.get(FaultMatrixSection.FIELD))
              .recommend(RunAggregator.names(quorums)));
    }
    if (!buckets.isEmpty()) {
      sentences.add(
          "To run on a single machine or without persistent disks, choose "
              + ReportNumberFormatter.joinWithOr(RunAggregator.names(buckets))
              + ".");
    }
    FailureTolerance.caveat(root, rows).ifPresent(sentences::add);
    return sentences;
  }

  /** Adds one sentence for all goals that have the same winners. */
  private static void addWinners(
      List<String> sentences, JsonNode root, List<JsonNode> rows, String at) {
    Map<List<String>, List<String>> goalsByWinners = new LinkedHashMap<>();
    for (var goal :
        List.of(
            Map.entry("throughput", "perSecond"),
            Map.entry("low latency", "p50Millis"),
            Map.entry("fast failover after " + root.at("/options/fault").asText(), "gapMillis"))) {
      var ranking = new MetricRanking(root, rows, Metric.steady(root, goal.getValue()));
      if (ranking.rows().size() > 1) {
        List<String> winners =
            RunAggregator.names(rows.stream().filter(ranking.winners()::contains).toList());
        goalsByWinners.computeIfAbsent(winners, unused -> new ArrayList<>()).add(goal.getKey());
      }
    }
    goalsByWinners.forEach((winners, goals) ->
        sentences.add(
            "For "
                + ReportNumberFormatter.joinWithAnd(goals)
                + at
                + (winners.isEmpty()
                    ? ", there is no clear winner."
                    : ", choose " + ReportNumberFormatter.joinWithOr(winners) + ".")));
  }
}
