// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.disk.files;

import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/** The log's metadata records. Their numbers and keys are stored on disk and must not change. */
public enum MetadataRecord {
  /** The protocol's hard state. */
  HARD_STATE(1, "hard-state"),
  /** The slot, epoch and hash just before the first entry. */
  BASE(2, "base"),
  /** The number of the last write group, and the log's last slot and hash after that group. */
  HEAD(3, "head"),
  /**
   * The unique ID (incarnation) of the data directory, used to detect a log that was moved from
   * another directory.
   */
  OWNER(4, "owner");

  private final int number;
  private final String key;

  MetadataRecord(int number, String key) {
    this.number = number;
    this.key = key;
  }

  /** Returns the record's ID in segment files. */
  public int number() {
    return number;
  }

  /** Returns the record's key in RocksDB. */
  public byte[] key() {
    return key.getBytes(StandardCharsets.UTF_8);
  }

  /** Returns the record with the given number, or null if there is none. */
  public static @Nullable MetadataRecord ofNumber(int number) {
    for (MetadataRecord record : values()) {
      if (record.number == number) {
        return record;
      }
    }
    return null;
  }
}
