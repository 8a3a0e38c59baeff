// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.bench.report;

import java.util.Comparator;
import java.util.List;

/** Orders contenders by one metric, and determines which of them are tied. */
final class MetricRanking {
  /**
   * The maximum factor by which a contender that was still warming up is assumed to improve. It is
   * ranked below another contender only if their results differ by more than this factor.
   */
  private static final int WARM_UP_GAIN_MAX = 10;

  /**
   * The probability of a false winner in one metric. The recommendation uses three, which makes 5%.
   */
  private static final double FALSE_WINNER_RATE = 0.05 / 3;

  /**
   * The smallest ratio between the mean of a winner and that of a loser. All rounds share one JVM,
   * whose compiled code can favor a contender by several percent.
   */
  private static final double WINNING_RATIO_MIN = 1.1;

  private final Results results;
  private final Metric metric;
  private final List<ResultRow> rows;

  MetricRanking(Results results, List<ResultRow> candidates, Metric metric) {
    this.results = results;
    this.metric = metric;
    Comparator<ResultRow> ascending = Comparator.comparingDouble(row -> row.mean(metric));
    rows =
        candidates.stream()
            .filter(this::isEligible)
            .sorted(metric.better == Metric.Direction.MORE ? ascending.reversed() : ascending)
            .toList();
  }

  /**
   * Returns true if a row can be ranked by this metric. A row that failed the history check is
   * never ranked. A row that missed its target rate is not ranked by latency, which would only
   * reflect queueing. A row with a round in which no call completed is ranked only by throughput,
   * because that round reports zeros. A row that ran on its burst allowance is ranked only by
   * calculated metrics.
   */
  private boolean isEligible(ResultRow row) {
    return metric.better != Metric.Direction.NEITHER
        && !row.isReference()
        && !FailureTolerance.isWeaker(results, row)
        && row.has(metric)
        && row.history().passed()
        && (metric.isExact() || !row.hasWarning(RunWarnings.BURST))
        && !(metric.isLatency() && row.hasWarning(RunWarnings.RATE_MISSED))
        && !(metric.better == Metric.Direction.LESS && row.hasWarning(RunWarnings.EMPTY_ROUND));
  }

  /** Returns the eligible rows, best first. */
  List<ResultRow> rows() {
    return rows;
  }

  /**
   * Returns the best rows, best first. Neighbors with similar means form a tier, and win or lose
   * together. The first tier with a row that is significantly worse than one of an earlier tier
   * loses, and so do all later tiers. Thus noisy rounds cannot lift a row above a better one.
   */
  List<ResultRow> topRanked() {
    List<ResultRow> earlierTiers = List.of();
    for (int i = 1; i < rows.size(); i++) {
      ResultRow row = rows.get(i);
      if (!isSimilar(rows.get(i - 1).mean(metric), row.mean(metric))) {
        earlierTiers = rows.subList(0, i);
      }
      if (earlierTiers.stream().anyMatch(better -> beats(better, row))) {
        return earlierTiers;
      }
    }
    return rows;
  }

  private boolean isSimilar(double a, double b) {
    return a == b || (!metric.isExact() && Math.max(a, b) < WINNING_RATIO_MIN * Math.min(a, b));
  }

  /** Returns the best rows, or an empty list if all rows are tied. */
  List<ResultRow> winners() {
    List<ResultRow> leaders = topRanked();
    return leaders.size() == rows.size() ? List.of() : leaders;
  }

  private boolean beats(ResultRow betterRow, ResultRow worseRow) {
    if (metric.isExact()) {
      return true;
    }
    double better = betterRow.mean(metric);
    double worse = worseRow.mean(metric);
    boolean mayCatchUp =
        worseRow.hasWarning(RunWarnings.COLD)
            && Math.max(better, worse) <= WARM_UP_GAIN_MAX * Math.min(better, worse);
    RelativeDifference difference = test(worseRow, betterRow);
    return !mayCatchUp
        && difference.isSignificant()
        && (difference.logRatio() > 0) == (metric.better == Metric.Direction.MORE);
  }

  /** Tests one pair, with the Bonferroni correction for the number of pairs. */
  private RelativeDifference test(ResultRow first, ResultRow second) {
    int pairs = rows.size() * (rows.size() - 1) / 2;
    return RelativeDifference.paired(
        first.samples(results, metric), second.samples(results, metric), FALSE_WINNER_RATE / pairs);
  }
}
