// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.runtime.loop;

/**
 * Decides when a follower asks its leader for the commit slot. The slot normally arrives with the
 * next entry. If none follows, a watch or a local read would wait for the next heartbeat.
 */
final class CommitPoller {
  private static final long FIRST_DELAY_NANOS = 2_000_000;

  /** The delay doubles while the entry is not committed. After these polls, heartbeats suffice. */
  private static final int POLLS_MAX = 4;

  private long slot;
  private int polls;
  private long dueNanos = Long.MAX_VALUE;

  /**
   * Returns true if the caller must ask now.
   *
   * @param awaitedSlot the last slot of the log if calls wait for its commit, and otherwise 0
   */
  boolean takePoll(long awaitedSlot, long nowNanos) {
    if (awaitedSlot != slot) {
      slot = awaitedSlot;
      polls = 0;
      dueNanos = slot == 0 ? Long.MAX_VALUE : nowNanos + FIRST_DELAY_NANOS;
    }
    if (nowNanos < dueNanos) {
      return false;
    }
    polls++;
    dueNanos = polls == POLLS_MAX ? Long.MAX_VALUE : nowNanos + (FIRST_DELAY_NANOS << polls);
    return true;
  }

  long deadlineNanos() {
    return dueNanos;
  }
}
