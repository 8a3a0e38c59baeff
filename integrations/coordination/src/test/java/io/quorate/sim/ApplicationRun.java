// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim;

import io.quorate.api.statemachine.StateMachine;
import io.quorate.core.session.SessionLimits;
import io.quorate.sim.cluster.SimCluster;
import io.quorate.sim.machine.StateMachineTestConfig;
import io.quorate.sim.machine.StateMachineWorkload;
import io.quorate.sim.machine.ValueFormatters;
import io.quorate.sim.operator.OperatorRun;
import io.quorate.sim.workload.SimWorkload;
import io.quorate.sim.workload.WorkloadOptions;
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
                random.cluster().withCommandBytesMax(1 << 20).withSessionLimits(SessionLimits.DEFAULT))
            .withWorkload(random.workload().withClients(1));
    var extensions =
        new SimulationExtension.Factory() {
          @Override
          public void prepare(SimPlan given, SimCluster cluster) {
            FeatureExtensions.FACTORY.prepare(given, cluster);
          }

          @Override
          public SimulationExtension attach(SimulationExtension.Context run) {
            return new Extension(run, new FeatureExtensions(run), programs);
          }
        };
    return new SimRun(
            Backends.simulated(simulation.backend()),
            plan,
            Boolean.getBoolean("quorate.trace"),
            (world, options) -> workload(plan, world, options, programs),
            extensions,
            "")
        .run();
  }

  private static SimWorkload workload(
      SimPlan plan, World world, WorkloadOptions options, Programs programs) {
    var config =
        new StateMachineTestConfig<StateMachine, byte[], byte[]>(
                () -> programs.newStateMachine(world),
                bytes -> bytes,
                bytes -> bytes,
                ValueFormatters.BYTES)
            .with(1, (random, client) -> programs.backgroundCommand(), null);
    var user = new StateMachineWorkload<>(world, options, config, plan.timeNanos());
    return plan.has(SimFeature.OPERATOR)
        ? new OperatorRun(
            plan.cluster().nodes(),
            plan.faults(),
            plan.timeNanos(),
            plan.has(SimFeature.SWITCH),
            user)
        : user;
  }

  private record Extension(
      SimulationExtension.Context run, SimulationExtension features, Programs programs)
      implements SimulationExtension {
    @Override
    public void drive(Runnable endFaults) {
      programs.start(run.cluster(), run.workload());
      features.drive(endFaults);
    }

    @Override
    public void stop() {
      features.stop();
    }

    @Override
    public void beforeRecovery() {
      features.beforeRecovery();
      programs.endFaults();
      SimulationExtension.await(
          run.cluster().world(), PROGRESS_NANOS, programs::describePendingWork);
    }

    @Override
    public @Nullable String describePendingWork() {
      return features.describePendingWork();
    }

    @Override
    public void finish() {
      features.finish();
    }

    @Override
    public void close() {
      features.close();
    }
  }
}
