// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.browser.shims;

/** A single-threaded replacement for the JDK's {@code AtomicLongArray}. */
public class AtomicLongArray {
  private final long[] numbers;

  /** Creates an array of the given length, filled with zeros. */
  public AtomicLongArray(int length) {
    numbers = new long[length];
  }

  /** Returns the element at {@code index}. */
  public final long getPlain(int index) {
    return numbers[index];
  }

  /** Returns the element at {@code index}. */
  public final long getAcquire(int index) {
    return numbers[index];
  }

  /** Sets the element at {@code index}. */
  public final void setRelease(int index, long value) {
    numbers[index] = value;
  }
}
