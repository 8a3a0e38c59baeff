// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim;

import io.quorate.sim.cluster.SimCluster;
import io.quorate.sim.workload.SimWorkload;
import io.quorate.sim.world.Participant;
import io.quorate.sim.world.SimRandom;
import io.quorate.sim.world.Violation;
import io.quorate.sim.world.World;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The implementation of a {@link SimFeature} in one run. */
abstract class SimulationExtension implements Participant {
  static final long MILLI = 1_000_000;

  final SimPlan plan;
  final World world;
  final SimCluster cluster;
  final SimWorkload workload;
  final SimRandom random;

  /** Whether the fault phase has ended. */
  boolean stopped;

  /** Attaches to a run that has not started yet, with a random stream of the given name. */
  SimulationExtension(SimRun run, String stream) {
    plan = run.plan;
    world = run.world;
    cluster = run.cluster;
    workload = run.workload;
    random = world.random(stream);
  }

  @Override
  public void stop() {
    stopped = true;
  }

  /** Runs an action after each of the delays, until the fault phase ends. */
  final void repeat(LongSupplier delayNanos, Runnable action) {
    world.repeatUntil(() -> stopped, delayNanos, action);
  }

  /** Runs until no problem is left, or fails the run with the problem after the timeout. */
  final void await(long timeoutNanos, Supplier<@Nullable String> problem) {
    long deadlineNanos = world.now() + timeoutNanos;
    for (String left = problem.get();
        left != null && world.failure() == null;
        left = problem.get()) {
      if (world.now() >= deadlineNanos) {
        world.fail(
            Violation.Kind.NO_PROGRESS, left + " within " + timeoutNanos / 1_000_000_000 + " s");
      }
      world.runUntil(world.now() + 100 * MILLI);
    }
  }
}
