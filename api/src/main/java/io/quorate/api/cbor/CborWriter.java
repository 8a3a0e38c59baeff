// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.api.cbor;

import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Writes the subset of CBOR (RFC 8949) that the codecs use, with the shortest encoding for each
 * item.
 */
final class CborWriter {
  static final int UNSIGNED = 0;
  static final int NEGATIVE = 1;
  static final int BYTES = 2;
  static final int TEXT = 3;
  static final int LIST = 4;
  static final int MAP = 5;
  static final int TAG = 6;
  static final int SIMPLE = 7;

  static final int FALSE = 20;
  static final int TRUE = 21;
  static final int NULL = 22;
  static final int HALF = 25;
  static final int FLOAT = 26;
  static final int DOUBLE = 27;

  /** The maximum nesting depth, which protects readers from stack overflow. */
  static final int DEPTH_MAX = 200;

  /** The size of the blocks in which streams are written and read. */
  static final int BLOCK_BYTES = 8192;

  private static final int ARRAY_BYTES_MAX = Integer.MAX_VALUE - 8;

  private final @Nullable OutputStream stream;
  private byte[] buffer;
  private int length;
  private int depth;

  /** See {@link LayoutObserver#writesSnapshot}. */
  boolean keepsOrder;

  /** Creates a writer for {@link #toByteArray}. */
  CborWriter() {
    this.stream = null;
    this.buffer = new byte[64];
  }

  /** Creates a writer that reports failures of the stream as {@link UncheckedIOException}. */
  CborWriter(OutputStream stream) {
    this.stream = stream;
    this.buffer = new byte[BLOCK_BYTES];
  }

  boolean isStreaming() {
    return stream != null;
  }

  /** Returns a writer for a nested item that is later copied into this writer. */
  CborWriter nestedWriter() {
    CborWriter part = new CborWriter();
    part.depth = depth;
    part.keepsOrder = keepsOrder;
    part.enter();
    return part;
  }

  void enter() {
    if (++depth > DEPTH_MAX) {
      throw new IllegalArgumentException("nesting depth exceeds the limit of " + DEPTH_MAX);
    }
  }

  void leave() {
    depth--;
  }

  void integer(long value) {
    if (value >= 0) {
      head(UNSIGNED, value);
    } else {
      head(NEGATIVE, ~value);
    }
  }

  void bytes(byte[] value) {
    head(BYTES, value.length);
    raw(value);
  }

  void text(String value) {
    byte[] utf8 = value.getBytes(StandardCharsets.UTF_8);
    if (!new String(utf8, StandardCharsets.UTF_8).equals(value)) {
      throw new IllegalArgumentException("the text contains an unpaired surrogate");
    }
    head(TEXT, utf8.length);
    raw(utf8);
  }

  void list(int count) {
    head(LIST, count);
  }

  void map(int count) {
    head(MAP, count);
  }

  void writeNull() {
    head(SIMPLE, NULL);
  }

  void writeBoolean(boolean value) {
    head(SIMPLE, value ? TRUE : FALSE);
  }

  void writeFloat(float value) {
    reserve(5).put((byte) (SIMPLE << 5 | FLOAT)).putInt(Float.floatToIntBits(value));
  }

  void writeFloat(double value) {
    reserve(9).put((byte) (SIMPLE << 5 | DOUBLE)).putLong(Double.doubleToLongBits(value));
  }

  void raw(byte[] encoded) {
    int step = stream == null ? encoded.length : BLOCK_BYTES;
    for (int done = 0; done < encoded.length; ) {
      int count = Math.min(step, encoded.length - done);
      reserve(count).put(encoded, done, count);
      done += count;
    }
  }

  /** Passes the buffered bytes to the stream, if there is one. */
  void drain() {
    if (stream != null) {
      try {
        stream.write(buffer, 0, length);
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
      length = 0;
    }
  }

  byte[] toByteArray() {
    return Arrays.copyOf(buffer, length);
  }

  private void head(int major, long argument) {
    int first = major << 5;
    if (argument < 24) {
      reserve(1).put((byte) (first | (int) argument));
    } else if (argument < 1 << 8) {
      reserve(2).put((byte) (first | 24)).put((byte) argument);
    } else if (argument < 1 << 16) {
      reserve(3).put((byte) (first | 25)).putShort((short) argument);
    } else if (argument < 1L << 32) {
      reserve(5).put((byte) (first | 26)).putInt((int) argument);
    } else {
      reserve(9).put((byte) (first | 27)).putLong(argument);
    }
  }

  /** Reserves the next bytes of the buffer for the caller to fill. */
  private ByteBuffer reserve(int bytes) {
    if (bytes > buffer.length - length) {
      drain();
    }
    int from = length;
    length = Math.addExact(length, bytes);
    if (length > buffer.length) {
      buffer =
          Arrays.copyOf(
              buffer, Math.max(length, (int) Math.min(2L * buffer.length, ARRAY_BYTES_MAX)));
    }
    return ByteBuffer.wrap(buffer, from, bytes);
  }
}
