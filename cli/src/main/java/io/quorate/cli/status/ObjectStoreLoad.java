// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.cli.status;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.quorate.bench.compare.PriceList;
import io.quorate.core.port.ReplicaReport;
import java.util.Locale;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The request load that a replica puts on its object store.
 *
 * @param intervalMillis the length of the measurement interval
 * @param writes the number of requests billed as PUTs
 * @param reads the number of requests billed as GETs
 * @param dollars their cost at the bundled S3 Standard prices
 */
record ObjectStoreLoad(long intervalMillis, long writes, long reads, double dollars) {
  private static final String COUNTERS = "object_";
  private static final String UPTIME = "uptime_ms";
  private static final double MILLIS_PER_HOUR = 3_600_000;

  static boolean usesObjectStore(ReplicaReport report) {
    return report.counters().keySet().stream().anyMatch(name -> name.startsWith(COUNTERS));
  }

  /**
   * Computes the load between two samples of a replica's counters.
   *
   * @param earlier the first sample, or null to measure since the replica started. It is ignored if
   *     the uptime shows that the replica has restarted since.
   * @return the load, or empty if the replica does not report its uptime
   */
  static Optional<ObjectStoreLoad> between(
      @Nullable SortedMap<String, Long> earlier, SortedMap<String, Long> later) {
    long uptime = later.getOrDefault(UPTIME, 0L);
    long before = earlier == null ? 0 : earlier.getOrDefault(UPTIME, 0L);
    if (earlier == null || uptime <= before) {
      return uptime == 0 ? Optional.empty() : Optional.of(of(uptime, later));
    }
    SortedMap<String, Long> deltas = new TreeMap<>();
    later.forEach((name, count) -> deltas.put(name, count - earlier.getOrDefault(name, 0L)));
    return Optional.of(of(uptime - before, deltas));
  }

  private static ObjectStoreLoad of(long intervalMillis, SortedMap<String, Long> counts) {
    return new ObjectStoreLoad(
        intervalMillis,
        PriceList.writes(counts),
        PriceList.reads(counts),
        PriceList.builtIn("standard").costInDollars(counts));
  }

  private double perSecond(long count) {
    return count * 1000.0 / intervalMillis;
  }

  double dollarsPerHour() {
    return dollars * MILLIS_PER_HOUR / intervalMillis;
  }

  /** Formats the load as text. */
  String describe() {
    return String.format(
        Locale.ROOT,
        "%.1f PUT/s, %.1f GET/s, $%.4f per hour at this load (over %.1f s)",
        perSecond(writes),
        perSecond(reads),
        dollarsPerHour(),
        intervalMillis / 1000.0);
  }

  /** Adds the load to a JSON object. */
  void write(ObjectNode object) {
    object
        .put("over_ms", intervalMillis)
        .put("puts_per_second", perSecond(writes))
        .put("gets_per_second", perSecond(reads))
        .put("dollars_per_hour", dollarsPerHour());
  }
}
