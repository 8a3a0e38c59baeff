// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim;

import io.quorate.sim.cluster.SimBackend;
import io.quorate.sim.cluster.SimCluster;
import io.quorate.sim.fault.FaultInjector;
import io.quorate.sim.workload.SimWorkload;
import io.quorate.sim.world.Violation;
import io.quorate.sim.world.World;
import java.util.function.Supplier;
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

    /** Called first, before the workload creates its clients. */
    default void prepare(SimPlan plan, SimCluster cluster) {}
  }

  /** Runs until no problem is left, or fails the run with the problem after the timeout. */
  static void await(World world, long timeoutNanos, Supplier<@Nullable String> problem) {
    long deadlineNanos = world.now() + timeoutNanos;
    for (String left = problem.get();
        left != null && world.failure() == null;
        left = problem.get()) {
      if (world.now() >= deadlineNanos) {
        world.fail(
            Violation.Kind.NO_PROGRESS, left + " within " + timeoutNanos / 1_000_000_000 + " s");
      }
      world.runUntil(world.now() + 100_000_000);
    }
  }

  /**
   * Runs the fault phase, for an extension that blocks in virtual time.
   *
   * @param endFaults must be called at the end of that phase, if this method has not returned
   */
  default void drive(Runnable endFaults) {}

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
