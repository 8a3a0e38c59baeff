// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.quorum;

import io.quorate.core.check.Check;

/**
 * The flow control window for one follower. It records the last slot and the size of each
 * unacknowledged replication message, in send order.
 */
public final class InFlightWindow {
  private final long[] lastSlots;
  private final long[] sizes;
  private final long bytesMax;
  private int first;
  private int count;
  private long bytes;

  /**
   * The number of unacknowledged bytes above which the connection is considered congested. If a
   * quarter of the window's byte limit is smaller, that value is used instead.
   */
  private static final long CONGESTION_BYTES = 64 << 10;

  /** Creates an empty window. The byte limit may be exceeded by one message. */
  public InFlightWindow(int messagesMax, long bytesMax) {
    this.lastSlots = new long[messagesMax];
    this.sizes = new long[messagesMax];
    this.bytesMax = bytesMax;
  }

  /**
   * Returns true if no further message may be sent until one is acknowledged. An empty window
   * accepts a message of any size.
   */
  public boolean isFull() {
    return count == lastSlots.length || (count > 0 && bytes >= bytesMax);
  }

  /** Records a sent message. */
  public void add(long lastSlot, long sizeBytes) {
    Check.that(
        count < lastSlots.length, "the replication window is full: %s messages in flight", count);
    int at = (first + count) % lastSlots.length;
    lastSlots[at] = lastSlot;
    sizes[at] = sizeBytes;
    count++;
    bytes += sizeBytes;
  }

  /** Removes the messages that end at or before {@code slot}. */
  public void acknowledge(long slot) {
    while (count > 0 && lastSlots[first] <= slot) {
      bytes -= sizes[first];
      first = (first + 1) % lastSlots.length;
      count--;
    }
  }

  /** Empties the window. */
  public void clear() {
    first = 0;
    count = 0;
    bytes = 0;
  }

  /**
   * Returns true if so many bytes are in flight that heartbeats must be sent ahead of queued
   * entries to arrive in time.
   */
  public boolean isCongested() {
    return isCongested(bytes);
  }

  /**
   * Returns true if a backlog of the given size is so large that heartbeats must be sent ahead of
   * queued entries.
   */
  public boolean isCongested(long backlogBytes) {
    return backlogBytes > Math.min(CONGESTION_BYTES, bytesMax / 4);
  }
}
