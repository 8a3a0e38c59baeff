// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.bench.report;

import static io.quorate.bench.StoredValues.millisAt;
import static java.lang.Double.NaN;

import io.quorate.bench.compare.CompareOptions.Fault;
import io.quorate.bench.compare.ResourceUsage.Counter;
import io.quorate.bench.compare.RunResult;
import io.quorate.bench.report.ResultRow.Statistics;
import java.util.function.ToDoubleFunction;
import java.util.stream.Stream;
import org.HdrHistogram.Histogram;

/**
 * A metric of a run, shown as one table row. The constants are in table order. Values are rounded
 * once, when they are written to {@code results.json}, so all outputs show the same digits.
 */
@SuppressWarnings("ImmutableEnumChecker") // The functions have no state.
enum Metric {
  PER_SECOND(
      "perSecond",
      "commands/s",
      Kind.THROUGHPUT,
      "Commands and reads completed per second over the whole measurement, including the fault.",
      run -> run.calls().perSecond()),
  PER_SECOND_BEFORE_FAULT(
      "perSecondBeforeFault",
      "commands/s before the fault",
      Kind.THROUGHPUT,
      "Commands and reads completed per second before the fault.",
      run -> hasFault(run) ? run.perSecondBeforeFault() : NaN),
  P50("p50Millis", "latency p50", Kind.MEDIAN, "Median latency.", run -> latency(run, 50)),
  P99("p99Millis", "latency p99", Kind.TAIL, "99th percentile latency.", run -> latency(run, 99)),
  P999(
      "p999Millis",
      "latency p99.9",
      Kind.OUTLIER,
      "99.9th percentile latency.",
      run -> latency(run, 99.9)),
  MAX(
      "maxMillis",
      "latency max",
      Kind.OUTLIER,
      "Latency of the slowest call.",
      run -> latency(run, 100)),
  P50_BEFORE_FAULT(
      "p50MillisBeforeFault",
      "latency p50 before the fault",
      Kind.PARTIAL_MEDIAN,
      "50th percentile latency in normal operation.",
      run -> latencyBeforeFault(run, 50)),
  P99_BEFORE_FAULT(
      "p99MillisBeforeFault",
      "latency p99 before the fault",
      Kind.PARTIAL_TAIL,
      "99th percentile latency in normal operation.",
      run -> latencyBeforeFault(run, 99)),
  GAP(
      "gapMillis",
      "longest gap after the fault",
      Kind.TAIL,
      "Longest time after the fault in which no caller received a response.",
      run -> hasFault(run) ? run.calls().gapNanos() / 1e6 : NaN),
  LEADER_CHANGES(
      "leaderChanges",
      "leader changes",
      Kind.INFORMATION,
      "Number of epoch changes during the measurement, including failed elections. Normally 0"
          + " without a fault, and 1 after a leader failure.",
      run -> run.leaderChanges().isPresent() ? run.leaderChanges().getAsLong() : NaN),
  MESSAGES(
      "messagesPerThousand",
      "messages / 1,000 commands",
      Kind.COUNT,
      "Number of protocol messages sent between replicas.",
      run -> perCommand(run, "messages_sent") * 1000),
  WIRE_BYTES(
      "wireBytesPerCommand",
      "bytes between replicas / command",
      Kind.COUNT,
      "Number of bytes sent between replicas.",
      run -> perCommand(run, "peer_bytes_sent")),
  SYNCS(
      "syncsPerThousand",
      "fsyncs / 1,000 commands",
      Kind.COUNT,
      "Log syncs, summed over all replicas.",
      run -> perCommand(run, "log_syncs") * 1000),
  REQUESTS(
      "requestsPerThousand",
      "object requests / 1,000 commands",
      Kind.COUNT,
      "Billable object store requests.",
      run -> run.usesObjectStore() ? run.objectRequestsPerThousand() : NaN),
  PUTS_PER_BATCH(
      "putsPerBatch",
      "PUTs / batch",
      Kind.COUNT,
      "Objects written per batch of commands, before the fault.",
      run -> run.usesObjectStore() ? run.putsPerBatch() : NaN),
  REQUEST_COST(
      "requestDollarsPerMillion",
      "dollars / 1M commands, requests only",
      Kind.COUNTED_COST,
      "Cost of the object store requests at this load.",
      run -> run.usesObjectStore() ? run.dollarsPerMillion() : NaN),
  COST(
      "dollarsPerMillion",
      "dollars / 1M commands, total",
      Kind.MEAN_COST,
      "Cost of machines, disks, traffic and requests per million commands, if the measured load is"
          + " sustained.",
      run -> CostModel.of(run).map(CostModel::perMillionAtThisLoad).orElse(NaN)),
  MONTHLY_COST(
      "dollarsPerMonthAt1000",
      "dollars / month at 1,000/s",
      Kind.EXACT_COST,
      "Monthly cost at a sustained 1,000 commands per second, if the contender reached that rate.",
      run -> CostModel.of(run).map(model -> model.perMonth(CostModel.PRICED_RATE)).orElse(NaN)),
  IDLE_COST(
      "dollarsPerIdleMonth",
      "dollars / month, idle",
      Kind.EXACT_COST,
      "Monthly cost of an idle group.",
      run -> CostModel.of(run).map(CostModel::perIdleMonth).orElse(NaN)),
  CPU(
      "cpuSecondsPerMillion",
      "CPU seconds / 1M commands",
      Kind.CPU_TIME,
      "CPU time of all replicas and of the load generator.",
      run -> local(run, Counter.CPU_NANOS) / 1e3),
  DISK_BYTES(
      "diskBytesPerCommand",
      "disk bytes / command, machine-wide",
      Kind.COUNT,
      "Bytes written to the replicas' disk by all processes.",
      run -> local(run, Counter.DISK_BYTES)),
  DISK_FLUSHES(
      "diskFlushesPerThousand",
      "disk flushes / 1,000 commands, machine-wide",
      Kind.COUNT,
      "Number of cache flushes on the replicas' disk, including those of other processes."
          + " Concurrent syncs can share a flush.",
      run -> local(run, Counter.DISK_FLUSHES) * 1000),
  LOOPBACK_PACKETS(
      "loopbackPacketsPerThousand",
      "loopback packets / 1,000 commands, machine-wide",
      Kind.COUNT,
      "TCP and UDP loopback packets of all processes, including TCP acknowledgements. A packet can"
          + " carry several messages.",
      run -> local(run, Counter.LOOPBACK_PACKETS) * 1000),
  LOOPBACK_BYTES(
      "loopbackBytesPerCommand",
      "loopback bytes / command, machine-wide",
      Kind.COUNT,
      "Size of the loopback packets, including headers.",
      run -> local(run, Counter.LOOPBACK_BYTES)),
  ALLOCATED_BYTES(
      "allocatedBytesPerCommand",
      "bytes allocated / command",
      Kind.COUNT,
      "Bytes allocated on the heap by all replicas and the load generator.",
      run -> local(run, Counter.ALLOCATED_BYTES)),
  CPU_OF_OTHERS(
      "cpuPercentOfOthers",
      "% of CPU used by other processes",
      Kind.INFORMATION,
      "Share of the machine's CPU capacity that other processes used.",
      run -> 100 * run.costs().othersShare()),
  COMPILER(
      "compilerPercent",
      "% of the time with JIT compilation",
      Kind.INFORMATION,
      "Compilation time of all JVMs before the fault, relative to the measured time.",
      run -> 100 * run.costs().compilerShare()),
  REJECTED(
      "rejectedPercent",
      "% rejected by the state machine",
      Kind.INFORMATION,
      "Share of the completed calls that ended with CommandRejected.",
      run ->
          run.options().customMachine() == null
              ? NaN
              : run.calls().perCall(100.0 * run.calls().rejected())),
  INDETERMINATE(
      "indeterminate",
      "calls of unknown outcome",
      Kind.INFORMATION,
      "Number of failed or unanswered calls that may have taken effect.",
      run -> run.calls().indeterminate()),
  REFUSED(
      "refused",
      "refused calls",
      Kind.INFORMATION,
      "Number of failed calls that definitely had no effect.",
      run -> run.calls().refused());

