// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.runtime.loop;

/**
 * Decides when a follower asks its leader for the commit slot. The slot normally arrives with the
 * next entry. If none follows, a watch or a local read would wait for the next heartbeat.
 *
 * <p>If the previous entry needed a poll, the next one probably does too, as when a lock passes
 * from one watcher to the next. The follower then also asks as soon as it has stored that entry.
 * This ends when an entry arrives before the commit of the previous one.
 */
final class CommitPoller {
  private static final long FIRST_DELAY_NANOS = 2_000_000;

  /** The delay doubles while the entry is not committed. After these polls, heartbeats suffice. */
  private static final int POLLS_MAX = 4;

  private long slot;
  private int polls;
  private boolean asked;
  private boolean previousNeededPoll;
  private boolean earlyPollDue;
  private long dueNanos = Long.MAX_VALUE;

  /** Records that this replica has stored entries, and has sent their acknowledgement. */
  void onPersisted() {
    earlyPollDue = previousNeededPoll && slot != 0 && !asked;
  }

  /**
   * Returns true if the caller must ask now.
   *
   * @param awaitedSlot the last slot of the log if calls wait for its commit, and otherwise 0
   */
  boolean takePoll(long awaitedSlot, long nowNanos) {
    if (awaitedSlot != slot) {
      await(awaitedSlot, nowNanos);
    }
    if (nowNanos >= dueNanos) {
      polls++;
      dueNanos = polls == POLLS_MAX ? Long.MAX_VALUE : nowNanos + (FIRST_DELAY_NANOS << polls);
    } else if (!earlyPollDue) {
      return false;
    }
    earlyPollDue = false;
    asked = true;
    return true;
  }

  private void await(long awaitedSlot, long nowNanos) {
    if (slot != 0) {
      previousNeededPoll = asked && awaitedSlot == 0;
    }
    slot = awaitedSlot;
    polls = 0;
    asked = false;
    earlyPollDue = false;
    dueNanos = slot == 0 ? Long.MAX_VALUE : nowNanos + FIRST_DELAY_NANOS;
  }

  long deadlineNanos() {
    return dueNanos;
  }
}
