// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.browser.shims;

/** A SplitMix64 generator that matches the JDK's {@code SplittableRandom}. */
public final class SplittableRandom implements RandomGenerator {
  private static final long GAMMA = 0x9e3779b97f4a7c15L;

  private long state;

  /** Creates a generator with the given seed. */
  public SplittableRandom(long seed) {
    state = seed;
  }

  @Override
  public long nextLong() {
    state += GAMMA;
    long mixed = (state ^ state >>> 30) * 0xbf58476d1ce4e5b9L;
    mixed = (mixed ^ mixed >>> 27) * 0x94d049bb133111ebL;
    return mixed ^ mixed >>> 31;
  }

  @Override
  public int nextInt() {
    state += GAMMA;
    long mixed = (state ^ state >>> 33) * 0x62a9d9ed799705f5L;
    return (int) ((mixed ^ mixed >>> 28) * 0xcb24d0a5c88c35b3L >>> 32);
  }
}
