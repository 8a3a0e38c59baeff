// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.coordination;

import static java.util.concurrent.TimeUnit.NANOSECONDS;

import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeoutException;

/** The monotonic clock on which a client measures and renews its leases. Tests replace it. */
interface ClientClock {
  ClientClock SYSTEM = System::nanoTime;

  long nanos();

  /** Returns true when the latch opens, or false at the deadline. */
  default boolean await(CountDownLatch latch, long deadlineNanos) throws InterruptedException {
    return latch.await(deadlineNanos - nanos(), NANOSECONDS);
  }

  default <T> T get(Future<T> future, long deadlineNanos)
      throws InterruptedException, ExecutionException, TimeoutException {
    return future.get(deadlineNanos - nanos(), NANOSECONDS);
  }
}
