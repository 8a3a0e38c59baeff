// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.bench.report;

import com.typesafe.config.ConfigFactory;
import io.quorate.bench.compare.Measured;
import io.quorate.bench.compare.Prices;
import io.quorate.bench.compare.Prices.Hosting;
import io.quorate.bench.compare.Run;
import io.quorate.bench.compare.Sweep;
import io.quorate.s3.S3Config;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;

/**
 * The estimated cost of a contender on rented machines, from a run's counters and list prices.
 * {@link #assumptions} describes the model.
 *
 * @param machines number of machines, one per replica
 * @param fixedPerMonth cost of machines, disks and stored data
 * @param idlePerMonth cost of requests while idle
 * @param trafficPerCommand cost of traffic between replicas, or NaN if it was not measured
 * @param storePerCommand cost of data transfer to and from the object store
 * @param requestsPerBatch cost of object store requests per batch
 * @param requestsPerCommand cost of object store requests per command, as measured
 * @param lingerSeconds time for which a batch collects commands
 * @param perSecond measured commands per second
 */
record Dollars(
    int machines,
    double fixedPerMonth,
    double idlePerMonth,
    double trafficPerCommand,
    double storePerCommand,
    double requestsPerBatch,
    double requestsPerCommand,
    double lingerSeconds,
    double perSecond) {
  private static final double HOURS_PER_MONTH = 730;
  private static final double SECONDS_PER_MONTH = HOURS_PER_MONTH * 3600;
  private static final double SLOWEST = 0.01;
  private static final double FASTEST = 1e6;
  private static final double STEP = 1.1;

  /**
   * Estimates the cost of the measured group. Returns empty without hosting prices or completed
   * calls.
   */
  static Optional<Dollars> of(Run run) {
    return of(run, run.options().replicas());
  }

  /** Estimates the cost of a group with the given number of replicas. */
  static Optional<Dollars> of(Run run, int machines) {
    Measured measured = run.measured();
    Prices prices = measured.prices();
    Hosting hosting = prices.hosting();
    long answered = measured.calls().answered();
    if (hosting == null || answered == 0) {
      return Optional.empty();
    }
    boolean store = measured.usesObjectStore();
    SortedMap<String, Long> counts = measured.counts();
    double each = hosting.machinePerHour() * HOURS_PER_MONTH;
    double disk = hosting.volumeGigabytes() * hosting.volumePerGigabyteMonth();
    double stored = hosting.storedGigabytes() * hosting.storedPerGigabyteMonth();
    double requests =
        (Prices.writes(counts) * prices.perMillionWrites()
                + Prices.reads(counts) * prices.perMillionReads())
            / 1e6;
    double bytes = prices.dollars(counts) - requests;
    // A single replica has no peer traffic. Unmeasured traffic cannot be priced.
    Long counted = counts.get("peer_bytes_sent");
    double sent = machines == 1 ? 0 : counted == null ? Double.NaN : counted / 1e9;
    long batches = Math.max(1, counts.getOrDefault("batches_proposed", 0L));
    Duration poll = S3Config.Timing.defaults().rootPollInterval();
    return Optional.of(
        new Dollars(
            machines,
            machines * each + (store ? stored : machines * disk),
            store ? SECONDS_PER_MONTH / poll.toSeconds() * prices.perMillionReads() / 1e6 : 0,
            sent * hosting.perGigabyteBetweenZones() / answered,
            bytes / answered,
            requests / batches,
            requests / answered,
            linger(run).toNanos() / 1e9,
            measured.calls().perSecond()));
  }

  /** Returns the S3 backend's linger time in this run. */
  static Duration linger(Run run) {
    String set = run.options().settings().get(Sweep.LINGER_KEY);
    return set == null
        ? S3Config.Append.defaults().linger()
        : ConfigFactory.parseString("linger = " + set).getDuration("linger");
  }

  /** Returns the cost per million commands if the measured load is sustained. */
  double perMillionAtThisLoad() {
    return 1e6
        * ((fixedPerMonth + idlePerMonth) / SECONDS_PER_MONTH / perSecond
            + trafficPerCommand
            + storePerCommand
            + requestsPerCommand);
  }

  /** Returns true if all inputs to the cost under load are known. */
  boolean complete() {
    return !Double.isNaN(trafficPerCommand);
  }

  double perIdleMonth() {
    return fixedPerMonth + idlePerMonth;
  }

  /**
   * Returns the monthly cost at a sustained load. Assumes that a batch opens with its first command
   * and collects more for the linger time.
   */
  double perMonth(double commandsPerSecond) {
    double batchesPerSecond = commandsPerSecond / (1 + commandsPerSecond * lingerSeconds);
    return perIdleMonth()
        + SECONDS_PER_MONTH
            * (commandsPerSecond * (trafficPerCommand + storePerCommand)
                + batchesPerSecond * requestsPerBatch);
  }

  /** Returns the break-even loads with another contender, in commands per second. */
  List<Double> crossovers(Dollars other) {
    List<Double> found = new ArrayList<>();
    for (double low = SLOWEST; low < FASTEST; low *= STEP) {
      if (cheaper(other, low) != cheaper(other, low * STEP)) {
        found.add(between(other, low, low * STEP));
      }
    }
    return found;
  }

  /** Returns true if this contender costs less at the given load. */
  boolean cheaper(Dollars other, double commandsPerSecond) {
    return perMonth(commandsPerSecond) < other.perMonth(commandsPerSecond);
  }

  private double between(Dollars other, double from, double to) {
    double low = from;
    double high = to;
    boolean atLow = cheaper(other, low);
    for (int i = 0; i < 40; i++) {
      double middle = (low + high) / 2;
      if (cheaper(other, middle) == atLow) {
        low = middle;
      } else {
        high = middle;
      }
    }
    return high;
  }

  /** Describes the assumptions for the report. */
  static List<String> assumptions(Run run) {
    Prices prices = run.measured().prices();
    List<String> sentences = new ArrayList<>();
    sentences.add(
        "Prices: %s, as of %s (%s).".formatted(prices.name(), prices.date(), prices.source()));
    Hosting hosting = prices.hosting();
    if (hosting == null) {
      sentences.add(
          "The price file has no object \"hosting\": machines, disks and traffic are left out.");
      return sentences;
    }
    sentences.add(
        ("A month has 730 hours. Each replica has a machine of its own: %s, $%s an hour. A replica"
                + " that keeps its log on a disk has %s GB of %s at $%s a GB and month; a group"
                + " that keeps it in an object store has %s GB there at $%s.")
            .formatted(
                hosting.machine(),
                plain(hosting.machinePerHour()),
                plain(hosting.volumeGigabytes()),
                hosting.volume(),
                plain(hosting.volumePerGigabyteMonth()),
                plain(hosting.storedGigabytes()),
                plain(hosting.storedPerGigabyteMonth())));
    sentences.add(
        ("Replicas stand in different zones: what they were counted to send each other costs $%s a"
                + " GB, sender and receiver together. A contender that does not count them has no"
                + " dollars at a load. Clients and the disks of the operating system are left"
                + " out.")
            .formatted(plain(hosting.perGigabyteBetweenZones())));
    sentences.add(
        ("Object store: requests as counted at this load. At other loads a batch gathers the"
                + " commands of %s ms (quorate.s3.linger), so r commands a second are r / (1 + r ×"
                + " %s) batches a second, each with the requests counted for a batch here; without"
                + " any command there is one read in %s s. The limit on PUTs a second that is on by"
                + " default outside of this comparison (quorate.s3.max-puts-per-second) is off.")
            .formatted(
                linger(run).toMillis(),
                plain(linger(run).toNanos() / 1e9),
                S3Config.Timing.defaults().rootPollInterval().toSeconds()));
    return sentences;
  }

  private static String plain(double value) {
    return Figure.rounded(value).toPlainString();
  }
}
