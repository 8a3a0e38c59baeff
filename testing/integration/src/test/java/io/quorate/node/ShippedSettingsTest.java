// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.NodeId;
import io.quorate.core.apply.ApplyOptions;
import io.quorate.core.apply.RocksDigest;
import io.quorate.core.events.EventRetentionConfig;
import io.quorate.core.port.Backend;
import io.quorate.core.snapshot.SnapshotInterval;
import io.quorate.sim.Backends;
import io.quorate.sim.cluster.ShippedSettings;
import io.quorate.sim.world.SimRandom;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Ties the simulator's feature {@code defaults} to a configuration that overrides nothing. The
 * plugin test of each backend does the same for the protocol's settings.
 */
class ShippedSettingsTest {
  @ParameterizedTest
  @ValueSource(strings = {"raft", "s3"})
  void theSimulatorUsesTheDefaultsOfTheConfiguration(String backend) {
    QuorateConfig config =
        QuorateConfig.parse(
            "quorate { group = g, backend = raft, data-dir = data, members.n1 = \"127.0.0.1:7001\""
                + " }",
            NodeId.of("n1"));
    Backend.Needs needs =
        Backends.simulated(backend).ordinarily().create().apply(new SimRandom(1)).needs();

    assertThat(NodeEnvironment.limits(config, needs)).isEqualTo(ShippedSettings.limits(needs));
    assertThat(config.replica().stateMachine())
        .isEqualTo(ApplyOptions.DEFAULT.withEvents(EventRetentionConfig.DEFAULT));
    assertThat(config.snapshotIntervalFactorMax()).isEqualTo(SnapshotInterval.DEFAULT_FACTOR_MAX);
    assertThat(config.replica().rocksDigest()).isEqualTo(RocksDigest.AUTO);
  }
}
