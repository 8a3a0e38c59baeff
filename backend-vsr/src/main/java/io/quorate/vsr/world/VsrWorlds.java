// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.vsr.world;

import io.quorate.sim.cluster.ConfigurableBackendFactory;
import io.quorate.sim.cluster.SimBackend;
import io.quorate.sim.oracle.Traits;
import io.quorate.vsr.VsrConfig;
import io.quorate.vsr.backend.VsrBackend;
import java.util.List;

/**
 * Creates VSR backends for the simulator, with random or fixed settings and the VSR invariant
 * checks.
 */
public final class VsrWorlds {
  private VsrWorlds() {}

  /** Returns a backend with random settings derived from the seed. */
  public static SimBackend swarm() {
    return new SimBackend(
        "vsr",
        new ConfigurableBackendFactory<>(
            VsrConfigGenerator::generate,
            VsrConfig.defaults(),
            true,
            (config, quorum, clocks) -> forRun(config, quorum)),
        () -> new VsrBackend(VsrConfig.defaults()),
        Traits.REPAIRED_DISKS,
        () -> List.of(new ViewInvariant()));
  }

  /** Returns a backend with the given quorum sizes and otherwise random settings. */
  public static SimBackend swarm(int replicationQuorum, int viewChangeQuorum) {
    return new SimBackend(
        "vsr",
        random ->
            new VsrBackend(
                withQuorums(
                    VsrConfigGenerator.generate(random), replicationQuorum, viewChangeQuorum)),
        Traits.REPAIRED_DISKS.withQuorum(replicationQuorum),
        () -> List.of(new ViewInvariant()));
  }

  private static SimBackend forRun(VsrConfig config, int quorum) {
    return new SimBackend(
        "vsr",
        random -> new VsrBackend(withQuorums(config, quorum, 0)),
        Traits.REPAIRED_DISKS.withQuorum(quorum),
        () -> List.of(new ViewInvariant()));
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

  /** Returns a backend with the given settings. */
  public static SimBackend with(VsrConfig config) {
    return new SimBackend(
        "vsr",
        random -> new VsrBackend(config),
        Traits.REPAIRED_DISKS,
        () -> List.of(new ViewInvariant(), new CheckpointInvariant()));
  }
}
