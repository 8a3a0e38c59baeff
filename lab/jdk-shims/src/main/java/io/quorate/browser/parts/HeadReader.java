// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.browser.parts;

import java.nio.charset.StandardCharsets;
import java.util.List;

/** Reads fields in the format of Protocol Buffers. */
public final class HeadReader {
  private final byte[] bytes;
  private final int end;
  private int at;

  /** Of a whole message. */
  public HeadReader(byte[] bytes) {
    this(bytes, 0, bytes.length);
  }

  private HeadReader(byte[] bytes, int from, int end) {
    this.bytes = bytes;
    this.at = from;
    this.end = end;
  }

  /** Number and type of the next field; 0 at the end. */
  public int key() throws InvalidProtocolBufferException {
    return at == end ? 0 : (int) varint();
  }

  private int next() throws InvalidProtocolBufferException {
    if (at == end) {
      throw new InvalidProtocolBufferException("ends inside of a field");
    }
    return bytes[at++];
  }

  private long varint() throws InvalidProtocolBufferException {
    long value = 0;
    for (int shift = 0; shift < 64; shift += 7) {
      int read = next();
      value |= (long) (read & 0x7f) << shift;
      if (read >= 0) {
        return value;
      }
    }
    throw new InvalidProtocolBufferException("a number has no end");
  }

  /** A number that is mostly small. */
  public long uint64() throws InvalidProtocolBufferException {
    return varint();
  }

  /** A number that is mostly near zero. */
  public long sint64() throws InvalidProtocolBufferException {
    long value = varint();
    return value >>> 1 ^ -(value & 1);
  }

  /** A truth value. */
  public boolean bool() throws InvalidProtocolBufferException {
    return varint() != 0;
  }

  /** A number of any size. */
  public long fixed64() throws InvalidProtocolBufferException {
    long value = 0;
    for (int shift = 0; shift < 64; shift += 8) {
      value |= (next() & 0xffL) << shift;
    }
    return value;
  }

  /** The same with a sign. */
  public long sfixed64() throws InvalidProtocolBufferException {
    return fixed64();
  }

  /** What has a length of its own. */
  public HeadReader message() throws InvalidProtocolBufferException {
    long length = varint();
    if (length < 0 || length > end - at) {
      throw new InvalidProtocolBufferException("a field is longer than its message");
    }
    int from = at;
    at += (int) length;
    return new HeadReader(bytes, from, at);
  }

  /** Bytes. */
  public ByteString bytes() throws InvalidProtocolBufferException {
    HeadReader block = message();
    byte[] copy = new byte[block.end - block.at];
    System.arraycopy(bytes, block.at, copy, 0, copy.length);
    return new ByteString(copy);
  }

  /** A text. */
  public String string() throws InvalidProtocolBufferException {
    return new String(bytes().toByteArray(), StandardCharsets.UTF_8);
  }

  /** Adds packed numbers. */
  public void numbers(List<Long> into) throws InvalidProtocolBufferException {
    HeadReader packed = message();
    while (packed.at < packed.end) {
      into.add(packed.varint());
    }
  }

  /** Passes over a field that is not known. */
  public void skip(int key) throws InvalidProtocolBufferException {
    switch (key & 7) {
      case 0 -> varint();
      case 1 -> fixed64();
      case 2 -> message();
      default -> throw new InvalidProtocolBufferException("no type of a field: " + (key & 7));
    }
  }
}
