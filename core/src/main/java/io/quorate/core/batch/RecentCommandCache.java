// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.batch;

/**
 * Remembers recently admitted session commands, to detect retries before they are logged. This is
 * only an optimization: it may forget any session, and the applier performs the authoritative
 * deduplication.
 *
 * <p>A direct-mapped table holds one contiguous range of sequence numbers per session, so a lookup
 * takes a few nanoseconds. The table starts small, for groups with few clients, and doubles on a
 * collision up to {@link #ROWS_MAX}. Not thread-safe.
 *
 * <p>Invariant: every number in a valid row's range was admitted since the last {@link #clear}.
 */
final class RecentCommandCache {
  static final int ROWS_MAX = 4096;
  private static final int INITIAL_ROWS = 16;
  private static final int STRIDE = 4;
  private static final int SESSION = 0;
  private static final int FROM = 1;
  private static final int THROUGH = 2;
  private static final int ROUND = 3;

  private long[] rows = new long[INITIAL_ROWS * STRIDE];
  private long round = 1;

  /** Adds a command to the cache. Returns false if the command is a known duplicate. */
  boolean admit(long session, long sequence) {
    int row = rowOf(session);
    while (rows[row + SESSION] != session
        && rows[row + ROUND] == round
        && rows.length < ROWS_MAX * STRIDE) {
      grow();
      row = rowOf(session);
    }
    if (rows[row + SESSION] == session && rows[row + ROUND] == round) {
      long through = rows[row + THROUGH];
      if (sequence == through + 1) {
        rows[row + THROUGH] = sequence;
        return true;
      }
      if (sequence <= through) {
        // A sequence number below the cached range is not necessarily a duplicate, because the
        // cache covers only the commands that this leader admitted.
        return sequence < rows[row + FROM];
      }
    }
    rows[row + SESSION] = session;
    rows[row + FROM] = sequence;
    rows[row + THROUGH] = sequence;
    rows[row + ROUND] = round;
    return true;
  }

  /**
   * Clears the cache. Called when previously admitted commands may have been dropped, so that their
   * retries are not treated as duplicates.
   */
  void clear() {
    round++;
  }

  /** Returns a counter that every {@link #clear} increments. */
  long round() {
    return round;
  }

  /** Returns the number of rows. */
  int rows() {
    return rows.length / STRIDE;
  }

  /**
   * Doubles the size of the table. Rehashing cannot cause collisions, because row i moves to row 2i
   * or 2i + 1.
   */
  private void grow() {
    long[] old = rows;
    rows = new long[old.length * 2];
    for (int row = 0; row < old.length; row += STRIDE) {
      if (old[row + ROUND] == round) {
        System.arraycopy(old, row, rows, rowOf(old[row + SESSION]), STRIDE);
      }
    }
  }

  private int rowOf(long session) {
    long mixed = session * 0x9E3779B97F4A7C15L;
    int bits = Integer.numberOfTrailingZeros(rows.length / STRIDE);
    return (int) (mixed >>> (Long.SIZE - bits)) * STRIDE;
  }
}
