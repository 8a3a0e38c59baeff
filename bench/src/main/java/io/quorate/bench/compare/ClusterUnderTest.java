// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.bench.compare;

import java.util.List;
import java.util.SortedMap;

/** A running group of replicas under test. */
interface ClusterUnderTest extends AutoCloseable {

  /** Returns the group's network client. */
  LoadClient target();

  /** Describes the group's configuration for the report. */
  ContenderDescription describe();

  /** Waits until a leader serves requests, and returns its name. */
  String awaitLeader();

  /** Injects a fault, and returns a description that names its target. */
  String injectFault(CompareOptions.Fault fault);

  /** Ends a temporary fault and returns a description of the action. */
  default String heal() {
    return "";
  }

  /** Returns the counters summed over all replicas, including killed ones. */
  SortedMap<String, Long> counters();

  /** Returns the highest epoch that a running replica reports, or 0 if none reports one. */
  default long epoch() {
    return 0;
  }

  /** Waits for all running replicas to catch up, and returns true if their states are equal. */
  boolean statesAgree();

  /** Returns the CPU time of the replicas in other processes, including killed ones. */
  default long cpuNanos() {
    return 0;
  }

  /** Returns the JIT compilation time of the replicas in other processes. */
  default long compileMillis() {
    return 0;
  }

  /** Returns the ids of the local processes that run the replicas. */
  default List<Long> processes() {
    return List.of();
  }

  /** See {@link Contender#setWaiting}. */
  default void setWaiting(boolean waiting) {}

  /** Returns the workload driver for the group's state machine. */
  default WorkloadDriver driver(CompareOptions options) {
    CustomWorkloadSpec custom = options.customMachine();
    return custom == null
        ? new CounterWorkloadDriver(options)
        : new CustomWorkloadDriver(custom, options);
  }

  /** Returns true if all replicas run in this process. */
  default boolean isInProcess() {
    return true;
  }

  /**
   * Checks that the replicas are still running.
   *
   * @throws RunFailedException if a replica exited unexpectedly
   */
  default void check() {}

  @Override
  void close();
}
