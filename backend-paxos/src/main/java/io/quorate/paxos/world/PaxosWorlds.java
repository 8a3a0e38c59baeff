// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.paxos.world;

import io.quorate.paxos.PaxosConfig;
import io.quorate.paxos.backend.PaxosBackend;
import io.quorate.paxos.backend.PaxosVariations;
import io.quorate.sim.cluster.SimBackend;
import io.quorate.sim.oracle.Traits;
import java.util.List;

/** Paxos as the simulator runs it: a configuration for each seed, and the rules of its ballots. */
public final class PaxosWorlds {
  /**
   * What is decided is not always in the logs of a quorum: an acceptor may have it ahead of its
   * log. {@link BallotRules} watch the votes instead.
   */
  private static final Traits TRAITS = new Traits(false, true, false, true, true);

  private PaxosWorlds() {}

  /** Paxos with options drawn from the seed. */
  public static SimBackend swarm() {
    return new SimBackend(
        "paxos",
        random -> new PaxosBackend(PaxosVariations.draw(random)),
        () -> new PaxosBackend(PaxosConfig.defaults()),
        TRAITS,
        () -> List.of(new BallotRules()));
  }

  /** Paxos with this configuration. */
  public static SimBackend with(PaxosConfig config) {
    return new SimBackend(
        "paxos",
        random -> new PaxosBackend(config),
        TRAITS,
        () -> List.of(new BallotRules(config.acceptQuorum())));
  }
}
