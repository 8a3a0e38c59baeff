// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.cli.bench;

import io.quorate.bench.compare.OverloadPlan;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options of {@code compare} that offer more load than a group can handle. */
final class OverloadOptions {
  /** Enough concurrent calls to measure the capacity of a group, rather than its latency. */
  static final int CLIENTS = 1024;

  @Option(
      names = "--overload",
      split = ",",
      paramLabel = "FACTOR",
      description =
          "Measure the capacity (by default with "
              + CLIENTS
              + " callers), then offer these multiples of it without waiting for responses, for"
              + " example 2,4,10.")
  private List<Double> multiples = new ArrayList<>();

  @Option(
      names = "--burst",
      paramLabel = "TIME",
      description = "Duration of each load of --overload (default: 20s).")
  private @Nullable Duration burst;

  boolean isEnabled() {
    return !multiples.isEmpty();
  }

  OverloadPlan resolve() {
    if (burst != null && !isEnabled()) {
      throw new IllegalArgumentException(
          "--burst requires --overload, such as '--overload 2,4,10'");
    }
    return new OverloadPlan(multiples, Objects.requireNonNullElse(burst, Duration.ofSeconds(20)));
  }
}
