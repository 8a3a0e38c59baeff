// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.runtime;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/**
 * A small thread pool in which tasks that hang do not stall the others. While tasks wait for a
 * thread, the pool samples its workers and replaces those that are stuck. It counts samples instead
 * of measuring time, so a pause of the whole process adds no threads.
 *
 * <p>The queue has no limit, because each submitter has a bounded number of tasks in it. Idle
 * threads exit, so the pool need not be shut down.
 */
public final class WorkerPool implements Executor {
  private static final Duration KEEP_ALIVE = Duration.ofSeconds(10);
  private static final int SAMPLES_UNTIL_STUCK = 4;

  /**
   * The maximum number of workers that have been woken but are not running yet. Each of them wakes
   * the next if tasks remain, so a burst of short tasks wakes only a few threads.
   */
  private static final int WAKING_MAX = 2;

  private final ProcessResources owner;
  private final ThreadFactory threads;
  private final SharedTimer timer;
  private final int parallelism;
  private final long sampleNanos;
  private volatile long keepAliveNanos;

  // All mutable state, including that of the workers, is written under this object's lock.
  private final ArrayDeque<Runnable> tasks = new ArrayDeque<>();
  private final List<Worker> workers = new ArrayList<>();

  /** A stack, so that the same few workers stay busy and the others exit. */
  private final ArrayDeque<Worker> idle = new ArrayDeque<>();

  private int waking;
  private int stuck;
  private boolean sampling;
  private volatile boolean saturated;

  /**
   * Creates a pool that starts threads on demand.
   *
   * @param parallelism the maximum number of threads while no task is stuck
   * @param stuckAfter how long a task may keep others waiting before its thread is replaced
   */
  public WorkerPool(ProcessResources owner, String name, int parallelism, Duration stuckAfter) {
    this(owner, name, parallelism, stuckAfter, KEEP_ALIVE);
  }

  WorkerPool(
      ProcessResources owner,
      String name,
      int parallelism,
      Duration stuckAfter,
      Duration keepAlive) {
    this.owner = owner;
    this.threads = ThreadPools.sharedFactory(owner, name);
    this.timer = SharedTimer.of(owner);
    this.parallelism = parallelism;
    this.sampleNanos = stuckAfter.toNanos() / SAMPLES_UNTIL_STUCK;
    this.keepAliveNanos = keepAlive.toNanos();
  }

  @Override
  public void execute(Runnable task) {
    Worker worker;
    synchronized (this) {
      tasks.add(task);
      worker = reserveWorker();
    }
    wake(worker);
  }

  /** Makes threads exit as soon as they are idle. The pool still accepts tasks. */
  public synchronized void releaseThreads() {
    keepAliveNanos = 0;
    idle.forEach(worker -> LockSupport.unpark(worker.thread));
  }

  /** Returns true if tasks are waiting because all threads are busy. */
  boolean isSaturated() {
    return saturated;
  }

  /**
   * Returns how many more workers may be active. Two stuck workers are replaced by three, so that a
   * queue of many hanging tasks is cleared in a logarithmic number of steps.
   */
  private int freeCapacity() {
    return parallelism + stuck * 3 / 2 - (workers.size() - idle.size());
  }

  /** Returns a worker that the caller must wake after releasing the lock, if one is needed. */
  private @Nullable Worker reserveWorker() {
    boolean needed = tasks.size() > waking;
    saturated = needed && freeCapacity() <= 0;
    if (saturated) {
      scheduleSample();
    }
    if (!needed || saturated || waking == WAKING_MAX) {
      return null;
    }
    Worker worker = idle.pollFirst();
    if (worker == null) {
      worker = new Worker();
      workers.add(worker);
    }
    worker.woken = true;
    waking++;
    return worker;
  }

  private void wake(@Nullable Worker worker) {
    if (worker == null) {
      return;
    }
    if (worker.thread != null) {
      LockSupport.unpark(worker.thread);
      return;
    }
    try {
      threads.newThread(worker).start();
    } catch (OutOfMemoryError e) {
      // The system cannot create more threads, which the JVM logs. The next sample tries again.
      synchronized (this) {
        workers.remove(worker);
        waking--;
        scheduleSample();
      }
    }
  }

  private void scheduleSample() {
    if (!sampling) {
      var _ = timer.schedule(sampleNanos, this::sample);
      sampling = true;
    }
  }

  private void sample() {
    Worker replacement;
    synchronized (this) {
      sampling = false;
      for (Worker worker : workers) {
        if (worker.busy && ++worker.samples == SAMPLES_UNTIL_STUCK) {
          stuck++;
        }
      }
      replacement = reserveWorker();
    }
    wake(replacement);
  }

  private final class Worker implements Runnable {
    private final BusyPoller poller = new BusyPoller(owner);
    private volatile @Nullable Thread thread;
    private volatile boolean woken;
    private boolean busy;

    /** The number of samples that have seen the current task. */
    private long samples;

    @Override
    public void run() {
      thread = Thread.currentThread();
      boolean alive = true;
      while (alive) {
        alive = runNext() || awaitWakeup();
      }
    }

    /** Runs one task. Returns false if the worker has become idle instead. */
    private boolean runNext() {
      Runnable task = take();
      if (task == null) {
        return false;
      }
      Thread current = Thread.currentThread();
      var _ = Thread.interrupted(); // An interrupt was meant for an earlier task.
      try {
        task.run();
      } catch (Throwable e) {
        current.getUncaughtExceptionHandler().uncaughtException(current, e);
      }
      current.setContextClassLoader(WorkerPool.class.getClassLoader());
      return true;
    }

    private @Nullable Runnable take() {
      Runnable task;
      Worker next;
      synchronized (WorkerPool.this) {
        waking -= woken ? 1 : 0;
        woken = false;
        stuck -= samples >= SAMPLES_UNTIL_STUCK ? 1 : 0;
        samples = 0;
        task = freeCapacity() < 0 ? null : tasks.poll();
        busy = task != null;
        if (!busy) {
          idle.addFirst(this);
        }
        next = reserveWorker();
      }
      wake(next);
      return task;
    }

    /** Returns false if the worker has been idle for too long, and has left the pool. */
    private boolean awaitWakeup() {
      long idleSinceNanos = System.nanoTime();
      while (!woken) {
        if (poller.shouldPoll()) {
          continue;
        }
        long leftNanos = keepAliveNanos - (System.nanoTime() - idleSinceNanos);
        if (leftNanos <= 0 && tryExit()) {
          return false;
        }
        var _ = Thread.interrupted(); // An interrupted thread cannot park.
        LockSupport.parkNanos(this, leftNanos);
      }
      poller.onWork();
      return true;
    }

    private boolean tryExit() {
      synchronized (WorkerPool.this) {
        return idle.removeLastOccurrence(this) && workers.remove(this);
      }
    }
  }
}
