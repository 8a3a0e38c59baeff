// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim;

import io.quorate.sim.cluster.BackendSwitchStep;
import io.quorate.sim.cluster.SimBackendSwitchManager;
import io.quorate.sim.cluster.SimCluster;
import io.quorate.sim.cluster.SimNode;
import io.quorate.sim.cluster.SimPlugin;
import io.quorate.sim.fault.BackendSwitchFaultInjector;
import io.quorate.sim.fault.BackendSwitchScheduler;
import io.quorate.sim.fault.FaultScheduleGenerator;
import io.quorate.sim.fault.MissedSwitchInjector;
import io.quorate.sim.fault.SkippedVoterInjector;
import io.quorate.sim.world.Participants;
import io.quorate.sim.world.SimRandom;
import java.util.List;
import java.util.function.BiConsumer;

/** Adds random backend switches to a run. */
final class BackendSwitchExtension extends Participants {
  BackendSwitchExtension(SimRun run) {
    SimCluster cluster = run.cluster;
    BiConsumer<SimNode, BackendSwitchStep> faults = stepFaults(run);
    if (missesSwitches(run.plan)) {
      faults = faults.andThen(new MissedSwitchInjector(cluster, run.injector)::onStep);
    }
    var switching = add(new SimBackendSwitchManager(cluster, plugins(run.backend.name()), faults));
    BackendSwitchScheduler.Checks checks =
        run.plan.source().contains(FaultScheduleGenerator.SWITCH_SKIPPED)
            ? new SkippedVoterInjector(cluster, run.injector, switching)
            : (leader, members) -> BackendSwitchScheduler.runningMembers(cluster, leader, members);
    add(new BackendSwitchScheduler(cluster, switching, checks));
  }

  /** Returns the backends that a group can switch to, or throws if it cannot switch. */
  static List<SimPlugin> plugins(String initial) {
    if (!Simulation.BUILT_IN.contains(initial)) {
      throw new IllegalArgumentException(
          "backend switches cannot be simulated starting from "
              + initial
              + "; use one of "
              + Simulation.BUILT_IN);
    }
    return Simulation.BUILT_IN.stream().map(Backends::plugin).toList();
  }

  static BiConsumer<SimNode, BackendSwitchStep> stepFaults(SimRun run) {
    return hasStepFaults(run.plan)
        ? new BackendSwitchFaultInjector(run.cluster, run.injector)::onStep
        : (_, _) -> {};
  }

  private static boolean hasStepFaults(SimPlan plan) {
    return plan.source().contains(FaultScheduleGenerator.SWITCH_STEP)
        || (plan.source().contains("swarm")
            && new SimRandom(plan.seed()).child("step faults").chance(0.6));
  }

  /** A swarm without other features keeps the families that its seed was recorded with. */
  private static boolean missesSwitches(SimPlan plan) {
    return plan.source().contains(FaultScheduleGenerator.SWITCH_MISSED)
        || (plan.source().contains("swarm")
            && plan.features().size() > 1
            && new SimRandom(plan.seed()).child("missed switches").chance(0.25));
  }
}
