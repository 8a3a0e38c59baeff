// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.bench.report;

import static io.quorate.bench.StoredValues.round;
import static io.quorate.bench.report.ReportNumberFormatter.formatNumber;
import static io.quorate.bench.report.ReportNumberFormatter.withUnit;

import java.math.BigDecimal;
import java.math.MathContext;
import java.math.RoundingMode;
import java.util.Arrays;
import org.apache.commons.math3.distribution.TDistribution;
import org.apache.commons.math3.stat.StatUtils;
import org.jspecify.annotations.Nullable;

/**
 * The mean of a metric over independent runs.
 *
 * @param error the half-width of the 95% confidence interval; infinite for a single run
 */
public record MeanEstimate(double mean, double error) {
  /** The relative error above which the range of the rounds is shown instead of an interval. */
  private static final double RELATIVE_ERROR_MAX = 0.3;

  /** The fewest rounds for an interval. With two, it is 13 times as wide as their difference. */
  static final int INTERVAL_ROUNDS_MIN = 3;

  private static final MathContext THREE_DIGITS = new MathContext(3);

  /**
   * An estimate as the report shows it.
   *
   * @param spread such as {@code ±0.5} or {@code (22 to 90)}; empty if it is zero or unknown
   */
  record Text(String mean, String spread) {
    String joined() {
      return (mean + " " + spread).strip();
    }
  }

  /** Estimates the mean from at least one sample. */
  public static MeanEstimate of(double... samples) {
    double mean = Arrays.stream(samples).average().orElseThrow();
    int degrees = samples.length - 1;
    if (degrees == 0) {
      return new MeanEstimate(mean, Double.POSITIVE_INFINITY);
    }
    return new MeanEstimate(
        mean, criticalT(degrees, 0.05) * Math.sqrt(StatUtils.variance(samples) / samples.length));
  }

  /** Formats the mean and the spread of at least one sample, as the report shows them. */
  public static String describe(double... samples) {
    return of(samples).format("", samples).joined();
  }

  /** Returns the two-sided critical value of Student's t-distribution. */
  static double criticalT(double degrees, double significance) {
    return new TDistribution(null, degrees).inverseCumulativeProbability(1 - significance / 2);
  }

  /** Creates an estimate from the fields of {@code results.json}. */
  static MeanEstimate stored(double mean, @Nullable Double error) {
    return new MeanEstimate(mean, error == null ? Double.POSITIVE_INFINITY : error);
  }

  /** Returns the error for {@code results.json}, or null if it is unknown. */
  @Nullable Double storedError() {
    // Floating-point rounding can give identical samples a tiny margin of error.
    return Double.isFinite(error) ? round(error < mean * 1e-9 ? 0 : error) : null;
  }

  /**
   * Formats the mean with its confidence interval, or with the lowest and the highest of the given
   * rounds if they are too few or too different for an interval.
   */
  Text format(String unit, double... rounds) {
    if (error == 0) {
      return new Text(withUnit(round(mean), unit), "");
    }
    if (Double.isInfinite(error)) {
      return new Text(withUnit(ReportNumberFormatter.round(mean), unit), "");
    }
    if (rounds.length >= INTERVAL_ROUNDS_MIN && error <= RELATIVE_ERROR_MAX * mean) {
      return new Text(
          withUnit(new BigDecimal(mean).setScale(scale(), RoundingMode.HALF_EVEN), unit),
          "±" + formatNumber(coarse(error).setScale(scale(), RoundingMode.UP)));
    }
    String lowest = formatNumber(threeDigits(StatUtils.min(rounds)));
    String highest = formatNumber(threeDigits(StatUtils.max(rounds)));
    return new Text(
        withUnit(threeDigits(mean), unit),
        lowest.equals(highest) ? "" : "(%s to %s)".formatted(lowest, highest));
  }

  private static BigDecimal threeDigits(double value) {
    return BigDecimal.valueOf(value).round(THREE_DIGITS).stripTrailingZeros();
  }

  /** Returns the decimal place of the error, within the three digits that are stored. */
  private int scale() {
    int oneDigit = -(int) Math.floor(Math.log10(mean));
    return Math.clamp(coarse(error).scale(), oneDigit, oneDigit + 2);
  }

  /** Rounds to one significant digit, or to two if the first is 1 or 2. */
  private static BigDecimal coarse(double value) {
    int scale = -(int) Math.floor(Math.log10(value / 3));
    return new BigDecimal(value).setScale(scale, RoundingMode.HALF_EVEN);
  }
}
