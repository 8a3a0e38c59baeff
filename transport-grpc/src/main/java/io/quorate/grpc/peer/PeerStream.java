// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.grpc.peer;

import io.grpc.Status;
import io.quorate.core.port.MessageCodec.WireMessage;
import io.quorate.grpc.DrainLoop;
import io.quorate.grpc.codec.PeerFrame;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * One connection to a peer, from either side: takes messages from any thread, and hands them to
 * gRPC, which wants one caller at a time, while it is ready to take more. That is done by the event
 * loop of the connection, so that what several turns of a replica send may travel together.
 *
 * <p>What waits is bounded in bytes. Beyond that the newest message is dropped: what the peer gets
 * is then a beginning of what was sent, which every protocol can use, and a stalled peer is not fed
 * from the middle when it wakes up.
 *
 * <p>Messages that may overtake others do so here, and on the line as well if the peer offers a
 * fast lane: there they wait for no more than what the system has taken already.
 */
final class PeerStream {
  /** How much gRPC may hold for a slow line before it is not ready for more. */
  static final int READY_BELOW_BYTES = 256 << 10;

  /** More than this holds up what travels with it, or behind it. */
  private static final int CROWD_BYTES = 64 << 10;

  /** What may wait of messages that overtake others: they are small, and soon out of date. */
  private static final long QUICK_BYTES_MAX = 4L << 20;

  /** The two kinds of gRPC calls, as far as they are needed; called by one thread at a time. */
  interface Wire {
    boolean isReady();

    void write(PeerFrame frame);

    /** Asks for one more frame. */
    void request();

    /** Ends the call, once. */
    void close(Status status);
  }

  private final Wire wire;
  private final PeerConfig.Limits limits;
  private final TransportStats stats;
  private final Queue<WireMessage> queue = new ConcurrentLinkedQueue<>();
  private final AtomicLong queuedBytes = new AtomicLong();
  private final Queue<WireMessage> quick = new ConcurrentLinkedQueue<>();
  private final AtomicLong quickBytes = new AtomicLong();
  private volatile @Nullable Wire fastLane;
  private final DrainLoop writer = new DrainLoop(this::turn, this::abort);
  private volatile @Nullable Executor loop;
  private volatile PeerFrame.@Nullable Hello hello;
  private volatile @Nullable Status closing;
  private volatile boolean ended;
  private boolean closed;

  PeerStream(Wire wire, PeerConfig.Limits limits, TransportStats stats) {
    this.wire = wire;
    this.limits = limits;
    this.stats = stats;
  }

  /** Sends the handshake, ahead of all messages. */
  void greet(PeerFrame.Hello frame) {
    hello = frame;
    drain();
  }

  /** Names the event loop of the connection; called when the handshake is over. */
  void open(Executor eventLoop) {
    loop = eventLoop;
  }

  /** Sends soon what was offered. */
  void flush() {
    writer.schedule(loop);
  }

  /** Names the way for messages that overtake others; null if there is none any more. */
  void fastLane(@Nullable Wire lane) {
    fastLane = lane;
    drain();
  }

  /**
   * Takes a message or drops it; nothing is sent before {@link #flush}.
   *
   * @param overtakes whether it need not wait for those that were offered before
   */
  void offer(WireMessage message, boolean overtakes) {
    long size = message.sizeBytes();
    if (size > limits.messageBytesMax() - 1024L - 4L * message.attachments().size()) {
      stats.droppedTooLarge.increment();
      return;
    }
    AtomicLong waiting = overtakes ? quickBytes : queuedBytes;
    long before = waiting.getAndAdd(size);
    if (ended
        || (before > 0 && before + size > (overtakes ? QUICK_BYTES_MAX : limits.queueBytesMax()))) {
      waiting.addAndGet(-size);
      (ended ? stats.droppedUnconnected : stats.droppedFull).increment();
      return;
    }
    (overtakes ? quick : queue).add(message);
  }

  /** Bytes that wait. */
  long queuedBytes() {
    return queuedBytes.get() + quickBytes.get();
  }

  /** Asks for one more frame from the peer; on the stream's event loop only. */
  void request() {
    wire.request();
  }

  /** Ends the connection; from any thread. */
  void close(Status status) {
    if (closing == null) {
      closing = status;
    }
    drain();
  }

  /** The connection has ended; what waits is dropped. */
  void ended() {
    ended = true;
    drain();
  }

  /** Sends what waits, as far as gRPC is ready for it; from any thread. */
  void drain() {
    writer.drain();
  }

  /** A stream that cannot be written to ends, and is made anew. */
  private void abort(Status status) {
    if (!closed) {
      closed = true;
      wire.close(status);
    }
  }

  private void turn() {
    if (closed || ended) {
      drop();
      return;
    }
    PeerFrame.Hello greeting = hello;
    if (greeting != null) {
      hello = null;
      wire.write(greeting);
    }
    Status status = closing;
    if (status != null) {
      closed = true;
      wire.close(status);
      drop();
      return;
    }
    Wire lane = fastLane;
    while (lane != null
        && !quick.isEmpty()
        && (!wire.isReady() || queuedBytes.get() > CROWD_BYTES)
        && lane.isReady()) {
      List<WireMessage> messages = new ArrayList<>();
      count(messages, take(quick, quickBytes, limits.frameBytesMax(), messages));
      lane.write(new PeerFrame.Messages(messages));
    }
    while (wire.isReady()) {
      List<WireMessage> messages = next();
      if (messages.isEmpty()) {
        return;
      }
      wire.write(new PeerFrame.Messages(messages));
    }
  }

  /** What may overtake goes first, and only with as much else as does not hold it up. */
  private List<WireMessage> next() {
    List<WireMessage> messages = new ArrayList<>();
    long bytes = take(quick, quickBytes, limits.frameBytesMax(), messages);
    long room = messages.isEmpty() ? limits.frameBytesMax() : CROWD_BYTES - bytes;
    bytes += take(queue, queuedBytes, room, messages);
    count(messages, bytes);
    return messages;
  }

  /** Moves up to so many bytes; into an empty list at least one message. */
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

  private void count(List<WireMessage> messages, long bytes) {
    if (!messages.isEmpty()) {
      stats.framesSent.increment();
      stats.messagesSent.add(messages.size());
      stats.bytesSent.add(bytes);
    }
  }

  private void drop() {
    drop(quick, quickBytes);
    drop(queue, queuedBytes);
  }

  private void drop(Queue<WireMessage> from, AtomicLong waiting) {
    for (WireMessage m = from.poll(); m != null; m = from.poll()) {
      waiting.addAndGet(-m.sizeBytes());
      stats.droppedUnconnected.increment();
    }
  }
}
