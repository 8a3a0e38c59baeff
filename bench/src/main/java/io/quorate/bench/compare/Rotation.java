// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.bench.compare;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.random.RandomGenerator;

/**
 * Loads several running groups in short turns. The machine's speed drifts over seconds, so it then
 * affects all of them equally. A single group is loaded without interruption.
 */
final class Rotation {
  private static final long TURN_NANOS_MIN = 50_000_000;

  /** Fewer calls are in flight at the end of a turn, so a turn must last for many calls. */
  private static final int LATENCIES_PER_TURN = 25;

  private static final Duration SECOND = Duration.ofSeconds(1);

  private final List<BenchmarkRun> runs;
  private final RandomGenerator random;
  private final BackgroundWork work = new BackgroundWork();

  Rotation(List<BenchmarkRun> runs, RandomGenerator random) {
    this.runs = new ArrayList<>(runs);
    this.random = random;
  }

  /** Loads each group for the given time in total. */
  void load(String phase, Duration each) throws InterruptedException {
    if (runs.size() == 1) {
      runs.getFirst().runLoad(phase, each, Duration.ZERO);
      return;
    }
    for (long left = each.toNanos(); left > 0; ) {
      long latency = runs.stream().mapToLong(BenchmarkRun::latencyNanos).max().orElseThrow();
      long turn = left / Math.max(1, left / Math.max(TURN_NANOS_MIN, LATENCIES_PER_TURN * latency));
      left -= turn;
      // A fixed order could coincide with periodic work on the machine.
      Collections.shuffle(runs, random);
      for (BenchmarkRun run : runs) {
        run.takeTurn(phase, Duration.ofNanos(turn), Duration.ofNanos(left), work);
      }
    }
  }

  /**
   * Warms up new groups in a warm JVM. Starting a group deoptimizes some code.
   *
   * @param idlePeriods for how many consecutive periods the compiler must be idle. The JVM reports
   *     a compilation only when it ends, so a single period can look idle during a long one
   */
  void warmUpUntilCompilerIdle(Duration period, int idlePeriods, int periodsMax)
      throws InterruptedException {
    for (int i = 0, idle = 0; i < periodsMax && idle < idlePeriods; i++) {
      long before = compileMillis();
      load("warming up", period.dividedBy(runs.size()));
      idle = SteadyStateDetector.isCompilerIdle(compileMillis() - before, period) ? idle + 1 : 0;
    }
  }

  /** Returns the contenders that have not reached a steady state within the time limit. */
  List<String> warmUpUntilSteady(int secondsMax) throws InterruptedException {
    Map<BenchmarkRun, SteadyStateDetector> cold = new HashMap<>();
    runs.forEach(run -> cold.put(run, new SteadyStateDetector()));
    long end = System.nanoTime() + secondsMax * SECOND.toNanos();
    while (true) {
      long compiled = compileMillis();
      cold.forEach((run, detector) -> detector.sample(run.answered(), compiled));
      cold.values().removeIf(SteadyStateDetector::isSteady);
      if (cold.isEmpty() || System.nanoTime() - end >= 0) {
        return cold.keySet().stream().map(BenchmarkRun::contender).toList();
      }
      load("warming up", SECOND.dividedBy(runs.size()));
    }
  }

  private long compileMillis() {
    return JvmUtils.compileMillis() + runs.stream().mapToLong(BenchmarkRun::compileMillis).sum();
  }
}
