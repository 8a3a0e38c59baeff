// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.bench.report;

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
  static List<String> generate(Results results) {
    String point = WinnerSelector.peakPoint(results.table());
    List<ResultRow> rows =
        results.rowsAt(point).stream().filter(row -> row.history().passed()).toList();
    if (rows.size() < 2) {
      return new ArrayList<>();
    }
    String at = results.atPoint(point);
    List<String> sentences = new ArrayList<>();
    if (rows.getFirst().runs().size() == 1) {
      sentences.add("A single round is not enough to determine a winner. Pass '--repeat 6'.");
    } else {
      addWinners(sentences, results, rows, at);
    }
    List<ResultRow> buckets = rows.stream().filter(ResultRow::usesBucket).toList();
    List<ResultRow> quorums =
        rows.stream().filter(row -> !buckets.contains(row) && !row.isReference()).toList();
    if (!quorums.isEmpty()
        && buckets.stream().anyMatch(row -> FailureTolerance.isWeaker(results, row))) {
      sentences.addFirst(
          "To survive the loss of a %s, choose %s."
              .formatted(
                  FailureTolerance.failureDomain(results),
                  ReportNumberFormatter.joinWithOr(ResultRow.names(quorums))));
    }
    results
        .faults()
        .flatMap(each -> each.recommend(ResultRow.names(quorums)))
        .ifPresent(sentences::add);
    if (!buckets.isEmpty()) {
      sentences.add(
          "To run on a single machine or without persistent disks, choose "
              + ReportNumberFormatter.joinWithOr(ResultRow.names(buckets))
              + "."
              + FailureTolerance.caveat(results, rows).map(" "::concat).orElse(""));
    }
    return sentences;
  }

  /** Adds one sentence for all goals that have the same winners. */
  private static void addWinners(
      List<String> sentences, Results results, List<ResultRow> rows, String at) {
    Map<List<String>, List<String>> goalsByWinners = new LinkedHashMap<>();
    for (var goal :
        List.of(
            Map.entry("throughput", Metric.PER_SECOND),
            Map.entry("low latency", Metric.P50),
            Map.entry("fast failover after " + results.options().fault(), Metric.GAP))) {
      var ranking = new MetricRanking(results, rows, goal.getValue().steady(results));
      if (ranking.rows().size() > 1) {
        List<String> winners =
            ResultRow.names(rows.stream().filter(ranking.winners()::contains).toList());
        goalsByWinners.computeIfAbsent(winners, _ -> new ArrayList<>()).add(goal.getKey());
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
