// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.runtime;

import io.quorate.core.apply.ThreadState;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * The default executor for callbacks. One virtual thread runs a whole batch of tasks, but a
 * blocking task does not delay the other tasks.
 *
 * <p>Invariant: whenever a task is queued, except during {@link #collect}, a standby thread has
 * been started that has not taken a task yet. If the running task blocks, its carrier thread
 * becomes free and runs the standby thread, so no timer is needed to detect blocking. As with any
 * virtual threads, queued tasks must still wait if all carrier threads are busy or pinned.
 */
public final class CallbackExecutor implements Executor {
  /** The shared instance. */
  public static final CallbackExecutor INSTANCE = new CallbackExecutor();

  private static final String THREAD_NAME = "quorate-callback";

  /**
   * The maximum number of tasks per batch. Virtual threads are not preempted, so this limit keeps
   * them from starving the application's threads.
   */
  private static final int BATCH_TASKS_MAX = 256;

  /** Marks the current thread as running {@link #collect}. The value is null at all other times. */
  private static final ThreadLocal<@Nullable Object> COLLECTING = new ThreadLocal<>();

  private final ThreadFactory threads = Thread.ofVirtual().name(THREAD_NAME).factory();
  private final Queue<Runnable> tasks = new ConcurrentLinkedQueue<>();
  private final AtomicBoolean standby = new AtomicBoolean();

  private CallbackExecutor() {}

  @Override
  public void execute(Runnable task) {
    tasks.add(task);
    if (!standby.get() && COLLECTING.get() == null) {
      ensureStandby();
    }
  }

  /**
   * Runs {@code producer}, and starts the tasks that it submits only when it returns. Otherwise the
   * first task's thread could preempt the producer and split the batch.
   *
   * @param starter starts the batch. An event loop first reads its other connections, whose tasks
   *     then join the batch
   */
  public void collect(Runnable producer, Executor starter) {
    COLLECTING.set(this);
    try {
      producer.run();
    } finally {
      COLLECTING.set(null);
      starter.execute(this::ensureStandby);
    }
  }

  /** Returns true if the caller is a task of this executor, and more tasks are queued. */
  public boolean isInBatch() {
    return Thread.currentThread().getName().equals(THREAD_NAME) && !tasks.isEmpty();
  }

  private void ensureStandby() {
    if (!standby.get() && !tasks.isEmpty() && standby.compareAndSet(false, true)) {
      try {
        threads.newThread(this::runBatch).start();
      } catch (OutOfMemoryError e) {
        // Clear the flag, so that the next submitted task tries to start a thread again.
        standby.set(false);
        throw e;
      }
    }
  }

  private void runBatch() {
    standby.set(false);
    ThreadState thread = new ThreadState().save();
    Runnable task;
    for (int i = 0; i < BATCH_TASKS_MAX && (task = tasks.poll()) != null; i++) {
      ensureStandby();
      task.run();
      thread.restore();
    }
  }
}