  /**
   * The relative difference between two medians below which a change is treated as noise. It is
   * used when there are too few runs to estimate the noise.
   */
  enum Noise {
    /** For metrics that are computed from prices alone and have no random variation. */
    NONE(0, "computed costs"),
    /** For metrics that are averaged over all calls of a run. */
    MEAN(0.1, "throughput"),
    /** For metrics that depend on batching or on other activity on the machine. */
    COUNTER(0.25, "p50 and counters"),
    /** For metrics that are determined by 1% of the calls or by a single election. */
    TAIL(0.5, "p99 and failover time"),
    /** For metrics that are determined by one or a few calls. */
    EXTREME(0.75, "higher percentiles");

    final double fraction;

    /** A description such as {@code 10% for throughput}. */
    final String description;

    Noise(double fraction, String appliesTo) {
      this.fraction = fraction;
      this.description = Math.round(fraction * 100) + "% for " + appliesTo;
    }
  }

  /** The direction in which a metric improves. Contenders are not ranked by {@code NEITHER}. */
  enum Direction {
    MORE,
    LESS,
    NEITHER
  }

  private record Kind(String unit, Direction better, Noise noise, boolean gatesRegression) {
    static final Kind THROUGHPUT = new Kind("", Direction.MORE, Noise.MEAN, true);
    static final Kind MEDIAN = new Kind("ms", Direction.LESS, Noise.COUNTER, true);
    static final Kind TAIL = new Kind("ms", Direction.LESS, Noise.TAIL, true);
    static final Kind OUTLIER = new Kind("ms", Direction.LESS, Noise.EXTREME, false);
    static final Kind PARTIAL_MEDIAN = new Kind("ms", Direction.LESS, Noise.COUNTER, false);
    static final Kind PARTIAL_TAIL = new Kind("ms", Direction.LESS, Noise.TAIL, false);
    static final Kind COUNT = new Kind("", Direction.LESS, Noise.COUNTER, false);
    static final Kind CPU_TIME = new Kind("s", Direction.LESS, Noise.COUNTER, false);
    static final Kind COUNTED_COST = new Kind("$", Direction.LESS, Noise.COUNTER, false);
    static final Kind MEAN_COST = new Kind("$", Direction.LESS, Noise.MEAN, false);
    static final Kind EXACT_COST = new Kind("$", Direction.LESS, Noise.NONE, false);
    static final Kind INFORMATION = new Kind("", Direction.NEITHER, Noise.EXTREME, false);
  }

