// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.rocksdb;

import io.quorate.core.log.Bytes;
import java.nio.charset.StandardCharsets;

/**
 * Column family names and key encodings. Entry frames are stored unchanged in their own column
 * family, keyed by big-endian slot so that keys sort in slot order. A second family holds header
 * copies, so that a corrupt entry can still be identified. Metadata records are in the default
 * family.
 */
final class RocksKeys {
  /** Column family of the entries. */
  static final byte[] ENTRIES = utf8("entries");

  /** Column family of the header copies, which use the same keys as the entries. */
  static final byte[] HEADERS = utf8("headers");

  /**
   * Column family of repaired entries and header copies. If they were written to the original
   * family, RocksDB would try to compact them with the corrupt table file, and that compaction
   * would fail.
   */
  static final byte[] REPAIRED = utf8("mended");

  /** Length of an entry's key. */
  private static final int KEY_BYTES = 8;

  private RocksKeys() {}

  static byte[] key(long slot) {
    byte[] key = new byte[KEY_BYTES];
    Bytes.putLong(key, 0, Long.reverseBytes(slot));
    return key;
  }

  /** Returns the key of a repaired entry. */
  static byte[] repairedKey(long slot) {
    return prefixed('e', slot);
  }

  /** Returns the key of a repaired header copy. */
  static byte[] repairedHeaderKey(long slot) {
    return prefixed('h', slot);
  }

  /** Extracts the slot from the key of a repaired entry or header copy. */
  static long slotOfRepaired(byte[] key) {
    byte[] plain = new byte[KEY_BYTES];
    System.arraycopy(key, 1, plain, 0, KEY_BYTES);
    return slotOf(plain);
  }

  private static byte[] prefixed(char prefix, long slot) {
    byte[] key = new byte[1 + KEY_BYTES];
    key[0] = (byte) prefix;
    System.arraycopy(key(slot), 0, key, 1, KEY_BYTES);
    return key;
  }

  static long slotOf(byte[] key) {
    return Long.reverseBytes(Bytes.getLong(key, 0));
  }

  private static byte[] utf8(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }
}
