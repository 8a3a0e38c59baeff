// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.vsr.guice;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.sim.contract.guice.QuorumPluginContract;
import io.quorate.vsr.VsrConfig;
import io.quorate.vsr.VsrConfig.Pipeline;
import io.quorate.vsr.VsrConfig.Safeguards;
import io.quorate.vsr.VsrConfig.Snapshots;
import io.quorate.vsr.VsrConfig.Timing;
import java.time.Duration;
import org.junit.jupiter.api.Test;

final class VsrPluginTest extends QuorumPluginContract<VsrConfig> {
  VsrPluginTest() {
    super("vsr", VsrPlugin::read, VsrConfig.defaults(), "view-change-timeout = 600 ms");
  }

  @Test
  void readsAllKeys() {
    String text =
        """
        view-change-timeout = 600 ms, heartbeat-interval = 40 ms, disk-stall-timeout = 3 s
        replication-quorum = 2, view-change-quorum = 4
        lease-reads = true, clock-drift-max-permille = 20, clock-tolerance = 250 ms
        prepare-size-max = 2 MiB, out-of-order-bytes-max = 3 MiB
        batches-in-flight-max = 7, uncommitted-bytes-max = 4 MiB, log-window = 8 MiB
        snapshot-chunk = 256 KiB, retain-slots = 9
        """;
    assertThat(read(text))
        .isEqualTo(
            new VsrConfig(
                new Timing(Duration.ofMillis(600), Duration.ofMillis(40), Duration.ofSeconds(3)),
                new Safeguards(true, 0.02, Duration.ofMillis(250), 2, 4),
                new Pipeline(2 << 20, 3 << 20, 7, 4 << 20, 8 << 20),
                new Snapshots(256 << 10, 9)));
  }

  @Test // Replicas with different quorum sizes could commit conflicting ops.
  void quorumsAreClusterWideSettings() {
    assertThat(agreement("replication-quorum = 2")).isNotEqualTo(agreement(""));
    assertThat(agreement("view-change-quorum = 4")).isNotEqualTo(agreement(""));
  }
}
