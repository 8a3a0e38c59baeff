// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim;

import io.quorate.sim.cluster.SimBackend;
import io.quorate.sim.cluster.SimCluster;
import io.quorate.sim.fault.FaultInjector;
import io.quorate.sim.workload.SimWorkload;
import org.jspecify.annotations.Nullable;

/** The implementation of a {@link SimFeature} in one run. */
interface SimulationExtension extends AutoCloseable {
  /** An extension that does nothing. */
  SimulationExtension NONE = new SimulationExtension() {};

  /** The parts of a run that has not started yet. */
  record Context(
      SimPlan plan,
      SimBackend backend,
      SimCluster cluster,
      SimWorkload workload,
      FaultInjector injector) {}

  /** Attaches an extension to a cluster that has not started yet. */
  interface Factory {
    SimulationExtension attach(Context run);
  }

  /** Called at the end of the fault phase. */
  default void stop() {}

  /** Called after all extensions have stopped. It may run the simulation. */
  default void beforeRecovery() {}

  /** Describes work that must complete for the liveness check to pass, or returns null. */
  default @Nullable String describePendingWork() {
    return null;
  }

  /** Called after all other checks have passed. */
  default void finish() {}

  @Override
  default void close() {}
}
