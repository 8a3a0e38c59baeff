// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.coordination;

import io.quorate.api.watch.Event;
import io.quorate.api.watch.Watch;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * The clock and threads of a client, which simulations replace. The lease logic runs on an event
 * loop, whose tasks run one at a time and never block.
 */
interface ClientRuntime {
  /** Reads the monotonic clock. */
  long nanos();

  /** Runs a task on the event loop after a delay. Returns an action that cancels it. */
  Runnable schedule(long delayNanos, Runnable task);

  /** Runs a task on the event loop, after those that were passed earlier. */
  default void execute(Runnable task) {
    var _ = schedule(0, task);
  }

  /** Runs a task on the event loop when a call has ended. */
  default void whenDone(CompletableFuture<?> call, Runnable task) {
    var _ = call.whenComplete((result, failure) -> execute(task));
  }

  /** Runs a task that may block on its own thread, and logs its failure. */
  CompletableFuture<Void> start(String what, Runnable task);

  /** Passes on the events of a watch and then the reason for its end, on any thread. */
  void follow(Watch watch, Consumer<Event> onEvent, Consumer<Throwable> onEnd);
}
