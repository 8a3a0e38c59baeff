// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.paxos.guice;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.paxos.PaxosConfig;
import io.quorate.paxos.PaxosConfig.Leases;
import io.quorate.paxos.PaxosConfig.Pipeline;
import io.quorate.paxos.PaxosConfig.Snapshots;
import io.quorate.paxos.PaxosConfig.Timing;
import io.quorate.sim.contract.guice.QuorumPluginContract;
import java.time.Duration;
import org.junit.jupiter.api.Test;

final class PaxosPluginTest extends QuorumPluginContract<PaxosConfig> {
  PaxosPluginTest() {
    super("paxos", PaxosPlugin::read, PaxosConfig.defaults(), "election-timeout = 500 ms .. 1 s");
  }

  @Test
  void readsAllKeys() {
    String text =
        """
        election-timeout = 500 ms .. 1 s, election-timeout-max = 4 s, heartbeat-interval = 40 ms
        disk-stall-timeout = 3 s, accept-quorum = 2
        lease-reads = true, clock-drift-max-permille = 20
        accept-size-max = 2 MiB, out-of-order-bytes-max = 4 KiB
        batches-in-flight-max = 7, uncommitted-bytes-max = 4 MiB, log-window = 8 MiB
        snapshot-chunk = 256 KiB
        """;
    assertThat(read(text))
        .isEqualTo(
            new PaxosConfig(
                new Timing(
                    Duration.ofMillis(500),
                    Duration.ofSeconds(1),
                    Duration.ofSeconds(4),
                    Duration.ofMillis(40),
                    Duration.ofSeconds(3)),
                2,
                new Leases(true, 0.02),
                new Pipeline(2 << 20, 4 << 10, 7, 4 << 20, 8 << 20),
                new Snapshots(256 << 10)));
  }

  @Test
  void acceptQuorumIsClusterWideSetting() {
    assertThat(agreement("accept-quorum = 2")).isNotEqualTo(agreement(""));
  }

  @Test
  void rejectsInconsistentTimeouts() {
    assertThatThrownBy(() -> read("heartbeat-interval = 200 ms"))
        .hasMessageContaining("quorate.paxos.heartbeat-interval must be at most a third");
    assertThatThrownBy(() -> read("election-timeout = 3 s .. 5 s, election-timeout-max = 1 s"))
        .hasMessageContaining("quorate.paxos.election-timeout-max must be at least");
  }
}
