// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.coordination;

import static java.util.concurrent.TimeUnit.NANOSECONDS;

import io.quorate.sim.contract.Await;
import java.time.Duration;
import java.util.NavigableMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;

/** A clock that only the test advances. One background thread at a time may wait on it. */
final class ManualClock implements ClientClock {
  private record Wait(BooleanSupplier done, long deadlineNanos) {}

  private final AtomicLong nanos = new AtomicLong();
  private final NavigableMap<Long, CompletableFuture<Boolean>> timers =
      new ConcurrentSkipListMap<>();
  private volatile Wait latest = new Wait(() -> true, 0);

  @Override
  public long nanos() {
    return nanos.get();
  }

  @Override
  public boolean await(CountDownLatch latch, long deadlineNanos) {
    block(new Wait(() -> latch.getCount() == 0, deadlineNanos));
    return latch.getCount() == 0;
  }

  @Override
  public <T> T get(Future<T> future, long deadlineNanos)
      throws InterruptedException, ExecutionException, TimeoutException {
    block(new Wait(future::isDone, deadlineNanos));
    return future.get(0, NANOSECONDS);
  }

  /** Returns a future that {@link #pass} completes after a delay. */
  CompletableFuture<?> after(Duration delay) {
    return timers.computeIfAbsent(nanos() + delay.toNanos(), due -> new CompletableFuture<>());
  }

  /** Advances from one deadline to the next, and only while the background thread waits. */
  void pass(Duration time) {
    long endNanos = nanos() + time.toNanos();
    while (nanos() < endNanos) {
      Await.until("a thread waits on the clock", () -> !isOver(latest));
      long nextNanos = Math.min(endNanos, latest.deadlineNanos());
      if (timers.isEmpty() || timers.firstKey() >= nextNanos) {
        nanos.set(nextNanos);
      } else {
        nanos.set(timers.firstKey());
        timers.pollFirstEntry().getValue().complete(true);
      }
    }
  }

  /** Advances at once, as if the process had been paused. */
  void jump(Duration time) {
    nanos.addAndGet(time.toNanos());
  }

  private void block(Wait wait) {
    latest = wait;
    Await.until("the test advances the clock", () -> isOver(wait));
  }

  private boolean isOver(Wait wait) {
    return wait.done().getAsBoolean() || nanos() >= wait.deadlineNanos();
  }
}
