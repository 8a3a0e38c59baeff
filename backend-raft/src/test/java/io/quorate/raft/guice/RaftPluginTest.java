// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.raft.guice;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.raft.RaftConfig;
import io.quorate.raft.RaftConfig.Pipeline;
import io.quorate.raft.RaftConfig.Safeguards;
import io.quorate.raft.RaftConfig.Snapshots;
import io.quorate.raft.RaftConfig.Timing;
import io.quorate.sim.contract.guice.QuorumPluginContract;
import java.time.Duration;
import org.junit.jupiter.api.Test;

final class RaftPluginTest extends QuorumPluginContract<RaftConfig> {
  RaftPluginTest() {
    super("raft", RaftPlugin::read, RaftConfig.defaults(), "election-timeout = 500 ms .. 1 s");
  }

  @Test
  void readsAllKeys() {
    String text =
        """
        election-timeout = 500 ms .. 1 s, heartbeat-interval = 40 ms
        disk-stall-timeout = 3 s, pre-vote = false, check-quorum = false
        lease-reads = true, clock-drift-max-permille = 20
        append-size-max = 2 MiB, appends-in-flight-max = 5, append-bytes-in-flight-max = 3 MiB
        batches-in-flight-max = 7, uncommitted-bytes-max = 4 MiB, log-window = 8 MiB
        snapshot-chunk = 256 KiB, retain-bytes = 6 MiB, retain-slots = 9
        """;
    assertThat(read(text))
        .isEqualTo(
            new RaftConfig(
                new Timing(
                    Duration.ofMillis(500),
                    Duration.ofSeconds(1),
                    Duration.ofMillis(40),
                    Duration.ofSeconds(3)),
                new Safeguards(false, false, true, 0.02),
                new Pipeline(2 << 20, 5, 3 << 20, 7, 4 << 20, 8 << 20),
                new Snapshots(256 << 10, 6 << 20, 9)));
  }
}
