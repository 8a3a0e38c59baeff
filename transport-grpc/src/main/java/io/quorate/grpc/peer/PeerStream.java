// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.grpc.peer;

import io.quorate.core.port.MessageCodec.WireMessage;
import io.quorate.grpc.TransportLimits;
import io.quorate.grpc.codec.FrameCodec;
import io.quorate.grpc.codec.MessageStream;
import io.quorate.grpc.codec.StreamWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * The sending half of an inbound or outbound peer connection. It accepts messages from any thread
 * and writes them to gRPC serially, respecting flow control. Writes run on the connection's event
 * loop, so that the output of several replica steps can be batched.
 *
 * <p>The queue is bounded in bytes. When it is full, the newest message is dropped. Dropping the
 * oldest messages instead would leave a gap, so the peer could not use the remaining ones.
 *
 * <p>Priority messages, such as heartbeats, are sent ahead of queued regular messages. If the main
 * stream is congested, they use a separate stream and wait only for data that is already in the
 * socket buffer.
 */
final class PeerStream extends StreamWriter {
  /** The size up to which messages are batched into one frame. */
  private static final int FRAME_BYTES_MAX = 1 << 20;

  /**
   * The backlog of regular messages, in bytes, above which the stream is considered congested and
   * would delay priority messages.
   */
  private static final int CONGESTION_BYTES = 64 << 10;

  /** The queue limit for priority messages, which are small and quickly become stale. */
  private static final long PRIORITY_BYTES_MAX = 4L << 20;

  private final TransportLimits limits;
  private final TransportStats stats;
  private final Queue<WireMessage> queue = new ConcurrentLinkedQueue<>();
  private final AtomicLong queuedBytes = new AtomicLong();
  private final Queue<WireMessage> priorityQueue = new ConcurrentLinkedQueue<>();
  private final AtomicLong priorityBytes = new AtomicLong();
  private volatile @Nullable MessageStream<?> priorityStream;

  PeerStream(TransportLimits limits, TransportStats stats) {
    this.limits = limits;
    this.stats = stats;
  }

  /** Schedules the queued messages to be sent. */
  void flush() {
    schedule();
  }

  boolean isMonitored() {
    MessageStream<?> stream = priorityStream;
    return stream != null && stream.isMonitored();
  }

  /** Sets the stream for priority messages, or clears it if {@code stream} is null. */
  void setPriorityStream(@Nullable MessageStream<?> stream) {
    priorityStream = stream;
    drain();
  }

  /**
   * Queues a message, or drops it if it is too large, the queue is full or the stream has ended.
   * Call {@link #flush} to send it.
   *
   * @param priority whether this is a priority message, which is sent ahead of queued regular
   *     messages
   */
  void offer(WireMessage message, boolean priority) {
    long size = message.sizeBytes();
    if (size > limits.messageBytesMax() - 1024L - 4L * message.attachments().size()) {
      stats.droppedTooLarge.increment();
      return;
    }
    AtomicLong waiting = priority ? priorityBytes : queuedBytes;
    long before = waiting.getAndAdd(size);
    boolean ended = hasEnded();
    if (ended
        || (before > 0
            && before + size > (priority ? PRIORITY_BYTES_MAX : limits.peerQueueBytesMax()))) {
      waiting.addAndGet(-size);
      (ended ? stats.droppedUnconnected : stats.droppedFull).increment();
      return;
    }
    (priority ? priorityQueue : queue).add(message);
  }

  long queuedBytes() {
    return queuedBytes.get() + priorityBytes.get();
  }

  @Override
  protected void writeQueued(MessageStream<?> wire, boolean closing) {
    if (closing) {
      return;
    }
    MessageStream<?> stream = priorityStream;
    while (stream != null
        && !priorityQueue.isEmpty()
        && (!wire.isReady() || queuedBytes.get() > CONGESTION_BYTES)
        && stream.isReady()) {
      List<WireMessage> messages = new ArrayList<>();
      recordSent(messages, take(priorityQueue, priorityBytes, FRAME_BYTES_MAX, messages));
      stream.write(FrameCodec.encodeMessages(messages));
    }
    while (wire.isReady()) {
      List<WireMessage> messages = nextFrame();
      if (messages.isEmpty()) {
        return;
      }
      wire.write(FrameCodec.encodeMessages(messages));
    }
  }

  /**
   * Builds the next frame, starting with any priority messages. A frame that contains priority
   * messages is kept small, so that regular messages do not delay them.
   */
  private List<WireMessage> nextFrame() {
    List<WireMessage> messages = new ArrayList<>();
    long bytes = take(priorityQueue, priorityBytes, FRAME_BYTES_MAX, messages);
    long bytesLeft = messages.isEmpty() ? FRAME_BYTES_MAX : CONGESTION_BYTES - bytes;
    bytes += take(queue, queuedBytes, bytesLeft, messages);
    recordSent(messages, bytes);
    return messages;
  }

  /**
   * Moves up to {@code bytesMax} bytes of messages from a queue to {@code to}, and returns the
   * number of bytes moved. If {@code to} is empty, the first message is moved regardless of its
   * size.
   */
  private static long take(
      Queue<WireMessage> from, AtomicLong waiting, long bytesMax, List<WireMessage> to) {
    long bytes = 0;
    for (WireMessage m = from.peek(); m != null; m = from.peek()) {
      if (!to.isEmpty() && bytes + m.sizeBytes() > bytesMax) {
        break;
      }
      from.remove();
      to.add(m);
      bytes += m.sizeBytes();
    }
    waiting.addAndGet(-bytes);
    return bytes;
  }

  private void recordSent(List<WireMessage> messages, long bytes) {
    if (!messages.isEmpty()) {
      stats.framesSent.increment();
      stats.messagesSent.add(messages.size());
      stats.bytesSent.add(bytes);
    }
  }

  @Override
  protected void discardQueued() {
    drop(priorityQueue, priorityBytes);
    drop(queue, queuedBytes);
  }

  private void drop(Queue<WireMessage> from, AtomicLong waiting) {
    for (WireMessage m = from.poll(); m != null; m = from.poll()) {
      waiting.addAndGet(-m.sizeBytes());
      stats.droppedUnconnected.increment();
    }
  }
}
