// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.node.client;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Blocking operations that convert an interrupt to an I/O exception, which aborts a backup.
 *
 * @hidden
 */
public final class Waits {
  private Waits() {}

  /**
   * Waits for the result of a future.
   *
   * @throws ExecutionException if the future failed
   * @throws IOException on timeout or interrupt
   */
  public static <T> T on(CompletableFuture<T> response, Duration most)
      throws IOException, ExecutionException {
    try {
      return response.get(most.toNanos(), TimeUnit.NANOSECONDS);
    } catch (InterruptedException e) {
      throw interrupted();
    } catch (TimeoutException e) {
      throw new IOException("no response within " + most.toSeconds() + " s", e);
    }
  }

  /** Returns the cause, or the exception itself if it has none. */
  public static Throwable cause(ExecutionException e) {
    return e.getCause() == null ? e : e.getCause();
  }

  /** Sleeps for the given time. */
  public static void pause(Duration time) throws InterruptedIOException {
    try {
      Thread.sleep(time); // Returns immediately if the duration is negative.
    } catch (InterruptedException e) {
      throw interrupted();
    }
  }

  /** Throws if the thread is interrupted, and keeps its interrupt status. */
  public static void checkInterrupt() throws InterruptedIOException {
    if (Thread.currentThread().isInterrupted()) {
      throw interrupted();
    }
  }

  /** Sets the thread's interrupt status again, and returns the exception that reports it. */
  public static InterruptedIOException interrupted() {
    Thread.currentThread().interrupt();
    return new InterruptedIOException("interrupted while waiting");
  }
}
