// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.bench.jmh;

import io.quorate.api.Receipt;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Limits the commands in flight, and reports their failures to the benchmark's thread. */
final class Window {
  static final long TIMEOUT_SECONDS = 30;

  private final Semaphore free;
  private volatile @Nullable Throwable failure;

  Window(int size) {
    free = new Semaphore(size);
  }

  /** Waits until a command may be submitted. Returns false after the timeout. */
  boolean acquire() throws InterruptedException {
    boolean acquired = free.tryAcquire(TIMEOUT_SECONDS, TimeUnit.SECONDS);
    if (failure != null) {
      throw new IllegalStateException("a benchmark command failed", failure);
    }
    return acquired;
  }

  /** Takes all free places, and returns their number. */
  int acquireAll() {
    return free.drainPermits();
  }

  /** Frees a place when a command completes. */
  void releaseAfter(CompletableFuture<Receipt> command) {
    var _ =
        command.whenComplete((receipt, problem) -> {
          if (problem != null) {
            failure = problem;
          }
          free.release();
        });
  }
}
