// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.disk;

/**
 * The on-disk format of a log. All formats follow the same recovery rules. An existing log cannot
 * change its format.
 */
public enum LogStorageType {
  /** A RocksDB database. */
  ROCKSDB,
  /** Preallocated segment files, in which data is written only once. */
  SEGMENTS
}
