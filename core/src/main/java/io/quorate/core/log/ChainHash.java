// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.log;

import java.security.MessageDigest;
import java.util.HexFormat;

/**
 * The hash of a log up to and including one slot, written H(slot). It is the first 128 bits of the
 * SHA-256 of the entry's header, which contains the hash of the body and the previous chain hash.
 * Two logs with the same hash at a slot are identical up to that slot.
 */
public record ChainHash(long high, long low) {
  /** The size of an encoded hash. */
  public static final int BYTES = 16;

  /** The parent hash of the first entry in a log. */
  public static final ChainHash ROOT = new ChainHash(0, 0);

  static ChainHash of(byte[] bytes, int offset, int length) {
    MessageDigest sha256 = Checksums.sha256();
    sha256.update(bytes, offset, length);
    return read(sha256.digest(), 0);
  }

  /** Reads a hash from its 16 bytes. */
  public static ChainHash read(byte[] bytes, int offset) {
    return new ChainHash(Bytes.getLong(bytes, offset), Bytes.getLong(bytes, offset + 8));
  }

  /** Writes the 16 bytes of this hash. */
  public void write(byte[] bytes, int offset) {
    Bytes.putLong(bytes, offset, high);
    Bytes.putLong(bytes, offset + 8, low);
  }

  @Override
  public String toString() {
    HexFormat hex = HexFormat.of();
    return hex.toHexDigits(high) + hex.toHexDigits(low);
  }
}
