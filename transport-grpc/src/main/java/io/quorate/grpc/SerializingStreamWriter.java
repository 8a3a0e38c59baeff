// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.grpc;

import io.grpc.Status;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Serializes the writes to a gRPC stream without blocking. Any thread may call its methods. */
public final class SerializingStreamWriter {
  private static final Logger log = LoggerFactory.getLogger(SerializingStreamWriter.class);

  private final Runnable write;
  private final Consumer<Status> abort;
  private final AtomicInteger requests = new AtomicInteger();
  private final AtomicBoolean scheduled = new AtomicBoolean();

  /**
   * Creates a writer that calls {@code write} to send queued data, and calls {@code abort} if that
   * throws.
   */
  public SerializingStreamWriter(Runnable write, Consumer<Status> abort) {
    this.write = write;
    this.abort = abort;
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
      abort.accept(Status.INTERNAL.withDescription("failed to write to the stream: " + thrown));
    } catch (RuntimeException e) {
      log.debug("failed to abort the stream after a write error", e);
    }
  }
}
