// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.browser;

import io.quorate.paxos.world.PaxosWorlds;
import io.quorate.raft.world.RaftWorlds;
import io.quorate.s3.world.S3Worlds;
import io.quorate.sim.SimResult;
import io.quorate.sim.Simulation;
import io.quorate.sim.cluster.SimBackend;
import io.quorate.vsr.world.VsrWorlds;
import java.time.Duration;

/** Runs whole seeds, so that browser and JVM can be compared. */
public final class Seeds {
  private Seeds() {}

  /** The backend of this name. */
  static SimBackend backend(String name) {
    return switch (name) {
      case "raft" -> RaftWorlds.swarm();
      case "vsr" -> VsrWorlds.swarm();
      case "paxos" -> PaxosWorlds.swarm();
      case "s3" -> S3Worlds.swarm();
      default ->
          throw new IllegalArgumentException(
              "\"" + name + "\" is no protocol; there are raft, vsr, paxos and s3");
    };
  }

  /** One run with drawn faults: its trace hash, number of events, and what went wrong, if so. */
  public static String run(String protocol, long seed, int seconds) {
    SimResult result =
        Simulation.of(backend(protocol))
            .seed(seed)
            .time(Duration.ofSeconds(seconds))
            .faults("swarm")
            .run();
    return result.hashText()
        + " "
        + result.counts().events()
        + (result.failure() == null ? "" : " " + result.failure());
  }
}
