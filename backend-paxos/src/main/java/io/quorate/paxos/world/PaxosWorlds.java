// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.paxos.world;

import io.quorate.api.NodeId;
import io.quorate.paxos.PaxosConfig;
import io.quorate.paxos.backend.PaxosBackend;
import io.quorate.sim.cluster.ConfigurableBackendFactory;
import io.quorate.sim.cluster.SimBackend;
import io.quorate.sim.oracle.LeaseChecker;
import io.quorate.sim.oracle.ProtocolInvariant;
import io.quorate.sim.oracle.Traits;
import java.util.ArrayList;
import java.util.List;
import java.util.function.ToLongFunction;

/**
 * Creates Paxos backends for the simulator, with random or fixed settings and the Paxos invariant
 * checks.
 */
public final class PaxosWorlds {
  /**
   * The backend properties that the simulator's checks rely on. A decided entry need not be in a
   * quorum of logs, because an acceptor keeps out-of-order entries in its hard state instead of its
   * log. {@link BallotInvariant} checks the votes instead.
   */
  private static final Traits TRAITS = new Traits(false, true, false, true, true);

  private PaxosWorlds() {}

  /** Returns a backend with random settings derived from the seed. */
  public static SimBackend swarm() {
    return new SimBackend(
        "paxos",
        new ConfigurableBackendFactory<>(
            PaxosConfigGenerator::generate, PaxosConfig.defaults(), true, PaxosWorlds::forRun),
        () -> new PaxosBackend(PaxosConfig.defaults()),
        TRAITS,
        () -> List.of(new BallotInvariant()));
  }

  private static SimBackend forRun(
      PaxosConfig baseConfig, int quorum, ToLongFunction<NodeId> clocks) {
    PaxosConfig config = baseConfig.withAcceptQuorum(quorum);
    return new SimBackend(
        "paxos",
        random -> new PaxosBackend(config),
        TRAITS.withQuorum(quorum),
        () -> invariants(config, clocks));
  }

  private static List<ProtocolInvariant> invariants(
      PaxosConfig config, ToLongFunction<NodeId> clocks) {
    List<ProtocolInvariant> invariants = new ArrayList<>();
    invariants.add(new BallotInvariant(config.acceptQuorum()));
    invariants.add(new FetchInvariant());
    invariants.add(new PromiseInvariant(config.acceptQuorum()));
    if (config.leases().reads()) {
      invariants.add(new LeaseInvariant(new LeaseChecker(config.leaseNanos(), clocks)));
    }
    return invariants;
  }

  /** Returns a backend with the given settings. */
  public static SimBackend with(PaxosConfig config) {
    return new SimBackend(
        "paxos",
        random -> new PaxosBackend(config),
        TRAITS,
        () -> List.of(new BallotInvariant(config.acceptQuorum())));
  }
}
