// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.api.cbor;

import static io.quorate.api.cbor.CborWriter.BLOCK_BYTES;
import static io.quorate.api.cbor.CborWriter.BYTES;
import static io.quorate.api.cbor.CborWriter.DEPTH_MAX;
import static io.quorate.api.cbor.CborWriter.DOUBLE;
import static io.quorate.api.cbor.CborWriter.FALSE;
import static io.quorate.api.cbor.CborWriter.FLOAT;
import static io.quorate.api.cbor.CborWriter.HALF;
import static io.quorate.api.cbor.CborWriter.LIST;
import static io.quorate.api.cbor.CborWriter.MAP;
import static io.quorate.api.cbor.CborWriter.NEGATIVE;
import static io.quorate.api.cbor.CborWriter.NULL;
import static io.quorate.api.cbor.CborWriter.SIMPLE;
import static io.quorate.api.cbor.CborWriter.TAG;
import static io.quorate.api.cbor.CborWriter.TEXT;
import static io.quorate.api.cbor.CborWriter.TRUE;
import static io.quorate.api.cbor.CborWriter.UNSIGNED;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Reads untrusted CBOR (RFC 8949). Malformed input causes an {@link IllegalArgumentException}, and
 * no memory is allocated for a length before the input has that many bytes.
 *
 * <p>Do not accept additional encodings. A log may contain commands that failed because they could
 * not be decoded, and they must fail again on replay and on replicas of every release.
 */
final class CborReader {
  private static final String[] KINDS = {
    "a number", "a negative number", "bytes", "text", "a list", "a map", "a tag", "a simple value"
  };

  private final boolean lenient;

  /** The input that follows the buffer, or null if there is none. */
  private @Nullable InputStream stream;

  /** The buffer, whose unread part is from {@code position} to {@code limit}. */
  private byte[] bytes;

  private int position;
  private int limit;
  private int depth;
  private @Nullable List<Object> messages;

  /** See {@link LayoutObserver#restoresSnapshot}. */
  boolean keepsOrder;

  /** The additional information (low five bits) of the current item's first byte. */
  private int info;

  private long argument;

  /**
   * Creates a reader positioned at the first byte.
   *
   * @param lenient whether to skip unknown record components
   */
  CborReader(byte[] bytes, boolean lenient) {
    this.bytes = bytes;
    this.limit = bytes.length;
    this.lenient = lenient;
  }

  /** Creates a reader that reports failures of the stream as {@link UncheckedIOException}. */
  CborReader(InputStream stream, boolean lenient) {
    this.stream = stream;
    this.bytes = new byte[BLOCK_BYTES];
    this.lenient = lenient;
  }

  void onMessage(Object message) {
    if (messages == null) {
      messages = new ArrayList<>();
    }
    messages.add(message);
  }

  /** Throws if a protobuf message that was read has unknown content, unless this is lenient. */
  void refuseUnknownFields() {
    if (messages != null && !lenient) {
      messages.forEach(UnknownFields::refuse);
    }
  }

  void enter() {
    if (++depth > DEPTH_MAX) {
      throw new IllegalArgumentException("nesting depth exceeds the limit of " + DEPTH_MAX);
    }
  }

  void leave() {
    depth--;
  }

  void end() {
    long trailing = skipRest();
    if (trailing > 0) {
      throw new IllegalArgumentException("found " + trailing + " trailing bytes");
    }
  }

  /** Consumes the next item if it is null, and returns whether it did. */
  boolean tryReadNull() {
    boolean isNull = has(1) && bytes[position] == (byte) (SIMPLE << 5 | NULL);
    position += isNull ? 1 : 0;
    return isNull;
  }

  long integer(long min, long max) {
    int major = head();
    if (major != UNSIGNED && major != NEGATIVE) {
      throw unexpected("a number", major);
    }
    long value = major == UNSIGNED ? argument : ~argument;
    if (argument < 0 || value < min || value > max) {
      String number = argument < 0 ? "a number of more than 64 bits" : Long.toString(value);
      throw new IllegalArgumentException(number + " is not between " + min + " and " + max);
    }
    return value;
  }

  byte[] bytes() {
    int length = length(BYTES);
    position += length;
    return Arrays.copyOfRange(bytes, position - length, position);
  }

  String text() {
    int length = length(TEXT);
    String text = new String(bytes, position, length, StandardCharsets.UTF_8);
    byte[] reencoded = text.getBytes(StandardCharsets.UTF_8);
    if (!Arrays.equals(reencoded, 0, reencoded.length, bytes, position, position + length)) {
      throw new IllegalArgumentException("the text is not valid UTF-8");
    }
    position += length;
    return text;
  }

  int list() {
    return length(LIST);
  }

