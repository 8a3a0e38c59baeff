// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.coordination;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.statemachine.ApplyContext;
import io.quorate.api.statemachine.StateMachine;
import io.quorate.sim.ApplicationRun;
import io.quorate.sim.SimResult;
import io.quorate.sim.Simulation;
import io.quorate.sim.cluster.SimCluster;
import io.quorate.sim.local.Proxies;
import io.quorate.sim.operator.OperatorRun;
import io.quorate.sim.workload.SimWorkload;
import io.quorate.sim.world.World;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs the client's lease logic and the state machine under the simulator's faults. */
final class LockSimulationTest {
  @ParameterizedTest
  @ValueSource(strings = {"raft", "vsr", "paxos", "s3"})
  void holdersNeverOverlap(String backend) {
    SimResult result = run(backend, 1);

    assertThat(result.failure()).isNull();
    assertThat(result.coverage()).containsKey("locks.handover");
  }

  @Tag("slow")
  @ParameterizedTest
  @ValueSource(strings = {"raft", "vsr", "paxos", "s3"})
  void holdersNeverOverlapWithRandomSeeds(String backend) {
    long first = Long.getLong("quorate.seed", 1);
    for (long seed = first; seed < first + Long.getLong("quorate.seeds", 40); seed++) {
      assertThat(run(backend, seed).failure()).as("%s, seed %s", backend, seed).isNull();
    }
  }

  static SimResult run(String backend, long seed) {
    return ApplicationRun.run(simulation(backend, seed), new Workers());
  }

  /** Renewals keep the group awake. The other excluded features need the simulator's own store. */
  static Simulation simulation(String backend, long seed) {
    String features =
        "random,-sleep,-groups,-reworded,-proxy,-rollback,-snapshot-code,-crash-loop,-restores,-views"
            + (seed % 3 == 0 ? ",operator" : ",-operator")
            + (seed % 5 == 0 ? ",switch" : "");
    return Simulation.of(backend).seed(seed).time(Duration.ofSeconds(60)).features(features);
  }

  private static final class Workers implements ApplicationRun.Programs {
    private final List<SimulatedWorker> workers = new ArrayList<>();
    private @Nullable LockChecker checker;

    @Override
    public StateMachine newStateMachine(World world) {
      var machine = new CoordinationStateMachine();
      return Proxies.of(
          StateMachine.class,
          (proxy, method, arguments) ->
              method.getName().equals("apply")
                  ? checker(world)
                      .apply(machine, (byte[]) arguments[0], (ApplyContext) arguments[1])
                  : method.invoke(machine, arguments));
    }

    private LockChecker checker(World world) {
      if (checker == null) {
        checker = new LockChecker(world);
      }
      return checker;
    }

    @Override
    public byte[] backgroundCommand() {
      return Command.CODEC.encode(new Command.Add("calls", 1, Optional.empty()));
    }

    @Override
    public void start(SimCluster cluster, SimWorkload workload) {
      for (int i = 1; i <= 4; i++) {
        workers.add(new SimulatedWorker("worker" + i, cluster, workload, checker(cluster.world())));
      }
      if (workload instanceof OperatorRun) {
        workers.forEach(SimulatedWorker::shortenPauses);
      }
    }

    @Override
    public void endFaults() {
      workers.forEach(SimulatedWorker::endFaults);
    }

    @Override
    public @Nullable String describePendingWork() {
      return workers.stream()
          .flatMap(worker -> worker.describePendingWork().stream())
          .findFirst()
          .orElse(null);
    }
  }
}
