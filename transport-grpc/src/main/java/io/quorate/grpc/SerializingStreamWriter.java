// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.grpc;

import io.grpc.Metadata;
import io.grpc.Status;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Serializes the writes to a gRPC stream without blocking. Any thread may start a write. */
public final class SerializingStreamWriter {
  private static final Logger log = LoggerFactory.getLogger(SerializingStreamWriter.class);

  private final MessageStream<?> wire;
  private final Runnable write;
  private final AtomicInteger requests = new AtomicInteger();
  private final AtomicBoolean scheduled = new AtomicBoolean();
  private boolean closed; // Accessed only by the thread that is writing.

  /**
   * Creates a writer that calls {@code write} to send queued data. If that throws, the stream is
   * closed, which fails its pending calls and triggers a reconnect.
   */
  public SerializingStreamWriter(MessageStream<?> wire, Runnable write) {
    this.wire = wire;
    this.write = write;
  }

  /** Closes the stream unless it is closed already. Only {@code write} may call this. */
  public void close(Status status, Metadata trailers) {
    if (!closed) {
      closed = true;
      wire.close(status, trailers);
    }
  }

  /** Returns true if the stream has been closed. Only {@code write} may call this. */
  public boolean isClosed() {
    return closed;
  }

  /**
   * Schedules the queued data to be written on the given event loop. Repeated calls before the
   * write runs are coalesced. Does nothing if the event loop is null.
   */
  public void schedule(@Nullable Executor eventLoop) {
    if (eventLoop != null && !scheduled.getAndSet(true)) {
      eventLoop.execute(() -> {
        scheduled.set(false);
        drain();
      });
    }
  }

  /**
   * Writes the queued data on the calling thread. If another thread is already writing, signals
   * that thread to do another pass instead.
   */
  public void drain() {
    if (requests.getAndIncrement() != 0) {
      return;
    }
    int seen = 1;
    do {
      try {
        write.run();
      } catch (Throwable e) {
        // Do not rethrow. The request count would stay above 0, so no thread would ever write to
        // the stream again.
        fail(e);
      }
      seen = requests.addAndGet(-seen);
    } while (seen != 0);
  }

  private void fail(Throwable thrown) {
    log.error("failed to write to a stream", thrown);
    try {
      close(
          Status.INTERNAL.withDescription("failed to write to the stream: " + thrown),
          new Metadata());
    } catch (RuntimeException e) {
      log.debug("failed to abort the stream after a write error", e);
    }
  }
}
