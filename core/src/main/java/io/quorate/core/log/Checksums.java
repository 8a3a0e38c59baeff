// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.log;

import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.zip.CRC32C;

/** Utility methods for the checksums and hashes used in Quorate's disk and wire formats. */
public final class Checksums {
  private Checksums() {}

  /** Returns the CRC32C of a range. */
  public static int crc32c(byte[] bytes, int offset, int length) {
    CRC32C crc = new CRC32C();
    crc.update(bytes, offset, length);
    return (int) crc.getValue();
  }

  /** Returns the CRC32C of an array. */
  public static int crc32c(byte[] bytes) {
    return crc32c(bytes, 0, bytes.length);
  }

  /** Returns the CRC32C of a text in UTF-8, as eight hexadecimal digits. */
  public static String crc32cHex(String text) {
    return HexFormat.of().toHexDigits(crc32c(text.getBytes(StandardCharsets.UTF_8)));
  }

  /** Returns true if the last four bytes are the CRC32C of all bytes before them. */
  public static boolean endsWithCrc32c(byte[] bytes) {
    int length = bytes.length - Integer.BYTES;
    return length >= 0 && Bytes.getInt(bytes, length) == crc32c(bytes, 0, length);
  }

  /** Returns a new SHA-256 digest. */
  public static MessageDigest sha256() {
    return digest("SHA-256");
  }

  /** Returns the ETag that S3 gives to a single-part upload: the MD5 hash, in quotes. */
  public static String etag(byte[] bytes) {
    return '"' + HexFormat.of().formatHex(digest("MD5").digest(bytes)) + '"';
  }

  /** Returns a new digest for an algorithm that every JDK has: MD5, SHA-1 or SHA-256. */
  public static MessageDigest digest(String algorithm) {
    try {
      return MessageDigest.getInstance(algorithm);
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("required digest algorithm is unavailable: " + algorithm, e);
    }
  }
}
