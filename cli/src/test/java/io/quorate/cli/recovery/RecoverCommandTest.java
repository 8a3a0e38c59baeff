// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.cli.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.Role;
import io.quorate.cli.CommandResult;
import io.quorate.core.metrics.RoleHistory;
import io.quorate.core.protocol.ReplicaStatus;
import io.quorate.core.protocol.StopReason;
import io.quorate.node.QuorateNode;
import io.quorate.samples.kv.KvClient;
import io.quorate.samples.kv.KvStateMachine;
import io.quorate.sim.contract.Await;
import io.quorate.sim.local.LocalCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests {@code recover --lost-disk}, {@code --moved} and {@code --copy}. */
class RecoverCommandTest {
  @TempDir private Path tempDir;
  private @Nullable LocalCluster running;

  private Path config(String backend, int members) {
    return new LocalCluster(tempDir, backend, members).configFile();
  }

  private Path startGroupWithoutFirstDisk() {
    running = new LocalCluster(tempDir, "vsr", 3, KvStateMachine::new).startAll();
    running.awaitReady();
    running.wipe("n1");
    return running.configFile();
  }

  @AfterEach
  void stopGroup() {
    if (running != null) {
      running.close();
    }
  }

  private static CommandResult recover(Path config) {
    return CommandResult.of("recover", "--lost-disk", "--config", config, "--node", "n1");
  }

  private Path data(String node) {
    return tempDir.resolve("data/orders").resolve(node);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '¦',
      textBlock =
"""
          raft ¦ 2 ¦ form a majority, which is impossible in a group of size 2
          s3 ¦ 3 ¦ the s3 backend does not need recovery, because the state is stored in the bucket
          paxos ¦ 2 ¦ requires 2 other healthy replicas, but a group of size 2 has only 1
          vsr ¦ 1 ¦ requires 1 other healthy replicas, but a group of size 1 has only 0
          vsr ¦ 2 ¦ requires 2 other healthy replicas, but a group of size 2 has only 1
""")
  void rejectsUnrecoverableGroups(String backend, int members, String message) throws IOException {
    recover(config(backend, members)).assertFails(2).contains(message).hasLineCount(1);
    assertThat(data("n1")).doesNotExist();
  }

  @Test
  void needsTheRunningGroup() {
    recover(config("raft", 3))
        .assertFails(2)
        .contains("no member of the group responds")
        .hasLineCount(1);
    assertThat(data("n1")).doesNotExist();
  }

  @Test
  void preservesExistingFiles() throws IOException {
    Path config = startGroupWithoutFirstDisk();
    Files.createDirectories(data("n1").resolve("lost+found"));
    Files.writeString(data("n1").resolve(".backup-tool"), "stray");

    CommandResult run = recover(config);

    assertThat(run.err()).isEmpty();
    assertThat(run.code()).isZero();
    assertThat(run.out())
        .contains("n1 of group orders is prepared for recovery in " + data("n1"))
        .contains("quorate serve --config " + config + " --node n1");
    assertThat(Files.readString(data("n1").resolve("identity"))).contains("node=n1");
    assertThat(data("n1").resolve("recovering")).doesNotExist();
    assertThat(data("n1").resolve("lost+found")).isDirectory();
    assertThat(data("n1").resolve(".backup-tool")).hasContent("stray");

    recover(config)
        .assertFails(2)
        .contains(data("n1") + " already contains replica files (identity, log, m")
        .contains("move them aside and retry")
        .hasLineCount(1);
  }

  @Test
  void suggestedServeCommandKeepsOverrides() throws IOException {
    Path other = tempDir.resolve("new disk");
    CommandResult run =
        CommandResult.of(
            "recover",
            "--lost-disk",
            "--config",
            startGroupWithoutFirstDisk(),
            "--node",
            "n1",
            "--set",
            "data-dir=" + other);
    assertThat(run.err()).isEmpty();
    assertThat(run.out()).contains("--node n1 --set 'data-dir=" + other + "'");
    assertThat(other.resolve("orders/n1/identity")).exists();
  }

  @Test
  void recoversLostDiskFromPeers() throws IOException {
    String lost = "n3";
    try (LocalCluster group = new LocalCluster(tempDir, "vsr", 3, KvStateMachine::new).startAll()) {
      QuorateNode primary = group.node(group.awaitLeader());
      try (KvClient store = KvClient.open(primary.log()).join()) {
        for (int i = 0; i < 20; i++) {
          store.put("key " + i, "value").join();
        }
      }
      group.wipe(lost);
      CommandResult.on(group, "recover", "--lost-disk", "--node", "n3").assertSucceeds();
      QuorateNode back = group.start(lost);
      Await.until(
          "n3 is a follower with the full log on disk", () -> hasAll(back.status().protocol()));
      assertThat(back.status().roles())
          .extracting(RoleHistory.Moment::change)
          .filteredOn(change -> change.role() == Role.RECOVERING)
          .anyMatch(change -> change.reason().contains("the disk was lost"));
    }
  }

  @Test
  void copyGetsAnotherIdThanAMovedGroup() {
    try (LocalCluster group =
        new LocalCluster(tempDir, "raft", 3, KvStateMachine::new).startAll()) {
      group.awaitReady();
      String id = group.node("n1").status().protocol().details().get("group_id");
      group.killAll();

      CommandResult.on(group, "recover", "--copy", "--node", "n1")
          .assertFails(2)
          .contains("nothing was changed");
      CommandResult.on(group, "recover", "--copy", "--moved", "--node", "n1")
          .assertFails(2)
          .contains("but not both");
      declare(group, "--moved", "n1");
      assertThat(group.data("n1").resolve("members")).content().contains("id=" + id);
      assertThat(declare(group, "--copy", "n2"))
          .isNotEqualTo(id)
          .isEqualTo(declare(group, "--copy", "n3"));
    }
  }

  @Test
  void replicaWithAnotherGroupIdHaltsWithoutAPeerAndStartsOnceItIsCorrected() {
    try (LocalCluster group =
        new LocalCluster(tempDir, "paxos", 3, KvStateMachine::new).startAll()) {
      group.awaitReady();
      String id = group.node("n1").status().protocol().details().get("group_id");
      group.killAll();

      group.start(group.config("n1", Map.of("group-id", "4000000000000001")));
      group.awaitEach(
          node -> node.status().stopReason().equals(Optional.of(StopReason.WRONG_GROUP)));
      group.killAll();

      group.set("group-id", id).startAll().awaitReady();
      assertThat(group.nodes()).allMatch(node -> node.failure().isEmpty());
    }
  }

  /** Declares new addresses for all members, and returns the group id that the command prints. */
  private static String declare(LocalCluster group, String option, String node) {
    CommandResult run =
        CommandResult.on(
            group,
            "recover",
            option,
            "--node",
            node,
            "--set",
            "members.n1=127.0.0.9:1",
            "--set",
            "members.n2=127.0.0.9:2",
            "--set",
            "members.n3=127.0.0.9:3");
    run.assertSucceeds();
    return run.out().lines().findFirst().orElseThrow().replaceAll(".* ", "");
  }

  private static boolean hasAll(ReplicaStatus status) {
    return status.role() == Role.FOLLOWER
        && status.leader() != null
        && status.lastSlot() >= 20
        && status.durableSlot() == status.lastSlot();
  }
}
