// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.browser.shims;

import java.nio.charset.StandardCharsets;
import java.util.List;

/** Reads fields in the protobuf wire format. */
public final class ProtoReader {
  private final byte[] bytes;
  private final int end;
  private int position;

  /** Creates a reader for a serialized message. */
  public ProtoReader(byte[] bytes) {
    this(bytes, 0, bytes.length);
  }

  private ProtoReader(byte[] bytes, int from, int end) {
    this.bytes = bytes;
    this.position = from;
    this.end = end;
  }

  /** Reads the next tag (field number and wire type), or returns 0 at the end of the message. */
  public int key() throws InvalidProtocolBufferException {
    return position == end ? 0 : (int) readVarint();
  }

  private int readByte() throws InvalidProtocolBufferException {
    if (position == end) {
      throw new InvalidProtocolBufferException("the message is truncated in the middle of a field");
    }
    return bytes[position++];
  }

  private long readVarint() throws InvalidProtocolBufferException {
    long value = 0;
    for (int shift = 0; shift < 64; shift += 7) {
      int read = readByte();
      value |= (long) (read & 0x7f) << shift;
      if (read >= 0) {
        return value;
      }
    }
    throw new InvalidProtocolBufferException("malformed varint: longer than 10 bytes");
  }

  /** Reads an unsigned varint. */
  public long uint64() throws InvalidProtocolBufferException {
    return readVarint();
  }

  /** Reads a ZigZag-encoded signed varint. */
  public long sint64() throws InvalidProtocolBufferException {
    long value = readVarint();
    return value >>> 1 ^ -(value & 1);
  }

  /** Reads a {@code bool} field. */
  public boolean bool() throws InvalidProtocolBufferException {
    return readVarint() != 0;
  }

  /** Reads a {@code fixed64} field. */
  public long fixed64() throws InvalidProtocolBufferException {
    long value = 0;
    for (int shift = 0; shift < 64; shift += 8) {
      value |= (readByte() & 0xffL) << shift;
    }
    return value;
  }

  /** Reads an {@code sfixed64} field. */
  public long sfixed64() throws InvalidProtocolBufferException {
    return fixed64();
  }

  /** Returns a reader for the next length-delimited field. */
  public ProtoReader message() throws InvalidProtocolBufferException {
    long length = readVarint();
    if (length < 0 || length > end - position) {
      throw new InvalidProtocolBufferException(
          "malformed message: the length of a field exceeds the remaining bytes");
    }
    int from = position;
    position += (int) length;
    return new ProtoReader(bytes, from, position);
  }

  /** Reads a {@code bytes} field. */
  public ByteString bytes() throws InvalidProtocolBufferException {
    ProtoReader block = message();
    byte[] copy = new byte[block.end - block.position];
    System.arraycopy(bytes, block.position, copy, 0, copy.length);
    return new ByteString(copy);
  }

  /** Reads a UTF-8 {@code string} field. */
  public String string() throws InvalidProtocolBufferException {
    return new String(bytes().toByteArray(), StandardCharsets.UTF_8);
  }

  /** Reads a packed repeated varint field into the given list. */
  public void numbers(List<Long> into) throws InvalidProtocolBufferException {
    ProtoReader packed = message();
    while (packed.position < packed.end) {
      into.add(packed.readVarint());
    }
  }

  /** Skips an unknown field. */
  public void skip(int key) throws InvalidProtocolBufferException {
    switch (key & 7) {
      case 0 -> readVarint();
      case 1 -> fixed64();
      case 2 -> message();
      default -> throw new InvalidProtocolBufferException("unsupported wire type: " + (key & 7));
    }
  }
}
