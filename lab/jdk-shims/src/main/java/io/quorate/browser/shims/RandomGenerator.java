// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.browser.shims;

/**
 * Derives random values from {@link #nextLong()} exactly as the JDK does. This is needed because
 * the algorithms are unspecified, and TeaVM's version produces different values from the same seed.
 */
public interface RandomGenerator {
  /** Returns a random long. */
  long nextLong();

  /** Returns a random int. */
  default int nextInt() {
    return (int) (nextLong() >>> 32);
  }

  /** Returns a random boolean. */
  default boolean nextBoolean() {
    return nextInt() < 0;
  }

  /** Returns a random value in [0, 1). */
  default float nextFloat() {
    return (nextInt() >>> 8) * 0x1.0p-24f;
  }

  /** Returns a random value in [0, 1). */
  default double nextDouble() {
    return (nextLong() >>> 11) * 0x1.0p-53;
  }

  /** Fills the array with random bytes, using one long per eight bytes. */
  default void nextBytes(byte[] bytes) {
    long drawn = 0;
    for (int i = 0; i < bytes.length; i++) {
      drawn = i % 8 == 0 ? nextLong() : drawn >>> 8;
      bytes[i] = (byte) drawn;
    }
  }

  /** Returns a random value from 0 (inclusive) to {@code bound} (exclusive). */
  default int nextInt(int bound) {
    if (bound <= 0) {
      throw new IllegalArgumentException("bound must be positive");
    }
    return below(bound);
  }

  /** Returns a random value from {@code origin} (inclusive) to {@code bound} (exclusive). */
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

  /** Returns a random value from 0 (inclusive) to {@code bound} (exclusive). */
  default long nextLong(long bound) {
    if (bound <= 0) {
      throw new IllegalArgumentException("bound must be positive");
    }
    return below(bound);
  }

  /** Returns a random value from {@code origin} (inclusive) to {@code bound} (exclusive). */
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

  /** Masks the low bits if the bound is a power of two, and otherwise uses rejection sampling. */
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
