// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim;

import io.quorate.sim.cluster.SimBackendSwitchManager;
import io.quorate.sim.cluster.SimPlugin;
import io.quorate.sim.fault.BackendSwitchFaultInjector;
import io.quorate.sim.fault.BackendSwitchScheduler;
import io.quorate.sim.fault.FaultScheduleGenerator;
import io.quorate.sim.world.SimRandom;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Adds random backend switches to a run. */
record BackendSwitchExtension(SimBackendSwitchManager switching, BackendSwitchScheduler operator)
    implements SimulationExtension {
  private static final List<String> BACKENDS = List.of("paxos", "raft", "s3", "vsr");

  /** Returns a factory for runs that start on the given backend. */
  static SimulationExtension.Factory factory(String initial) {
    if (!BACKENDS.contains(initial)) {
      throw new IllegalArgumentException(
          "backend switches cannot be simulated starting from "
              + initial
              + "; use one of "
              + BACKENDS);
    }
    List<SimPlugin> plugins = BACKENDS.stream().map(Backends::plugin).toList();
    return (plan, cluster, injector) -> {
      var switching =
          new SimBackendSwitchManager(
              cluster,
              plugins,
              hasStepFaults(plan)
                  ? new BackendSwitchFaultInjector(cluster, injector)::onStep
                  : (node, step) -> {});
      var operator = new BackendSwitchScheduler(cluster, switching);
      operator.start();
      return new BackendSwitchExtension(switching, operator);
    };
  }

  private static boolean hasStepFaults(SimPlan plan) {
    return plan.base().contains(FaultScheduleGenerator.SWITCH_STEP)
        || (plan.base().contains("swarm")
            && new SimRandom(plan.seed()).child("step faults").chance(0.6));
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
