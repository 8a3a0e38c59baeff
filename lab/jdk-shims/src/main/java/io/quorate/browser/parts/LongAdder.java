// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.browser.parts;

/** A number that grows. */
public class LongAdder extends Number {
  private static final long serialVersionUID = 1L;

  private long sum;

  /** Adds to it. */
  public void add(long amount) {
    sum += amount;
  }

  /** Adds one. */
  public void increment() {
    sum++;
  }

  /** Takes one away. */
  public void decrement() {
    sum--;
  }

  /** The number. */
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
