// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.bench.compare;

import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A single benchmark run on one replica group. It consists of a warm-up, a measurement, a fault,
 * and a check of the recorded history.
 */
final class BenchmarkRun {
  private static final int RECOVERY_SECONDS_MAX = 30;
  private static final Duration LOAD_BEFORE_FAULT = Duration.ofMillis(50);
  private static final Duration BACKGROUND_WORK_MAX = Duration.ofSeconds(1);
  private static final Duration SECOND = Duration.ofSeconds(1);

  /** The maximum duration of a temporary fault. The fault ends earlier if the run does. */
  private static final Duration FAULT_MAX = Duration.ofSeconds(5);

  private final String contender;
  private final CompareOptions options;
  private final ClusterUnderTest group;
  private final ComparisonRunner.Progress progress;
  private volatile @Nullable LoadGenerator workload;
  private final ResourceUsage.Meter meter;
  private long latencyNanos;
  private long epochBefore;
  private SortedMap<String, Long> countsBefore = new TreeMap<>();
  private @Nullable Measurement measurement;

  private record Measurement(
      String fault,
      SortedMap<String, Long> counts,
      OptionalLong leaderChanges,
      double perSecondBeforeFault,
      double batchesPerSecond,
      double putsPerBatch,
      ResourceUsage usage) {}

  BenchmarkRun(
      String contender,
      CompareOptions options,
      ClusterUnderTest group,
      ComparisonRunner.Progress progress) {
    this.contender = contender;
    this.options = options;
    this.group = group;
    this.progress = progress;
    this.meter = new ResourceUsage.Meter(group, options.dataDirectory());
  }

  /** Waits for a leader, and prepares the load. */
  void start() {
    progress.onPhase(contender, "the leader is " + group.awaitLeader());
    workload = new LoadGenerator(options, group.target(), group.driver(options));

    CustomWorkloadSpec custom = options.customMachine();
    if (custom != null) {
      custom.setUp(group.target());
    }
    group.setWaiting(true);
  }

  private LoadGenerator workload() {
    return Objects.requireNonNull(workload, "the run has not started");
  }

  String contender() {
    return contender;
  }

  long answered() {
    return workload().answered();
  }

  long compileMillis() {
    return group.compileMillis();
  }

  /** Returns the mean latency of the last turn. */
  long latencyNanos() {
    return latencyNanos;
  }

  /** Runs the load for one turn. The work that is unfinished at its end extends the turn. */
  void takeTurn(String phase, Duration length, Duration after, BackgroundWork work)
      throws InterruptedException {
    long before = answered();
    runLoad(phase, length, after);
    workload().drain();
    group.setWaiting(true);
    workload().stopClock(work.awaitEnd(group.processes(), BACKGROUND_WORK_MAX));
    meter.stop();
    latencyNanos =
        length.toNanos() * options.clients() / Math.max(options.clients(), answered() - before);
  }

  void startMeasuring() {
    epochBefore = group.epoch();
    countsBefore = group.counters();
    meter.reset();
    workload().startMeasuring();
  }

  /** Measures the fault, if any, while no other group has load, and then stops the load. */
  void finishMeasuring(Duration duration) throws InterruptedException {
    LoadGenerator load = workload();
    double rateBefore = load.measured() * 1e9 / load.measuredNanos();
    load.endNormalOperation();
    // Read the replicas' counters before injecting the fault. Reading them during the failover
    // would increase the measured downtime.
    SortedMap<String, Long> normal = countsSince(countsBefore);
    double batchRate = normal.getOrDefault("batches_proposed", 0L) * 1e9 / load.measuredNanos();
    double compilerShare = meter.compilerShare();
    String fault =
        options.fault() == CompareOptions.Fault.NONE ? RunResult.NO_FAULT : runWithFault(duration);
    load.stopMeasuring();

    meter.stop();
    measurement =
        new Measurement(
            fault,
            countsSince(countsBefore),
            epochsSince(epochBefore),
            rateBefore,
            batchRate,
            putsPerBatch(normal),
            meter.read(compilerShare));
    load.stop(LoadGenerator.DRAIN_TIMEOUT);
    group.setWaiting(true);
    new BackgroundWork().awaitEnd(group.processes(), BACKGROUND_WORK_MAX);
  }

