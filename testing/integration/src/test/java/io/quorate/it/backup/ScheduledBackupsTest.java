// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.it.backup;

import static io.quorate.it.backup.WordListStateMachine.bytes;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.NodeId;
import io.quorate.api.Role;
import io.quorate.api.Session;
import io.quorate.core.group.GroupIdentity;
import io.quorate.core.port.ReplicaReport;
import io.quorate.node.Backups;
import io.quorate.node.QuorateNode;
import io.quorate.node.backup.BackupProgress;
import io.quorate.sim.contract.Await;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests scheduled backups and their retention. */
@Timeout(120)
class ScheduledBackupsTest {
  @TempDir private Path tempDir;

  @Test
  void leaderTakesPrunesAndReportsBackups() throws IOException {
    Path backups = tempDir.resolve("backups");
    TestGroup group =
        TestGroup.of(
            tempDir, "raft", 3, "backup { to = \"%s\", every = 1 s, keep = 2 }".formatted(backups));
    SortedMap<NodeId, QuorateNode> nodes = new TreeMap<>();
    try {
      for (String name : List.of("n1", "n2", "n3")) {
        nodes.put(NodeId.of(name), group.start(name));
      }
      nodes.firstEntry().getValue().log().submitIdempotent(bytes("kept")).join();
      awaitNewer(backups, "");
      String first = newest(backups);
      awaitNewer(backups, first);
      String second = newest(backups);
      awaitNewer(backups, second);
      Await.until(
          () -> !listBackups(backups).contains(first),
          () -> "the oldest backup was not deleted: " + listBackups(backups));
      Backups.unconfigured().verify(copyNewest(backups).toString(), BackupProgress.NONE);
      Await.untilAsserted(() -> nodes.values().forEach(node -> assertCounters(node.status())));

      // The next leader continues the schedule.
      NodeId leader = awaitLeader(nodes);
      nodes.remove(leader).abort();
      awaitNewer(backups, newest(backups));

      // A failed backup is reported in the status.
      replaceWithFile(backups);
      Await.until(
          () ->
              nodes.values().stream()
                  .anyMatch(node ->
                      node.status()
                          .protocol()
                          .details()
                          .getOrDefault("last_backup_failed", "")
                          .startsWith(backups + " is a file")),
          () ->
              "no backup failure reported in "
                  + nodes.values().stream().map(QuorateNode::status).toList());
    } finally {
      nodes.values().forEach(QuorateNode::abort);
    }
  }

  @Test
  void backupsOfAnotherGroupWithTheSameNameAreKept() throws IOException {
    Path backups = tempDir.resolve("backups");
    String schedule = "backup { to = \"%s\", every = 1 s, keep = 1 }".formatted(backups);
    try (QuorateNode unused =
        TestGroup.of(tempDir.resolve("lost"), "raft", 1, schedule).start("n1")) {
      awaitNewer(backups, "");
    }
    String ofLostGroup = newest(backups);

    try (QuorateNode unused =
        TestGroup.of(tempDir.resolve("new"), "raft", 1, schedule).start("n1")) {
      awaitNewer(backups, ofLostGroup);
      String first = newest(backups);
      Await.until(
          () -> !listBackups(backups).contains(first),
          () -> "the oldest backup was not deleted: " + listBackups(backups));
    }

    assertThat(listBackups(backups)).contains(ofLostGroup);
  }

  @Test
  void foreignReplicaAtMemberAddressIsNotBackedUp() throws IOException {
    Path backups = tempDir.resolve("backups");
    TestGroup other = TestGroup.of(tempDir.resolve("other"), "raft", 1, "");
    Files.writeString(other.config(), Files.readString(other.config()).replace("n1 =", "a1 ="));
    TestGroup group = TestGroup.of(tempDir.resolve("own"), "raft", 1, "");
    group.start("n1").close();
    Files.writeString(
        group.config(),
        """
        quorate.members.a1 = "%s"
        quorate.backup { to = "%s", every = 1 s, keep = 1 }
        """
            .formatted(other.node("a1").members().get(NodeId.of("a1")), backups),
        StandardOpenOption.APPEND);

    try (QuorateNode foreign = other.start("a1")) {
      // Opening a session ensures that the group has an id.
      Session unused = foreign.log().openSession().join();
      try (QuorateNode node = group.start("n1")) {
        Await.until(
            () -> detail(node, "last_backup_failed").contains("another group"),
            () -> "no backup failure reported in " + node.status());
      }
      Await.until(
          "the other group reports its id", () -> !detail(foreign, GroupIdentity.DETAIL).isEmpty());
      String id = detail(foreign, GroupIdentity.DETAIL);
      for (String name : listBackups(backups)) {
        assertThat(Files.readString(backups.resolve(name), ISO_8859_1)).doesNotContain(id);
      }
    }
  }

  private static void assertCounters(ReplicaReport report) {
    if (report.protocol().role() == Role.LEADER) {
      assertThat(report.counters().get("backup_age_ms")).isBetween(0L, 30_000L);
      assertThat(report.counters()).containsEntry("backups_failed", 0L);
    } else {
      assertThat(report.counters()).doesNotContainKey("backup_age_ms");
    }
  }

  /** Copies the newest backup, because the leader may delete it at any time. */
  private Path copyNewest(Path backups) throws IOException {
    try {
      return Files.copy(backups.resolve(newest(backups)), tempDir.resolve("copy"));
    } catch (NoSuchFileException deleted) {
      return copyNewest(backups);
    }
  }

  /** Replaces a directory with a file. Retries if the leader recreates the directory in between. */
  private void replaceWithFile(Path backups) throws IOException {
    Files.move(backups, Files.createTempDirectory(tempDir, "moved").resolve("backups"));
    try {
      Files.createFile(backups);
    } catch (FileAlreadyExistsException recreated) {
      replaceWithFile(backups);
    }
  }

  private static String detail(QuorateNode node, String key) {
    return node.status().protocol().details().getOrDefault(key, "");
  }

  private static NodeId awaitLeader(SortedMap<NodeId, QuorateNode> nodes) {
    Await.until(
        () ->
            nodes.values().stream()
                .anyMatch(node -> node.status().protocol().role() == Role.LEADER),
        () -> "no leader was elected");
    for (var each : nodes.entrySet()) {
      if (each.getValue().status().protocol().role() == Role.LEADER) {
        return each.getKey();
      }
    }
    return awaitLeader(nodes);
  }

  private static void awaitNewer(Path backups, String previous) {
    Await.until(
        () -> newest(backups).compareTo(previous) > 0,
        () -> "no backup newer than " + previous + listBackups(backups));
  }

  private static String newest(Path backups) {
    List<String> names = listBackups(backups);
    return names.isEmpty() ? "" : names.getLast();
  }

  /** Returns the names of all complete backups, oldest first. */
  private static List<String> listBackups(Path backups) {
    if (!Files.isDirectory(backups)) {
      return List.of();
    }
    try (Stream<Path> files = Files.list(backups)) {
      return files
          .map(file -> file.getFileName().toString())
          .filter(name -> !name.startsWith("."))
          .sorted()
          .toList();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
