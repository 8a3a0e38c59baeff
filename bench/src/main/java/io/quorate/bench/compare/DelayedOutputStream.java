// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.bench.compare;

import java.io.IOException;
import java.io.OutputStream;
import java.time.Duration;
import java.util.Arrays;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * An output stream that forwards each write after a fixed delay, to simulate network latency. The
 * delays of consecutive writes overlap instead of adding up. Only one thread may write to the
 * stream.
 */
final class DelayedOutputStream extends OutputStream {
  /** The maximum number of bytes in transit, which models a TCP window. */
  private static final int WINDOW_BYTES = 16 << 20;

  private final OutputStream destination;
  private final long delayNanos;
  private final Semaphore window = new Semaphore(WINDOW_BYTES);
  private final ScheduledExecutorService timer =
      Executors.newSingleThreadScheduledExecutor(
          Thread.ofPlatform().name("link-delay").daemon().factory());
  private volatile @Nullable IOException failure;

  DelayedOutputStream(OutputStream destination, Duration delay) {
    this.destination = destination;
    this.delayNanos = delay.toNanos();
  }

  @Override
  public void write(int value) throws IOException {
    write(new byte[] {(byte) value}, 0, 1);
  }

  @Override
  public void write(byte[] bytes, int offset, int length) throws IOException {
    if (failure != null) {
      throw new IOException("the connection is closed", failure);
    }
    window.acquireUninterruptibly(Math.min(length, WINDOW_BYTES));
    byte[] chunk = Arrays.copyOfRange(bytes, offset, offset + length);
    var _ = timer.schedule(() -> deliver(chunk), delayNanos, TimeUnit.NANOSECONDS);
  }

  private void deliver(byte[] chunk) {
    try {
      destination.write(chunk);
    } catch (IOException e) {
      failure = e;
    } finally {
      window.release(Math.min(chunk.length, WINDOW_BYTES));
    }
  }

  /** Delivers any pending bytes, then closes the underlying stream after the same delay. */
  @Override
  public void close() throws IOException {
    if (!timer.isShutdown()) {
      var _ = timer.schedule(() -> {}, delayNanos, TimeUnit.NANOSECONDS);
      timer.close();
    }
    destination.close();
  }
}
