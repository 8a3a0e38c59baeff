// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.operator;

import io.quorate.sim.SimPlan;
import io.quorate.sim.SimResult;
import io.quorate.sim.Simulation;
import io.quorate.sim.cluster.ExceptionFormatter;
import io.quorate.sim.fault.ScriptDurations;
import io.quorate.sim.trace.TraceLog;
import io.quorate.sim.world.Coverage;
import io.quorate.sim.world.World;
import java.time.Duration;

/** Runs one seed of {@code quorate sim --operator}. */
public final class OperatorRun {
  /** The virtual time for which the operator takes random steps, unless another is given. */
  public static final Duration DEFAULT_TIME = Duration.ofSeconds(10);

  static final String MESSAGES = "messages sent";
  static final String LOST = "messages lost";
  static final String STEPS = "operator steps";
  static final String WRITES = "writes sent";
  static final String ACKNOWLEDGED = "writes acknowledged";
  static final String ELECTIONS = "elections";

  private static final long EVENTS_MAX = 50_000_000;

  private OperatorRun() {}

  /**
   * Runs a group that starts on the simulation's backend, and may move to any other on the class
   * path.
   *
   * @param simulation supplies the backend's name, the seed and the time
   */
  public static SimResult run(Simulation simulation) {
    SimPlan plan = simulation.faults("none").plan();
    World world = new World(plan.seed(), EVENTS_MAX, new TraceLog(true));

    try {
      new RandomOperator(new DataCenter(world), simulation.backend()).run(plan.timeNanos());
    } catch (RuntimeException e) {
      world.fail(ExceptionFormatter.describe(e)); // Has no effect if a check has already failed.
    }
    Coverage seen = world.coverage();
    return new SimResult(
        plan,
        world.failure(),
        world.now(),
        "./quorate sim --backend %s --operator --seed %s --time %s"
            .formatted(simulation.backend(), plan.seed(), ScriptDurations.format(plan.timeNanos())),
        world.trace().hash(),
        false,
        new SimResult.Counts(
            world.events(),
            seen.count(MESSAGES),
            seen.count(LOST),
            seen.count(STEPS),
            seen.count(WRITES),
            seen.count(ACKNOWLEDGED),
            seen.count(ACKNOWLEDGED),
            seen.count(ELECTIONS)),
        seen.counts(),
        world.trace().lines());
  }
}
