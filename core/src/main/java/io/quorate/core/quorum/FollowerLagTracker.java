// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.quorum;

/**
 * Tracks the replication lag of one follower, and decides whether the leader should delay proposals
 * so that the follower can catch up. See {@link ProposalThrottler}.
 */
final class FollowerLagTracker {
  /**
   * The follower lag, in bytes, at which the leader starts to delay proposals. It is well below the
   * amount of log that is retained by default.
   */
  private static final long START_BYTES = 16L << 20;

  /**
   * If a follower's lag grows by this many bytes even though the leader is delaying proposals, the
   * leader stops waiting for that follower.
   */
  private static final long GROWTH_BYTES_MAX = 64L << 20;

  private static final long BACKOFF_BYTES_MAX = 4L << 30;
  private static final long NOT_WAITING = Long.MAX_VALUE;

  private long smallestLagBytes = NOT_WAITING;
  private long backoffBytes = GROWTH_BYTES_MAX;
  private long retryAtBytes;

  /**
   * Records the follower's lag, and returns true if the leader should delay proposals. Throttling
   * continues until the lag is zero, because some protocols resume normal replication only when the
   * follower has fully caught up.
   *
   * @param committedBytes the size of all entries that this leader has committed
   */
  boolean update(long lagBytes, long committedBytes) {
    if (lagBytes == 0) {
      smallestLagBytes = NOT_WAITING;
      backoffBytes = GROWTH_BYTES_MAX;
      retryAtBytes = 0;
    } else if (lagBytes - smallestLagBytes > GROWTH_BYTES_MAX) {
      smallestLagBytes = NOT_WAITING;
      retryAtBytes = committedBytes + backoffBytes;
      backoffBytes = Math.min(4 * backoffBytes, BACKOFF_BYTES_MAX);
    } else if (lagBytes > START_BYTES && committedBytes >= retryAtBytes) {
      smallestLagBytes = Math.min(smallestLagBytes, lagBytes);
    }
    return smallestLagBytes != NOT_WAITING;
  }
}
