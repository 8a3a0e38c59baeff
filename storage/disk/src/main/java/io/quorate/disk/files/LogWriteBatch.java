// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.disk.files;

/**
 * The changes in one write group, applied atomically and in order. An instance is valid only during
 * {@link LogFiles#write}. Arrays passed in must not be modified afterwards.
 */
public interface LogWriteBatch {
  /** Replaces a metadata record. */
  void putRecord(MetadataRecord record, byte[] value);

  /** Appends an entry after the last one, or after the base if that is beyond the last entry. */
  void putEntry(long slot, byte[] frame);

  /** Stores a copy of an entry's header separately from the entry. */
  void putHeader(long slot, byte[] copy);

  /** Stores a repaired entry separately from the corrupt original. */
  void putRepaired(long slot, byte[] frame);

  /** Stores a repaired header copy separately from the corrupt original. */
  void putRepairedHeader(long slot, byte[] copy);

  /** Deletes a suffix of the log, including its header copies and repairs. */
  void truncate(long from, long through);

  /**
   * Records that the log now starts after {@code slot}. Repairs up to that slot may be discarded.
   */
  void forgetThrough(long slot);
}
