// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.bench.compare;

import java.util.List;
import java.util.OptionalLong;
import java.util.SortedMap;

/**
 * The results of one run of one contender.
 *
 * @param description the configuration of the contender
 * @param calls throughput and latency as observed by the clients
 * @param fault a description of the injected fault
 * @param counts the replicas' counters over the measurement period
 * @param leaderChanges new epochs in the measurement period; empty if replicas do not report epochs
 * @param perSecondBeforeFault calls completed per second before the fault
 * @param batchesPerSecond the rate of batches before the fault, after which the new leader has a
 *     full burst allowance
 * @param putsPerBatch objects written per proposed batch before the fault
 * @param verdict the result of the history check
 * @param costs resource usage over the measurement period
 * @param warmedUp false if the automatic warm-up did not reach a steady state
 * @param bursts the results of the overload that followed the measurement, if any
 */
public record RunResult(
    CompareOptions options,
    String contender,
    ContenderDescription description,
    CallStatistics calls,
    String fault,
    SortedMap<String, Long> counts,
    OptionalLong leaderChanges,
    double perSecondBeforeFault,
    double batchesPerSecond,
    double putsPerBatch,
    HistoryValidationResult verdict,
    ResourceUsage costs,
    boolean warmedUp,
    List<BurstResult> bursts) {
  /** The value of {@code fault} if none was injected. */
  public static final String NO_FAULT = "none";

  /** Returns true if the contender keeps its log in an object store. */
  public boolean usesObjectStore() {
    return PriceList.writes(counts) + PriceList.reads(counts) > 0;
  }

  /** Returns the object store requests per thousand completed calls. */
  public double objectRequestsPerThousand() {
    return calls.perCall((PriceList.writes(counts) + PriceList.reads(counts)) * 1000.0);
  }

  /** Returns the request cost per million completed calls at this load. */
  public double dollarsPerMillion() {
    return calls.perCall(options.store().prices().costInDollars(counts) * 1e6);
  }

  /** Returns the calls completed per second while there was no fault. */
  public double steadyPerSecond() {
    return fault.equals(NO_FAULT) ? calls.perSecond() : perSecondBeforeFault;
  }
}
