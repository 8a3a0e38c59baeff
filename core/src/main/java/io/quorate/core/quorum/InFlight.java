// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.quorum;

import io.quorate.core.check.Check;

/**
 * Messages with entries that one follower has not acknowledged: last slot and bytes of each, in
 * order.
 */
public final class InFlight {
  private final long[] lastSlots;
  private final long[] sizes;
  private final long bytesMax;
  private int first;
  private int count;
  private long bytes;

  /** More than this, or than a quarter of the bound, holds up what comes behind on a slow line. */
  private static final long CROWD_BYTES = 64 << 10;

  /** Bounds, of which the second may be exceeded by one message. */
  public InFlight(int messagesMax, long bytesMax) {
    this.lastSlots = new long[messagesMax];
    this.sizes = new long[messagesMax];
    this.bytesMax = bytesMax;
  }

  /** Whether another message must wait. One always may fly, however large. */
  public boolean full() {
    return count == lastSlots.length || (count > 0 && bytes >= bytesMax);
  }

  /** A message left. */
  public void add(long lastSlot, long sizeBytes) {
    Check.that(count < lastSlots.length, "%s messages are in flight already", count);
    int at = (first + count) % lastSlots.length;
    lastSlots[at] = lastSlot;
    sizes[at] = sizeBytes;
    count++;
    bytes += sizeBytes;
  }

  /** Everything up to {@code slot} has arrived. */
  public void acknowledge(long slot) {
    while (count > 0 && lastSlots[first] <= slot) {
      bytes -= sizes[first];
      first = (first + 1) % lastSlots.length;
      count--;
    }
  }

  /** Forgets all of them. */
  public void clear() {
    first = 0;
    count = 0;
    bytes = 0;
  }

  /** How many there are. */
  public int count() {
    return count;
  }

  /** Whether a sign of life must go ahead of them, lest the sender look dead. */
  public boolean isCrowd() {
    return isCrowd(bytes);
  }

  /** The same of so many bytes, whether they are counted here or not. */
  public boolean isCrowd(long ofBytes) {
    return ofBytes > Math.min(CROWD_BYTES, bytesMax / 4);
  }
}
