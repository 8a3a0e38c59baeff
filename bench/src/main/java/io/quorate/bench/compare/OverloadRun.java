// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.bench.compare;

import static io.quorate.bench.StoredValues.millisAt;
import static io.quorate.bench.StoredValues.round;

import io.quorate.bench.compare.OpenLoop.Calls;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.HdrHistogram.Histogram;
import org.jspecify.annotations.Nullable;

/**
 * Offers a group multiples of its capacity, and measures how it recovers. Before and after each
 * burst, the group receives a normal load of half its capacity.
 */
final class OverloadRun {
  private static final double NORMAL_LOAD = 0.5;
  private static final Duration STEP = Duration.ofMillis(500);

  /** Twice the default call timeout. */
  private static final Duration WAIT_MAX = Duration.ofSeconds(60);

  /** Keeps scheduling noise from counting as high latency where latency is very low. */
  private static final long TOLERANCE_NANOS = TimeUnit.MILLISECONDS.toNanos(5);

  private final CompareOptions options;
  private final ClusterUnderTest group;
  private final double capacity;
  private final OpenLoop load;
  private final List<BurstResult> results = new ArrayList<>();

  OverloadRun(CompareOptions options, ClusterUnderTest group, double capacity) {
    if (capacity == 0) {
      throw new RunFailedException(
          "no command completed while the capacity was measured. Increase --duration");
    }
    this.options = options;
    this.group = group;
    this.capacity = capacity;
    load = new OpenLoop(options, group.target(), group.driver(options));
  }

  /** Returns the result of the normal load, followed by that of each burst. */
  List<BurstResult> run(OverloadPlan plan, Consumer<String> progress) throws InterruptedException {
    boolean counted = options.customMachine() == null;
    long before = counted ? appliedCommands() : 0;
    progress.accept("offering half the capacity");
    Histogram normal = burst(NORMAL_LOAD, options.duration(), 0);
    long limit = 2 * normal.getValueAtPercentile(90) + TOLERANCE_NANOS;
    for (double multiple : plan.multiples()) {
      progress.accept("offering " + multiple + " times the capacity");
      var _ = burst(multiple, plan.burst(), limit);
    }
    if (counted) {
      checkApplied(appliedCommands() - before);
    }
    if (!group.statesAgree()) {
      throw new RunFailedException("the replicas have different states after the bursts");
    }
    return results;
  }

  /** Adds the result of one load, and returns its latencies. */
  private Histogram burst(double multiple, Duration length, long limitNanos)
      throws InterruptedException {
    long start = System.nanoTime();
    Calls calls = load.offer(multiple * capacity, length);
    long successful = calls.successful();
    double possible = capacity * (System.nanoTime() - start) / 1e9;
    Double recovery = multiple > NORMAL_LOAD ? awaitRecovery(limitNanos) : Double.valueOf(0);
    for (long i = 0; i < WAIT_MAX.dividedBy(STEP) && load.total().pending() > 0; i++) {
      Thread.sleep(STEP);
    }
    Histogram latencies = calls.latencies();
    boolean none = latencies.getTotalCount() == 0;
    results.add(
        new BurstResult(
            round(multiple),
            round(calls.sent() / possible),
            round(successful / possible),
            calls.refused(),
            calls.unknown(),
            none ? null : millisAt(latencies, 50),
            none ? null : millisAt(latencies, 99),
            recovery));
    return latencies;
  }

  /** Returns the seconds until the first of two consecutive steps with normal latency. */
  private @Nullable Double awaitRecovery(long limitNanos) throws InterruptedException {
    List<Calls> steps = new ArrayList<>();
    while (steps.size() < WAIT_MAX.dividedBy(STEP)) {
      group.check();
      steps.add(load.offer(NORMAL_LOAD * capacity, STEP));
      // Earlier steps are checked again, because their calls may have been pending.
      for (int i = 0; i + 1 < steps.size(); i++) {
        if (isNormal(steps.get(i), limitNanos) && isNormal(steps.get(i + 1), limitNanos)) {
          return i * STEP.toMillis() / 1e3;
        }
      }
    }
    return null;
  }

  private static boolean isNormal(Calls calls, long limitNanos) {
    return calls.sent() > 0
        && calls.successful() == calls.sent()
        && calls.latencies().getValueAtPercentile(90) <= limitNanos;
  }

  private long appliedCommands() {
    return BenchmarkStateMachine.appliedCommands(CounterWorkloadDriver.readClientStats(group));
  }

  private void checkApplied(long applied) {
    Calls calls = load.total();
    if (applied < calls.successful() || applied > calls.sent() - calls.refused()) {
      throw new RunFailedException(
          "safety violation: %s commands were applied during the bursts, but %s succeeded and %s have an unknown outcome"
              .formatted(applied, calls.successful(), calls.unknown()));
    }
  }
}
