// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim;

import io.quorate.sim.fault.Fault;
import io.quorate.sim.fault.OperatorStep;
import io.quorate.sim.operator.OperatorRun;
import io.quorate.sim.world.SimRandom;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;

/** Generates and checks the plans that have an operator. */
final class OperatorExtension {
  /** The operator has its own steps for the first two, and the last needs the key-value store. */
  private static final List<String> EXCLUDED_FAMILIES = List.of("members", "move", "call");

  private OperatorExtension() {}

  /**
   * Adds operator steps to a random plan.
   *
   * @param faults the requested fault families
   * @param nodes the size of the first group, or 0 for a random size
   */
  static SimPlan addSteps(SimPlan plan, String faults, int nodes) {
    List<String> families = List.of(faults.split(","));
    families.forEach(OperatorExtension::check);
    for (String family : List.of("switch-missed", "switch-skipped")) {
      reject(families.contains(family), "the fault family \"" + family + "\"");
    }
    SimRandom random = new SimRandom(plan.seed()).child("operator steps");
    int size = nodes == 0 ? random.pick(OperatorRun.GROUP_SIZES) : nodes;
    List<Fault> schedule = new ArrayList<>(plan.faults());
    schedule.removeIf(fault -> EXCLUDED_FAMILIES.contains(fault.kind().family()));
    schedule.addAll(
        OperatorStep.generate(random, size, plan.timeNanos(), plan.has(SimFeature.SWITCH)));
    schedule.sort(Comparator.comparingLong(Fault::atNanos));
    return plan.withCluster(plan.cluster().withNodes(size)).withFaults(schedule);
  }

  /** Throws {@link IllegalArgumentException} if a plan has parts that an operator run lacks. */
  static void check(SimPlan plan) {
    plan.faults().forEach(fault -> check(fault.kind().family()));
    reject(
        plan.cluster().nodes() > Collections.max(OperatorRun.GROUP_SIZES),
        "a group of " + plan.cluster().nodes());
  }

  private static void check(String family) {
    reject(EXCLUDED_FAMILIES.contains(family), "the fault family \"" + family + '"');
  }

  private static void reject(boolean present, String what) {
    if (present) {
      throw new IllegalArgumentException(
          what + " cannot be combined with the operator. Remove one of them");
    }
  }
}
