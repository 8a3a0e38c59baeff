// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.bench.report;

import static io.quorate.bench.StoredValues.millisAt;

import io.quorate.bench.compare.CompareOptions.Fault;
import io.quorate.bench.compare.ResourceUsage.Counter;
import io.quorate.bench.compare.RunResult;
import io.quorate.bench.report.ResultRow.Statistics;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.ToDoubleFunction;
import java.util.stream.Stream;
import org.HdrHistogram.Histogram;

/**
 * A metric of a run, shown as one table row. Values are rounded once, when they are written to
 * {@code results.json}, so all outputs show the same digits.
 *
 * @param key the key in {@code results.json}
 * @param title the title in tables
 * @param unit {@code ms}, {@code $}, {@code s}, or empty
 * @param better whether higher or lower is better
 * @param meaning a one-sentence explanation for new readers
 * @param noise the expected random variation
 * @param gatesRegression whether {@code --against} fails if the metric worsens by more than noise
 * @param value extracts the value from a run, or NaN if the metric does not apply
 */
record Metric(
    String key,
    String title,
    String unit,
    Direction better,
    String meaning,
    NoiseThreshold noise,
    boolean gatesRegression,
    ToDoubleFunction<RunResult> value) {

  /**
   * The relative difference between two medians below which a change is treated as noise. It is
   * used when there are too few runs to estimate the noise.
   */
  enum NoiseThreshold {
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

    private final double fraction;
    private final String appliesTo;

    NoiseThreshold(double fraction, String appliesTo) {
      this.fraction = fraction;
      this.appliesTo = appliesTo;
    }

    /** Returns a description such as {@code 10% for throughput}. */
    String describe() {
      return Math.round(fraction * 100) + "% for " + appliesTo;
    }

    double fraction() {
      return fraction;
    }
  }

  /** The direction in which a metric improves. */
  enum Direction {
    MORE,
    LESS,
    NEITHER
  }

  /** The minimum number of runs in both results for a t-test against a baseline. */
  static final int RUNS_FOR_TEST = 3;

  /**
   * The tolerance for changes in machine performance between comparisons. It applies regardless of
   * the number of runs.
   */
  static final double DRIFT = 0.05;

  private static final double NONE = Double.NaN;

  /** All metrics, in table order. */
  static final List<Metric> ALL =
      List.of(
          new Metric(
              "perSecond",
              "commands/s",
              "",
              Direction.MORE,
              "Commands and reads completed per second over the whole measurement, including the"
                  + " fault.",
              NoiseThreshold.MEAN,
              true,
              run -> run.calls().perSecond()),
          new Metric(
              "perSecondBeforeFault",
              "commands/s before the fault",
              "",
              Direction.MORE,
              "Commands and reads completed per second before the fault.",
              NoiseThreshold.MEAN,
              true,
              run -> run.options().fault() == Fault.NONE ? NONE : run.perSecondBeforeFault()),
          latency("p50Millis", "latency p50", "Median latency.", NoiseThreshold.COUNTER, true, 50),
          latency(
              "p99Millis",
              "latency p99",
              "99th percentile latency.",
              NoiseThreshold.TAIL,
              true,
              99),
          latency(
              "p999Millis",
              "latency p99.9",
              "99.9th percentile latency.",
              NoiseThreshold.EXTREME,
              false,
              99.9),
          new Metric(
              "maxMillis",
              "latency max",
              "ms",
              Direction.LESS,
              "Latency of the slowest call.",
              NoiseThreshold.EXTREME,
              false,
              run -> run.calls().latencies().getMaxValue() / 1e6),
          latencyBeforeFault(50, NoiseThreshold.COUNTER),
          latencyBeforeFault(99, NoiseThreshold.TAIL),
          new Metric(
              "gapMillis",
              "longest gap after the fault",
              "ms",
              Direction.LESS,
              "Longest time after the fault in which no caller received a response.",
              NoiseThreshold.TAIL,
              true,
              run -> run.options().fault() == Fault.NONE ? NONE : run.calls().gapNanos() / 1e6),
          informational(
              "leaderChanges",
              "leader changes",
              "Number of epoch changes during the measurement, including failed elections. Normally"
                  + " 0 without a fault, and 1 after a leader failure.",
              run -> {
                OptionalLong changes = run.leaderChanges();
                return changes.isPresent() ? changes.getAsLong() : NONE;
              }),
          counterMetric(
              "messagesPerThousand",
              "messages / 1,000 commands",
              "Number of protocol messages sent between replicas.",
              "messages_sent",
              1),
          counterMetric(
              "wireBytesPerCommand",
              "bytes between replicas / command",
              "Number of bytes sent between replicas.",
              "peer_bytes_sent",
              1000),
          counterMetric(
              "syncsPerThousand",
              "fsyncs / 1,000 commands",
              "Log syncs, summed over all replicas.",
              "log_syncs",
              1),
          objectStoreMetric(
              "requestsPerThousand",
              "object requests / 1,000 commands",
              "Billable object store requests.",
              RunResult::objectRequestsPerThousand),
          objectStoreMetric(
              "putsPerBatch",
              "PUTs / batch",
              "Objects written per batch of commands, before the fault.",
              RunResult::putsPerBatch),
          objectStoreMetric(
              "requestDollarsPerMillion",
              "dollars / 1M commands, requests only",
              "Cost of the object store requests at this load.",
              RunResult::dollarsPerMillion,
              "$"),
          new Metric(
              "dollarsPerMillion",
              "dollars / 1M commands, total",
              "$",
              Direction.LESS,
              "Cost of machines, disks, traffic and requests per million commands, if the measured"
                  + " load is sustained.",
              NoiseThreshold.MEAN,
              false,
              run -> CostModel.of(run).map(CostModel::perMillionAtThisLoad).orElse(NONE)),
          new Metric(
              "dollarsPerMonthAt1000",
              "dollars / month at 1,000/s",
              "$",
              Direction.LESS,
              "Monthly cost at a sustained 1,000 commands per second.",
              NoiseThreshold.NONE,
              false,
              run -> CostModel.of(run).map(model -> model.perMonth(1000)).orElse(NONE)),
          new Metric(
              "dollarsPerIdleMonth",
              "dollars / month, idle",
              "$",
              Direction.LESS,
              "Monthly cost of an idle group.",
              NoiseThreshold.NONE,
              false,
              run -> CostModel.of(run).map(CostModel::perIdleMonth).orElse(NONE)),
          new Metric(
              "cpuSecondsPerMillion",
              "CPU seconds / 1M commands",
              "s",
              Direction.LESS,
              "CPU time of all replicas and of the load generator.",
              NoiseThreshold.COUNTER,
              false,
              run ->
                  isExternal(run)
                      ? NONE
                      : run.calls().perCall(run.costs().total(Counter.CPU_NANOS) / 1e3)),
          machineWide(
              "diskBytesPerCommand",
              "disk bytes / command, machine-wide",
              "Bytes written to the replicas' disk by all processes.",
              run -> run.perCommand(Counter.DISK_BYTES)),
          machineWide(
              "diskFlushesPerThousand",
              "disk flushes / 1,000 commands, machine-wide",
              "Number of cache flushes on the replicas' disk, including those of other processes."
                  + " Concurrent syncs can share a flush.",
              run -> run.perCommand(Counter.DISK_FLUSHES) * 1000),
          machineWide(
              "loopbackPacketsPerThousand",
              "loopback packets / 1,000 commands, machine-wide",
              "TCP and UDP loopback packets of all processes, including TCP acknowledgements. A"
                  + " packet can carry several messages.",
              run -> run.perCommand(Counter.LOOPBACK_PACKETS) * 1000),
          machineWide(
              "loopbackBytesPerCommand",
              "loopback bytes / command, machine-wide",
              "Size of the loopback packets, including headers.",
              run -> run.perCommand(Counter.LOOPBACK_BYTES)),
          counterMetric(
              "allocatedBytesPerCommand",
              "bytes allocated / command",
              "Bytes allocated on the heap by all replicas and the load generator.",
              run -> run.perCommand(Counter.ALLOCATED_BYTES)),
          informational(
              "cpuPercentOfOthers",
              "% of CPU used by other processes",
              "Share of the machine's CPU capacity that other processes used.",
              run -> 100 * run.costs().othersShare()),
          informational(
              "compilerPercent",
              "% of the time with JIT compilation",
              "Compilation time of all JVMs before the fault, relative to the measured time.",
              run -> 100 * run.costs().compilerShare()),
          informational(
              "rejectedPercent",
              "% rejected by the state machine",
              "Share of the completed calls that ended with CommandRejected.",
              run ->
                  run.options().customMachine() == null
                      ? NONE
                      : run.calls().perCall(100.0 * run.calls().rejected())),
          informational(
              "indeterminate",
              "calls of unknown outcome",
              "Number of failed or unanswered calls that may have taken effect.",
              run -> run.calls().indeterminate()),
          informational(
              "refused",
              "refused calls",
              "Number of failed calls that definitely had no effect.",
              run -> run.calls().refused()));

  /** Creates a metric that describes a run, and by which contenders are not ranked. */
  private static Metric informational(
      String key, String title, String meaning, ToDoubleFunction<RunResult> value) {
    return new Metric(
        key, title, "", Direction.NEITHER, meaning, NoiseThreshold.EXTREME, false, value);
  }

  private static Metric latency(
      String key,
      String title,
      String meaning,
      NoiseThreshold noise,
      boolean gatesRegression,
      double percentile) {
    return new Metric(
        key,
        title,
        "ms",
        Direction.LESS,
        meaning,
        noise,
        gatesRegression,
        run -> millisAt(run.calls().latencies(), percentile));
  }

  private static Metric latencyBeforeFault(int percentile, NoiseThreshold noise) {
    return new Metric(
        "p" + percentile + "MillisBeforeFault",
        "latency p" + percentile + " before the fault",
        "ms",
        Direction.LESS,
        percentile + "th percentile latency in normal operation.",
        noise,
        false,
        run -> {
          Histogram latencies = run.calls().latenciesBeforeFault();
          return latencies.getTotalCount() == 0 ? NONE : millisAt(latencies, percentile);
        });
  }

  /**
   * Creates a metric from a replica counter. The metric is omitted for runs that do not report that
   * counter.
   */
  private static Metric counterMetric(
      String key, String title, String meaning, String counter, double divisor) {
    return counterMetric(
        key,
        title,
        meaning,
        run ->
            run.counts().containsKey(counter)
                ? run.calls().perCall(run.counts().getOrDefault(counter, 0L) * 1000 / divisor)
                : NONE);
  }

  /** Creates a metric from a count that may be unavailable. */
  private static Metric counterMetric(
      String key, String title, String meaning, ToDoubleFunction<RunResult> value) {
    return new Metric(
        key, title, "", Direction.LESS, meaning, NoiseThreshold.COUNTER, false, value);
  }

  private static Metric objectStoreMetric(
      String key, String title, String meaning, ToDoubleFunction<RunResult> value) {
    return objectStoreMetric(key, title, meaning, value, "");
  }

  private static Metric objectStoreMetric(
      String key, String title, String meaning, ToDoubleFunction<RunResult> value, String unit) {
    return new Metric(
        key,
        title,
        unit,
        Direction.LESS,
        meaning,
        NoiseThreshold.COUNTER,
        false,
        run -> run.usesObjectStore() ? value.applyAsDouble(run) : NONE);
  }

  /** Returns true if the metric is computed from prices alone and has no random variation. */
  boolean isExact() {
    return noise == NoiseThreshold.NONE;
  }

  /**
   * Returns true if two values differ too little to report: their medians differ by at most {@link
   * #tolerance} of the larger one, or there are too few runs for a t-test and their ranges overlap.
   *
   * @param a the statistics of one contender
   * @param b those of another contender or comparison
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
    return runs < RUNS_FOR_TEST ? noise.fraction() : Math.min(noise.fraction(), DRIFT);
  }

  /**
   * Creates a metric from this machine's operating system counters. The metric is omitted for an
   * external group, whose replicas may run elsewhere.
   */
  private static Metric machineWide(
      String key, String title, String meaning, ToDoubleFunction<RunResult> value) {
    return counterMetric(
        key, title, meaning, run -> isExternal(run) ? NONE : value.applyAsDouble(run));
  }

  private static boolean isExternal(RunResult run) {
    return run.options().runningGroup() != null;
  }

  /** Reads this metric's entry in a table row. Counts and computed costs keep their digits. */
  MeanEstimate estimate(Statistics entry) {
    boolean exact = isExact() || (better == Direction.NEITHER && entry.error() == null);
    return exact
        ? new MeanEstimate(entry.mean(), 0)
        : MeanEstimate.stored(entry.mean(), entry.error());
  }

  boolean isLatency() {
    return title.startsWith("latency");
  }

  /**
   * Returns the metric with the given key. If a fault was injected, returns the variant that covers
   * only the time before the fault, because the fault would dominate a short run.
   */
  static Metric steady(Results results, String key) {
    return of(results.has(key + "BeforeFault") ? key + "BeforeFault" : key);
  }

  /** Returns the metrics that are shown for each value of a parameter sweep. */
  static List<Metric> ofSweep(Results results) {
    return List.of(
        steady(results, "perSecond"), steady(results, "p50Millis"), steady(results, "p99Millis"));
  }

  /** Returns the metrics of the summary table. */
  static List<Metric> summary(Results results) {
    return Stream.of(
            "perSecond",
            "p50Millis",
            "p99Millis",
            "gapMillis",
            "rejectedPercent",
            "cpuSecondsPerMillion",
            "dollarsPerMonthAt1000",
            "dollarsPerIdleMonth")
        .filter(results::has)
        .map(key -> steady(results, key))
        .toList();
  }

  /** Returns the metric with the given key. */
  static Metric of(String key) {
    for (Metric metric : ALL) {
      if (metric.key.equals(key)) {
        return metric;
      }
    }
    throw new IllegalArgumentException("unknown metric " + key);
  }
}
