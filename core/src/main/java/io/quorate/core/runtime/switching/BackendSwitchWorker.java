// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.runtime.switching;

import io.quorate.core.port.Actor;
import io.quorate.core.protocol.Now;
import io.quorate.core.runtime.shared.ActorWaker;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.function.Consumer;

/** Runs the slow parts of a switch that must not delay it: checks, or deleting the old log. */
final class BackendSwitchWorker implements Actor {
  private static final int TASKS_MAX = 16;

  final ActorWaker waker = new ActorWaker();
  private final Queue<Runnable> tasks = new ArrayDeque<>(); // Guarded by this.

  private final Consumer<BackendSwitchWorker> onFirstTask;
  private boolean used; // Guarded by this.

  BackendSwitchWorker(Consumer<BackendSwitchWorker> onFirstTask) {
    this.onFirstTask = onFirstTask;
  }

  /** Queues a task, or returns false if the queue is full. Thread-safe. */
  boolean offer(Runnable task) {
    boolean accepted;
    boolean first;
    synchronized (this) {
      accepted = tasks.size() < TASKS_MAX && tasks.offer(task);
      first = !used;
      used = true;
    }
    if (first) {
      onFirstTask.accept(this);
    }
    waker.wake();
    return accepted;
  }

  @Override
  public Workload workload() {
    return Workload.SLOW;
  }

  @Override
  public long turn(Now now) {
    Runnable task;
    synchronized (this) {
      task = tasks.poll();
    }
    if (task != null) {
      task.run();
    }
    synchronized (this) {
      return tasks.isEmpty() ? Long.MAX_VALUE : now.monotonicNanos();
    }
  }
}
