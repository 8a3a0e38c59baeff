// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.rocksdb;

import io.quorate.core.log.Bytes;
import java.nio.charset.StandardCharsets;

/**
 * Names and keys in RocksDB. Entries have a column family of their own, keyed by slot, big-endian
 * so that keys ascend with slots; the value is the entry's frame as it is. The headers stand in a
 * second one once more, so that damage to an entry leaves known what it was. The few other records
 * stand in the default column family.
 */
final class RocksKeys {
  /** Column family of the entries. */
  static final byte[] ENTRIES = utf8("entries");

  /** Column family of the copies of the entries' headers, keyed as they are. */
  static final byte[] HEADERS = utf8("headers");

  /**
   * Column family of what was damaged and put back: entries and copies of headers. Apart from the
   * damage, because a table file that overlaps a damaged one would be merged with it, and the merge
   * would fail.
   */
  static final byte[] MENDED = utf8("mended");

  /** Bytes of a key in the column family of the entries. */
  private static final int KEY_BYTES = 8;

  private RocksKeys() {}

  static byte[] key(long slot) {
    byte[] key = new byte[KEY_BYTES];
    Bytes.putLong(key, 0, Long.reverseBytes(slot));
    return key;
  }

  /** Key of an entry that was put back. */
  static byte[] mendedKey(long slot) {
    return prefixed('e', slot);
  }

  /** Key of the copy of a header that was put back. */
  static byte[] mendedHeaderKey(long slot) {
    return prefixed('h', slot);
  }

  /** The slot of a key of either kind. */
  static long slotOfMended(byte[] key) {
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
