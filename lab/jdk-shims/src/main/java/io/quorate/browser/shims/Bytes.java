// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.browser.shims;

/** Reads and writes little-endian integers in byte arrays without using {@code VarHandle}. */
public final class Bytes {
  private Bytes() {}

  /** Reads a little-endian 32-bit integer. */
  public static int getInt(byte[] bytes, int offset) {
    return bytes[offset] & 0xff
        | (bytes[offset + 1] & 0xff) << 8
        | (bytes[offset + 2] & 0xff) << 16
        | bytes[offset + 3] << 24;
  }

  /** Writes a little-endian 32-bit integer. */
  public static void putInt(byte[] bytes, int offset, int value) {
    bytes[offset] = (byte) value;
    bytes[offset + 1] = (byte) (value >>> 8);
    bytes[offset + 2] = (byte) (value >>> 16);
    bytes[offset + 3] = (byte) (value >>> 24);
  }

  /** Reads a little-endian 64-bit integer. */
  public static long getLong(byte[] bytes, int offset) {
    return getInt(bytes, offset) & 0xffffffffL | (long) getInt(bytes, offset + 4) << 32;
  }

  /** Writes a little-endian 64-bit integer. */
  public static void putLong(byte[] bytes, int offset, long value) {
    putInt(bytes, offset, (int) value);
    putInt(bytes, offset + 4, (int) (value >>> 32));
  }
}
