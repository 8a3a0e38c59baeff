// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.quorum;

import io.quorate.core.check.Check;
import java.util.ArrayDeque;

/**
 * The flow control window for one follower. It records the last slot and the size of each
 * unacknowledged replication message, in send order.
 */
public final class InFlightWindow {
  private record Message(long lastSlot, long sizeBytes) {}

  private final ArrayDeque<Message> messages = new ArrayDeque<>(0);
  private final int messagesMax;
  private final long bytesMax;
  private long bytes;

  /**
   * The number of unacknowledged bytes above which the connection is considered congested. If a
   * quarter of the window's byte limit is smaller, that value is used instead.
   */
  private static final long CONGESTION_BYTES = 64 << 10;

  /** Creates an empty window. The byte limit may be exceeded by one message. */
  public InFlightWindow(int messagesMax, long bytesMax) {
    this.messagesMax = messagesMax;
    this.bytesMax = bytesMax;
  }

  /**
   * Returns true if no further message may be sent until one is acknowledged. An empty window
   * accepts a message of any size.
   */
  public boolean isFull() {
    return messages.size() == messagesMax || (!messages.isEmpty() && bytes >= bytesMax);
  }

  /** Records a sent message. */
  public void add(long lastSlot, long sizeBytes) {
    int count = messages.size();
    Check.that(count < messagesMax, "the replication window is full: %s messages in flight", count);
    messages.add(new Message(lastSlot, sizeBytes));
    bytes += sizeBytes;
  }

  /** Removes the messages that end at or before {@code slot}. */
  public void acknowledge(long slot) {
    while (!messages.isEmpty() && messages.getFirst().lastSlot <= slot) {
      bytes -= messages.removeFirst().sizeBytes;
    }
  }

  /** Empties the window. */
  public void clear() {
    messages.clear();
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
