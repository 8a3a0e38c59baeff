// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.raft.world;

import io.quorate.api.NodeId;
import io.quorate.raft.RaftConfig;
import io.quorate.raft.backend.RaftBackend;
import io.quorate.sim.cluster.ConfigurableBackendFactory;
import io.quorate.sim.cluster.SimBackend;
import io.quorate.sim.oracle.LeaseChecker;
import io.quorate.sim.oracle.Traits;
import java.util.List;
import java.util.function.ToLongFunction;

/**
 * Creates Raft backends for the simulator, with random or fixed settings and the Raft invariant
 * checks.
 */
public final class RaftWorlds {
  private RaftWorlds() {}

  /** Returns a backend with random settings derived from the seed. */
  public static SimBackend swarm() {
    return new SimBackend(
        "raft",
        new ConfigurableBackendFactory<>(
            RaftConfigGenerator::generate,
            RaftConfig.defaults(),
            false,
            (config, quorum, clocks) -> forRun(config, clocks)),
        () -> new RaftBackend(RaftConfig.defaults()),
        Traits.REPAIRED_DISKS,
        () -> List.of(new VoteInvariant()));
  }

  private static SimBackend forRun(RaftConfig config, ToLongFunction<NodeId> clocks) {
    if (!config.safeguards().leaseReads()) {
      return with(config);
    }
    return new SimBackend(
        "raft",
        random -> new RaftBackend(config),
        Traits.REPAIRED_DISKS,
        () ->
            List.of(
                new VoteInvariant(),
                new LeaseInvariant(new LeaseChecker(config.leaseNanos(), clocks))));
  }

  /** Returns a backend with the given settings. */
  public static SimBackend with(RaftConfig config) {
    return new SimBackend(
        "raft",
        random -> new RaftBackend(config),
        Traits.REPAIRED_DISKS,
        () -> List.of(new VoteInvariant()));
  }
}
