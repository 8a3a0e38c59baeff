// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.grpc.peer;

import io.grpc.Metadata;
import io.grpc.Status;
import io.quorate.core.port.MessageCodec.WireMessage;
import io.quorate.grpc.MessageStream;
import io.quorate.grpc.SerializingStreamWriter;
import io.quorate.grpc.codec.PeerFrame;
import io.quorate.grpc.mux.ProcessMonitor;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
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
final class PeerStream {
  /** The number of bytes that gRPC may buffer before the stream is no longer ready. */
  static final int READY_BELOW_BYTES = 256 << 10;

  /**
   * The backlog of regular messages, in bytes, above which the stream is considered congested and
   * would delay priority messages.
   */
  private static final int CONGESTION_BYTES = 64 << 10;

  /** The queue limit for priority messages, which are small and quickly become stale. */
  private static final long PRIORITY_BYTES_MAX = 4L << 20;

  private final MessageStream<PeerFrame> wire;
  private final PeerConfig.Limits limits;
  private final TransportStats stats;
  private final Queue<WireMessage> queue = new ConcurrentLinkedQueue<>();
  private final AtomicLong queuedBytes = new AtomicLong();
  private final Queue<WireMessage> priorityQueue = new ConcurrentLinkedQueue<>();
  private final AtomicLong priorityBytes = new AtomicLong();
  private volatile @Nullable MessageStream<PeerFrame> priorityStream;
  private final SerializingStreamWriter writer;
  private volatile @Nullable ProcessMonitor monitor;
  private volatile @Nullable Executor loop;
  private volatile PeerFrame.@Nullable Hello hello;
  private volatile @Nullable Status closeStatus;
  private volatile boolean ended;

  PeerStream(MessageStream<PeerFrame> wire, PeerConfig.Limits limits, TransportStats stats) {
    this.wire = wire;
    this.writer = new SerializingStreamWriter(wire, this::writePending);
    this.limits = limits;
    this.stats = stats;
  }

  /** Sends the handshake, ahead of all messages. */
  void sendHandshake(PeerFrame.Hello frame) {
    hello = frame;
    drain();
  }

  /** Sets the connection's event loop. Called when the handshake completes. */
  void open(Executor eventLoop) {
    loop = eventLoop;
  }

  /** Schedules the queued messages to be sent. */
  void flush() {
    writer.schedule(loop);
  }

  /** Sets the source of the peer's process heartbeats. */
  void setMonitor(ProcessMonitor monitor) {
    this.monitor = monitor;
  }

  boolean isMonitored() {
    ProcessMonitor known = monitor;
    return known != null && known.isResponsive();
  }

  /** Sets the stream for priority messages, or clears it if {@code stream} is null. */
  void setPriorityStream(@Nullable MessageStream<PeerFrame> stream) {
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
    if (ended
        || (before > 0
            && before + size > (priority ? PRIORITY_BYTES_MAX : limits.queueBytesMax()))) {
      waiting.addAndGet(-size);
      (ended ? stats.droppedUnconnected : stats.droppedFull).increment();
      return;
    }
    (priority ? priorityQueue : queue).add(message);
  }

  long queuedBytes() {
    return queuedBytes.get() + priorityBytes.get();
  }

  /** Requests the next inbound frame. Must be called on the stream's event loop. */
  void request() {
    wire.request();
  }

  /** Closes the connection. Thread-safe. */
  void close(Status status) {
    if (closeStatus == null) {
      closeStatus = status;
    }
    drain();
  }

  /** Drops the queued messages because the connection has ended. */
  void onEnded() {
    ended = true;
    drain();
  }

  /** Sends queued messages while gRPC is ready. Thread-safe. */
  void drain() {
    writer.drain();
  }

  private void writePending() {
    try {
      writeFrames();
    } catch (IllegalStateException e) {
      // If the connection ends during a write, the event loop cancels the call and gRPC throws.
      if (!ended) {
        throw e;
      }
    }
  }

  private void writeFrames() {
    if (writer.isClosed() || ended) {
      drop();
      return;
    }
    PeerFrame.Hello handshake = hello;
    if (handshake != null) {
      hello = null;
      wire.write(handshake);
    }
    Status status = closeStatus;
    if (status != null) {
      writer.close(status, new Metadata());
      drop();
      return;
    }
    MessageStream<PeerFrame> stream = priorityStream;
    while (stream != null
        && !priorityQueue.isEmpty()
        && (!wire.isReady() || queuedBytes.get() > CONGESTION_BYTES)
        && stream.isReady()) {
      List<WireMessage> messages = new ArrayList<>();
      recordSent(messages, take(priorityQueue, priorityBytes, limits.frameBytesMax(), messages));
      stream.write(new PeerFrame.Messages(messages));
    }
    while (wire.isReady()) {
      List<WireMessage> messages = nextFrame();
      if (messages.isEmpty()) {
        return;
      }
      wire.write(new PeerFrame.Messages(messages));
    }
  }

  /**
   * Builds the next frame, starting with any priority messages. A frame that contains priority
   * messages is kept small, so that regular messages do not delay them.
   */
  private List<WireMessage> nextFrame() {
    List<WireMessage> messages = new ArrayList<>();
    long bytes = take(priorityQueue, priorityBytes, limits.frameBytesMax(), messages);
    long bytesLeft = messages.isEmpty() ? limits.frameBytesMax() : CONGESTION_BYTES - bytes;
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

  private void drop() {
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
