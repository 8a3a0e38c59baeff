// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.runtime;

import java.util.concurrent.Future;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/** The timer thread that all replicas and clients of a {@link ProcessResources} share. */
public final class SharedTimer {
  private static final ProcessResource<SharedTimer> INSTANCE =
      new ProcessResource<>(SharedTimer::new, each -> each.timer.shutdownNow());

  private final ScheduledThreadPoolExecutor timer;

  private SharedTimer(ProcessResources owner) {
    timer =
        new ScheduledThreadPoolExecutor(
            1,
            ThreadPools.sharedFactory(owner, "quorate-timer"),
            new ThreadPoolExecutor.DiscardPolicy());
    timer.setRemoveOnCancelPolicy(true);
  }

  /** Returns the timer of an owner. */
  public static SharedTimer of(ProcessResources owner) {
    return owner.get(INSTANCE);
  }

  /** Runs a task after a delay. The task must not block, log or call application code. */
  public Future<?> schedule(long delayNanos, Runnable task) {
    return timer.schedule(task, delayNanos, TimeUnit.NANOSECONDS);
  }
}
