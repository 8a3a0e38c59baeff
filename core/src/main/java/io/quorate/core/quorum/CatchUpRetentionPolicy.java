// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.quorum;

/**
 * Retains the entries that a follower needs to catch up after receiving a snapshot. They are
 * released if the follower's lag doubles, so that a slow or dead follower cannot fill the leader's
 * disk.
 *
 * <p>Rule: Retain log entries until a snapshot recipient catches up.
 */
final class CatchUpRetentionPolicy {
  private static final long NONE = Long.MAX_VALUE;

  private long snapshotSlot = NONE;
  private long lastCheckedSlot;
  private long lagMax = NONE;

  /** Records that a snapshot at this slot is being sent to the follower. */
  void onSnapshotStarted(long slot) {
    snapshotSlot = slot;
    lastCheckedSlot = slot;
    lagMax = NONE;
  }

  /**
   * Returns the last slot that may be compacted. Call this before each compaction, unless the
   * snapshot is still in flight.
   *
   * @param match the last slot that the follower has acknowledged
   * @param newest the slot of the leader's newest snapshot
   */
  long compactionLimit(long match, long newest) {
    // Measure the follower's lag only when there is a new snapshot. The lag is measured against the
    // snapshot's slot, which is close to the end of the log only at that time.
    if (snapshotSlot != NONE && newest > lastCheckedSlot) {
      lastCheckedSlot = newest;
      lagMax = Math.min(lagMax, 2 * (newest - snapshotSlot));
      long lag = newest - Math.max(snapshotSlot, match);
      if (lag <= 0 || lag > lagMax) {
        snapshotSlot = NONE;
      }
    }
    return Math.max(snapshotSlot, match);
  }
}
