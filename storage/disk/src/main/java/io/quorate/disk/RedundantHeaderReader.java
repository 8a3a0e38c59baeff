// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.disk;

import io.quorate.core.log.CorruptEntry;
import io.quorate.core.log.EntryHeader;
import io.quorate.disk.files.LogFiles;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Reads the redundant copies of entry headers sequentially while the entries are scanned.
 * Corruption does not stop the scan: an unreadable copy is treated as missing.
 */
final class RedundantHeaderReader {
  private static final int WINDOW = 1024;

  private final LogFiles db;
  private final @Nullable EntryHeader[] window = new @Nullable EntryHeader[WINDOW];
  private final boolean[] damaged = new boolean[WINDOW];
  private long first = Long.MAX_VALUE;

  RedundantHeaderReader(LogFiles db) {
    this.db = db;
  }

  /**
   * Returns the redundant copy of the entry header for the given slot, or null if there is no valid
   * copy.
   */
  @Nullable EntryHeader at(long slot) {
    if (slot < first || slot >= first + WINDOW) {
      fill(slot);
    }
    @Nullable EntryHeader copy = window[(int) (slot - first)];
    return copy == null ? tryDecode(slot, db.repairedHeader(slot)) : copy;
  }

  /**
   * Returns true if the header copy that was written with the entry is corrupt, even if it has
   * since been repaired. The slot must be the one most recently passed to {@link #at}.
   */
  boolean isDamaged(long slot) {
    return damaged[(int) (slot - first)];
  }

  /**
   * Reads the header copy of a single slot without scanning. Returns null if there is no valid
   * copy.
   */
  static @Nullable EntryHeader readSingle(LogFiles db, long slot) {
    @Nullable EntryHeader copy = tryDecode(slot, db.header(slot));
    return copy == null ? tryDecode(slot, db.repairedHeader(slot)) : copy;
  }

  private void fill(long from) {
    Arrays.fill(window, null);
    Arrays.fill(damaged, false);
    first = from;
    long next = from;
    LogFiles.@Nullable DamagedRange damage;
    do {
      damage =
          db.visitHeaders(
              next,
              from + WINDOW - 1,
              (slot, copy) -> {
                int at = (int) (slot - from);
                window[at] = tryDecode(slot, copy);
                damaged[at] = window[at] == null;
                return true;
              });
      if (damage != null) {
        for (next = damage.firstSlot(); next <= damage.lastSlot(); next++) {
          damaged[(int) (next - from)] = true;
        }
      }
    } while (damage != null && next < from + WINDOW);
  }

  private static @Nullable EntryHeader tryDecode(long slot, byte @Nullable [] copy) {
    if (copy == null) {
      return null;
    }
    try {
      EntryHeader header = EntryHeader.decode(copy);
      return header.slot() == slot ? header : null;
    } catch (CorruptEntry e) {
      return null;
    }
  }
}
