// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.runtime.loop;

/**
 * Decides when a follower asks its leader for the commit slot. The slot normally arrives with the
 * next entry. If none follows, a watch or a local read would wait for the next heartbeat.
 *
 * <p>If no entry followed the last one, the next is probably alone too, as when a lock passes from
 * one watcher to the next. The follower then asks as soon as it has acknowledged that entry.
 */
final class CommitPoller {
  private static final long FIRST_DELAY_NANOS = 2_000_000;

  /** The delay doubles while the entry is not committed. After these polls, heartbeats suffice. */
  private static final int POLLS_MAX = 5;

  private long slot;
  private int polls;
  private boolean lastWasAlone;
  private long dueNanos = Long.MAX_VALUE;

  /** Records that this replica has stored entries, and has sent their acknowledgement. */
  void onPersisted(long nowNanos) {
    if (lastWasAlone && slot != 0 && polls == 0) {
      dueNanos = nowNanos;
    }
  }

  /**
   * Returns true if the caller must ask now.
   *
   * @param awaitedSlot the last slot of the log if calls wait for its commit, and otherwise 0
   */
  boolean takePoll(long awaitedSlot, long nowNanos) {
    if (awaitedSlot != slot) {
      if (slot != 0) {
        lastWasAlone = polls > 0 && awaitedSlot == 0;
      }
      slot = awaitedSlot;
      polls = 0;
      dueNanos = slot == 0 ? Long.MAX_VALUE : nowNanos + FIRST_DELAY_NANOS;
    }
    if (nowNanos < dueNanos) {
      return false;
    }
    long delayNanos = FIRST_DELAY_NANOS << polls;
    polls++;
    dueNanos = polls == POLLS_MAX ? Long.MAX_VALUE : nowNanos + delayNanos;
    return true;
  }

  long deadlineNanos() {
    return dueNanos;
  }
}
