// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.log;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.UUID;
import java.util.function.Function;
import java.util.function.IntFunction;

/**
 * Reads the fields that a {@link ByteWriter} wrote, in the same order. Every length is checked
 * before memory is allocated for it.
 *
 * @param <E> the exception for malformed input
 */
public final class ByteReader<E extends Exception> {
  /**
   * The exception type and messages with which a reader reports malformed input.
   *
   * @param truncated the message if the input ends inside a field
   * @param trailing builds the message for unexpected trailing bytes, given their count
   */
  public record Errors<X extends Exception>(
      Function<String, X> exception, String truncated, IntFunction<String> trailing) {
    /** Returns the default error messages for the named input, such as "the snapshot header". */
    public static <X extends Exception> Errors<X> of(
        String subject, Function<String, X> exception) {
      return new Errors<>(
          exception, subject + " is truncated", count -> "trailing bytes after " + subject);
    }
  }

  /** Reads one item of a list. */
  public interface Item<T, X extends Exception> {
    T read() throws X;
  }

  private final byte[] bytes;
  private final Errors<E> errors;
  private int position;

  /** Creates a reader at the start of the array. The array is not copied. */
  public ByteReader(byte[] bytes, Errors<E> errors) {
    this.bytes = bytes;
    this.errors = errors;
  }

  /** Returns a reader whose errors name the input, such as "the snapshot header". */
  public static ByteReader<IllegalArgumentException> of(byte[] bytes, String subject) {
    return new ByteReader<>(bytes, Errors.of(subject, IllegalArgumentException::new));
  }

  /** Reads an unsigned byte. */
  public int getByte() throws E {
    return bytes[skip(1)] & 0xff;
  }

  /** Reads a 32-bit integer. */
  public int getInt() throws E {
    return Bytes.getInt(bytes, skip(Integer.BYTES));
  }

  /** Reads a 64-bit integer. */
  public long getLong() throws E {
    return Bytes.getLong(bytes, skip(Long.BYTES));
  }

  /** Reads a 16-byte UUID. */
  public UUID getUuid() throws E {
    return new UUID(getLong(), getLong());
  }

  /** Reads a 16-byte chain hash. */
  public ChainHash getHash() throws E {
    return new ChainHash(getLong(), getLong());
  }

  /** Reads an array of known length. */
  public byte[] getRaw(int length) throws E {
    int from = skip(length);
    return Arrays.copyOfRange(bytes, from, position);
  }

  /** Reads a byte array with a four-byte length prefix. */
  public byte[] getBytes() throws E {
    return getRaw(getInt());
  }

  /** Reads a string with a four-byte length prefix. */
  public String getText() throws E {
    return readUtf8(getInt());
  }

  /** Reads a string with a two-byte, big-endian length prefix. */
  public String getShortText() throws E {
    return readUtf8(getByte() << 8 | getByte());
  }

  /** Reads a string with a one-byte length prefix. */
  public String getName() throws E {
    return readUtf8(getByte());
  }

  private String readUtf8(int length) throws E {
    return new String(bytes, skip(length), length, StandardCharsets.UTF_8);
  }

  /** Reads a boolean that is encoded as a four-byte 0 or 1. */
  public boolean getFlag() throws E {
    int flag = getInt();
    if (flag != 0 && flag != 1) {
      throw errors.exception.apply("invalid boolean flag " + flag + ", expected 0 or 1");
    }
    return flag == 1;
  }

  /**
   * Reads an item count, and checks that the remaining input is long enough for that many items.
   */
  public int getCount(int bytesEach) throws E {
    int count = getInt();
    if (count < 0 || (long) count * bytesEach > remaining()) {
      throw errors.exception.apply(
          "item count " + count + " is invalid for the number of remaining bytes");
    }
    return count;
  }

  /** Reads a count and that many items, each of which takes at least {@code bytesEach}. */
  public <T> List<T> getList(int bytesEach, Item<T, E> item) throws E {
    List<T> items = new ArrayList<>();
    for (int left = getCount(bytesEach); left > 0; left--) {
      items.add(item.read());
    }
    return items;
  }

  /** Reads a constant that is encoded as its ordinal in one byte. */
  public <T extends Enum<T>> T getEnum(T[] values) throws E {
    int ordinal = getByte();
    if (ordinal >= values.length) {
      throw errors.exception.apply(
          "unknown " + values[0].getDeclaringClass().getSimpleName() + " " + ordinal);
    }
    return values[ordinal];
  }

  /** Skips {@code length} bytes, and returns the offset of the first skipped byte. */
  public int skip(int length) throws E {
    if (length < 0 || length > remaining()) {
      throw errors.exception.apply(errors.truncated);
    }
    position += length;
    return position - length;
  }

  /** Returns the number of unread bytes. */
  public int remaining() {
    return bytes.length - position;
  }

  /** Checks that the whole input was read. */
  public void end() throws E {
    if (remaining() > 0) {
      throw errors.exception.apply(errors.trailing.apply(remaining()));
    }
  }
}
