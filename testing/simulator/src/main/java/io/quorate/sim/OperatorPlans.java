// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim;

import io.quorate.core.apply.ControlState;
import io.quorate.core.session.SessionLimits;
import io.quorate.sim.cluster.ShippedSettings;
import io.quorate.sim.cluster.SimBackend;
import io.quorate.sim.cluster.SimCluster;
import io.quorate.sim.cluster.SimMachines;
import io.quorate.sim.fault.Fault;
import io.quorate.sim.fault.OperatorStep;
import io.quorate.sim.operator.OperatorRun;
import io.quorate.sim.trace.TraceLog;
import io.quorate.sim.world.Coverage;
import io.quorate.sim.world.SimRandom;
import io.quorate.sim.world.World;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;

/** Generates, checks and runs the plans with the {@code operator} feature. */
final class OperatorPlans {
  private static final long EVENTS_MAX = 50_000_000;

  /**
   * The families besides those of the store. Only the operator changes members or destroys data.
   */
  private static final List<String> FAMILIES =
      List.of(
          "crash pause partition flap clog slow loss kind client takeover reset drift disk-stall disk-error message operator"
              .split(" "));

  private static final List<SimFeature> FEATURES =
      List.of(
          SimFeature.OPERATOR,
          SimFeature.DEFAULTS,
          SimFeature.SLEEP,
          SimFeature.SUBMIT,
          SimFeature.WATCH);

  private OperatorPlans() {}

  /**
   * Adds operator steps to a random plan, and removes the faults and features that do not apply.
   *
   * @param faults the requested fault families
   * @param nodes the size of the first group, or 0 for a random size
   * @throws IllegalArgumentException if a requested family or feature does not apply
   */
  static SimPlan from(SimPlan base, String faults, List<SimFeature> required, int nodes) {
    required.forEach(OperatorPlans::check);
    for (String family : faults.split(",")) {
      if (!family.equals("swarm") && !family.equals("none")) {
        check(family);
      }
    }
    SimPlan plan = base;
    for (SimFeature feature : SimFeature.values()) {
      plan = plan.with(feature, plan.has(feature) && FEATURES.contains(feature));
    }
    SimRandom random = new SimRandom(plan.seed()).child("operator steps");
    int size = nodes == 0 ? random.pick(OperatorRun.GROUP_SIZES) : nodes;
    List<Fault> schedule = new ArrayList<>(plan.faults());
    schedule.removeIf(fault -> !supports(fault.kind().family()));
    schedule.addAll(OperatorStep.generate(random, size, plan.timeNanos()));
    schedule.sort(Comparator.comparingLong(Fault::atNanos));
    return plan.withCluster(plan.cluster().withNodes(size)).withFaults(schedule);
  }

  /** Throws {@link IllegalArgumentException} if a plan has parts that an operator run lacks. */
  static void check(SimPlan plan) {
    plan.features().forEach(word -> check(SimFeature.named(word)));
    plan.faults().forEach(fault -> check(fault.kind().family()));
    if (plan.cluster().nodes() > Collections.max(OperatorRun.GROUP_SIZES)) {
      throw unsupported("a group of " + plan.cluster().nodes());
    }
    if (plan.hasLevel() && plan.level() < ControlState.LEVEL_MAX) {
      throw unsupported("level " + plan.level());
    }
  }

  private static void check(SimFeature feature) {
    if (!FEATURES.contains(feature)) {
      throw unsupported("the feature \"" + feature.word() + '"');
    }
  }

  private static void check(String family) {
    if (!supports(family)) {
      throw unsupported("the fault family \"" + family + '"');
    }
  }

  private static boolean supports(String family) {
    return FAMILIES.contains(family) || family.startsWith("store-");
  }

  private static IllegalArgumentException unsupported(String what) {
    return new IllegalArgumentException(
        what + " cannot be combined with the operator. Remove one of them");
  }

  static SimResult run(SimBackend backend, SimPlan plan, boolean capture, String reproduce) {
    World world = new World(plan.seed(), EVENTS_MAX, new TraceLog(capture));
    plan.features().forEach(word -> world.coverage().hit("feature." + word));
    var run =
        new OperatorRun(world, backend, plan.cluster().withSessionLimits(SessionLimits.DEFAULT));
    SimCluster cluster = run.cluster();
    if (plan.has(SimFeature.DEFAULTS)) {
      ShippedSettings.applyTo(cluster);
    }
    if (plan.has(SimFeature.SLEEP)) {
      new SimMachines(List.of(cluster));
    }
    run.run(
        plan.faults(),
        plan.timeNanos(),
        new OperatorRun.Load(plan.has(SimFeature.SUBMIT), plan.has(SimFeature.WATCH)));
    Coverage seen = world.coverage();
    return new SimResult(
        plan,
        world.failure(),
        world.now(),
        reproduce,
        world.trace().hash(),
        false,
        new SimResult.Counts(
            world.events(),
            cluster.network().sent(),
            cluster.network().lost(),
            seen.count(OperatorRun.STEPS) + run.injected(),
            seen.count(OperatorRun.WRITES),
            seen.count(OperatorRun.ACKNOWLEDGED),
            seen.count(OperatorRun.ACKNOWLEDGED),
            seen.count("leader.elected")),
        seen.counts(),
        world.trace().lines());
  }
}
