// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.runtime.callback;

import io.quorate.api.Lead;
import io.quorate.api.Receipt;
import io.quorate.api.ReplicatedLog;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Implements {@link Lead} for one period of leadership, and tracks the threads that run its tasks.
 */
final class LeadershipContext implements Lead {
  private static final Logger LOG = LoggerFactory.getLogger(LeadershipContext.class);

  private final long epoch;
  private final ReplicatedLog log;
  private final List<Thread> threads = new ArrayList<>();
  private volatile boolean ended;

  LeadershipContext(long epoch, ReplicatedLog log) {
    this.epoch = epoch;
    this.log = log;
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
    return log.submitAs(epoch, command);
  }

  @Override
  public void every(Duration period, Task task) {
    if (period.isNegative() || period.isZero()) {
      throw new IllegalArgumentException("the task period must be positive, was " + period);
    }
    long periodNanos = TimeUnit.NANOSECONDS.convert(period);
    run(() -> runPeriodically(periodNanos, task));
  }

  /** Runs a task on a thread that is interrupted when the leadership ends. */
  synchronized void run(Task work) {
    if (ended) {
      return;
    }
    threads.removeIf(thread -> !thread.isAlive());
    threads.add(Thread.ofPlatform().daemon().name("quorate-lead").start(() -> runOnce(work)));
  }

  private void runPeriodically(long periodNanos, Task task) throws InterruptedException {
    long startNanos = System.nanoTime();
    while (true) {
      runOnce(task);
      // Clearing the interrupt is safe, because end() sets the ended flag before it interrupts.
      boolean unused = Thread.interrupted();
      if (ended) {
        return;
      }
      long sinceNanos = System.nanoTime() - startNanos;
      startNanos += sinceNanos / periodNanos * periodNanos;
      TimeUnit.NANOSECONDS.sleep(periodNanos - sinceNanos % periodNanos);
    }
  }

  private void runOnce(Task task) {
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
   * Marks the leadership as ended and interrupts its task threads. Returns those threads so that
   * the caller can wait for them.
   */
  synchronized List<Thread> end() {
    ended = true;
    threads.remove(Thread.currentThread()); // The calling thread must not interrupt itself.
    threads.forEach(Thread::interrupt);
    return List.copyOf(threads);
  }
}
