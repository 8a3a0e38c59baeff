// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.bench.compare;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * Decides when warm-up is complete: throughput has stopped rising and the JIT compiler is mostly
 * idle. Throughput alone is not enough, because it can stay flat while compilations are queued.
 */
final class SteadyStateDetector {
  private static final int WINDOW_SECONDS = 2;
  private static final double GROWTH_MAX = 1.05;
  private static final long COMPILE_MILLIS_PER_SECOND_MAX = 250;

  private record Sample(long calls, long compileMillis) {}

  private final List<Sample> samples = new ArrayList<>();

  /** Records the totals so far. Call this at the start, and then once per second. */
  void sample(long calls, long compileMillis) {
    samples.add(new Sample(calls, compileMillis));
  }

  boolean isSteady() {
    int last = samples.size() - 1;
    if (last < 2 * WINDOW_SECONDS) {
      return false;
    }
    Sample start = samples.get(last - 2 * WINDOW_SECONDS);
    Sample middle = samples.get(last - WINDOW_SECONDS);
    Sample end = samples.get(last);
    return end.calls > middle.calls
        && end.calls - middle.calls <= GROWTH_MAX * (middle.calls - start.calls)
        && isCompilerIdle(
            end.compileMillis - middle.compileMillis, Duration.ofSeconds(WINDOW_SECONDS));
  }

  static boolean isCompilerIdle(long compileMillis, Duration period) {
    return compileMillis * 1000 <= COMPILE_MILLIS_PER_SECOND_MAX * period.toMillis();
  }
}
