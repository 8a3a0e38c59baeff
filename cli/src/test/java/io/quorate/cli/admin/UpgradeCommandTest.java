// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.cli.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.api.statemachine.StateMachine;
import io.quorate.cli.GroupFixture;
import io.quorate.core.port.ReplicaReport;
import io.quorate.core.version.UpgradeRequest;
import io.quorate.node.QuorateNode;
import io.quorate.sim.contract.Await;
import io.quorate.sim.contract.EchoStateMachine;
import io.quorate.sim.local.LocalCluster;
import java.io.IOException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests {@code admin upgrade}, and the versions in {@code status}. */
@Tag("full")
class UpgradeCommandTest extends GroupFixture {

  @Test
  void activatesOnlyASupportedHigherVersion() throws IOException {
    group = new LocalCluster(directory, "vsr", 1).set("state-machine.upgrade", "manual");
    LoggedCommands.submit(group, "first");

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
    try (QuorateNode node = group.start("n1", version2)) {
      assertThat(run("admin upgrade --dry-run --json").out())
          .isEqualToIgnoringNewLines("{\"dry_run\":true,\"from\":1,\"to\":2}");
      assertThat(run("status").out())
          .containsPattern("VERSION +ACTIVE +HEALTH")
          .containsPattern(" 2 +1 +ok");
      run("admin upgrade --to 3 --force")
          .assertFails(1)
          .contains("version 3 cannot be activated", "it was not applied")
          .hasLineCount(1);

      assertThat(run("admin upgrade").out()).contains("version 2 is now active (was 1)");
      Await.until(
          "version 2 is reported",
          () -> node.status().counters().getOrDefault(ReplicaReport.ACTIVE_VERSION, 0L) == 2);
      assertThat(run("admin upgrade").out()).contains("already active");
      assertThat(run("admin upgrade --to 1").err()).contains("cannot downgrade the state machine");
      assertThat(run("admin upgrade --to 0").code()).isEqualTo(2);
    }
  }

  @Test
  void negativeVersionErrorMentionsThatZeroIsValid() {
    assertThatThrownBy(() -> new UpgradeRequest(-1, false, false))
        .hasMessageContainingAll("or 0", "was -1");
  }
}
