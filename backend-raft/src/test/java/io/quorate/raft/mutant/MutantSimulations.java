// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.raft.mutant;

import io.quorate.core.client.ClientOptions;
import io.quorate.raft.RaftConfig;
import io.quorate.raft.RaftConfig.Safeguards;
import io.quorate.raft.RaftConfig.Timing;
import io.quorate.raft.backend.RaftBackend;
import io.quorate.raft.world.RaftWorlds;
import io.quorate.sim.SimPlan;
import io.quorate.sim.SimScript;
import io.quorate.sim.Simulation;
import io.quorate.sim.cluster.ClusterOptions;
import io.quorate.sim.cluster.SimBackend;
import io.quorate.sim.fault.Fault;
import io.quorate.sim.fault.FaultKind;
import io.quorate.sim.net.LinkProfile;
import io.quorate.sim.objectstore.StoreOptions;
import io.quorate.sim.workload.WorkloadOptions;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/** Simulations that detect mutants. Each maps a seed to a failure message, or null if it passes. */
final class MutantSimulations {
  private static final long MILLI = 1_000_000;

  private MutantSimulations() {}

  /** Runs a random configuration under random faults. */
  static final Simulation RANDOM_FAULTS =
      Simulation.of(RaftSimBackendFactory.backend()).features("none").time(Duration.ofSeconds(6));

  /** Forces repeated leader changes in a randomly configured group. */
  static final Simulation LEADER_CHURN =
      Simulation.of(RaftWorlds.swarm())
          .features("none")
          .time(Duration.ofSeconds(60))
          .faults("takeover");

  /** Isolates the leader from its peers while read-heavy clients can still reach it. */
  static @Nullable String isolatedLeader(long seed) {
    Safeguards noCheckQuorum = new Safeguards(true, false, false, 0.01);
    List<Fault> faults = new ArrayList<>();
    for (long at = 500; at < 8_000; at += 2_000) {
      faults.add(new Fault(FaultKind.ISOLATE, at * MILLI, "leader", "-", 0, 1_500 * MILLI));
    }
    return new SimulationSetup(
            RaftConfig.defaults().with(noCheckQuorum),
            ClusterOptions.calm(3),
            8_000 * MILLI,
            workload(0.95, 0))
        .failure(seed, faults);
  }

  /**
   * Runs the sample scenario for Figure 8 of the paper. The seed determines the elected leaders.
   */
  static @Nullable String figureEight(long seed) {
    Path script = Path.of(System.getProperty("quorate.root"), "samples/rules/own-term.txt");
    try {
      return Simulation.of(RaftWorlds.swarm())
          .run(
              SimScript.parse(
                  Files.readString(script), OptionalLong.of(seed), OptionalLong.empty()))
          .failure();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Transfers leadership repeatedly over links with occasional long delays. */
  static @Nullable String leadershipTransfers(long seed) {
    RaftConfig longLease =
        RaftConfig.defaults()
            .with(timing(1_000, 2_000))
            .with(new Safeguards(true, true, true, 0.01));
    ClusterOptions calm = ClusterOptions.calm(3);
    LinkProfile heldUp = new LinkProfile(100_000, 100_000, 0.05, 300 * MILLI, 0, 0, true, 0);
    ClusterOptions cluster = cluster(heldUp, calm.syncLeastNanos(), calm.syncMeanNanos());
    String failure =
        new SimulationSetup(longLease, cluster, 20_000 * MILLI, workload(0.8, 200 * MILLI))
            .failure(seed, List.of());
    // Report only failures of lease reads, because the network delays in this simulation exceed
    // the staleness limit of bounded reads.
    return failure != null && failure.contains("Lease[") ? failure : null;
  }

  /** The configuration, duration and workload of a simulation. */
  private record SimulationSetup(
      RaftConfig config, ClusterOptions cluster, long timeNanos, WorkloadOptions workload) {

    @Nullable String failure(long seed, List<Fault> faults) {
      return Simulation.of(SimBackend.of("raft", r -> new RaftBackend(config)))
          .run(new SimPlan(seed, timeNanos, 60_000 * MILLI, cluster, workload, faults))
          .failure();
    }
  }

  private static Timing timing(long electionMinMillis, long electionMaxMillis) {
    return new Timing(
        Duration.ofMillis(electionMinMillis),
        Duration.ofMillis(electionMaxMillis),
        Duration.ofMillis(50),
        Duration.ofSeconds(5));
  }

  private static ClusterOptions cluster(
      LinkProfile peerLink, long syncLeastNanos, long syncMeanNanos) {
    ClusterOptions calm = ClusterOptions.calm(3);
    return new ClusterOptions(
        3,
        peerLink,
        LinkProfile.CALM,
        syncLeastNanos,
        syncMeanNanos,
        calm.turnMeanNanos(),
        calm.clockPpmMax(),
        calm.clockOffsetMaxNanos(),
        calm.limits(),
        calm.sessionLimits(),
        StoreOptions.CALM);
  }

  private static WorkloadOptions workload(double readRate, long adminMeanNanos) {
    return new WorkloadOptions(
        6,
        10 * MILLI,
        2,
        2,
        readRate,
        true,
        0.5,
        0,
        16,
        Duration.ofSeconds(60),
        0,
        adminMeanNanos,
        new ClientOptions(
            Duration.ofSeconds(10),
            Duration.ofMillis(150),
            Duration.ofMillis(2),
            Duration.ofMillis(50),
            64),
        false,
        false,
        false);
  }
}
