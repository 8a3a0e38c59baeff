// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.cli.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.quorate.cli.CommandResult;
import io.quorate.cli.GroupFixture;
import io.quorate.sim.contract.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests {@code admin backup}, {@code admin verify} and {@code admin restore}. */
@Tag("full")
class BackupCommandsTest extends GroupFixture {

  @Test
  void aGroupIsBackedUpAndRestored() throws IOException {
    String backup = directory.resolve("monday").toString();
    create("raft", 3).startAll();
    put(group.node(group.awaitLeader()), "greeting", "hello");

    run("admin backup", "--to", backup, "--dry-run")
        .assertSucceeds()
        .startsWith("would back up group orders from n")
        .contains("(follower) to");
    assertThat(Path.of(backup)).doesNotExist();

    CommandResult taken = run("admin backup", "--to", backup, "--json");
    assertThat(taken.code()).as(taken.err()).isZero();
    JsonNode json = taken.json();
    assertThat(json.path("group").asText()).isEqualTo("orders");
    assertThat(json.path("bytes").asLong()).isPositive();

    run("admin backup", "--to", backup)
        .assertFails(1)
        .contains(backup + " already exists")
        .hasLineCount(1);

    run("admin restore", backup)
        .assertFails(2)
        .contains("already contains replica files")
        .hasLineCount(1);
    run("admin restore", backup, "--set", "data-dir=" + directory.resolve("beside"))
        .assertFails(2)
        .contains(" of group orders is running, but a restore creates a new group")
        .hasLineCount(1);

    group.close();
    CommandResult.run("admin verify", backup)
        .assertSucceeds()
        .startsWith(backup + " is intact: group orders (raft) up to");

    Path config =
        Files.writeString(
            directory.resolve("new.conf"),
            """
            quorate {
              group = copy, backend = vsr, data-dir = "%s"
              members { a = "127.0.0.1:%s", b = "127.0.0.1:%s" }
            }
            """
                .formatted(directory.resolve("new"), FreePorts.nextPort(), FreePorts.nextPort()));
    CommandResult planned =
        CommandResult.run("admin restore", backup, "--config", config, "--dry-run");
    assertThat(planned.out()).contains("a of group copy (vsr) would be prepared in ");
    assertThat(directory.resolve("new")).doesNotExist();

    CommandResult behind =
        CommandResult.run(
            "admin restore", backup, "--config", config, "--dry-run", "--restore", "1000");
    assertThat(behind.err())
        .startsWith("warning: the time of this recovery (1970-")
        .hasLineCount(1);
    assertThat(behind.code()).isZero();
    CommandResult.run("admin restore", backup, "--config", config, "--restore", "1800000000000")
        .assertFails(2)
        .contains("must be a Unix timestamp in seconds")
        .hasLineCount(1);

    CommandResult.run(
            "admin restore", backup, "--config", config, "--node", "a", "--set", "snapshot.keep=3")
        .assertSucceeds()
        .contains("a of group copy (vsr) is prepared in " + directory.resolve("new/copy/a"))
        .contains("--set snapshot.keep=3 --node b --restore ");
    assertThat(directory.resolve("new/copy/b")).doesNotExist();

    String number = Long.toString(Instant.now().getEpochSecond());
    CommandResult.run(
            "admin restore", backup, "--config", config, "--node", "b", "--restore", number)
        .assertSucceeds()
        .contains("start the replicas when all members are prepared with --restore " + number)
        .doesNotContain("--node a");
  }

  @Test
  void reportsInvalidBackups() throws IOException {
    CommandResult.run("admin verify", directory.resolve("none").toString())
        .assertFails(1)
        .contains("backup not found: " + directory.resolve("none"));

    Path other = Files.writeString(directory.resolve("other"), "something else");
    CommandResult.run("admin verify", other.toString())
        .assertFails(1)
        .contains(other + " is damaged: the backup header is missing");

    CommandResult.run("admin verify", "gs://bucket/monday")
        .assertFails(2)
        .contains("gs://bucket has an unsupported scheme. Use a path or s3://…");

    CommandResult.run("admin verify", "s3://bucket")
        .assertFails(2)
        .contains("s3://bucket has no backup name. Append a name, as in s3://bucket/monday");
  }
}
