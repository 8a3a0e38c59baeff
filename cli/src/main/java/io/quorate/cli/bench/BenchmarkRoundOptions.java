// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.cli.bench;

import io.quorate.bench.compare.CompareOptions;
import io.quorate.bench.report.SavedResults;
import java.time.Duration;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/**
 * The options of {@code compare} that set the number and duration of the rounds. If a baseline is
 * given, they default to the baseline's values.
 */
final class BenchmarkRoundOptions {
  private static final Duration DEFAULT_DURATION = Duration.ofMillis(800);
  private static final int DEFAULT_ROUNDS = 6;

  /** A round of two contenders is short, which leaves time for a more precise answer. */
  private static final int PAIR_ROUNDS = 9;

  /** A saturated group responds in large batches, so a short round misjudges its capacity. */
  private static final Duration CAPACITY_DURATION = Duration.ofSeconds(10);

  /** The warm-up time for a new group in a JVM that is already warmed up. */
  private static final Duration GROUP_WARMUP = Duration.ofSeconds(1);

  @Option(
      names = "--repeat",
      paramLabel = "N",
      description =
          "Number of rounds, each with new groups (default: "
              + DEFAULT_ROUNDS
              + ", "
              + PAIR_ROUNDS
              + " for two contenders, or 1 if --duration or --overload is given).")
  private @Nullable Integer repeat;

  @Option(
      names = "--duration",
      paramLabel = "TIME",
      description =
          "Measured time per contender and round, before the fault (default: 800ms, or 10s with"
              + " --overload).")
  private @Nullable Duration duration;

  @Option(
      names = "--warmup",
      paramLabel = "TIME",
      description =
          "Fixed warm-up before each round (default: warm up until throughput is stable).")
  private @Nullable Duration warmup;

  /** Sets the rounds, after the contenders and the overload have been set. */
  void applyTo(CompareOptions.Builder options, @Nullable SavedResults baseline) {
    boolean overload = !options.overload.multiples().isEmpty();
    int rounds = options.backends.size() == 2 ? PAIR_ROUNDS : DEFAULT_ROUNDS;
    Duration length = overload ? CAPACITY_DURATION : DEFAULT_DURATION;
    Duration fixedWarmup = warmup;
    if (baseline != null) {
      rounds = baseline.repeat();
      length = baseline.duration();
      fixedWarmup = warmup == null ? baseline.warmup() : warmup;
    }
    options.repeat = Objects.requireNonNullElse(repeat, duration != null || overload ? 1 : rounds);
    options.duration = Objects.requireNonNullElse(duration, length);
    options.warmup = Objects.requireNonNullElse(fixedWarmup, GROUP_WARMUP);
    options.autoWarmup = fixedWarmup == null;
  }
}
