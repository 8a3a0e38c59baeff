// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim;

import io.quorate.api.statemachine.StateMachine;
import io.quorate.core.session.SessionLimits;
import io.quorate.sim.cluster.SimCluster;
import io.quorate.sim.machine.StateMachineTestConfig;
import io.quorate.sim.machine.StateMachineWorkload;
import io.quorate.sim.machine.ValueFormatters;
import io.quorate.sim.workload.SimWorkload;
import io.quorate.sim.world.World;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** Runs a plan of the test kit, with applications beside its own clients. */
public final class ApplicationRun {
  private static final long PROGRESS_NANOS = Duration.ofMinutes(3).toNanos();

  /** Programs that use the simulated group. */
  public interface Programs {
    StateMachine newStateMachine(World world);

    /** Returns a command for the test kit's own clients. */
    byte[] backgroundCommand();

    void start(SimCluster cluster, SimWorkload workload);

    void endFaults();

    /** Describes a program that has made no progress since the faults ended, or returns null. */
    @Nullable String describePendingWork();
  }

  private ApplicationRun() {}

  public static SimResult run(Simulation simulation, Programs programs) {
    SimPlan random = simulation.plan();
    SimPlan plan =
        random
            .withCluster(
                random
                    .cluster()
                    .withCommandBytesMax(1 << 20)
                    .withSessionLimits(SessionLimits.DEFAULT))
            .withWorkload(random.workload().withClients(1));
    Simulation traced = Boolean.getBoolean("quorate.trace") ? simulation.capture() : simulation;
    SimRun run =
        traced.workloadFactory((world, given) -> workload(world, given, programs)).prepare(plan);
    run.extensions.add(
        new SimulationExtension(run, "programs") {
          @Override
          public void start() {
            programs.start(cluster, workload);
          }

          @Override
          public void beforeRecovery() {
            programs.endFaults();
            await(PROGRESS_NANOS, programs::describePendingWork);
          }
        });
    return run.run();
  }

  private static SimWorkload workload(World world, SimPlan plan, Programs programs) {
    var config =
        new StateMachineTestConfig<StateMachine, byte[], byte[]>(
            () -> programs.newStateMachine(world),
            bytes -> bytes,
            bytes -> bytes,
            ValueFormatters.BYTES);
    config.commands = (random, client) -> programs.backgroundCommand();
    return new StateMachineWorkload<>(world, plan.workload(), config, plan.timeNanos());
  }
}
