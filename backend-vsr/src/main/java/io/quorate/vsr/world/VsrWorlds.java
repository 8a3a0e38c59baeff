// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.vsr.world;

import io.quorate.sim.cluster.ConfigurableBackend;
import io.quorate.sim.cluster.SimBackend;
import io.quorate.sim.oracle.Traits;
import io.quorate.vsr.VsrConfig;
import io.quorate.vsr.backend.VsrBackend;
import java.util.List;

/** VSR as the simulator runs it: a configuration for each seed, and the rules of its views. */
public final class VsrWorlds {
  private VsrWorlds() {}

  /** VSR with options drawn from the seed. */
  public static SimBackend swarm() {
    return new SimBackend(
        "vsr",
        new ConfigurableBackend<>(
            VsrVariations::draw,
            VsrConfig.defaults(),
            true,
            (config, quorum, clocks) -> forRun(config, quorum)),
        () -> new VsrBackend(VsrConfig.defaults()),
        Traits.REPAIRED_DISKS,
        () -> List.of(new ViewRules()));
  }

  /** VSR with options drawn from the seed, but for the quorums. */
  public static SimBackend swarm(int replicationQuorum, int viewChangeQuorum) {
    return new SimBackend(
        "vsr",
        random ->
            new VsrBackend(
                withQuorums(VsrVariations.draw(random), replicationQuorum, viewChangeQuorum)),
        Traits.REPAIRED_DISKS.withQuorum(replicationQuorum),
        () -> List.of(new ViewRules()));
  }

  private static SimBackend forRun(VsrConfig config, int quorum) {
    return new SimBackend(
        "vsr",
        random -> new VsrBackend(withQuorums(config, quorum, 0)),
        Traits.REPAIRED_DISKS.withQuorum(quorum),
        () -> List.of(new ViewRules()));
  }

  private static VsrConfig withQuorums(VsrConfig config, int replication, int viewChange) {
    VsrConfig.Safeguards safeguards = config.safeguards();
    return config.with(
        new VsrConfig.Safeguards(
            safeguards.leaseReads(),
            safeguards.clockDriftMax(),
            safeguards.clockToleranceMax(),
            replication,
            viewChange));
  }

  /** VSR with this configuration. */
  public static SimBackend with(VsrConfig config) {
    return new SimBackend(
        "vsr",
        random -> new VsrBackend(config),
        Traits.REPAIRED_DISKS,
        () -> List.of(new ViewRules(), new CheckpointRules()));
  }
}
