// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.bench.report;

import static io.quorate.bench.StoredValues.round;

import com.typesafe.config.ConfigFactory;
import io.quorate.bench.compare.ParameterSweep;
import io.quorate.bench.compare.PriceList;
import io.quorate.bench.compare.PriceList.HostingPrices;
import io.quorate.bench.compare.RunResult;
import io.quorate.s3.S3Config;
import java.math.BigDecimal;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;

/**
 * The estimated cost of a contender on rented machines, from list prices. The lab's {@code
 * chooser.js} and {@code docs/learning/protocol-differences.md} use the same formula; a test checks
 * that they agree. {@link #assumptions} describes the model.
 *
 * @param machines number of machines, one per replica
 * @param fixedPerMonth cost of machines, disks and stored data
 * @param idlePerMonth cost of requests while idle
 * @param trafficPerCommand cost of traffic between replicas, or NaN for other libraries
 * @param storePerCommand cost of data transfer to the object store
 * @param requestsPerBatch cost of one PUT, or 0 without an object store
 * @param requestsPerCall cost of object store requests per command or read, as measured
 * @param lingerSeconds time for which a batch collects commands
 * @param putLimit maximum PUTs per second, or 0 for no limit
 * @param writeShare fraction of the measured calls that were commands
 * @param perSecond measured calls per second
 * @param snapshots cost of uploading snapshots
 */
