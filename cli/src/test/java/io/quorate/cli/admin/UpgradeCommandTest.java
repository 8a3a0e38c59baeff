// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.cli.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.api.statemachine.StateMachine;
import io.quorate.cli.CommandResult;
import io.quorate.core.port.ReplicaReport;
import io.quorate.core.version.UpgradeRequest;
import io.quorate.node.QuorateNode;
import io.quorate.sim.contract.Await;
import io.quorate.sim.contract.EchoStateMachine;
import io.quorate.sim.local.LocalCluster;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests {@code admin upgrade}, and the versions in {@code status}. */
@Tag("full")
class UpgradeCommandTest {
  @TempDir private Path tempDir;

  @Test
  void activatesOnlyASupportedHigherVersion() throws IOException {
    LocalCluster replica =
        new LocalCluster(tempDir, "vsr", 1).set("state-machine.upgrade", "manual");
    LoggedCommands.submit(replica, "first");
    String config = "--config=" + replica.config();
    StateMachine version2 =
        new EchoStateMachine() {
          @Override
          public String name() {
            return EchoStateMachine.class.getName();
          }

          @Override
          public int version() {
            return 2;
          }
        };
    try (QuorateNode node = replica.start("n1", version2)) {
      assertThat(CommandResult.of("admin", "upgrade", config, "--dry-run", "--json").out())
          .isEqualToIgnoringNewLines("{\"dry_run\":true,\"from\":1,\"to\":2}");
      assertThat(CommandResult.of("status", config).out())
          .containsPattern("VERSION +ACTIVE +HEALTH")
          .containsPattern(" 2 +1 +ok");
      CommandResult.of("admin", "upgrade", config, "--to", "3", "--force")
          .assertFails(1)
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
