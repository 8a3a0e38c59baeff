// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.bench.compare;

import io.quorate.bench.ClassLoaders;

/**
 * A system under test that replicates {@link BenchmarkStateMachine}. It starts replicas, connects
 * clients and describes its settings. One instance serves all runs of a comparison.
 */
public interface Contender {

  /** Returns the number of ports that a replica needs in addition to its main port. */
  default int extraPorts() {
    return 0;
  }

  /** Returns true if {@link #start} launches a separate program, which needs no JVM around it. */
  default boolean isExternalProgram() {
    return false;
  }

  /** Throws {@link RunFailedException} if the external program is missing. */
  default void checkInstalled() {}

  /**
   * Reports whether another contender has its turn, during which polling threads must sleep.
   *
   * @return true if the contender has such threads, so that its other processes need this call too
   */
  default boolean setWaiting(boolean waiting) {
    return false;
  }

  /** Describes the contender's configuration for the report. */
  ContenderDescription describe(ClusterUnderTestConfig setup);

  /**
   * Starts a replica in this process.
   *
   * @param node the member number, counting from 1
   * @throws IllegalStateException if the replica cannot start
   */
  Replica start(ClusterUnderTestConfig setup, int node);

  /**
   * Creates the clients that {@link ClusterUnderTestConfig#connectionsOr} asks for. The replicas do
   * not have to be running yet.
   */
  LoadClient connect(ClusterUnderTestConfig setup);

  /**
   * Deletes files that killed replicas left outside the group's directory. Called after all
   * replicas have stopped.
   */
  default void cleanUp(ClusterUnderTestConfig setup) {}

  /** Returns the version in the file name of a class's jar, or "unknown". */
  static String version(Class<?> type) {
    return ClassLoaders.versionOf(type).orElse("unknown");
  }
}
