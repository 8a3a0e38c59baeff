// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.bench.report;

import static io.quorate.bench.StoredValues.round;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

final class MetricTest {
  @Test
  void roundsToIntegerOrThreeDigits() {
    assertThat(format(33_646.4)).isEqualTo("33,646");
    assertThat(format(1_234_567.8)).isEqualTo("1,234,568");
    assertThat(format(999.6)).isEqualTo("1,000");
    assertThat(format(999.4)).isEqualTo("999");
    assertThat(format(46.72)).isEqualTo("46.7");
    assertThat(format(1.6349)).isEqualTo("1.63");
    assertThat(format(0.000213449)).isEqualTo("0.000213");
    assertThat(format(100)).isEqualTo("100");
    assertThat(format(3)).isEqualTo("3");
    assertThat(format(0)).isEqualTo("0");
    assertThat(format(-1234.5)).isEqualTo("-1,234");
  }

  private static String format(double value) {
    return ReportNumberFormatter.formatNumber(round(value));
  }

  @Test
  void noiseDependsOnMetricAndRunCount() {
    Metric throughput = Metric.PER_SECOND;
    Metric tail = Metric.P99;

    assertThat(throughput.withinNoise(summary(100, 100, 100), summary(91, 91, 91), 1)).isTrue();
    assertThat(throughput.withinNoise(summary(100, 100, 100), summary(89, 89, 89), 1)).isFalse();
    assertThat(tail.withinNoise(summary(100, 100, 100), summary(144, 144, 144), 1)).isTrue();
    assertThat(tail.withinNoise(summary(100, 100, 100), summary(201, 201, 201), 1)).isFalse();
    assertThat(tail.withinNoise(summary(100, 95, 110), summary(144, 115, 150), 2)).isTrue();
    assertThat(tail.withinNoise(summary(100, 95, 110), summary(144, 115, 150), 3)).isFalse();
    assertThat(tail.withinNoise(summary(100, 95, 110), summary(244, 109, 379), 2)).isTrue();
    assertThat(throughput.withinNoise(summary(100, 99, 101), summary(104, 103, 105), 3)).isTrue();
    assertThat(Metric.IDLE_COST.withinNoise(summary(100, 100, 100), summary(101, 101, 101), 1))
        .isFalse();
  }

  private static ResultRow.Statistics summary(int median, int min, int max) {
    return new ResultRow.Statistics(median, min, max, median, null);
  }

  @Test
  void formatsUnitsAndLists() {
    assertThat(ReportNumberFormatter.withUnit(round(1.6349), "ms")).isEqualTo("1.63 ms");
    assertThat(ReportNumberFormatter.withUnit(round(0.5), "$")).isEqualTo("$0.5");
    assertThat(ReportNumberFormatter.joinWithAnd(List.of("a", "b", "c"))).isEqualTo("a, b and c");
    assertThat(ReportNumberFormatter.joinWithAnd(List.of())).isEmpty();
    assertThat(ReportNumberFormatter.joinWithOr(List.of("a", "b", "c"))).isEqualTo("a, b or c");
    assertThat(ReportNumberFormatter.joinWithOr(List.of("a"))).isEqualTo("a");
  }
}
