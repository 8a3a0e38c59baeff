// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.paxos.scenario;

import io.quorate.paxos.PaxosConfig;
import io.quorate.paxos.world.PaxosSimPlugin;
import io.quorate.paxos.world.PaxosWorlds;
import io.quorate.sim.cluster.SimBackend;
import io.quorate.sim.contract.FailoverContract;
import io.quorate.sim.contract.SmallLimits;
import io.quorate.sim.scenario.Scenario;
import java.util.List;

/** Runs the shared scenarios and those of Paxos. */
public final class PaxosScenariosTest implements FailoverContract {
  @Override
  public SimBackend backend() {
    return new PaxosSimPlugin().backend();
  }

  @Override
  public SimBackend withDefaults() {
    return PaxosWorlds.with(PaxosConfig.defaults());
  }

  @Override
  public SimBackend withLeases() {
    return PaxosWorlds.with(PaxosConfig.defaults().with(new PaxosConfig.Leases(true, 0.01)));
  }

  @Override
  public SimBackend withSingleEntries() {
    return PaxosWorlds.with(
        PaxosConfig.defaults().with(new PaxosConfig.Pipeline(1, 0, 32, 16 << 20, 64 << 20)));
  }

  @Override
  public List<String> ownScenarioFiles() {
    return List.of("quorum/any-leader", "paxos/failures", "paxos/lost-promises");
  }

  @Override
  public Scenario.Builder setup(String name) {
    return switch (name) {
      case "tiny-cache" -> withTinyCache();
      case "eager-compaction" -> withTinyCache().seed(11);
      default -> FailoverContract.super.setup(name);
    };
  }

  /** Configures replicas that cache very few entries, so that they read them from disk. */
  private static Scenario.Builder withTinyCache() {
    var pipeline = new PaxosConfig.Pipeline(4_000, 0, 32, 1 << 20, 1_000);
    return Scenario.of(PaxosWorlds.with(PaxosConfig.defaults().with(pipeline)))
        .limits(SmallLimits.of(1 << 30, 2, 1_000));
  }
}
