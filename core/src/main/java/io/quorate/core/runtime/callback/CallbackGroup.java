// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.runtime.callback;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;

/**
 * Runs related application callbacks on threads that the whole process shares. The callbacks can be
 * interrupted and awaited together, and an interrupt never reaches a thread's next task.
 */
final class CallbackGroup {
  private final Executor threads;
  private final List<Thread> running = new ArrayList<>();
  private int unfinished;

  CallbackGroup(Executor threads) {
    this.threads = threads;
  }

  synchronized void execute(Runnable callback) {
    unfinished++;
    threads.execute(() -> run(callback));
  }

  private void run(Runnable callback) {
    synchronized (this) {
      running.add(Thread.currentThread());
    }
    try {
      callback.run();
    } finally {
      synchronized (this) {
        running.remove(Thread.currentThread());
        unfinished--;
        notifyAll();
      }
    }
  }

  /** Interrupts the running callbacks, except the caller. */
  synchronized void interrupt() {
    running.stream()
        .filter(thread -> !thread.equals(Thread.currentThread()))
        .forEach(Thread::interrupt);
  }

  /** Waits until all callbacks except the caller have returned, or until the deadline. */
  synchronized void await(long deadlineNanos) throws InterruptedException {
    int own = running.contains(Thread.currentThread()) ? 1 : 0;
    while (unfinished > own && deadlineNanos - System.nanoTime() > 0) {
      TimeUnit.NANOSECONDS.timedWait(this, deadlineNanos - System.nanoTime());
    }
  }
}
