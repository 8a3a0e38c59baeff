// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.runtime.callback;

import java.util.concurrent.Executor;
import java.util.concurrent.Future;

/** Runs role listeners and leader tasks: on shared threads, or on the simulator's event queue. */
public interface CallbackScheduler {
  /** Returns an executor for role changes, which never queue behind leader tasks. */
  Executor forRoleChanges();

  /** Returns an executor for leader tasks. */
  Executor forLeaderTasks();

  /** Runs a task that must not block after a delay. */
  Future<?> schedule(long delayNanos, Runnable task);

  /** Returns the monotonic time. */
  long nanoTime();
}
