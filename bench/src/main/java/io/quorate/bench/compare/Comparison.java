// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.bench.compare;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/**
 * Runs each contender in turn under the same load and fault. Rounds are interleaved, so that noise
 * on the machine affects all contenders equally.
 */
public final class Comparison {

  /** Receives progress updates for display. */
  public interface Progress {
    /** Called before each point of a sweep. Both arguments are empty if there is no sweep. */
    default void point(String option, String value) {}

    /** Called before each run. {@code of} is the number of rounds at this point. */
    default void run(String contender, int round, int of) {}

    /** Called when a run enters a new phase. */
    void phase(String contender, String what);

    /** Called after each second of load. */
    void second(String contender, String phase, long remainingSeconds, long callsInTheLastSecond);
  }

  /** Starts a replica group for a named contender. */
  interface Groups {
    ContenderGroup start(String contender, CompareOptions options);

    /** Describes the contender's transport and storage. */
    default String parts(String contender) {
      return "gRPC on loopback, log on disk";
    }
  }

  private static final int RECOVERY_SECONDS_MAX = 30;

  /** Duration of a temporary fault, unless the run ends sooner. */
  private static final Duration FAULT_MAX = Duration.ofSeconds(5);

  private static final Duration AFTER_FAULT_MIN = Duration.ofSeconds(1);

  private final CompareOptions options;
  private final Progress progress;
  private final Groups groups;

  /** Creates a comparison that runs replicas on this machine, over loopback and with real files. */
  public Comparison(CompareOptions options, Progress progress) {
    this(options, progress, new RealGroups());
  }

  Comparison(CompareOptions options, Progress progress, Groups groups) {
    this.options = options;
    this.progress = progress;
    this.groups = groups;
  }

  /** Runs all contenders; the results are in the order of the runs. */
  public List<Measured> run() throws InterruptedException {
    List<Measured> results = new ArrayList<>();
    for (int round = 1; round <= options.repeat(); round++) {
      for (String contender : options.backends()) {
        progress.run(contender, round, options.repeat());
        results.add(runOne(contender));
      }
    }
    return results;
  }

  private Measured runOne(String contender) throws InterruptedException {
    progress.phase(
        contender,
        "starting " + options.replicas() + " replicas (" + groups.parts(contender) + ")");
    // Collect the garbage of the previous history check now. Otherwise it causes pauses longer than
    // a failover in this run.
    System.gc();
    try (ContenderGroup group = groups.start(contender, options)) {
      Workload workload = warmedUp(contender, group);
      long epochBefore = group.epoch();
      workload.measure(true);
      SortedMap<String, Long> before = group.counters();
      Costs.Meter meter = new Costs.Meter(group::cpuNanos, group.isHere(), group.files());
      long begun = System.nanoTime();
      Duration half = options.duration().dividedBy(2);
      Duration rest = options.duration().minus(half);
      boolean faultless = options.fault() == CompareOptions.Fault.NONE;
      load(contender, "measuring", half, faultless ? rest : Duration.ZERO, workload, group);
      double rateBefore = workload.measured() * 1e9 / (System.nanoTime() - begun);
      SortedMap<String, Long> counts = difference(group.counters(), before);
      long batches = counts.getOrDefault("batches_proposed", 0L);
      double putsPerBatch = batches == 0 ? 0 : (double) Prices.writes(counts) / batches;
      // Do not query the replicas right after the fault, because that would lengthen the gap.
      String fault = strike(contender, workload, group);
      if (options.fault().heals()) {
        rest = passingFault(contender, rest, workload, group);
      }
      load(contender, "measuring", rest, Duration.ZERO, workload, group);
      awaitRecovery(contender, workload, group);
      long measuredNanos = System.nanoTime() - begun;
      Timeline timeline = workload.timeline();
      workload.measure(false);
      Costs costs = meter.read();
      counts = difference(group.counters(), before);
      OptionalLong leaderChanges = epochs(epochBefore, group.epoch());

      progress.phase(contender, "checking the history");
      workload.stop();
      HistoryVerdict verdict = HistoryCheck.check(options, workload, group);
      return new Measured(
          contender,
          group.describe(),
          workload.statistics(measuredNanos, timeline),
          fault,
          counts,
          leaderChanges,
          rateBefore,
          putsPerBatch,
          options.store().prices(),
          verdict,
          costs);
    }
  }

  private Workload warmedUp(String contender, ContenderGroup group) throws InterruptedException {
    String leader = group.awaitLeader();
    progress.phase(contender, leader + " leads; warming up with " + options.clients() + " calls");
    Workload workload = new Workload(options, group.target());
    workload.start();
    load(contender, "warm-up", options.warmup(), Duration.ZERO, workload, group);
    return workload;
  }

  /** Injects the configured fault, if any, and returns its description. */
  private String strike(String contender, Workload workload, ContenderGroup group) {
    if (options.fault() == CompareOptions.Fault.NONE) {
      return Measured.NO_FAULT;
    }
    workload.watchGap();
    String fault = group.strike(options.fault());
    progress.phase(contender, fault);
    return fault;
  }

  /** Returns the number of new epochs, or empty if either epoch is 0 (not reported). */
  private static OptionalLong epochs(long before, long after) {
    return before == 0 || after == 0
        ? OptionalLong.empty()
        : OptionalLong.of(Math.max(0, after - before));
  }

  /** Runs the load during a temporary fault, heals it, and returns the remaining load duration. */
  private Duration passingFault(
      String contender, Duration rest, Workload workload, ContenderGroup group)
      throws InterruptedException {
    Duration length = rest.compareTo(FAULT_MAX) < 0 ? rest : FAULT_MAX;
    Duration after = rest.minus(length);
    after = after.compareTo(AFTER_FAULT_MIN) < 0 ? AFTER_FAULT_MIN : after;
    load(contender, "measuring", length, after, workload, group);
    progress.phase(contender, group.heal());
    return after;
  }

  /** Keeps the load running until responses resume, because only then is the gap known. */
  private void awaitRecovery(String contender, Workload workload, ContenderGroup group)
      throws InterruptedException {
    for (int second = 0; second < RECOVERY_SECONDS_MAX && workload.unanswered(); second++) {
      load(
          contender,
          "waiting for an answer after the fault",
          Duration.ofSeconds(1),
          Duration.ZERO,
          workload,
          group);
    }
  }

  /** Runs the load and reports progress every second. The remaining time includes {@code after}. */
  private void load(
      String contender,
      String phase,
      Duration length,
      Duration after,
      Workload workload,
      ContenderGroup group)
      throws InterruptedException {
    long end = System.nanoTime() + length.toNanos();
    long answered = workload.answered();
    for (long left = length.toNanos(); left > 0; left = end - System.nanoTime()) {
      TimeUnit.NANOSECONDS.sleep(Math.min(left, 1_000_000_000L));
      group.check();
      long now = workload.answered();
      progress.second(
          contender,
          phase,
          after.plusNanos(Math.max(0, end - System.nanoTime() + 500_000_000)).toSeconds(),
          now - answered);
      answered = now;
    }
  }

  private static SortedMap<String, Long> difference(
      SortedMap<String, Long> after, SortedMap<String, Long> before) {
    SortedMap<String, Long> counts = new TreeMap<>();
    after.forEach((name, count) -> counts.put(name, count - before.getOrDefault(name, 0L)));
    return counts;
  }
}
