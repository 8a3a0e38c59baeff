// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.protocol.pacing;

/**
 * An adaptive limit on the number of in-flight slots. As in TCP congestion control, the limit is
 * halved when the store throttles a request, and grows by one after each full window of successful
 * writes.
 */
public final class CongestionWindow {
  private final int max;
  private int size;
  private int writesSinceResize;
  private long lastReductionNanos = Long.MIN_VALUE;

  /** Creates a window of the maximum size. */
  public CongestionWindow(int max) {
    this.max = max;
    this.size = max;
  }

  /** Returns the current limit on in-flight slots. */
  public int size() {
    return size;
  }

  /** Returns true if the window is below its maximum size. */
  public boolean isReduced() {
    return size < max;
  }

  /** Records that a slot was stored. */
  public void onStored() {
    writesSinceResize++;
    if (size < max && writesSinceResize >= size) {
      size++;
      writesSinceResize = 0;
    }
  }

  /**
   * Halves the window after a throttled request. Requests that were in flight together cause only
   * one reduction.
   *
   * @param sentAt when the throttled request was sent
   * @return true if the window was reduced
   */
  public boolean onThrottled(long sentAt, long now) {
    if (lastReductionNanos != Long.MIN_VALUE && sentAt - lastReductionNanos < 0) {
      return false;
    }
    lastReductionNanos = now;
    size = Math.max(1, size / 2);
    writesSinceResize = 0;
    return true;
  }
}
