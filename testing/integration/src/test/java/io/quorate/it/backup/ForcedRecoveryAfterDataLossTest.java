// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.it.backup;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.node.LastSurvivor;
import io.quorate.node.QuorateStorage;
import io.quorate.node.config.ConfigurationException;
import io.quorate.sim.local.LocalCluster;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that forced recovery is rejected on a replica that has detected data loss. */
class ForcedRecoveryAfterDataLossTest {
  @ParameterizedTest
  @ValueSource(strings = {"raft", "vsr", "paxos"})
  void forceMembersRefusesAReplicaThatIsStillRecovering(String backend, @TempDir Path tempDir)
      throws IOException {
    try (var group = new LocalCluster(tempDir, backend, 3).withDefaultTimeouts().startAll()) {
      group.awaitReady();
      group.wipe("n1");
      var _ = QuorateStorage.recover(group.config("n1"));
      group.killAll();

      assertThatThrownBy(() -> LastSurvivor.open(group.config("n1")).close())
          .isInstanceOf(ConfigurationException.class)
          .hasMessageContaining("n1 has lost data and has not finished recovering it");
    }
  }
}
