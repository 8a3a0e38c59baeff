// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.disk.files;

/**
 * The changes in one write group, applied atomically and in order. An instance is valid only during
 * {@link LogFiles#write}. Arrays passed in must not be modified afterwards.
 */
public interface LogWriteBatch {
  /** Replaces a metadata record. */
  void putRecord(MetadataRecord record, byte[] value);

  /**
   * Appends an entry. Its slot must directly follow the last entry, or the log's base if the log
   * has been compacted past the last entry.
   */
  void putEntry(long slot, byte[] frame);

  /** Stores a copy of an entry's header separately from the entry. */
  void putHeader(long slot, byte[] copy);

  /** Stores a repaired entry separately from the corrupt original. */
  void putRepaired(long slot, byte[] frame);

  /** Stores a repaired header copy separately from the corrupt original. */
  void putRepairedHeader(long slot, byte[] copy);

  /**
   * Deletes the entries in the given range at the end of the log, together with their header copies
   * and repaired versions.
   */
  void truncate(long from, long through);

  /**
   * Records that the log now starts after {@code slot}. Repaired entries and header copies up to
   * that slot may be discarded.
   */
  void compactThrough(long slot);
}
