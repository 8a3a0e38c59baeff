// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.objectstore;

/**
 * The baseline behavior of an object store, without injected faults.
 *
 * @param leastNanos minimum round-trip time
 * @param meanNanos mean additional latency in each direction
 * @param tailRate fraction of requests with a latency spike
 * @param tailMeanNanos mean additional latency of a spike
 * @param conflictRate fraction of writes that return 409 if another write to the key is in flight
 * @param listPageMax maximum number of keys in a list response
 * @param hidesAbsence whether a missing key returns 403, as it does without list permission
 */
public record StoreOptions(
    long leastNanos,
    long meanNanos,
    double tailRate,
    long tailMeanNanos,
    double conflictRate,
    int listPageMax,
    boolean hidesAbsence) {

  /** A healthy store with a latency of 6 to 20 ms per request. */
  public static final StoreOptions CALM =
      new StoreOptions(6_000_000, 2_000_000, 0, 0, 0, 1_000, false);

  /** A healthy store in a remote region. */
  public static final StoreOptions DISTANT =
      new StoreOptions(20_000_000, 200_000, 0, 0, 0, 1_000, false);

  /** Returns a copy that simulates a caller without list permission. */
  public StoreOptions hidingAbsence() {
    return new StoreOptions(
        leastNanos, meanNanos, tailRate, tailMeanNanos, conflictRate, listPageMax, true);
  }
}
