// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.runtime;

import io.quorate.api.GroupId;
import io.quorate.api.NodeId;

/**
 * The replica for which a thread is working. Threads are shared, so each task enters its context.
 *
 * @param logPrefix the text with which {@link ReplicaLogger} starts each line
 */
public record ReplicaContext(String logPrefix) {
  /** The context of work that belongs to no replica. */
  public static final ReplicaContext NONE = new ReplicaContext("");

  // The value is a string, so that an application's thread does not keep our class loader alive.
  private static final ThreadLocal<String> PREFIX = ThreadLocal.withInitial(() -> "");

  public static ReplicaContext of(GroupId group, NodeId node) {
    return new ReplicaContext(group + "/" + node + ": ");
  }

  public static ReplicaContext current() {
    return new ReplicaContext(PREFIX.get());
  }

  /** Runs a task on the calling thread, and then restores the previous context. */
  public void run(Runnable task) {
    ReplicaContext previous = current();
    enter();
    try {
      task.run();
    } finally {
      previous.enter();
    }
  }

  /** Returns a task that runs in this context on any thread. */
  public Runnable wrap(Runnable task) {
    return () -> run(task);
  }

  void enter() {
    PREFIX.set(logPrefix);
  }
}
