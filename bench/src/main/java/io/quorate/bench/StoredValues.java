// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.bench;

import com.fasterxml.jackson.annotation.JacksonAnnotationsInside;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonSetter;
import com.fasterxml.jackson.annotation.Nulls;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.math.BigDecimal;
import java.math.MathContext;
import org.HdrHistogram.Histogram;

/**
 * The conventions of the values in {@code results.json}. A field is required unless it has one of
 * the annotations here.
 */
public final class StoredValues {
  /** Marks a field that is absent from the file if it is null. */
  @Retention(RetentionPolicy.RUNTIME)
  @JacksonAnnotationsInside
  @JsonInclude(JsonInclude.Include.NON_NULL)
  @JsonSetter(nulls = Nulls.SET)
  public @interface OmitNull {}

  /** Marks a field that is absent from the file if it is empty, zero or false. */
  @Retention(RetentionPolicy.RUNTIME)
  @JacksonAnnotationsInside
  @JsonInclude(JsonInclude.Include.NON_DEFAULT)
  @JsonSetter(nulls = Nulls.AS_EMPTY)
  public @interface OmitEmpty {}

  private StoredValues() {}

  /**
   * Rounds values of 1,000 or more to an integer, and smaller values to three significant digits.
   */
  public static double round(double value) {
    return Math.abs(value) >= 999.5
        ? Math.rint(value)
        : new BigDecimal(value, new MathContext(3)).doubleValue();
  }

  /** Returns a percentile of nanoseconds as rounded milliseconds. */
  public static double millisAt(Histogram nanos, double percentile) {
    return round(nanos.getValueAtPercentile(percentile) / 1e6);
  }
}