  /**
   * Checks the recorded history, and then overloads the group if that is planned.
   *
   * @param warmedUp false if the warm-up did not reach a steady state
   */
  RunResult verify(boolean warmedUp, OverloadPlan overload) throws InterruptedException {
    Measurement measured = Objects.requireNonNull(measurement);
    progress.onPhase(contender, "checking the history");
    group.setWaiting(false);
    HistoryValidationResult verdict = workload().verify(group);
    CallStatistics calls = workload().statistics();
    List<BurstResult> bursts =
        overload.multiples().isEmpty() || !verdict.passed()
            ? List.of()
            : new OverloadRun(options, group, calls.perSecond())
                .run(overload, phase -> progress.onPhase(contender, phase));
    return new RunResult(
        options,
        contender,
        group.describe(),
        calls,
        measured.fault,
        measured.counts,
        measured.leaderChanges,
        measured.perSecondBeforeFault,
        measured.batchesPerSecond,
        measured.putsPerBatch,
        verdict,
        measured.usage,
        warmedUp,
        bursts);
  }

  /**
   * Injects the fault, and runs the load until responses resume. Returns the fault's description.
   */
  private String runWithFault(Duration duration) throws InterruptedException {
    runLoad("measuring", LOAD_BEFORE_FAULT, Duration.ZERO); // The group may be asleep.
    workload().startGapTracking();
    String fault = group.injectFault(options.fault());
    workload().onFaultInjected();
    progress.onPhase(contender, fault);
    Duration remaining = duration.dividedBy(5);
    if (options.fault().isTemporary()) {
      Duration faulty = Collections.min(List.of(duration.dividedBy(2), FAULT_MAX));
      remaining = Collections.max(List.of(remaining, SECOND));
      runLoad("measuring", faulty, remaining);
      // Ending the fault before the failover would report the fault's length as the pause.
      awaitRecovery(FAULT_MAX.minus(faulty));
      progress.onPhase(contender, group.heal());
    }
    awaitRecovery(Duration.ofSeconds(RECOVERY_SECONDS_MAX));
    runLoad("measuring", remaining, Duration.ZERO);
    return fault;
  }

  private void awaitRecovery(Duration timeout) throws InterruptedException {
    Duration step = SECOND.dividedBy(20);
    for (long i = 0; i < timeout.dividedBy(step) && workload().isAwaitingRecovery(); i++) {
      runLoad("waiting for recovery", step, Duration.ZERO);
    }
  }

  /**
   * Runs the load for {@code length} and reports progress every second. {@code after} is the
   * duration of later phases, which is added to the reported remaining time.
   */
  void runLoad(String phase, Duration length, Duration after) throws InterruptedException {
    if (!workload().isRunning()) {
      group.setWaiting(false);
      meter.start();
      workload().resume();
    }
    long end = System.nanoTime() + length.toNanos();
    for (long left = length.toNanos(); left > 0; left = end - System.nanoTime()) {
      long start = System.nanoTime();
      long before = workload().answered();
      TimeUnit.NANOSECONDS.sleep(Math.min(left, SECOND.toNanos()));
      group.check();
      workload().check();
      long now = System.nanoTime();
      progress.onSecond(
          contender,
          phase,
          after.plusNanos(Math.max(0, end - now + 500_000_000)).toSeconds(),
          Math.round((workload().answered() - before) * 1e9 / (now - start)));
    }
  }

  private static double putsPerBatch(SortedMap<String, Long> counts) {
    long batches = counts.getOrDefault("batches_proposed", 0L);
    return batches == 0 ? 0 : (double) PriceList.writes(counts) / batches;
  }

  /**
   * Returns the number of epochs that have started since the given one, or empty if the group does
   * not report its epoch.
   */
  private OptionalLong epochsSince(long before) {
    long after = group.epoch();
    return before == 0 || after == 0
        ? OptionalLong.empty()
        : OptionalLong.of(Math.max(0, after - before));
  }

  private SortedMap<String, Long> countsSince(SortedMap<String, Long> before) {
    SortedMap<String, Long> counts = new TreeMap<>(group.counters());
    counts.replaceAll((name, count) -> count - before.getOrDefault(name, 0L));
    return counts;
  }

  /** Stops the load and the group. May be called from any thread. */
  void stop() {
    try (group) {
      if (workload != null) {
        workload().stop(Duration.ofSeconds(5));
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
