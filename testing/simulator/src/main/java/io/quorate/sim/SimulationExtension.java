// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim;

import io.quorate.sim.cluster.SimCluster;
import io.quorate.sim.fault.FaultInjector;
import org.jspecify.annotations.Nullable;

/**
 * An optional feature of a simulation run, such as backend switching. An extension may use threads
 * as long as the browser lab never creates it, because only reachable code is compiled for the
 * browser.
 */
interface SimulationExtension extends AutoCloseable {
  /** Attaches an extension to a cluster that has not started yet. */
  interface Factory {
    SimulationExtension attach(SimPlan plan, SimCluster cluster, FaultInjector injector);
  }

  /** Called at the end of the fault phase. */
  default void stop() {}

  /** Describes work that must complete for the liveness check to pass, or returns null. */
  default @Nullable String describePendingWork() {
    return null;
  }

  @Override
  default void close() {}
}
