// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.world;

import java.util.List;
import java.util.random.RandomGenerator;

/**
 * A seeded random stream (SplitMix64) that is identical on every JVM.
 *
 * <p>Child streams are derived by name, not by creation order, so disabling one component does not
 * change the streams of the others.
 */
public final class SimRandom implements RandomGenerator {
  private static final long GOLDEN = 0x9e3779b97f4a7c15L;

  private final long seed;
  private long state;

  /** Creates the stream for a seed. */
  public SimRandom(long seed) {
    this.seed = seed;
    this.state = mix(seed + GOLDEN);
  }

  /** Returns the named child stream, which does not depend on this stream's position. */
  public SimRandom child(String name) {
    long hash = 0xcbf29ce484222325L ^ mix(seed);
    for (int i = 0; i < name.length(); i++) {
      hash = (hash ^ name.charAt(i)) * 0x100000001b3L;
    }
    return new SimRandom(mix(hash));
  }

  @Override
  public long nextLong() {
    state += GOLDEN;
    return mix(state);
  }

  /** Returns a number from 0 to {@code bound - 1}. */
  public int below(int bound) {
    return (int) Math.floorMod(nextLong() >>> 1, (long) bound);
  }

  /** Returns a number between the inclusive bounds. */
  public long between(long min, long max) {
    return min + Math.floorMod(nextLong() >>> 1, max - min + 1);
  }

  /** Returns a log-uniformly distributed number between the inclusive bounds. */
  public long logBetween(long min, long max) {
    double low = StrictMath.log((double) Math.max(1, min));
    double high = StrictMath.log((double) Math.max(1, max));
    long value = (long) StrictMath.exp(low + (high - low) * unit());
    return Math.clamp(value, min, max);
  }

  /** Returns a number between the inclusive bounds; each bit length is equally likely. */
  public long bitsBetween(long min, long max) {
    long bits = between(bitLength(min), bitLength(max));
    long low = Math.max(min, 1L << (bits - 1));
    return between(low, Math.max(low, Math.min(max, (1L << bits) - 1)));
  }

  private static int bitLength(long value) {
    return Long.SIZE - Long.numberOfLeadingZeros(value);
  }

  /** Returns true or false with equal probability. */
  public boolean coin() {
    return between(0, 1) == 1;
  }

  /** Returns true with the given probability. */
  public boolean chance(double probability) {
    return unit() < probability;
  }

  /** Returns a number in [0, 1). */
  public double unit() {
    return (nextLong() >>> 11) * 0x1.0p-53;
  }

  /** Returns an exponentially distributed number, capped at 40 times the mean. */
  public long exponential(long mean) {
    double value = -StrictMath.log(1 - unit()) * mean;
    return (long) Math.min(value, 40.0 * mean);
  }

  /** Returns a random element. */
  public <T> T pick(List<T> choices) {
    return choices.get(below(choices.size()));
  }

  private static long mix(long value) {
    long z = (value ^ (value >>> 30)) * 0xbf58476d1ce4e5b9L;
    z = (z ^ (z >>> 27)) * 0x94d049bb133111ebL;
    return z ^ (z >>> 31);
  }
}
