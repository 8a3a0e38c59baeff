// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.cli.exercise;

import io.quorate.sim.Minimiser;
import io.quorate.sim.SimPlan;
import io.quorate.sim.SimResult;
import io.quorate.sim.Simulation;
import io.quorate.sim.cluster.ClusterOptions;
import io.quorate.sim.fault.Fault;
import io.quorate.sim.fault.FaultScheduleGenerator;
import io.quorate.sim.net.LinkProfile;
import io.quorate.sim.workload.WorkloadOptions;
import io.quorate.sim.world.SimRandom;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/**
 * A test with random faults on a network that loses, duplicates and reorders messages.
 *
 * @param needsCommitRule false to excuse a run that happens to recreate Figure 8, whose rule
 *     belongs to a later stage
 */
record RandomRun(List<String> families, boolean needsCommitRule) implements Stage.Runner {
  private static final int NODES = 3;
  private static final int CLIENTS = 2;
  private static final int MINIMIZER_RUNS_MAX = 30;
  private static final long TIME_NANOS = 6_000_000_000L;
  private static final long FAULT_GAP_NANOS = 1_000_000_000;

  /** Long enough for a leader that moves nextIndex by only one entry per heartbeat. */
  private static final long RECOVERY_NANOS = 180_000_000_000L;

  private static final LinkProfile UNRELIABLE =
      new LinkProfile(500_000, 1_000_000, 0.01, 200_000_000, 0.02, 0.02, false, 0);

  @Override
  public Optional<Failure> run(GradedBackend backend, long seed) {
    Simulation simulation = Simulation.of(backend.simulated());
    SimResult result = simulation.run(plan(seed));
    String failure = result.failure();
    if (failure == null
        || (!needsCommitRule
            && backend.committedInLaterTerm()
            && Property.violatedIn(result.trace()) == Property.LEADER_COMPLETENESS)) {
      return Optional.empty();
    }
    if (simulation.run(result.plan()).hash() != result.hash()) {
      return Optional.of(
          new Failure(
              Property.DETERMINISM,
              "the same seed gave different runs, and one failed: " + failure,
              result.trace()));
    }
    SimResult smallest = new Minimiser(simulation, MINIMIZER_RUNS_MAX).minimise(result);
    return Optional.of(
        new Failure(
            Property.violatedIn(result.trace()),
            Objects.requireNonNullElse(smallest.failure(), failure),
            smallest.trace()));
  }

  private SimPlan plan(long seed) {
    List<Fault> faults = new ArrayList<>();
    for (String family : families) {
      faults.addAll(
          FaultScheduleGenerator.generate(
              family, new SimRandom(seed), NODES, CLIENTS, FAULT_GAP_NANOS, TIME_NANOS));
    }
    faults.sort(Comparator.comparingLong(Fault::atNanos));
    return new SimPlan(
        seed,
        TIME_NANOS,
        RECOVERY_NANOS,
        ClusterOptions.calm(NODES).withPeerLink(UNRELIABLE),
        WorkloadOptions.CALM.withClients(CLIENTS),
        faults);
  }
}
