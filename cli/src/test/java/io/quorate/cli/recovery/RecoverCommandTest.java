// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.cli.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.Role;
import io.quorate.cli.CommandResult;
import io.quorate.cli.GroupFixture;
import io.quorate.core.metrics.RoleHistory;
import io.quorate.core.protocol.StopReason;
import io.quorate.node.QuorateNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests {@code recover --lost-disk}, {@code --moved} and {@code --copy}. */
class RecoverCommandTest extends GroupFixture {

  private void startGroupWithoutFirstDisk() {
    create("vsr", 3).startAll().awaitReady();
    group.wipe("n1");
  }

  private CommandResult recover(String... options) {
    return run("recover --lost-disk --node n1", (Object[]) options);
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
    create(backend, members);
    recover().assertFails(2).contains(message).hasLineCount(1);
    assertThat(group.data("n1")).doesNotExist();
  }

  @Test
  void needsTheRunningGroup() {
    create("raft", 3);
    recover().assertFails(2).contains("no member of the group responds").hasLineCount(1);
    assertThat(group.data("n1")).doesNotExist();
  }

  @Test
  void recoversBesideExistingFiles() throws IOException {
    startGroupWithoutFirstDisk();
    Files.createDirectories(group.data("n1").resolve("lost+found"));
    Files.writeString(group.data("n1").resolve(".backup-tool"), "stray");

    CommandResult run = recover();

    assertThat(run.err()).isEmpty();
    assertThat(run.code()).isZero();
    assertThat(run.out())
        .contains("n1 of group orders is prepared for recovery in " + group.data("n1"))
        .contains("quorate serve --config " + group.config() + " --node n1");
    assertThat(Files.readString(group.data("n1").resolve("identity"))).contains("node=n1");
    assertThat(group.data("n1").resolve("recovering")).doesNotExist();
    assertThat(group.data("n1").resolve("lost+found")).isDirectory();
    assertThat(group.data("n1").resolve(".backup-tool")).hasContent("stray");

    recover()
        .assertFails(2)
        .contains(group.data("n1") + " already contains replica files (identity, log, m")
        .contains("move them aside and retry")
        .hasLineCount(1);

    QuorateNode back = group.start("n1");
    group.awaitReady();
    assertThat(back.status().roles())
        .extracting(RoleHistory.Moment::change)
        .filteredOn(change -> change.role() == Role.RECOVERING)
        .anyMatch(change -> change.reason().contains("the disk was lost"));
  }

  @Test
  void suggestedServeCommandKeepsOverrides() throws IOException {
    Path other = directory.resolve("new disk");
    startGroupWithoutFirstDisk();
    CommandResult run = recover("--set", "data-dir=" + other);

    assertThat(run.err()).isEmpty();
    assertThat(run.out()).contains("--set 'data-dir=" + other + "' --node n1");
    assertThat(other.resolve("orders/n1/identity")).exists();
  }

  @Test
  void copyGetsAnotherIdThanAMovedGroup() {
    create("raft", 3).startAll();
    group.awaitReady();
    String id = group.node("n1").status().protocol().details().get("group_id");
    group.killAll();

    run("recover --copy --node n1").assertFails(2).contains("nothing was changed");
    run("recover --copy --moved --node n1").assertFails(2).contains("but not both");
    declare("--moved", "n1");
    assertThat(group.data("n1").resolve("members")).content().contains("id=" + id);
    assertThat(declare("--copy", "n2")).isNotEqualTo(id).isEqualTo(declare("--copy", "n3"));
  }

  @Test
  void replicaWithAnotherGroupIdHaltsWithoutAPeerAndStartsOnceItIsCorrected() {
    create("paxos", 3).startAll();
    group.awaitReady();
    String id = group.node("n1").status().protocol().details().get("group_id");
    group.killAll();

    group.start(group.config("n1", Map.of("group-id", "4000000000000001")));
    group.awaitEach(node -> node.status().stopReason().equals(Optional.of(StopReason.WRONG_GROUP)));
    group.killAll();

    group.set("group-id", id).startAll().awaitReady();
    assertThat(group.nodes()).allMatch(node -> node.failure().isEmpty());
  }

  /** Declares new addresses for all members, and returns the group id that the command prints. */
  private String declare(String option, String node) {
    Object[] addresses =
        Stream.of(1, 2, 3).map(i -> "--set=members.n%1$s=127.0.0.9:%1$s".formatted(i)).toArray();
    String out = run("recover", option, "--node", node, addresses).assertSucceeds().actual();
    return out.lines().findFirst().orElseThrow().replaceAll(".* ", "");
  }
}
