// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.bench.compare;

import java.util.OptionalDouble;
import java.util.OptionalLong;
import java.util.SortedMap;

/**
 * The results of one run of one contender.
 *
 * @param description the configuration of the contender
 * @param calls throughput and latency as the clients saw them
 * @param fault what was done, for people
 * @param counts what the replicas counted over the measured time
 * @param leaderChanges epochs that began in the measured time; absent if replicas do not tell
 * @param perSecondBeforeFault calls answered in a second up to the fault
 * @param putsPerBatch objects written for each batch proposed, up to the fault
 * @param prices of requests to an object store
 * @param verdict what the history showed
 * @param costs what the machine counted over the measured time
 */
public record Measured(
    String contender,
    Description description,
    CallStatistics calls,
    String fault,
    SortedMap<String, Long> counts,
    OptionalLong leaderChanges,
    double perSecondBeforeFault,
    double putsPerBatch,
    Prices prices,
    HistoryVerdict verdict,
    Costs costs) {
  /** What {@code fault} says when nothing was done. */
  public static final String NO_FAULT = "none";

  /** A count for each thousand answered calls. */
  public double perThousand(String counter) {
    return calls.perCall(counts.getOrDefault(counter, 0L) * 1000.0);
  }

  /** Whether the contender has its log in an object store. */
  public boolean usesObjectStore() {
    return Prices.writes(counts) + Prices.reads(counts) > 0;
  }

  /** Requests to an object store for a thousand answered calls. */
  public double objectRequestsPerThousand() {
    return calls.perCall((Prices.writes(counts) + Prices.reads(counts)) * 1000.0);
  }

  /** What the requests for a million answered calls cost at this load. */
  public double dollarsPerMillion() {
    return calls.perCall(prices.dollars(counts) * 1e6);
  }

  /**
   * Bytes written to the disk for each answered call, by whomever; absent where the system does not
   * tell.
   */
  public OptionalDouble diskBytesPerCommand() {
    return perCommand(costs.diskBytes());
  }

  /** Flushes of the disk for a thousand answered calls, by whomever; absent as above. */
  public OptionalDouble diskFlushesPerThousand() {
    return times(perCommand(costs.diskFlushes()), 1000);
  }

  /** Packets over loopback for a thousand answered calls, by whomever; absent as above. */
  public OptionalDouble loopbackPacketsPerThousand() {
    return times(perCommand(costs.loopbackPackets()), 1000);
  }

  /** Bytes over loopback for each answered call, by whomever; absent as above. */
  public OptionalDouble loopbackBytesPerCommand() {
    return perCommand(costs.loopbackBytes());
  }

  /** Bytes allocated for each answered call; absent when replicas have processes of their own. */
  public OptionalDouble allocatedBytesPerCommand() {
    return perCommand(costs.allocatedBytes());
  }

  private OptionalDouble perCommand(OptionalLong bytes) {
    return bytes.isEmpty() || calls.answered() == 0
        ? OptionalDouble.empty()
        : OptionalDouble.of(calls.perCall((double) bytes.getAsLong()));
  }

  private static OptionalDouble times(OptionalDouble value, double factor) {
    return value.isEmpty() ? value : OptionalDouble.of(value.getAsDouble() * factor);
  }

  /** CPU seconds of all replicas and the load generator for a million answered calls. */
  public double cpuSecondsPerMillion() {
    return calls.perCall(costs.cpuNanos() / 1e9 * 1e6);
  }
}
