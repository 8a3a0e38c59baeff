// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.runtime.callback;

import io.quorate.api.Lead;
import io.quorate.api.Receipt;
import io.quorate.api.ReplicatedLog;
import io.quorate.api.error.NotLeader;
import io.quorate.core.runtime.ReplicaLogger;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;

/** Implements {@link Lead} for one period of leadership, and tracks its tasks. */
final class LeadershipContext implements Lead {
  private static final Logger LOG = ReplicaLogger.of(LeadershipContext.class);

  private final long epoch;
  private final ReplicatedLog log;
  private final CallbackGroup callbacks;
  private final CallbackScheduler scheduler;
  private final List<Future<?>> timers = new ArrayList<>();
  private volatile boolean ended;

  LeadershipContext(long epoch, ReplicatedLog log, CallbackScheduler scheduler) {
    this.epoch = epoch;
    this.log = log;
    this.scheduler = scheduler;
    this.callbacks = new CallbackGroup(scheduler.forLeaderTasks());
  }

  @Override
  public long epoch() {
    return epoch;
  }

  @Override
  public ReplicatedLog log() {
    return log;
  }

  @Override
  public boolean isOver() {
    return ended;
  }

  @Override
  public CompletableFuture<Receipt> submit(byte[] command) {
    // The epoch can outlast the task, for example while the node is closing.
    if (isOver()) {
      return CompletableFuture.failedFuture(
          new NotLeader("the leadership in epoch " + epoch + " has ended", null));
    }
    return log.submitAs(epoch, command);
  }

  @Override
  public void every(Duration period, Task task) {
    if (period.isNegative() || period.isZero()) {
      throw new IllegalArgumentException("the task period must be positive, was " + period);
    }
    long periodNanos = TimeUnit.NANOSECONDS.convert(period);
    run(() -> runPeriodically(scheduler.nanoTime(), periodNanos, task));
  }

  /** Runs a task on a thread that is interrupted when the leadership ends. */
  synchronized void run(Task work) {
    if (ended) {
      return;
    }
    callbacks.execute(() -> runOnce(work));
  }

  /** Runs the task and schedules its next run, so that it holds no thread in between. */
  private void runPeriodically(long startNanos, long periodNanos, Task task) {
    runOnce(task);
    long delayNanos = periodNanos - (scheduler.nanoTime() - startNanos) % periodNanos;
    runLater(delayNanos, () -> runPeriodically(startNanos, periodNanos, task));
  }

  synchronized void runLater(long delayNanos, Task work) {
    if (!ended) {
      timers.removeIf(Future::isDone);
      timers.add(scheduler.schedule(delayNanos, () -> run(work)));
    }
  }

  private void runOnce(Task task) {
    if (ended) {
      return; // The task was still queued, so the interrupt has missed it.
    }
    try {
      task.run();
    } catch (Throwable e) { // Catch Error too, so that the task's later runs still happen.
      if (ended) {
        LOG.debug("leader task for epoch {} failed after leadership ended", epoch, e);
      } else {
        LOG.warn("leader task for epoch {} failed", epoch, e);
      }
    }
  }

  /**
   * Marks the leadership as ended and interrupts its tasks. Returns them so that the caller can
   * wait for them.
   */
  CallbackGroup end() {
    synchronized (this) {
      ended = true;
      timers.forEach(timer -> timer.cancel(false));
    }
    // An interrupt waits for the task's file I/O, and the shared timer needs this lock.
    callbacks.interrupt();
    return callbacks;
  }
}
