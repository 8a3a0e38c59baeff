// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.bench.compare;

import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/** One replica under test, in this process or another. Thread-safe. */
public interface Replica {

  /** Returns the replica's current status. */
  Status status();

  /**
   * Runs the {@link BenchmarkStateMachine#clientStats()} query on the local state. The caller must
   * ensure that the replica has caught up.
   */
  byte[] clientStats();

  /**
   * Stops the replica as abruptly as possible, without notifying its peers.
   *
   * @return a future that completes, normally or not, when the replica's files can be deleted;
   *     parts of the replica may run until then
   */
  CompletableFuture<Void> abort();

  /**
   * Pauses the replica without closing its connections.
   *
   * @throws UnsupportedOperationException if it does not run in a separate process
   */
  default void pause() {
    throw new UnsupportedOperationException("only a replica in a separate process can be paused");
  }

  /** Resumes the replica after it was paused. */
  default void resume() {}

  /** Makes log writes hang without failing, or releases them. Only Quorate's backends can stall. */
  default void setDiskStalled(boolean stalled) {
    if (stalled) {
      throw new UnsupportedOperationException(
          "disk stalls are supported only for Quorate's backends");
    }
  }

  /**
   * Checks that the replica is still running.
   *
   * @throws RunFailedException if it exited unexpectedly
   */
  default void check() {}

  /** Returns the id of the replica's process. */
  default long processId() {
    return ProcessHandle.current().pid();
  }

  /** Returns the JIT compilation time of the replica's process, or 0 for an in-process replica. */
  default long compileMillis() {
    return 0;
  }

  /** Returns the CPU time of the replica's process, or 0 for an in-process replica. */
  default long cpuNanos() {
    return 0;
  }

  /**
   * The status that a replica reports.
   *
   * @param isLeader whether it considers itself the leader
   * @param epoch its highest known epoch, which distinguishes leaders, or 0 if not reported
   * @param applied its applied log position, in a contender-specific unit that is comparable within
   *     the group
   * @param counters its counters since startup, named as in {@code docs/operating/metrics.md}; may
   *     be empty
   */
  record Status(boolean isLeader, long epoch, long applied, SortedMap<String, Long> counters) {
    /** Creates the status of another library, whose metrics are not comparable with Quorate's. */
    public Status(boolean isLeader, long epoch, long applied) {
      this(isLeader, epoch, applied, new TreeMap<>());
    }
  }
}
