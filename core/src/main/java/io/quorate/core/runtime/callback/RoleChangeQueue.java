// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.runtime.callback;

import io.quorate.api.RoleChange;
import io.quorate.core.apply.ThreadState;
import io.quorate.core.runtime.ReplicaLogger;
import java.util.ArrayDeque;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Delivers role changes to one listener in order. A slow listener misses the oldest changes, but
 * never the latest.
 */
final class RoleChangeQueue {
  private static final Logger LOG = ReplicaLogger.of(RoleChangeQueue.class);
  private static final int WAITING_MAX = 64;

  private final Consumer<RoleChange> listener;
  private final ArrayDeque<RoleChange> waiting = new ArrayDeque<>();
  private final CallbackGroup callbacks;
  private boolean closed;
  private boolean delivering;

  RoleChangeQueue(CallbackScheduler scheduler, Consumer<RoleChange> listener) {
    this.listener = listener;
    this.callbacks = new CallbackGroup(scheduler.forRoleChanges());
  }

  /** Queues a change. Thread-safe and non-blocking. */
  synchronized void offer(RoleChange change) {
    if (closed) {
      return;
    }
    if (waiting.size() == WAITING_MAX) {
      waiting.removeFirst();
    }
    waiting.addLast(change);
    if (!delivering) {
      delivering = true;
      callbacks.execute(this::deliver);
    }
  }

  private void deliver() {
    ThreadState thread = new ThreadState().save();
    for (RoleChange next = take(); next != null; next = take()) {
      try {
        listener.accept(next);
      } catch (Throwable e) { // Catch Error too, so that later changes are still delivered.
        LOG.warn(
            "a role change listener failed on the transition to {} in epoch {}",
            next.role(),
            next.epoch(),
            e);
      }
      thread.restore();
    }
  }

  private synchronized @Nullable RoleChange take() {
    RoleChange next = waiting.pollFirst();
    if (next == null) {
      delivering = false;
    }
    return next;
  }

  /** Stops accepting changes. Returns the callbacks that may still be running. */
  synchronized CallbackGroup close() {
    closed = true;
    while (waiting.size() > 1) {
      waiting.removeFirst();
    }
    return callbacks;
  }
}
