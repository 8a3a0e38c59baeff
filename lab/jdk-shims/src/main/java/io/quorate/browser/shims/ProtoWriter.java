// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.browser.shims;

import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Writes fields in the protobuf wire format, omitting default values. */
public final class ProtoWriter {
  private static final int VARINT = 0;
  private static final int FIXED64 = 1;
  private static final int LENGTH = 2;

  private final ByteArrayOutputStream out = new ByteArrayOutputStream();

  ProtoWriter() {}

  byte[] bytes() {
    return out.toByteArray();
  }

  private void writeVarint(long value) {
    long rest = value;
    while ((rest & ~0x7fL) != 0) {
      out.write((int) (rest & 0x7f | 0x80));
      rest >>>= 7;
    }
    out.write((int) rest);
  }

  private void writeTag(int field, int type) {
    writeVarint((long) field << 3 | type);
  }

  /** Writes an unsigned varint field. */
  public void uint64(int field, long value) {
    if (value != 0) {
      writeTag(field, VARINT);
      writeVarint(value);
    }
  }

  /** Writes a ZigZag-encoded signed varint field. */
  public void sint64(int field, long value) {
    uint64(field, value << 1 ^ value >> 63);
  }

  /** Writes a {@code bool} field. */
  public void bool(int field, boolean value) {
    uint64(field, value ? 1 : 0);
  }

  /** Writes a {@code fixed64} field. */
  public void fixed64(int field, long value) {
    if (value != 0) {
      writeTag(field, FIXED64);
      for (int shift = 0; shift < 64; shift += 8) {
        out.write((int) (value >>> shift));
      }
    }
  }

  /** Writes an {@code sfixed64} field. */
  public void sfixed64(int field, long value) {
    fixed64(field, value);
  }

  private void writeLengthDelimited(int field, byte[] bytes) {
    writeTag(field, LENGTH);
    writeVarint(bytes.length);
    out.write(bytes, 0, bytes.length);
  }

  /** Writes a UTF-8 {@code string} field. */
  public void string(int field, String text) {
    if (!text.isEmpty()) {
      writeLengthDelimited(field, text.getBytes(StandardCharsets.UTF_8));
    }
  }

  /** Writes a {@code bytes} field. */
  public void bytes(int field, ByteString bytes) {
    if (!bytes.isEmpty()) {
      writeLengthDelimited(field, bytes.toByteArray());
    }
  }

  /** Writes an embedded message unless it is null. Empty messages are written too. */
  public void message(int field, @Nullable ProtoMessage message) {
    if (message != null) {
      writeLengthDelimited(field, message.toByteArray());
    }
  }

  /** Writes a repeated message field. */
  public void messages(int field, List<? extends ProtoMessage> messages) {
    messages.forEach(message -> message(field, message));
  }

  /** Writes a packed repeated varint field. */
  public void numbers(int field, List<Long> values) {
    if (!values.isEmpty()) {
      ProtoWriter packed = new ProtoWriter();
      values.forEach(packed::writeVarint);
      writeLengthDelimited(field, packed.bytes());
    }
  }
}
