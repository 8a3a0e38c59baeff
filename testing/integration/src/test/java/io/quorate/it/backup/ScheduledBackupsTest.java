// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.it.backup;

import static io.quorate.it.backup.BackupSteps.append;
import static io.quorate.it.backup.BackupSteps.wordListCluster;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.NodeId;
import io.quorate.api.Role;
import io.quorate.core.group.GroupIdentity;
import io.quorate.core.port.ReplicaReport;
import io.quorate.node.Backups;
import io.quorate.node.QuorateNode;
import io.quorate.node.backup.BackupProgress;
import io.quorate.sim.contract.Await;
import io.quorate.sim.local.LocalCluster;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests scheduled backups and their retention. */
@Timeout(120)
@Tag("full")
class ScheduledBackupsTest {
  @TempDir private Path tempDir;

  @Test
  void leaderTakesPrunesAndReportsBackups() throws IOException {
    Path backups = tempDir.resolve("backups");
    LocalCluster group =
        wordListCluster(tempDir, "raft", 3)
            .configure("backup { to = \"%s\", every = 1 s, keep = 2 }".formatted(backups));
    try (group) {
      append(group.startAll().node("n1"), "kept");
      awaitNewer(backups, "");
      String first = newest(backups);
      awaitNewer(backups, first);
      String second = newest(backups);
      awaitNewer(backups, second);
      Await.until(
          () -> !listBackups(backups).contains(first),
          () -> "the oldest backup was not deleted: " + listBackups(backups));
      Backups.unconfigured().verify(copyNewest(backups).toString(), BackupProgress.NONE);
      Await.untilAsserted(() -> group.nodes().forEach(node -> assertCounters(node.status())));

      // The next leader continues the schedule.
      group.kill(group.awaitLeader());
      awaitNewer(backups, newest(backups));

      // A failed backup is reported in the status.
      replaceWithFile(backups);
      Await.until(
          () ->
              group.nodes().stream()
                  .anyMatch(node ->
                      node.status()
                          .protocol()
                          .details()
                          .getOrDefault("last_backup_failed", "")
                          .startsWith(backups + " is a file")),
          () ->
              "no backup failure reported in "
                  + group.nodes().stream().map(QuorateNode::status).toList());
    }
  }

  @Test
  void backupsOfAnotherGroupWithTheSameNameAreKept() throws IOException {
    Path backups = tempDir.resolve("backups");
    String schedule = "backup { to = \"%s\", every = 1 s, keep = 1 }".formatted(backups);
    try (var _ =
        wordListCluster(tempDir.resolve("lost"), "raft", 1).configure(schedule).start("n1")) {
      awaitNewer(backups, "");
    }
    String ofLostGroup = newest(backups);

    try (var _ =
        wordListCluster(tempDir.resolve("new"), "raft", 1).configure(schedule).start("n1")) {
      awaitNewer(backups, ofLostGroup);
      String first = newest(backups);
      Await.until(
          () -> !listBackups(backups).contains(first),
          () -> "the oldest backup was not deleted: " + listBackups(backups));
    }

    assertThat(listBackups(backups)).contains(ofLostGroup);
  }

  @Test
  @Tag("slow")
  void neitherSideOfAForcedRecoveryDeletesTheBackupsOfTheOther() {
    Path backups = tempDir.resolve("backups");
    try (LocalCluster group =
        wordListCluster(tempDir, "raft", 3)
            .configure("backup { to = \"%s\", every = 1 s, keep = 1 }".formatted(backups))) {
      group.startAll();
      awaitNewer(backups, "");
      group.killAll();
      group.forceRecovery("n1");

      for (List<String> side : List.of(List.of("n1"), List.of("n2", "n3"))) {
        String ofOtherSide = newest(backups);
        side.forEach(group::start);
        awaitNewer(backups, ofOtherSide);
        String first = newest(backups);
        Await.until("a backup is deleted", () -> !listBackups(backups).contains(first));
        group.killAll();
        assertThat(listBackups(backups)).contains(ofOtherSide);
      }
    }
  }

  @Test
  void foreignReplicaAtMemberAddressIsNotBackedUp() throws IOException {
    Path backups = tempDir.resolve("backups");
    LocalCluster other = wordListCluster(tempDir.resolve("other"), "raft", 1);
    Files.writeString(
        other.configFile(), Files.readString(other.configFile()).replace("n1 =", "a1 ="));
    LocalCluster group = wordListCluster(tempDir.resolve("own"), "raft", 1);
    group.start("n1").close();
    group.set("members.a1", other.config("a1").members().get(NodeId.of("a1")));
    group.configure("backup { to = \"%s\", every = 1 s, keep = 1 }".formatted(backups));

    try (QuorateNode foreign = other.start("a1")) {
      // Opening a session ensures that the group has an id.
      var _ = foreign.log().openSession().join();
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
      assertThat(report.counters().get("backup_age_ms")).isBetween(0L, Await.TIMEOUT.toMillis());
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
