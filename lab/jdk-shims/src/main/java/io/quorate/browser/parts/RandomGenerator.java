// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.browser.parts;

/**
 * Random numbers from a stream of 64 bits; the compiler's own draws others from the same stream.
 * The specification of the JDK's leaves open how, so this follows what it does.
 */
public interface RandomGenerator {
  /** The next 64 bits. */
  long nextLong();

  /** The next 32 bits. */
  default int nextInt() {
    return (int) (nextLong() >>> 32);
  }

  /** A truth value. */
  default boolean nextBoolean() {
    return nextInt() < 0;
  }

  /** A number in [0, 1). */
  default float nextFloat() {
    return (nextInt() >>> 8) * 0x1.0p-24f;
  }

  /** A number in [0, 1). */
  default double nextDouble() {
    return (nextLong() >>> 11) * 0x1.0p-53;
  }

  /** Fills an array, eight bytes at a time. */
  default void nextBytes(byte[] bytes) {
    long drawn = 0;
    for (int i = 0; i < bytes.length; i++) {
      drawn = i % 8 == 0 ? nextLong() : drawn >>> 8;
      bytes[i] = (byte) drawn;
    }
  }

  /** A number from 0 to {@code bound - 1}. */
  default int nextInt(int bound) {
    if (bound <= 0) {
      throw new IllegalArgumentException("bound must be positive");
    }
    return below(bound);
  }

  /** A number from {@code origin} to {@code bound - 1}. */
  default int nextInt(int origin, int bound) {
    if (origin >= bound) {
      throw new IllegalArgumentException("bound must be greater than origin");
    }
    if (bound - origin > 0) {
      return origin + below(bound - origin);
    }
    int drawn = nextInt();
    while (drawn < origin || drawn >= bound) {
      drawn = nextInt();
    }
    return drawn;
  }

  /** A number from 0 to {@code bound - 1}. */
  default long nextLong(long bound) {
    if (bound <= 0) {
      throw new IllegalArgumentException("bound must be positive");
    }
    return below(bound);
  }

  /** A number from {@code origin} to {@code bound - 1}. */
  default long nextLong(long origin, long bound) {
    if (origin >= bound) {
      throw new IllegalArgumentException("bound must be greater than origin");
    }
    if (bound - origin > 0) {
      return origin + below(bound - origin);
    }
    long drawn = nextLong();
    while (drawn < origin || drawn >= bound) {
      drawn = nextLong();
    }
    return drawn;
  }

  /** Powers of two take the low bits; others draw again in the last, incomplete range. */
  private int below(int bound) {
    int most = bound - 1;
    int drawn = nextInt();
    if ((bound & most) == 0) {
      return drawn & most;
    }
    int candidate = drawn >>> 1;
    while (candidate + most - candidate % bound < 0) {
      candidate = nextInt() >>> 1;
    }
    return candidate % bound;
  }

  private long below(long bound) {
    long most = bound - 1;
    long drawn = nextLong();
    if ((bound & most) == 0) {
      return drawn & most;
    }
    long candidate = drawn >>> 1;
    while (candidate + most - candidate % bound < 0) {
      candidate = nextLong() >>> 1;
    }
    return candidate % bound;
  }
}
