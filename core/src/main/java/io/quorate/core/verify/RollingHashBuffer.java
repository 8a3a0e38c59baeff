// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.verify;

import java.util.Arrays;

/**
 * A ring buffer of recent rolling hash values, sampled at indexes that are multiples of a power of
 * two. The buffer grows on demand.
 */
final class RollingHashBuffer {
  private final int shift;
  private final int capacity;
  private int[] sums = new int[16];
  private long added;
  private long newest;

  /**
   * Creates a buffer that keeps the hash value at every index that is a multiple of 2^shift.
   *
   * @param capacity a power of two, at least 16
   */
  RollingHashBuffer(int shift, int capacity) {
    this.shift = shift;
    this.capacity = capacity;
  }

  void clear() {
    added = 0;
  }

  /**
   * Adds the rolling hash values of consecutive indexes starting at {@code first}, keeping only the
   * sampled indexes.
   */
  void offer(long first, int[] offered) {
    int stride = 1 << shift;
    for (int i = (int) (align(first + stride - 1) - first); i < offered.length; i += stride) {
      add(first + i, offered[i]);
    }
  }

  private void add(long index, int sum) {
    if (added == sums.length && sums.length < capacity) {
      sums = Arrays.copyOf(sums, 2 * sums.length);
    }
    sums[(int) (added++ & (sums.length - 1))] = sum;
    newest = index;
  }

  /** Rounds an index down to a multiple of the sampling interval. */
  long align(long index) {
    return index >> shift << shift;
  }

  boolean has(long index) {
    return align(index) == index && index <= newest && age(index) < Math.min(added, sums.length);
  }

  /** Returns the hash value at an index that this buffer {@linkplain #has contains}. */
  int get(long index) {
    return sums[(int) ((added - 1 - age(index)) & (sums.length - 1))];
  }

  private long age(long index) {
    return (newest - index) >> shift;
  }
}
