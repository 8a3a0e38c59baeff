// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.runtime.apply;

import io.quorate.core.apply.Applier;
import io.quorate.core.log.Entry;
import io.quorate.core.port.Backend;
import io.quorate.core.protocol.Now;

/** How much log was applied since the last snapshot. Confined to the apply loop. */
final class SnapshotSchedule {
  private static final long PAUSE_MIN_NANOS = 2_000_000_000;
  private static final long PAUSE_MAX_NANOS = 120_000_000_000L;

  /** Log that is worth a snapshot on a full disk. */
  private static final long WORTH_BYTES = 256 << 10;

  private final long everyBytes;
  private final Backend.Needs needs;
  private long bytes;
  private long slots;
  private long againNanos = Long.MIN_VALUE;
  private long pauseNanos = PAUSE_MIN_NANOS;

  SnapshotSchedule(long everyBytes, Backend.Needs needs) {
    this.everyBytes = everyBytes;
    this.needs = needs;
  }

  /** A snapshot is taken, or was installed, or it is somebody else's turn to be late with one. */
  void restart() {
    bytes = 0;
    slots = 0;
  }

  /** The entry was just applied; returns whether the log asks for a snapshot behind it. */
  boolean applied(Entry entry, Applier applier) {
    slots++;
    if (!needs.checkpointsInLog()) {
      bytes += entry.sizeBytes();
      return false;
    }
    if (!applier.wasChore()) {
      bytes += entry.sizeBytes(); // without internal commands, or an idle group would never rest
    }
    return applier.asksForCheckpoint();
  }

  /** Whether this replica is to take a snapshot now, on its own. */
  boolean dueHere() {
    return !needs.checkpointsInLog()
        && (bytes >= everyBytes || slots >= needs.snapshotEverySlots());
  }

  /**
   * Whether a full disk asks for a snapshot now: it takes the place of log, and is tried again and
   * again, less and less often, since deletions make it smaller.
   *
   * @param cramped whether the disk is nearly full
   * @param failed whether the last one did not fit
   */
  boolean dueForRoom(boolean cramped, boolean failed, Now now) {
    if (!cramped && !failed) {
      pauseNanos = PAUSE_MIN_NANOS;
      return false;
    }
    if (!isWorthwhile(failed) || now.monotonicNanos() < againNanos) {
      return false;
    }
    againNanos = now.monotonicNanos() + pauseNanos;
    pauseNanos = Math.min(PAUSE_MAX_NANOS, 2 * pauseNanos);
    return true;
  }

  /** When {@link #dueForRoom} may say yes without further log. */
  long dueForRoomNanos(boolean cramped, boolean failed, Now now) {
    return (cramped || failed) && isWorthwhile(failed)
        ? Math.max(againNanos, now.monotonicNanos() + PAUSE_MIN_NANOS)
        : Long.MAX_VALUE;
  }

  private boolean isWorthwhile(boolean failed) {
    return failed || bytes >= WORTH_BYTES;
  }

  /** Bytes applied, if they are enough for a snapshot that all are to take; else 0. */
  long dueEverywhereBytes() {
    return needs.checkpointsInLog() && bytes >= everyBytes ? bytes : 0;
  }
}
