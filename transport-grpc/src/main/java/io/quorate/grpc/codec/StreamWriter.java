// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.grpc.codec;

import com.google.protobuf.MessageLite;
import io.grpc.Status;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The sending half of a stream: a handshake, the frames that a subclass has queued, and the end.
 * Any thread may start a write, and the writes are serialized without blocking. If one throws, the
 * stream is closed, which fails its pending calls and triggers a reconnect.
 */
public abstract class StreamWriter {
  private static final Logger log = LoggerFactory.getLogger(StreamWriter.class);

  private final AtomicInteger requests = new AtomicInteger();
  private final AtomicBoolean scheduled = new AtomicBoolean();
  private volatile @Nullable MessageStream<?> wire;
  private volatile @Nullable Executor loop;
  private volatile @Nullable MessageLite hello;
  private volatile @Nullable Status closeStatus;
  private volatile boolean ended;
  private boolean closed; // Accessed only by the thread that is writing.

  /**
   * Writes queued frames while the stream is ready.
   *
   * @param closing whether the stream is closed afterwards
   */
  protected abstract void writeQueued(MessageStream<?> to, boolean closing);

  /** Called instead of {@link #writeQueued} once nothing can be sent any more. */
  protected void discardQueued() {}

  /** Sets the stream, which must have been started. Until then, everything is only queued. */
  public final void attach(MessageStream<?> stream) {
    wire = stream;
    drain();
  }

  /** Sends the handshake, ahead of all other frames. */
  public final void sendHandshake(MessageLite message) {
    hello = message;
    drain();
  }

  /** Starts to send the queued frames, on the stream's event loop. */
  public final void open(Executor eventLoop) {
    loop = eventLoop;
    drain();
  }

  /** Closes the stream. The first status counts. */
  public final void close(Status status) {
    if (closeStatus == null) {
      closeStatus = status;
    }
    drain();
  }

  /** Stops sending, because the stream has ended. */
  public final void onEnded() {
    ended = true;
    drain();
  }

  protected final boolean hasEnded() {
    return ended;
  }

  /** Schedules a write on the event loop. Repeated calls before it runs are coalesced. */
  protected final void schedule() {
    Executor eventLoop = loop;
    if (eventLoop != null && !scheduled.getAndSet(true)) {
      eventLoop.execute(() -> {
        scheduled.set(false);
        drain();
      });
    }
  }

  /**
   * Writes on the calling thread. If another thread is already writing, signals that thread to do
   * another pass instead. Call this whenever the stream becomes ready.
   */
  public final void drain() {
    MessageStream<?> to = wire;
    if (to == null || requests.getAndIncrement() != 0) {
      return;
    }
    int seen = 1;
    do {
      try {
        write(to);
      } catch (Throwable e) {
        // Do not rethrow. The request count would stay above 0, so no thread would ever write to
        // the stream again.
        fail(to, e);
      }
      seen = requests.addAndGet(-seen);
    } while (seen != 0);
  }

  private void write(MessageStream<?> to) {
    // Read these in reverse order, so that nothing overtakes what was set before it.
    Status status = closeStatus;
    boolean open = loop != null;
    MessageLite handshake = hello;
    if (!closed && !ended) {
      if (handshake != null) {
        hello = null;
        to.write(FrameCodec.encodeHello(handshake));
      }
      if (open) {
        writeQueued(to, status != null);
      }
    }
    if (status != null) {
      closeOnce(to, status);
    }
    if (closed || ended) {
      discardQueued();
    }
  }

  private void closeOnce(MessageStream<?> to, Status status) {
    if (!closed) {
      closed = true;
      to.close(status);
    }
  }

  private void fail(MessageStream<?> to, Throwable thrown) {
    if (ended && thrown instanceof IllegalStateException) {
      return; // gRPC throws this if the connection ends during a write.
    }
    log.error("failed to write to a stream", thrown);
    try {
      closeOnce(to, Status.INTERNAL.withDescription("failed to write to the stream: " + thrown));
    } catch (RuntimeException e) {
      log.debug("failed to abort the stream after a write error", e);
    }
  }
}
