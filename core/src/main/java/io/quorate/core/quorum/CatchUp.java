// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.quorum;

/**
 * The log that a leader keeps for one follower after a snapshot has arrived there: what was written
 * meanwhile. It is given up when the follower lags twice as far as it did then, so that a slow or
 * dead one fills no disk.
 *
 * <p>Rule: Keep the log behind a snapshot that was sent.
 */
final class CatchUp {
  private static final long NONE = Long.MAX_VALUE;

  private long sent = NONE;
  private long judgedAt;
  private long lagMax = NONE;

  /** The follower is sent a snapshot of this slot. */
  void begin(long slot) {
    sent = slot;
    judgedAt = slot;
    lagMax = NONE;
  }

  /**
   * Last slot that may be cut; to be asked before each cut, unless the snapshot is still on its
   * way.
   *
   * @param match last slot that the follower has acknowledged
   * @param newest slot of the leader's newest snapshot
   */
  long pinned(long match, long newest) {
    // Only a snapshot that is new stands near the end of the log, and tells how far it lags.
    if (sent != NONE && newest > judgedAt) {
      judgedAt = newest;
      lagMax = Math.min(lagMax, 2 * (newest - sent));
      long lag = newest - Math.max(sent, match);
      if (lag <= 0 || lag > lagMax) {
        sent = NONE;
      }
    }
    return Math.max(sent, match);
  }
}
