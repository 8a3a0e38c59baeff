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
 */
public record StoreOptions(
    long leastNanos,
    long meanNanos,
    double tailRate,
    long tailMeanNanos,
    double conflictRate,
    int listPageMax) {

  /** A healthy store with a latency of 6 to 20 ms per request. */
  public static final StoreOptions CALM = new StoreOptions(6_000_000, 2_000_000, 0, 0, 0, 1_000);

  /** A healthy store in a remote region. */
  public static final StoreOptions DISTANT = new StoreOptions(20_000_000, 200_000, 0, 0, 0, 1_000);
}