  /** Like {@link #list}, for a caller that allocates memory for all elements at once. */
  int array() {
    int length = list();
    require(LIST, length);
    return length;
  }

  int map() {
    return length(MAP);
  }

  boolean readBoolean() {
    int major = head();
    if (major != SIMPLE || (info != TRUE && info != FALSE)) {
      throw unexpected("true or false", major);
    }
    return info == TRUE;
  }

  /**
   * Reads a floating-point number.
   *
   * @param wide whether to accept double precision
   */
  double readFloat(boolean wide) {
    int major = head();
    if (major == SIMPLE && info == DOUBLE) {
      if (!wide) {
        throw new IllegalArgumentException(
            "expected a 32-bit floating-point number, found a 64-bit one");
      }
      return Double.longBitsToDouble(argument);
    }
    if (major == SIMPLE && info == FLOAT) {
      return Float.intBitsToFloat((int) argument);
    }
    if (major == SIMPLE && info == HALF) {
      return Float.float16ToFloat((short) argument);
    }
    throw unexpected(wide ? "a floating-point number" : "a 32-bit floating-point number", major);
  }

  /**
   * Skips trailing components that this version of the record does not have. Throws if the reader
   * is not lenient.
   */
  void skipUnknownComponents(int count, String record, int known) {
    if (!lenient) {
      throw new IllegalArgumentException(
          record
              + " has "
              + (known + count)
              + " encoded components, expected at most "
              + known
              + ". It was written by a later version");
    }
    for (int i = 0; i < count; i++) {
      skip();
    }
  }

  private void skip() {
    enter();
    int major = head();
    switch (major) {
      case BYTES, TEXT -> {
        int length = checkedLength(major); // This can change the position.
        position += length;
      }
      case LIST, MAP, TAG -> {
        long inside =
            major == TAG ? 1 : major == MAP ? 2L * checkedLength(major) : checkedLength(major);
        for (long i = 0; i < inside; i++) {
          skip();
        }
      }
      default -> {} // Numbers and simple values have no payload to skip.
    }
    leave();
  }

  private int length(int expected) {
    int major = head();
    if (major != expected) {
      throw unexpected(KINDS[expected], major);
    }
    return checkedLength(major);
  }

  /**
   * Returns the length declared in the current CBOR item's header, after checking that it does not
   * exceed the remaining input. A list or map in a stream is not read ahead, so it fails when the
   * stream ends.
   */
  private int checkedLength(int major) {
    if (argument < 0 || argument > Integer.MAX_VALUE) {
      require(major, Long.MAX_VALUE);
    } else if (major == BYTES || major == TEXT || stream == null) {
      require(major, major == MAP ? 2 * argument : argument);
    }
    return (int) argument;
  }

  private void require(int major, long count) {
    if (count > Integer.MAX_VALUE || !has((int) count)) {
      throw new IllegalArgumentException(
          KINDS[major]
              + " of length "
              + Long.toUnsignedString(argument)
              + " exceeds the remaining "
              + skipRest()
              + " bytes");
    }
  }

  /** Consumes the remaining input, and returns its length. */
  private long skipRest() {
    long skipped = 0;
    for (; has(1); position = limit) {
      skipped += limit - position;
    }
    return skipped;
  }

  /** Buffers the next {@code count} bytes, and returns false if the input ends before them. */
  private boolean has(int count) {
    while (limit - position < count && stream != null) {
      fill(stream, count);
    }
    return limit - position >= count;
  }

  private void fill(InputStream source, int count) {
    if (position > 0) {
      System.arraycopy(bytes, position, bytes, 0, limit - position);
      limit -= position;
      position = 0;
    } else if (limit == bytes.length) {
      bytes = Arrays.copyOf(bytes, (int) Math.min(2L * limit, count));
    }
    try {
      int read = source.read(bytes, limit, Math.min(BLOCK_BYTES, bytes.length - limit));
      if (read < 0) {
        stream = null;
      } else {
        limit += read;
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private int head() {
    int first = next();
    info = first & 31;
    if (info < 24) {
      argument = info;
    } else if (info < 28) {
      argument = 0;
      for (int i = 0; i < 1 << (info - 24); i++) {
        argument = argument << 8 | next();
      }
    } else {
      throw new IllegalArgumentException(
          "indefinite-length values are not supported. Configure the encoder to write lengths");
    }
    return first >> 5;
  }

  private int next() {
    if (!has(1)) {
      throw new IllegalArgumentException("unexpected end of input");
    }
    return bytes[position++] & 0xff;
  }

  private IllegalArgumentException unexpected(String expected, int found) {
    String what = found == SIMPLE && info == NULL ? "null" : KINDS[found];
    return new IllegalArgumentException("expected " + expected + ", found " + what);
  }
}
