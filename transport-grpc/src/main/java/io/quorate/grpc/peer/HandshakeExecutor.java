// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.grpc.peer;

import io.quorate.core.runtime.ProcessResource;
import io.quorate.core.runtime.ProcessResources;
import io.quorate.core.runtime.WorkerPool;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.Executor;

/**
 * Runs the blocking parts of one group's handshakes on threads that all groups share. If the
 * group's disk hangs, its repeated handshakes occupy only a few threads, which the pool replaces.
 */
final class HandshakeExecutor implements Executor {
  private static final ProcessResource<WorkerPool> THREADS =
      ProcessResource.workers("quorate-handshake", 8, Duration.ofSeconds(1));
  private static final int RUNNING_MAX = 4;

  private final WorkerPool threads;
  private final Queue<Runnable> waiting = new ArrayDeque<>(1); // guarded by this
  private int running; // guarded by this

  HandshakeExecutor(ProcessResources resources) {
    threads = resources.get(THREADS);
  }

  @Override
  public synchronized void execute(Runnable task) {
    if (running == RUNNING_MAX) {
      waiting.add(task);
      return;
    }
    running++;
    threads.execute(() -> {
      try {
        task.run();
      } finally {
        onFinished();
      }
    });
  }

  private synchronized void onFinished() {
    running--;
    Runnable next = waiting.poll();
    if (next != null) {
      execute(next);
    }
  }
}
