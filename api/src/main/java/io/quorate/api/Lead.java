// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.api;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/**
 * A handle for running work while this replica is the leader. An instance represents one period of
 * leadership, which starts once the replica has applied all earlier entries and confirmed that it
 * is the leader. Each later leadership, on any replica, has a new instance and a higher epoch.
 *
 * <p>A leader does not learn immediately that it has been replaced, so its tasks may overlap with
 * those of the next leader. Commands that they {@link #submit} during that time are rejected.
 * External systems can use the epoch as a fencing token, by rejecting any epoch lower than the
 * highest they have seen.
 *
 * <p>Implementations are thread-safe.
 */
public interface Lead {

  /** A task that runs only on the leader. */
  @FunctionalInterface
  interface Duty {
    /**
     * Called on a dedicated thread when this replica becomes the leader. It may run until the
     * leadership ends, at which point the thread is interrupted. An exception is logged and ends
     * only this call; tasks scheduled with {@link Lead#every} keep running.
     */
    void begin(Lead lead) throws Exception;
  }

  /** A periodic task. */
  @FunctionalInterface
  interface Task {
    /** Runs the task once. It is interrupted when the leadership ends. Exceptions are logged. */
    void run() throws Exception;
  }

  /**
   * Returns the epoch of this leadership. It is higher than that of any earlier leader, so it can
   * be used as a fencing token.
   */
  long epoch();

  /**
   * Runs a task immediately and then once per period, on a dedicated thread, until the leadership
   * ends. An exception does not cancel later runs. If a run takes longer than the period, the
   * missed runs are skipped. Does nothing if the leadership has ended.
   *
   * @param period the interval between runs; must be positive
   */
  void every(Duration period, Task task);

  /**
   * Submits a command that is applied only if it is logged during this leadership. See {@link
   * ReplicatedLog#submitAs(long, byte[])}.
   */
  CompletableFuture<Receipt> submit(byte[] command);

  /** Returns the log, for reads and for commands that need no fencing. */
  ReplicatedLog log();

  /** Returns true if this replica knows that the leadership has ended. */
  boolean isOver();
}
