// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.bench.report;

import static io.quorate.bench.StoredValues.round;

import java.math.BigDecimal;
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
  /** The relative error above which an interval is too skewed for the ± notation. */
  private static final double SYMMETRIC_MAX = 0.3;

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

  /** Formats the mean with the digits that its error supports. */
  String formatMean(String unit) {
    BigDecimal rounded;
    if (error == 0) {
      rounded = BigDecimal.valueOf(round(mean)).stripTrailingZeros();
    } else if (Double.isInfinite(error)) {
      rounded = ReportNumberFormatter.round(mean);
    } else {
      rounded = new BigDecimal(mean).setScale(scale(), RoundingMode.HALF_EVEN);
    }
    return ReportNumberFormatter.withUnit(rounded, unit);
  }

  /**
   * Formats the confidence interval, or returns an empty string if there is none. A wide one is
   * computed for the logarithm of the mean (the delta method), because no metric can be negative.
   */
  String formatInterval() {
    if (error == 0 || Double.isInfinite(error)) {
      return "";
    }
    if (error <= SYMMETRIC_MAX * mean) {
      return "±"
          + ReportNumberFormatter.formatNumber(coarse(error).setScale(scale(), RoundingMode.UP));
    }
    double factor = Math.exp(error / mean);
    return "(%s–%s)"
        .formatted(
            ReportNumberFormatter.formatNumber(coarse(mean / factor)),
            ReportNumberFormatter.formatNumber(coarse(mean * factor)));
  }

  String format(String unit) {
    return (formatMean(unit) + " " + formatInterval()).strip();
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
