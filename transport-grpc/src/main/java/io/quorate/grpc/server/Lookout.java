// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.grpc.server;

import io.quorate.grpc.EventLoops;
import java.time.Duration;
import java.util.concurrent.ScheduledFuture;

/** Periodically runs a file reload task, off the event loops, until closed. */
final class Lookout implements AutoCloseable {
  private final Runnable look;
  private final Duration every;
  private volatile boolean closed;

  private Lookout(Runnable look, Duration every) {
    this.look = look;
    this.every = every;
  }

  static Lookout start(Runnable look, Duration every) {
    Lookout lookout = new Lookout(look, every);
    lookout.later();
    return lookout;
  }

  private void later() {
    ScheduledFuture<?> unused =
        EventLoops.shared()
            .schedule(
                () -> Thread.ofVirtual().name("quorate-reload").start(this::look), every.toNanos());
  }

  private void look() {
    if (closed) {
      return;
    }
    try {
      look.run();
    } finally {
      later();
    }
  }

  @Override
  public void close() {
    closed = true;
  }
}
