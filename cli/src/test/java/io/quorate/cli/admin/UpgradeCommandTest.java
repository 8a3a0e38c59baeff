// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.cli.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.cli.CommandResult;
import io.quorate.cli.SingleReplicaFixture;
import io.quorate.core.port.ReplicaReport;
import io.quorate.core.version.UpgradeRequest;
import io.quorate.node.QuorateNode;
import io.quorate.sim.contract.Await;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests {@code admin upgrade}, and the versions in {@code status}. */
class UpgradeCommandTest {
  @TempDir private Path tempDir;

  @Test
  void activatesOnlyASupportedHigherVersion() throws IOException {
    SingleReplicaFixture replica = new SingleReplicaFixture(tempDir, "vsr");
    replica.submit("first");
    String config = "--config=" + replica.config();
    try (QuorateNode node = replica.start(2)) {
      assertThat(CommandResult.of("admin", "upgrade", config, "--dry-run", "--json").out())
          .isEqualToIgnoringNewLines("{\"dry_run\":true,\"from\":1,\"to\":2}");
      assertThat(CommandResult.of("status", config).out())
          .containsPattern("VERSION +ACTIVE +HEALTH")
          .containsPattern(" 2 +1 +ok");
      CommandResult tooHigh = CommandResult.of("admin", "upgrade", config, "--to", "3", "--force");
      assertThat(tooHigh.code()).isEqualTo(1);
      assertThat(tooHigh.err())
          .contains("version 3 cannot be activated", "it was not applied")
          .hasLineCount(1);

      assertThat(CommandResult.of("admin", "upgrade", config).out())
          .contains("version 2 is now active (was 1)");
      Await.until(
          "version 2 is reported",
          () -> node.status().counters().getOrDefault(ReplicaReport.ACTIVE_VERSION, 0L) == 2);
      assertThat(CommandResult.of("admin", "upgrade", config).out()).contains("already active");
      assertThat(CommandResult.of("admin", "upgrade", config, "--to", "1").err())
          .contains("cannot downgrade the state machine");
      assertThat(CommandResult.of("admin", "upgrade", config, "--to", "0").code()).isEqualTo(2);
    }
  }

  @Test
  void negativeVersionErrorMentionsThatZeroIsValid() {
    assertThatThrownBy(() -> new UpgradeRequest(-1, false, false))
        .hasMessageContainingAll("or 0", "was -1");
  }
}
