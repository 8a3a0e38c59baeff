// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.browser.shims;

import java.nio.charset.StandardCharsets;
import java.util.List;

/** Reads fields in the protobuf wire format. */
public final class ProtoReader {
  private final byte[] bytes;
  private final int end;
  private int at;

  /** Creates a reader for a serialized message. */
  public ProtoReader(byte[] bytes) {
    this(bytes, 0, bytes.length);
  }

  private ProtoReader(byte[] bytes, int from, int end) {
    this.bytes = bytes;
    this.at = from;
    this.end = end;
  }

  /** Reads the next tag (field number and wire type), or returns 0 at the end of the message. */
  public int key() throws InvalidProtocolBufferException {
    return at == end ? 0 : (int) varint();
  }

  private int next() throws InvalidProtocolBufferException {
    if (at == end) {
      throw new InvalidProtocolBufferException("the message is truncated in the middle of a field");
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
    throw new InvalidProtocolBufferException("malformed varint: longer than 10 bytes");
  }

  /** Reads an unsigned varint. */
  public long uint64() throws InvalidProtocolBufferException {
    return varint();
  }

  /** Reads a ZigZag-encoded signed varint. */
  public long sint64() throws InvalidProtocolBufferException {
    long value = varint();
    return value >>> 1 ^ -(value & 1);
  }

  /** Reads a {@code bool} field. */
  public boolean bool() throws InvalidProtocolBufferException {
    return varint() != 0;
  }

  /** Reads a {@code fixed64} field. */
  public long fixed64() throws InvalidProtocolBufferException {
    long value = 0;
    for (int shift = 0; shift < 64; shift += 8) {
      value |= (next() & 0xffL) << shift;
    }
    return value;
  }

  /** Reads an {@code sfixed64} field. */
  public long sfixed64() throws InvalidProtocolBufferException {
    return fixed64();
  }

  /** Returns a reader for the next length-delimited field. */
  public ProtoReader message() throws InvalidProtocolBufferException {
    long length = varint();
    if (length < 0 || length > end - at) {
      throw new InvalidProtocolBufferException(
          "malformed message: the length of a field exceeds the remaining bytes");
    }
    int from = at;
    at += (int) length;
    return new ProtoReader(bytes, from, at);
  }

  /** Reads a {@code bytes} field. */
  public ByteString bytes() throws InvalidProtocolBufferException {
    ProtoReader block = message();
    byte[] copy = new byte[block.end - block.at];
    System.arraycopy(bytes, block.at, copy, 0, copy.length);
    return new ByteString(copy);
  }

  /** Reads a UTF-8 {@code string} field. */
  public String string() throws InvalidProtocolBufferException {
    return new String(bytes().toByteArray(), StandardCharsets.UTF_8);
  }

  /** Reads a packed repeated varint field into the given list. */
  public void numbers(List<Long> into) throws InvalidProtocolBufferException {
    ProtoReader packed = message();
    while (packed.at < packed.end) {
      into.add(packed.varint());
    }
  }

  /** Skips an unknown field. */
  public void skip(int key) throws InvalidProtocolBufferException {
    switch (key & 7) {
      case 0 -> varint();
      case 1 -> fixed64();
      case 2 -> message();
      default -> throw new InvalidProtocolBufferException("unsupported wire type: " + (key & 7));
    }
  }
}