  /** The minimum number of runs in both results for a t-test against a baseline. */
  static final int RUNS_FOR_TEST = 3;

  /**
   * The tolerance for changes in machine performance between comparisons. It applies regardless of
   * the number of runs.
   */
  static final double DRIFT = 0.05;

  /** The key in {@code results.json}. */
  final String key;

  final String title;
  final String unit;
  final Direction better;
  final Noise noise;

  /** A one-sentence explanation for new readers. */
  final String meaning;

  /** Whether {@code --against} fails if the metric worsens by more than noise. */
  final boolean gatesRegression;

  /** Extracts the value from a run, or NaN if the metric does not apply. */
  final ToDoubleFunction<RunResult> value;

  Metric(String key, String title, Kind kind, String meaning, ToDoubleFunction<RunResult> value) {
    this.key = key;
    this.title = title;
    this.unit = kind.unit;
    this.better = kind.better;
    this.noise = kind.noise;
    this.meaning = meaning;
    this.gatesRegression = kind.gatesRegression;
    this.value = value;
  }

  private static boolean hasFault(RunResult run) {
    return run.options().fault() != Fault.NONE;
  }

  private static double latency(RunResult run, double percentile) {
    return millisAt(run.calls().latencies(), percentile);
  }

  private static double latencyBeforeFault(RunResult run, double percentile) {
    Histogram latencies = run.calls().latenciesBeforeFault();
    return latencies.getTotalCount() == 0 ? NaN : millisAt(latencies, percentile);
  }

  /** Reads a counter of the replicas, which other libraries do not report. */
  private static double perCommand(RunResult run, String counter) {
    Long count = run.counts().get(counter);
    return count == null ? NaN : run.calls().perCall(count);
  }

  /** Reads a counter of this machine, unless the replicas may run elsewhere. */
  private static double local(RunResult run, Counter counter) {
    return run.options().runningGroup() != null || run.calls().answered() == 0
        ? NaN
        : run.calls().perCall(run.costs().total(counter));
  }

  /** Returns true if the metric is computed from prices alone and has no random variation. */
  boolean isExact() {
    return noise == Noise.NONE;
  }

  boolean isLatency() {
    return title.startsWith("latency");
  }

  /**
   * Returns true if two values differ too little to report: their medians differ by at most {@link
   * #tolerance} of the larger one, or there are too few runs for a t-test and their ranges overlap.
   *
   * @param runs the smaller of the two run counts
   */
  boolean withinNoise(Statistics a, Statistics b, int runs) {
    if (runs < RUNS_FOR_TEST && a.min() <= b.max() && b.min() <= a.max()) {
      return true;
    }
    return Math.abs(a.median() - b.median()) <= tolerance(runs) * Math.max(a.median(), b.median());
  }

  /** Returns the noise tolerance for a number of runs, as a fraction of the larger median. */
  double tolerance(int runs) {
    return runs < RUNS_FOR_TEST ? noise.fraction : Math.min(noise.fraction, DRIFT);
  }

  /** Reads this metric's entry in a table row. Counts and computed costs keep their digits. */
  MeanEstimate estimate(Statistics entry) {
    boolean exact = isExact() || (better == Direction.NEITHER && entry.error() == null);
    return exact
        ? new MeanEstimate(entry.mean(), 0)
        : MeanEstimate.stored(entry.mean(), entry.error());
  }

  /**
   * Returns this metric, or its variant that covers only the time before the fault if there is one.
   * The fault would dominate a short run.
   */
  Metric steady(Results results) {
    return Stream.of(values())
        .filter(other -> other.key.equals(key + "BeforeFault") && results.has(other))
        .findAny()
        .orElse(this);
  }
}
