// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.cli.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.quorate.cli.CommandRun;
import io.quorate.cli.RunningGroup;
import io.quorate.cli.support.Json;
import io.quorate.node.QuorateNode;
import io.quorate.samples.kv.KvClient;
import io.quorate.sim.contract.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests {@code admin backup}, {@code admin verify} and {@code admin restore}. */
class BackupCommandsTest {
  @TempDir private Path folder;

  @Test
  void aGroupIsBackedUpAndRestored() throws IOException {
    String backup = folder.resolve("monday").toString();
    try (RunningGroup group = new RunningGroup(folder)) {
      QuorateNode leader = group.nodes().get(group.leader());
      assertThat(leader).isNotNull();
      try (KvClient store = KvClient.open(leader.log()).join()) {
        store.put("greeting", "hello").join();
      }

      CommandRun dry = run("backup", "--to", backup, "--config", group.config(), "--dry-run");
      assertThat(dry.out()).startsWith("would copy group orders from n").contains("(follower) to");
      assertThat(dry.code()).as(dry.err()).isZero();
      assertThat(Path.of(backup)).doesNotExist();

      CommandRun taken = run("backup", "--to", backup, "--config", group.config(), "--json");
      assertThat(taken.code()).as(taken.err()).isZero();
      JsonNode json = Json.parse(taken.out());
      assertThat(json.path("group").asText()).isEqualTo("orders");
      assertThat(json.path("bytes").asLong()).isPositive();

      CommandRun again = run("backup", "--to", backup, "--config", group.config());
      assertThat(again.err()).contains(backup + " already exists").hasLineCount(1);
      assertThat(again.code()).isEqualTo(1);

      CommandRun onto = run("restore", backup, "--config", group.config());
      assertThat(onto.err()).contains("already contains replica files").hasLineCount(1);
      assertThat(onto.code()).isEqualTo(2);
      CommandRun beside =
          run(
              "restore",
              backup,
              "--config",
              group.config(),
              "--set",
              "data-dir=" + folder.resolve("beside"));
      assertThat(beside.err())
          .contains(" of group orders is running, but a restore creates a new group")
          .hasLineCount(1);
      assertThat(beside.code()).isEqualTo(2);
    }

    CommandRun verified = run("verify", backup);
    assertThat(verified.out()).startsWith(backup + " is intact: group orders (raft) up to");
    assertThat(verified.code()).isZero();

    Path config =
        Files.writeString(
            folder.resolve("new.conf"),
            """
            quorate {
              group = copy, backend = vsr, data-dir = "%s"
              members { a = "127.0.0.1:%s", b = "127.0.0.1:%s" }
            }
            """
                .formatted(folder.resolve("new"), FreePorts.one(), FreePorts.one()));
    CommandRun planned = run("restore", backup, "--config", config.toString(), "--dry-run");
    assertThat(planned.out()).contains("a of group copy (vsr) would be prepared in ");
    assertThat(folder.resolve("new")).doesNotExist();

    CommandRun behind =
        run("restore", backup, "--config", config.toString(), "--dry-run", "--restore", "1000");
    assertThat(behind.err())
        .startsWith("warning: the time of this recovery (1970-")
        .hasLineCount(1);
    assertThat(behind.code()).isZero();
    CommandRun millis =
        run("restore", backup, "--config", config.toString(), "--restore", "1800000000000");
    assertThat(millis.err()).contains("must be a time in seconds since 1970").hasLineCount(1);
    assertThat(millis.code()).isEqualTo(2);

    CommandRun restored = run("restore", backup, "--config", config.toString(), "--node", "a");
    assertThat(restored.code()).as(restored.err()).isZero();
    assertThat(restored.out())
        .contains("a of group copy (vsr) is prepared in " + folder.resolve("new/copy/a"))
        .contains("--node b --restore ");
    assertThat(folder.resolve("new/copy/b")).doesNotExist();
  }

  private static CommandRun run(String command, String... more) {
    String[] words = new String[more.length + 2];
    words[0] = "admin";
    words[1] = command;
    System.arraycopy(more, 0, words, 2, more.length);
    return CommandRun.of(words);
  }

  @Test
  void whatIsNoBackupIsNamed() throws IOException {
    CommandRun missing = run("verify", folder.resolve("none").toString());
    assertThat(missing.err()).contains("there is no backup " + folder.resolve("none"));
    assertThat(missing.code()).isEqualTo(1);

    Path other = Files.writeString(folder.resolve("other"), "something else");
    CommandRun wrong = run("verify", other.toString());
    assertThat(wrong.err()).contains(other + " is damaged: the backup header is missing");
    assertThat(wrong.code()).isEqualTo(1);

    CommandRun kind = run("verify", "gs://bucket/monday");
    assertThat(kind.err()).contains("gs://bucket has an unsupported scheme. Use a path or s3://…");
    assertThat(kind.code()).isEqualTo(2);

    CommandRun nameless = run("verify", "s3://bucket");
    assertThat(nameless.err()).contains("s3://bucket has no backup name. Use s3://bucket/NAME");
    assertThat(nameless.code()).isEqualTo(2);
  }
}
