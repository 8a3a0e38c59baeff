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
import io.quorate.sim.world.SimRandom;
import java.util.List;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/** Adds random backend switches to a run. */
record BackendSwitchExtension(SimBackendSwitchManager switching, BackendSwitchScheduler operator)
    implements SimulationExtension {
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

  static SimulationExtension attach(Context run) {
    SimCluster cluster = run.cluster();
    BiConsumer<SimNode, BackendSwitchStep> faults = (node, step) -> {};
    if (hasStepFaults(run.plan())) {
      faults = new BackendSwitchFaultInjector(cluster, run.injector())::onStep;
    }
    if (missesSwitches(run.plan())) {
      faults = faults.andThen(new MissedSwitchInjector(cluster, run.injector())::onStep);
    }
    var switching = new SimBackendSwitchManager(cluster, plugins(run.backend().name()), faults);
    BackendSwitchScheduler.Checks checks =
        run.plan().source().contains(FaultScheduleGenerator.SWITCH_SKIPPED)
            ? new SkippedVoterInjector(cluster, run.injector(), switching)
            : (leader, members) -> BackendSwitchScheduler.runningMembers(cluster, leader, members);
    var operator = new BackendSwitchScheduler(cluster, switching, checks);
    operator.start();
    return new BackendSwitchExtension(switching, operator);
  }

  static boolean hasStepFaults(SimPlan plan) {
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

  @Override
  public void stop() {
    operator.stop();
  }

  @Override
  public @Nullable String describePendingWork() {
    return switching.describeUnfinishedSwitch();
  }

  @Override
  public void close() {
    switching.close();
  }
}
