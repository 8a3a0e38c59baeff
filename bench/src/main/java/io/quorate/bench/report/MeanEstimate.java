// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.bench.report;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.Arrays;

/**
 * The mean of a metric over independent runs.
 *
 * @param error the half-width of the 95% confidence interval; infinite for a single run
 */
record MeanEstimate(double mean, double error) {
  /** The two-sided 95% quantiles of Student's t-distribution for 1 to 10 degrees of freedom. */
  private static final double[] T_95 = {
    12.706, 4.303, 3.182, 2.776, 2.571, 2.447, 2.365, 2.306, 2.262, 2.228
  };

  static MeanEstimate of(double... samples) {
    double mean = Arrays.stream(samples).average().orElseThrow();
    int degrees = samples.length - 1;
    if (degrees == 0) {
      return new MeanEstimate(mean, Double.POSITIVE_INFINITY);
    }
    double variance = Arrays.stream(samples).map(x -> (x - mean) * (x - mean)).sum() / degrees;
    // For degrees of freedom not covered by T_95, use an approximation that is accurate to 0.1%.
    double t = degrees <= T_95.length ? T_95[degrees - 1] : 1.96 + 2.37 / (degrees - 1.15);
    return new MeanEstimate(mean, t * Math.sqrt(variance / samples.length));
  }

  static MeanEstimate read(JsonNode value) {
    return new MeanEstimate(
        value.get("mean").doubleValue(), value.path("error").asDouble(Double.POSITIVE_INFINITY));
  }

  void write(ObjectNode value) {
    value.put("mean", Metric.round(mean));
    if (Double.isFinite(error)) {
      // Identical samples can produce a tiny nonzero margin of error due to floating-point
      // rounding.
      value.put("error", Metric.round(error < mean * 1e-9 ? 0 : error));
    }
  }

  boolean overlaps(MeanEstimate other) {
    return Math.abs(mean - other.mean) <= error + other.error;
  }
}
