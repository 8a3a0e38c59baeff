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
    long sample = 0;
    for (int i = 0; i < bytes.length; i++) {
      sample = i % 8 == 0 ? nextLong() : sample >>> 8;
      bytes[i] = (byte) sample;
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
    int sample = nextInt();
    while (sample < origin || sample >= bound) {
      sample = nextInt();
    }
    return sample;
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
    long sample = nextLong();
    while (sample < origin || sample >= bound) {
      sample = nextLong();
    }
    return sample;
  }

  /** Masks the low bits if the bound is a power of two, and otherwise uses rejection sampling. */
  private int below(int bound) {
    int mask = bound - 1;
    int sample = nextInt();
    if ((bound & mask) == 0) {
      return sample & mask;
    }
    int candidate = sample >>> 1;
    while (candidate + mask - candidate % bound < 0) {
      candidate = nextInt() >>> 1;
    }
    return candidate % bound;
  }

  private long below(long bound) {
    long mask = bound - 1;
    long sample = nextLong();
    if ((bound & mask) == 0) {
      return sample & mask;
    }
    long candidate = sample >>> 1;
    while (candidate + mask - candidate % bound < 0) {
      candidate = nextLong() >>> 1;
    }
    return candidate % bound;
  }
}
