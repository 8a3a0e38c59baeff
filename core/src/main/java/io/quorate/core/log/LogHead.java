// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.log;

import org.jspecify.annotations.Nullable;

/**
 * The end of a log, with the values needed to append the next entry. It is known even if the last
 * entry is damaged.
 *
 * @param slot the last slot, or the base's slot if the log is empty
 * @param epoch the epoch of that slot
 * @param hash the chain hash of that slot
 * @param nextIndex the index of the next entry's first command
 * @param timeFloorNanos the earliest consensus time of the next entry
 */
public record LogHead(long slot, long epoch, ChainHash hash, long nextIndex, long timeFloorNanos) {

  /** Returns the head of a log that ends with this entry. */
  public static LogHead of(Entry last) {
    return new LogHead(
        last.slot(), last.epoch(), last.hash(), last.lastIndex() + 1, last.timeFloorNanos());
  }

  /** Creates a configuration entry for the slot after the end of the log. */
  public Entry configure(long inEpoch, byte[] configuration) {
    return Entry.control(
        EntryKind.CONFIGURATION, slot + 1, inEpoch, nextIndex, timeFloorNanos, hash, configuration);
  }

  /** Returns the head of a log whose last entry has this header. */
  public static LogHead of(EntryHeader last) {
    return new LogHead(
        last.slot(), last.epoch(), last.hash(), last.nextIndex(), last.timeFloorNanos());
  }

  /**
   * Returns the head of an empty log. The index and time continue from the snapshot, if there is
   * one.
   */
  public static LogHead behind(LogBase base, @Nullable SnapshotRef snapshot) {
    return new LogHead(
        base.slot(),
        base.epoch(),
        base.hash(),
        snapshot == null ? 1 : snapshot.lastIndex() + 1,
        snapshot == null ? 0 : snapshot.timeFloorNanos());
  }
}
