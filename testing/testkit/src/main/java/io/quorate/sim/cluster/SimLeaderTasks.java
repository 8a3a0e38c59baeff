// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.cluster;

import io.quorate.api.Lead;
import io.quorate.api.ReplicatedLog;
import io.quorate.core.runtime.callback.CallbackScheduler;
import io.quorate.core.runtime.callback.RoleNotifier;
import io.quorate.sim.world.World;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;

/** Runs a leader task in every process of a cluster, with the production {@link RoleNotifier}. */
public final class SimLeaderTasks {
  private SimLeaderTasks() {}

  /**
   * Installs a task, which must not block, in a cluster that has not started yet.
   *
   * @param onRole called for each role change, after the task has been notified of it
   */
  public static void install(
      SimCluster cluster,
      Function<SimNode, ReplicatedLog> logs,
      BiConsumer<SimNode, Lead> task,
      Consumer<SimNode> onRole) {
    cluster
        .settings()
        .decorateObservers((node, observer) -> {
          var callbacks =
              new RoleNotifier.Callbacks(
                  List.of(change -> onRole.accept(node)), List.of(lead -> task.accept(node, lead)));
          RoleNotifier notifier = new RoleNotifier(callbacks, observer, reason -> {});
          Scheduler scheduler = new Scheduler(cluster.world(), node, node.runNumber());
          scheduler.execute(
              () -> notifier.start(node.lifecycle()::replica, logs.apply(node), scheduler));
          return notifier;
        });
  }

  /** Runs callbacks as events, which wait during a pause and end with the process. */
  private record Scheduler(World world, SimNode node, int runNumber)
      implements CallbackScheduler, Executor {
    private static final long DELAY_NANOS = 50_000;

    @Override
    public Executor forRoleChanges() {
      return this;
    }

    @Override
    public Executor forLeaderTasks() {
      return this;
    }

    @Override
    public void execute(Runnable task) {
      runAfter(DELAY_NANOS, task);
    }

    @Override
    public Future<?> schedule(long delayNanos, Runnable task) {
      FutureTask<?> future = new FutureTask<>(task, true);
      runAfter(node.clock().worldTimeOf(nanoTime() + delayNanos) - world.now(), future);
      return future;
    }

    private void runAfter(long delayNanos, Runnable task) {
      world.after(
          delayNanos,
          () ->
              node.ask(_ -> {
                if (node.runNumber() == runNumber) {
                  task.run();
                }
              }));
    }

    @Override
    public long nanoTime() {
      return node.clock().now().monotonicNanos();
    }
  }
}
