// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.grpc.server;

import io.quorate.core.runtime.ProcessResource;
import io.quorate.core.runtime.WorkerPool;
import io.quorate.grpc.EventLoops;
import java.time.Duration;

/** Periodically runs a file reload task, off the event loops, until closed. */
final class PeriodicReloader implements AutoCloseable {
  private static final ProcessResource<WorkerPool> THREADS =
      ProcessResource.workers("quorate-reload", 2, Duration.ofSeconds(1));

  private final EventLoops loops;
  private final Runnable reload;
  private final Duration interval;
  private volatile boolean closed;

  private PeriodicReloader(EventLoops loops, Runnable reload, Duration interval) {
    this.loops = loops;
    this.reload = reload;
    this.interval = interval;
  }

  static PeriodicReloader start(EventLoops loops, Runnable reload, Duration interval) {
    PeriodicReloader reloader = new PeriodicReloader(loops, reload, interval);
    reloader.scheduleNext();
    return reloader;
  }

  private void scheduleNext() {
    var _ =
        loops.schedule(
            () -> loops.resources().get(THREADS).execute(this::reload), interval.toNanos());
  }

  private void reload() {
    if (closed) {
      return;
    }
    try {
      reload.run();
    } finally {
      scheduleNext();
    }
  }

  @Override
  public void close() {
    closed = true;
  }
}
