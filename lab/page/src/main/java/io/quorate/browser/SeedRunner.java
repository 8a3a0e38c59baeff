// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.browser;

import io.quorate.paxos.world.PaxosWorlds;
import io.quorate.raft.world.RaftWorlds;
import io.quorate.s3.world.S3SimBackends;
import io.quorate.sim.SimResult;
import io.quorate.sim.Simulation;
import io.quorate.sim.cluster.SimBackend;
import io.quorate.vsr.world.VsrWorlds;
import java.time.Duration;

/** Runs seeded simulations, so that tests can compare the browser with the JVM. */
public final class SeedRunner {
  private SeedRunner() {}

  /** Returns the simulated backend with the given name. */
  static SimBackend backend(String name) {
    return switch (name) {
      case "raft" -> RaftWorlds.swarm();
      case "vsr" -> VsrWorlds.swarm();
      case "paxos" -> PaxosWorlds.swarm();
      case "s3" -> S3SimBackends.randomized();
      default ->
          throw new IllegalArgumentException(
              "\"" + name + "\" is not a known protocol; use raft, vsr, paxos or s3");
    };
  }

  /** Runs a seed with random faults, and returns the trace hash, event count and any failure. */
  public static String run(String protocol, long seed, int seconds) {
    Simulation simulation =
        Simulation.of(backend(protocol))
            .seed(seed)
            .time(Duration.ofSeconds(seconds))
            .features("none");
    SimResult result = simulation.runWithoutFeatures(simulation.plan());
    return result.hashText()
        + " "
        + result.counts().events()
        + (result.failure() == null ? "" : " " + result.failure());
  }
}
