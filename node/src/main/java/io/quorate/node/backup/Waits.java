// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.node.backup;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Waits that an interrupt ends as IO: whoever interrupts a backup wants it to end.
 *
 * @hidden
 */
public final class Waits {
  private Waits() {}

  /**
   * Waits for an answer.
   *
   * @throws ExecutionException the answer is a failure
   * @throws IOException none came in time
   */
  public static <T> T on(CompletableFuture<T> answer, Duration most)
      throws IOException, ExecutionException {
    try {
      return answer.get(most.toNanos(), TimeUnit.NANOSECONDS);
    } catch (InterruptedException e) {
      throw interrupted();
    } catch (TimeoutException e) {
      throw new IOException("no answer within " + most.toSeconds() + " s", e);
    }
  }

  /** What went wrong, without what a future put around it. */
  public static Throwable cause(ExecutionException e) {
    return e.getCause() == null ? e : e.getCause();
  }

  /** Does nothing for a while. */
  public static void pause(Duration time) throws InterruptedIOException {
    try {
      Thread.sleep(time); // none at all if it is negative
    } catch (InterruptedException e) {
      throw interrupted();
    }
  }

  private static InterruptedIOException interrupted() {
    Thread.currentThread().interrupt();
    return new InterruptedIOException("it was interrupted");
  }
}
