// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.log;

import io.quorate.core.check.Check;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.UUID;
import java.util.function.Consumer;

/**
 * Serializes fields into a byte array that grows as needed. Numbers are little-endian. See {@link
 * ByteReader}.
 */
public final class ByteWriter {
  private byte[] bytes;
  private int length;

  /** Creates a writer for a small record. */
  public ByteWriter() {
    this(64);
  }

  /** Creates a writer with the given initial capacity in bytes. */
  public ByteWriter(int capacity) {
    bytes = new byte[capacity];
  }

  /** Appends the low eight bits of the value as one byte. */
  public ByteWriter putByte(int value) {
    int at = reserve(1);
    bytes[at] = (byte) value;
    return this;
  }

  /** Appends a 32-bit integer. */
  public ByteWriter putInt(int value) {
    int at = reserve(Integer.BYTES);
    Bytes.putInt(bytes, at, value);
    return this;
  }

  /** Appends a boolean as a four-byte 0 or 1. */
  public ByteWriter putFlag(boolean value) {
    return putInt(value ? 1 : 0);
  }

  /** Appends a 64-bit integer. */
  public ByteWriter putLong(long value) {
    int at = reserve(Long.BYTES);
    Bytes.putLong(bytes, at, value);
    return this;
  }

  /** Appends a 16-byte UUID, most significant half first. */
  public ByteWriter putUuid(UUID value) {
    return putLong(value.getMostSignificantBits()).putLong(value.getLeastSignificantBits());
  }

  /** Appends a 16-byte chain hash. */
  public ByteWriter putHash(ChainHash value) {
    return putLong(value.high()).putLong(value.low());
  }

  /** Appends an array without its length. */
  public ByteWriter putRaw(byte[] value) {
    int at = reserve(value.length);
    System.arraycopy(value, 0, bytes, at, value.length);
    return this;
  }

  /** Appends a four-byte length and the array. */
  public ByteWriter putBytes(byte[] value) {
    return putInt(value.length).putRaw(value);
  }

  /** Appends a four-byte length and the text in UTF-8. */
  public ByteWriter putText(String text) {
    return putBytes(text.getBytes(StandardCharsets.UTF_8));
  }

  /** Appends a two-byte length, which is big-endian, and the text in UTF-8. */
  public ByteWriter putShortText(String text) {
    byte[] encoded = text.getBytes(StandardCharsets.UTF_8);
    Check.that(encoded.length < 1 << 16, "string is too long: %s bytes", encoded.length);
    return putByte(encoded.length >>> 8).putByte(encoded.length).putRaw(encoded);
  }

  /** Appends a one-byte length and the name of a node in UTF-8. */
  public ByteWriter putName(String name) {
    byte[] encoded = name.getBytes(StandardCharsets.UTF_8);
    return putByte(encoded.length).putRaw(encoded);
  }

  /** Appends a four-byte count, and lets {@code writer} append each item. */
  public <T> ByteWriter putList(List<T> items, Consumer<T> writer) {
    putInt(items.size());
    items.forEach(writer);
    return this;
  }

  /** Appends the CRC32C of everything written so far. */
  public ByteWriter putCrc32c() {
    return putInt(Checksums.crc32c(bytes, 0, length));
  }

  /** Returns the number of bytes written. */
  public int length() {
    return length;
  }

  /**
   * Returns the bytes written. A full buffer is returned without copying, because the next write
   * would allocate a new buffer.
   */
  public byte[] toBytes() {
    return length == bytes.length ? bytes : Arrays.copyOf(bytes, length);
  }

  /**
   * Reserves space for a field and returns its offset. This may reallocate {@link #bytes}, so read
   * the array only after the call.
   */
  private int reserve(int count) {
    int at = length;
    length += count;
    if (length > bytes.length) {
      bytes = Arrays.copyOf(bytes, Math.max(length, 2 * bytes.length));
    }
    return at;
  }
}
