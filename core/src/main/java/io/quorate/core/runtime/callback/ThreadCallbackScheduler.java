// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.runtime.callback;

import io.quorate.core.runtime.ProcessResource;
import io.quorate.core.runtime.ProcessResources;
import io.quorate.core.runtime.ReplicaContext;
import io.quorate.core.runtime.SharedTimer;
import io.quorate.core.runtime.ThreadPools;
import io.quorate.core.runtime.WorkerPool;
import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;

/** Runs callbacks on threads that all groups share. */
final class ThreadCallbackScheduler implements CallbackScheduler {
  // A role change ends the tasks of a deposed leader, so it must not queue behind such tasks.
  private static final ProcessResource<WorkerPool> ROLE_CHANGES =
      ProcessResource.workers("quorate-role", 8, Duration.ofMillis(100));
  private static final ProcessResource<WorkerPool> LEADER_TASKS =
      ProcessResource.workers("quorate-lead", 8, Duration.ofMillis(100));

  private final WorkerPool roleChanges;
  private final WorkerPool leaderTasks;
  private final SharedTimer timer;

  ThreadCallbackScheduler(ProcessResources resources) {
    roleChanges = resources.get(ROLE_CHANGES);
    leaderTasks = resources.get(LEADER_TASKS);
    timer = SharedTimer.of(resources);
  }

  @Override
  public Executor forRoleChanges() {
    return withCallerContext(roleChanges, "quorate-role");
  }

  @Override
  public Executor forLeaderTasks() {
    return withCallerContext(leaderTasks, "quorate-lead");
  }

  private static Executor withCallerContext(WorkerPool threads, String threadName) {
    ClassLoader loader = Thread.currentThread().getContextClassLoader();
    ReplicaContext context = ReplicaContext.current();
    return callback ->
        threads.execute(() -> {
          ThreadPools.setContext(threadName, loader);
          context.run(callback);
        });
  }

  @Override
  public Future<?> schedule(long delayNanos, Runnable task) {
    return timer.schedule(delayNanos, task);
  }

  @Override
  public long nanoTime() {
    return System.nanoTime();
  }
}