record CostModel(
    int machines,
    double fixedPerMonth,
    double idlePerMonth,
    double trafficPerCommand,
    double storePerCommand,
    double requestsPerBatch,
    double requestsPerCall,
    double lingerSeconds,
    int putLimit,
    double writeShare,
    double perSecond,
    SnapshotCost snapshots) {

  static final String PUT_LIMIT_KEY = "quorate.s3.max-puts-per-second";

  /** The protocol overhead per command, in bytes, that is sent to each follower under load. */
  static final int OVERHEAD_BYTES = 34;

  /** The commands per second of {@link Metric#MONTHLY_COST}. */
  static final int PRICED_RATE = 1000;

  private static final double HOURS_PER_MONTH = 730;
  private static final double SECONDS_PER_MONTH = HOURS_PER_MONTH * 3600;
  private static final double LOAD_MIN = 0.01;
  private static final double LOAD_MAX = 1e6;
  private static final double STEP = 1.1;

  /**
   * Estimates the cost of the measured group. Returns empty if the price list has no hosting
   * prices, no call completed, or the contender {@linkplain #isCustomStoreBackend batches
   * differently}.
   */
  static Optional<CostModel> of(RunResult run) {
    return of(run, run.options().replicas());
  }

  /** Estimates the cost of a group with the given number of replicas. */
  static Optional<CostModel> of(RunResult run, int machines) {
    PriceList prices = run.options().store().prices();
    HostingPrices hosting = prices.hosting();
    long answered = run.calls().answered();
    if (hosting == null
        || answered == 0
        || run.options().runningGroup() != null
        || isCustomStoreBackend(run)) {
      return Optional.empty();
    }
    boolean store = run.usesObjectStore();
    SortedMap<String, Long> counts = run.counts();
    double each = hosting.machinePerHour() * HOURS_PER_MONTH;
    double disk = hosting.volumeGigabytes() * hosting.volumePerGigabyteMonth();
    double stored = hosting.storedGigabytes() * hosting.storedPerGigabyteMonth();
    double requests =
        (PriceList.writes(counts) * prices.perMillionWrites()
                + PriceList.reads(counts) * prices.perMillionReads())
            / 1e6;
    double gigabytes = (run.options().payloadBytes() + OVERHEAD_BYTES) / PriceList.GIGABYTE;
    // The per-command network overhead is known only for Quorate's backends, which can be
    // recognized by their peer_bytes_sent counter.
    double sent =
        machines == 1 || counts.containsKey("peer_bytes_sent")
            ? (machines - 1) * gigabytes
            : Double.NaN;
    Duration poll = S3Config.Timing.defaults().rootPollInterval();
    return Optional.of(
        new CostModel(
            machines,
            machines * each + (store ? stored : machines * disk),
            store ? SECONDS_PER_MONTH / poll.toSeconds() * prices.perMillionReads() / 1e6 : 0,
            sent * hosting.perGigabyteBetweenZones(),
            store ? gigabytes * prices.perGigabyteUp() : 0,
            store ? prices.perMillionWrites() / 1e6 : 0,
            requests / answered,
            linger(run).toNanos() / 1e9,
            putLimit(run),
            1 - run.options().readPercent() / 100.0,
            run.steadyPerSecond(),
            store ? SnapshotCost.of(run, hosting) : SnapshotCost.NONE));
  }

  /** Returns true for a backend that uses a bucket without the S3 backend's batching and limit. */
  static boolean isCustomStoreBackend(RunResult run) {
    return run.usesObjectStore()
        && run.options().runningGroup() == null
        && !run.contender().matches("s3(@.*)?");
  }

  private static int putLimit(RunResult run) {
    String limit = run.description().effectiveSettings().get(PUT_LIMIT_KEY);
    return limit == null ? S3Config.Append.defaults().putsPerSecondMax() : Integer.parseInt(limit);
  }

  /** Returns the S3 backend's linger time in this run. */
  static Duration linger(RunResult run) {
    String set = run.options().qualifiedSettings().get(ParameterSweep.LINGER_KEY);
    return set == null
        ? S3Config.Append.defaults().linger()
        : ConfigFactory.parseString("linger = " + set).getDuration("linger");
  }

  /** Returns the cost per million commands if the measured load is sustained. */
  double perMillionAtThisLoad() {
    double commandsPerSecond = writeShare * perSecond;
    return 1e6
        * ((fixedPerMonth + idlePerMonth) / SECONDS_PER_MONTH / perSecond
            + writeShare * (trafficPerCommand + storePerCommand)
            + requestsPerCall
            + snapshots.perSecond(commandsPerSecond, batchesPerSecond(commandsPerSecond))
                / perSecond);
  }

  /** Returns true if all values needed to estimate the cost under load are known. */
  boolean isComplete() {
    return !Double.isNaN(trafficPerCommand);
  }

  double perIdleMonth() {
    return fixedPerMonth + idlePerMonth;
  }

  /**
   * Returns the monthly cost at a sustained load. Without a PUT limit, assumes that a batch opens
   * with its first command and collects more for the linger time.
   */
  double perMonth(double commandsPerSecond) {
    double batchesPerSecond = batchesPerSecond(commandsPerSecond);
    return perIdleMonth()
        + SECONDS_PER_MONTH
            * (commandsPerSecond * (trafficPerCommand + storePerCommand)
                + batchesPerSecond * requestsPerBatch
                + snapshots.perSecond(commandsPerSecond, batchesPerSecond));
  }

  private double batchesPerSecond(double commandsPerSecond) {
    return putLimit > 0
        ? Math.min(commandsPerSecond, putLimit)
        : commandsPerSecond / (1 + commandsPerSecond * lingerSeconds);
  }

  /**
   * Returns the loads, in commands per second, at which this contender and the other one cost the
   * same.
   */
  List<Double> crossovers(CostModel other) {
    List<Double> found = new ArrayList<>();
    for (double low = LOAD_MIN; low < LOAD_MAX; low *= STEP) {
      if (isCheaperThan(other, low) != isCheaperThan(other, low * STEP)) {
        found.add(findCrossover(other, low, low * STEP));
      }
    }
    return found;
  }

  /** Returns true if this contender costs less at the given load. */
  boolean isCheaperThan(CostModel other, double commandsPerSecond) {
    return perMonth(commandsPerSecond) < other.perMonth(commandsPerSecond);
  }

  private double findCrossover(CostModel other, double from, double to) {
    double low = from;
    double high = to;
    boolean atLow = isCheaperThan(other, low);
    for (int i = 0; i < 40; i++) {
      double middle = (low + high) / 2;
      if (isCheaperThan(other, middle) == atLow) {
        low = middle;
      } else {
        high = middle;
      }
    }
    return high;
  }

  /** Returns descriptions of the cost model's assumptions, for display in the report. */
  static List<String> assumptions(RunResult run) {
    if (run.options().runningGroup() != null) {
      return List.of(
          "Machine and disk costs are not included, because the hardware of an external"
              + " group is unknown.");
    }
    PriceList prices = run.options().store().prices();
    List<String> sentences = new ArrayList<>();
    sentences.add(
        "Prices: %s, as of %s (%s).".formatted(prices.name(), prices.date(), prices.source()));
    HostingPrices hosting = prices.hosting();
    if (hosting == null) {
      sentences.add("The price file has no \"hosting\" object, so only requests are priced.");
      return List.copyOf(sentences);
    }
    sentences.add(
        ("Estimates assume 730 hours per month. Each replica has its own machine: %s,"
                + " at $%s per hour. A replica with a local log has %s GB of %s, at $%s per"
                + " GB-month. A group that uses an object store is assumed to store %s GB, at"
                + " $%s per GB-month.")
            .formatted(
                hosting.machine(),
                formatNumber(hosting.machinePerHour()),
                formatNumber(hosting.volumeGigabytes()),
                hosting.volume(),
                formatNumber(hosting.volumePerGigabyteMonth()),
                formatNumber(hosting.storedGigabytes()),
                formatNumber(hosting.storedPerGigabyteMonth())));
    sentences.add(
        ("Costs assume one availability zone per replica. Each follower receives %s"
                + " bytes per command, at $%s per GB. Network traffic is not estimated for"
                + " third-party libraries. Clients and system disks are not included.")
            .formatted(
                run.options().payloadBytes() + OVERHEAD_BYTES,
                formatNumber(hosting.perGigabyteBetweenZones())));
    if (run.usesObjectStore()) {
      sentences.add(
          (putLimit(run) > 0
                  ? ("The S3 backend sends one PUT per command up to its limit of %s per second,"
                          + " and batches commands beyond that.")
                      .formatted(putLimit(run))
                  : ("The PUT rate limit is disabled, so a load of r commands per second causes r /"
                          + " (1 + r × %s) PUT requests per second.")
                      .formatted(formatNumber(linger(run).toNanos() / 1e9)))
              + " Each snapshot uploads all stored data, at the default interval."
              + " An idle group sends one GET every "
              + S3Config.Timing.defaults().rootPollInterval().toSeconds()
              + " s.");
    }
    return List.copyOf(sentences);
  }

  private static String formatNumber(double value) {
    return BigDecimal.valueOf(round(value)).stripTrailingZeros().toPlainString();
  }
}
