// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.node.config;

import java.util.List;

/**
 * A number of bytes, written with its unit: {@code 64 MiB}.
 *
 * @param bytes the number of bytes, which must not be negative
 */
public record DataSize(long bytes) implements Comparable<DataSize> {
  private static final List<String> BINARY_UNITS = List.of("B", "KiB", "MiB", "GiB", "TiB");

  /** Checks that the size is not negative. */
  public DataSize {
    if (bytes < 0) {
      throw new IllegalArgumentException("a size cannot be negative, was " + bytes + " bytes");
    }
  }

  /** Returns a size of the given number of mebibytes. */
  public static DataSize ofMebibytes(long mebibytes) {
    return new DataSize(Math.multiplyExact(mebibytes, 1L << 20));
  }

  /** Returns a size of the given number of kibibytes. */
  public static DataSize ofKibibytes(long kibibytes) {
    return new DataSize(Math.multiplyExact(kibibytes, 1L << 10));
  }

  /**
   * Returns the number of bytes as an {@code int}.
   *
   * @throws ArithmeticException if the size is 2 GiB or more
   */
  public int toIntBytes() {
    return Math.toIntExact(bytes);
  }

  @Override
  public int compareTo(DataSize other) {
    return Long.compare(bytes, other.bytes);
  }

  /** Formats this size in configuration syntax, using the largest unit that divides it exactly. */
  @Override
  public String toString() {
    long value = bytes;
    int unit = 0;
    while (value != 0 && value % 1024 == 0 && unit < BINARY_UNITS.size() - 1) {
      value /= 1024;
      unit++;
    }
    return value + " " + BINARY_UNITS.get(unit);
  }
}
