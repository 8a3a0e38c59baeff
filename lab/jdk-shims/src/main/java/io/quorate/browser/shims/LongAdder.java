// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.browser.shims;

/** A single-threaded replacement for the JDK's {@code LongAdder}. */
public class LongAdder {
  private long sum;

  /** Adds the given amount to the sum. */
  public void add(long amount) {
    sum += amount;
  }

  /** Increments the sum by one. */
  public void increment() {
    sum++;
  }

  /** Returns the current sum. */
  public long sum() {
    return sum;
  }
}
