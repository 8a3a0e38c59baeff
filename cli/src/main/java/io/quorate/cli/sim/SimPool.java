// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.cli.sim;

import io.quorate.sim.SimResult;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.LongFunction;

/** Runs simulations in parallel, and returns their results in order. */
final class SimPool implements AutoCloseable {
  /** Keeps the threads busy while the oldest task is a slow one. */
  private static final int QUEUED_PER_THREAD = 16;

  record Finished(SimTask task, SimResult result) {}

  private final long count;
  private final LongFunction<SimTask> tasks;
  private final int jobs;
  private final ExecutorService threads;
  private final Queue<Future<Finished>> running = new ArrayDeque<>();
  private long submitted;

  SimPool(long count, LongFunction<SimTask> tasks, int jobs) {
    this.count = count;
    this.tasks = tasks;
    this.jobs = jobs;
    threads = Executors.newFixedThreadPool(jobs);
  }

  boolean hasNext() {
    return submitted < count || !running.isEmpty();
  }

  Finished next() throws InterruptedException {
    while (submitted < count && running.size() < QUEUED_PER_THREAD * jobs) {
      SimTask task = tasks.apply(submitted++);
      running.add(threads.submit(() -> new Finished(task, task.run())));
    }
    try {
      return running.remove().get();
    } catch (ExecutionException e) {
      throw new IllegalStateException("failed to run a simulation", e.getCause());
    }
  }

  /** Drops the queued tasks, so that they do not slow down the minimizer. */
  void cancel() {
    threads.shutdownNow();
  }

  @Override
  public void close() {
    cancel();
  }
}
