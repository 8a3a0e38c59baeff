// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.bench.report;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import org.apache.commons.math3.stat.StatUtils;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks the error rates that {@code docs/benchmarking/compare-command.md} states. */
final class RelativeDifferenceTest {
  /** Raft's throughput in the four rounds of a real default comparison. */
  private static final double[] REAL = {20_863, 23_812, 32_701, 28_151};

  private static final double SPREAD =
      Math.sqrt(StatUtils.variance(Arrays.stream(REAL).map(Math::log).toArray()));
  private static final int TRIALS = 4_000;

  private static final Results EMPTY = new SampleRuns().results();

  private final SplittableRandom random = new SplittableRandom(1);

  private double[] rounds(int count, double factor) {
    return IntStream.range(0, count)
        .mapToDouble(round -> 26_000 * factor * Math.exp(SPREAD * random.nextGaussian()))
        .toArray();
  }

  private boolean hasWinner(int contenders, int rounds) {
    List<ResultRun> runs = new ArrayList<>();
    List<ResultRow> rows = new ArrayList<>();
    for (int i = 0; i < contenders; i++) {
      double[] samples = rounds(rounds, 1);
      List<Integer> indexes = IntStream.range(runs.size(), runs.size() + rounds).boxed().toList();
      Arrays.stream(samples).forEach(sample -> runs.add(run(sample)));
      var figures =
          Map.of("perSecond", new ResultRow.Statistics(0, 0, 0, StatUtils.mean(samples), null));
      rows.add(
          new ResultRow(
              "", "c" + i, indexes, 0, "", figures, List.of(), SampleRuns.GOOD, Map.of(), null));
    }
    return !new MetricRanking(results(runs, rows), rows, Metric.PER_SECOND).winners().isEmpty();
  }

  // Results.of would be too slow for thousands of trials.
  private static Results results(List<ResultRun> runs, List<ResultRow> rows) {
    return new Results(
        0,
        "",
        true,
        List.of(),
        List.of(),
        EMPTY.options(),
        null,
        EMPTY.machine(),
        null,
        Map.of(),
        List.of(),
        rows,
        EMPTY.costs(),
        runs,
        List.of(),
        null);
  }

  private static ResultRun run(double perSecond) {
    var timeline = SampleRuns.timeline(0, null);
    return new ResultRun(
        "",
        "",
        "",
        "",
        "",
        0,
        0,
        0,
        0,
        false,
        null,
        "",
        List.of(),
        Map.of("perSecond", perSecond),
        List.of(),
        timeline,
        null,
        Map.of(),
        SampleRuns.GOOD);
  }

  private static double rate(BooleanSupplier event) {
    return IntStream.range(0, TRIALS).filter(trial -> event.getAsBoolean()).count()
        / (double) TRIALS;
  }

  private static boolean regressed(double[] before, double[] after) {
    var test = RelativeDifference.independent(before, after, BaselineComparison.SIGNIFICANCE);
    return test.isSignificant() && test.logRatio() < 0;
  }

  /** The upper bound is 5% plus three standard errors of the trials. */
  @ParameterizedTest
  @CsvSource({"2, 4", "4, 4", "3, 10"})
  void eachOfThreeMetricsGetsAThirdOfTheFalseWinners(int contenders, int rounds) {
    assertThat(rate(() -> hasWinner(contenders, rounds))).isBetween(0.03 / 3, 0.06 / 3);
  }

  @Test
  void unchangedMetricRegressesInHalfAPercentOfComparisons() {
    assertThat(rate(() -> regressed(rounds(4, 1), rounds(4, 1)))).isBetween(0.001, 0.008);
  }

  @Test
  void tenRoundsDetectTheLossOfAThird() {
    assertThat(rate(() -> regressed(rounds(10, 1), rounds(10, 2.0 / 3)))).isGreaterThan(0.9);
  }

  @Test
  void thresholdSeparatesDetectedFromUndetectedLosses() {
    assertThat(
            RelativeDifference.independent(REAL, REAL, BaselineComparison.SIGNIFICANCE).threshold())
        .isBetween(0.39, 0.41);
    assertThat(regressed(REAL, Arrays.stream(REAL).map(x -> x * 0.59).toArray())).isTrue();
    assertThat(regressed(REAL, Arrays.stream(REAL).map(x -> x * 0.61).toArray())).isFalse();
  }

  @Test
  void toleratesZeros() {
    assertThat(regressed(REAL, new double[4])).isTrue();
    assertThat(regressed(new double[4], new double[4])).isFalse();
  }
}
