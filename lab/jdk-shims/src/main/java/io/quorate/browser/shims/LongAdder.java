// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.browser.shims;

/** A single-threaded replacement for the JDK's {@code LongAdder}. */
public class LongAdder extends Number {
  private static final long serialVersionUID = 1L;

  private long sum;

  /** Adds the given amount to the sum. */
  public void add(long amount) {
    sum += amount;
  }

  /** Increments the sum by one. */
  public void increment() {
    sum++;
  }

  /** Decrements the sum by one. */
  public void decrement() {
    sum--;
  }

  /** Returns the current sum. */
  public long sum() {
    return sum;
  }

  @Override
  public long longValue() {
    return sum;
  }

  @Override
  public int intValue() {
    return (int) sum;
  }

  @Override
  public float floatValue() {
    return sum;
  }

  @Override
  public double doubleValue() {
    return sum;
  }

  @Override
  public String toString() {
    return Long.toString(sum);
  }
}
