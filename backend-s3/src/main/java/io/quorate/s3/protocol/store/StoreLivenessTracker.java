// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.protocol.store;

import io.quorate.core.protocol.ObjectResult;

/**
 * Tracks how long the store has not responded to one type of request. A store that is slow,
 * throttles or loses responses affects all replicas equally. The leader therefore keeps its role as
 * long as the store responds occasionally, because a failover would not help. Rule: Take over only
 * from an unresponsive leader.
 */
final class StoreLivenessTracker {
  /**
   * How long HTTP 503 responses count as evidence that the store is alive, as a multiple of the
   * timeout. The period is limited because a gateway that cannot reach the store may also return
   * 503, and that failure may affect only this replica.
   */
  private static final int THROTTLED_TIMEOUT_FACTOR = 6;

  private long lastResponseNanos = Long.MIN_VALUE;
  private long lastThrottledNanos = Long.MIN_VALUE;

  /** Records the result of a request. */
  void recordResult(ObjectResult result, long nowNanos) {
    if (StoreRequestTracker.isDefinite(result) || result instanceof ObjectResult.Conflict) {
      lastResponseNanos = nowNanos;
    } else if (result instanceof ObjectResult.Throttled) {
      lastThrottledNanos = nowNanos;
    }
  }

  /**
   * Returns the time at which the store stopped responding.
   *
   * @param sinceNanos when the oldest outstanding operation began, or {@link Long#MAX_VALUE} if
   *     there is none
   * @param timeoutNanos how long the store may be unresponsive before the leader steps down
   */
  long unresponsiveSince(long sinceNanos, long timeoutNanos) {
    if (sinceNanos == Long.MAX_VALUE) {
      return sinceNanos;
    }
    long since = Math.max(sinceNanos, lastResponseNanos);
    long limit = since + (THROTTLED_TIMEOUT_FACTOR - 1) * timeoutNanos;
    return Math.max(since, Math.min(lastThrottledNanos, limit));
  }
}
