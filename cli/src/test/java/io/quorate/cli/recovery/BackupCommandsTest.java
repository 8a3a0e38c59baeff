// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.cli.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.quorate.cli.CommandResult;
import io.quorate.cli.support.Json;
import io.quorate.node.QuorateNode;
import io.quorate.samples.kv.KvClient;
import io.quorate.samples.kv.KvStateMachine;
import io.quorate.sim.contract.FreePorts;
import io.quorate.sim.local.LocalCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests {@code admin backup}, {@code admin verify} and {@code admin restore}. */
@Tag("full")
class BackupCommandsTest {
  @TempDir private Path tempDir;

  @Test
  void aGroupIsBackedUpAndRestored() throws IOException {
    String backup = tempDir.resolve("monday").toString();
    try (LocalCluster group =
        new LocalCluster(tempDir, "raft", 3, KvStateMachine::new).startAll()) {
      QuorateNode leader = group.node(group.awaitLeader());
      assertThat(leader).isNotNull();
      try (KvClient store = KvClient.open(leader.log()).join()) {
        store.put("greeting", "hello").join();
      }

      run("backup", "--to", backup, "--config", group.config(), "--dry-run")
          .assertSucceeds()
          .startsWith("would back up group orders from n")
          .contains("(follower) to");
      assertThat(Path.of(backup)).doesNotExist();

      CommandResult taken = run("backup", "--to", backup, "--config", group.config(), "--json");
      assertThat(taken.code()).as(taken.err()).isZero();
      JsonNode json = Json.parse(taken.out());
      assertThat(json.path("group").asText()).isEqualTo("orders");
      assertThat(json.path("bytes").asLong()).isPositive();

      run("backup", "--to", backup, "--config", group.config())
          .assertFails(1)
          .contains(backup + " already exists")
          .hasLineCount(1);

      run("restore", backup, "--config", group.config())
          .assertFails(2)
          .contains("already contains replica files")
          .hasLineCount(1);
      run(
              "restore",
              backup,
              "--config",
              group.config(),
              "--set",
              "data-dir=" + tempDir.resolve("beside"))
          .assertFails(2)
          .contains(" of group orders is running, but a restore creates a new group")
          .hasLineCount(1);
    }

    run("verify", backup)
        .assertSucceeds()
        .startsWith(backup + " is intact: group orders (raft) up to");

    Path config =
        Files.writeString(
            tempDir.resolve("new.conf"),
            """
            quorate {
              group = copy, backend = vsr, data-dir = "%s"
              members { a = "127.0.0.1:%s", b = "127.0.0.1:%s" }
            }
            """
                .formatted(tempDir.resolve("new"), FreePorts.nextPort(), FreePorts.nextPort()));
    CommandResult planned = run("restore", backup, "--config", config.toString(), "--dry-run");
    assertThat(planned.out()).contains("a of group copy (vsr) would be prepared in ");
    assertThat(tempDir.resolve("new")).doesNotExist();

    CommandResult behind =
        run("restore", backup, "--config", config.toString(), "--dry-run", "--restore", "1000");
    assertThat(behind.err())
        .startsWith("warning: the time of this recovery (1970-")
        .hasLineCount(1);
    assertThat(behind.code()).isZero();
    run("restore", backup, "--config", config.toString(), "--restore", "1800000000000")
        .assertFails(2)
        .contains("must be a Unix timestamp in seconds")
        .hasLineCount(1);

    run("restore", backup, "--config", config.toString(), "--node", "a")
        .assertSucceeds()
        .contains("a of group copy (vsr) is prepared in " + tempDir.resolve("new/copy/a"))
        .contains("--node b --restore ");
    assertThat(tempDir.resolve("new/copy/b")).doesNotExist();
  }

  private static CommandResult run(Object... words) {
    return CommandResult.of("admin", words);
  }

  @Test
  void reportsInvalidBackups() throws IOException {
    run("verify", tempDir.resolve("none").toString())
        .assertFails(1)
        .contains("backup not found: " + tempDir.resolve("none"));

    Path other = Files.writeString(tempDir.resolve("other"), "something else");
    run("verify", other.toString())
        .assertFails(1)
        .contains(other + " is damaged: the backup header is missing");

    run("verify", "gs://bucket/monday")
        .assertFails(2)
        .contains("gs://bucket has an unsupported scheme. Use a path or s3://…");

    run("verify", "s3://bucket")
        .assertFails(2)
        .contains("s3://bucket has no backup name. Append a name, as in s3://bucket/monday");
  }
}
