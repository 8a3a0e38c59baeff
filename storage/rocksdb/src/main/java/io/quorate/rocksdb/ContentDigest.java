// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.rocksdb;

import io.quorate.core.log.Checksums;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import org.jspecify.annotations.Nullable;

/** The sum of the hashes of all entries, which does not depend on the order of the writes. */
final class ContentDigest {
  static final int BYTES = 32;

  private final MessageDigest sha256 = Checksums.sha256();
  private final ByteBuffer sum;

  /** Creates the digest of an empty state. */
  ContentDigest() {
    this(new byte[BYTES]);
  }

  ContentDigest(byte[] saved) {
    sum = ByteBuffer.wrap(saved);
  }

  /** Records a change of one key. A null value means that the key is absent. */
  void replace(byte[] key, byte @Nullable [] before, byte @Nullable [] after) {
    add(key, before, -1);
    add(key, after, 1);
  }

  private void add(byte[] key, byte @Nullable [] value, int sign) {
    if (value != null) {
      sha256.update(ByteBuffer.allocate(Integer.BYTES).putInt(key.length).array());
      sha256.update(key);
      ByteBuffer hash = ByteBuffer.wrap(sha256.digest(value));
      for (int at = 0; at < BYTES; at += Long.BYTES) {
        sum.putLong(at, sum.getLong(at) + sign * hash.getLong(at));
      }
    }
  }

  byte[] toBytes() {
    return sum.array().clone();
  }
}
