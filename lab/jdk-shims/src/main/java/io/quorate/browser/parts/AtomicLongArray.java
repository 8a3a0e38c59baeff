// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.browser.parts;

/** An array of numbers. */
public class AtomicLongArray {
  private final long[] numbers;

  /** So many zeros. */
  public AtomicLongArray(int length) {
    numbers = new long[length];
  }

  /** The number in a place. */
  public final long getPlain(int index) {
    return numbers[index];
  }

  /** The number in a place. */
  public final long getAcquire(int index) {
    return numbers[index];
  }

  /** Puts a number into a place. */
  public final void setRelease(int index, long value) {
    numbers[index] = value;
  }
}
