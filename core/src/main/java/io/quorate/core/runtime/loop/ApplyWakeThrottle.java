// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.runtime.loop;

/**
 * Decides when to wake the apply loop for committed entries. Entries that no call waits for share a
 * wake-up, because waking a thread costs more than applying a small entry.
 */
final class ApplyWakeThrottle {
  private static final long INTERVAL_NANOS = 10_000_000;

  /** A larger backlog would occupy a processor for so long that it delays other work. */
  private static final long BACKLOG_BYTES_MAX = 256 << 10;

  private long nextNanos = Long.MIN_VALUE;
  private boolean pending;

  /** Records that an entry was queued. */
  void onQueued() {
    pending = true;
  }

  /** Returns true if the caller must wake the apply loop now. */
  boolean takeWakeUp(boolean awaited, long backlogBytes, long nowNanos) {
    if (!pending || (!awaited && backlogBytes < BACKLOG_BYTES_MAX && nowNanos < nextNanos)) {
      return false;
    }
    pending = false;
    nextNanos = nowNanos + INTERVAL_NANOS;
    return true;
  }

  /**
   * Returns the latest time to call {@link #takeWakeUp} again. It is later than necessary, so that
   * a busy replica makes that call for its next entry, and needs no timer.
   */
  long deadlineNanos() {
    return pending ? nextNanos + INTERVAL_NANOS : Long.MAX_VALUE;
  }
}
