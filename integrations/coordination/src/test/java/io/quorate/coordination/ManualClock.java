// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.coordination;

import io.quorate.api.watch.Event;
import io.quorate.api.watch.Watch;
import io.quorate.sim.contract.Await;
import java.time.Duration;
import java.util.Comparator;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.PriorityBlockingQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;

/** Real threads with a clock that only the test advances. */
final class ManualClock implements ClientRuntime {
  private record Timer(long dueNanos, Runnable task) {}

  private final SystemRuntime threads = new SystemRuntime();
  private final AtomicLong nanos = new AtomicLong();
  private final AtomicInteger running = new AtomicInteger();
  private final PriorityBlockingQueue<Timer> timers =
      new PriorityBlockingQueue<>(1, Comparator.comparingLong(Timer::dueNanos));

  @Override
  public long nanos() {
    return nanos.get();
  }

  @Override
  public Runnable schedule(long delayNanos, Runnable task) {
    var timer = new Timer(nanos() + delayNanos, task);
    if (delayNanos > 0) {
      timers.add(timer);
    } else {
      running.incrementAndGet();
      threads.execute(task);
      threads.execute(running::decrementAndGet);
    }
    return () -> timers.remove(timer);
  }

  @Override
  public CompletableFuture<Void> start(String what, Runnable task) {
    return threads.start(what, task);
  }

  @Override
  public void follow(Watch watch, Consumer<Event> onEvent, Consumer<Throwable> onEnd) {
    threads.follow(watch, onEvent, onEnd);
  }

  /** Returns a future that {@link #pass} completes after a delay. */
  CompletableFuture<?> after(Duration delay) {
    var due = new CompletableFuture<Boolean>();
    schedule(delay.toNanos(), () -> due.complete(true));
    return due;
  }

  /** Advances from one timer to the next, and only while the event loop is idle. */
  void pass(Duration time) {
    long endNanos = nanos() + time.toNanos();
    while (true) {
      Await.until("the event loop is idle", () -> running.get() == 0);
      Timer next = timers.peek();
      if (next == null || next.dueNanos() > endNanos) {
        nanos.set(endNanos);
        return;
      }
      timers.remove(next);
      nanos.accumulateAndGet(next.dueNanos(), Math::max);
      execute(next.task());
    }
  }

  void awaitTimer() {
    Await.until("a timer is set", () -> !timers.isEmpty());
  }

  /** Advances at once, as if the process had been paused. */
  void jump(Duration time) {
    nanos.addAndGet(time.toNanos());
  }
}
