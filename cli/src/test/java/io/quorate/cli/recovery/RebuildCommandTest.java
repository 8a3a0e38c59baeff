// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.cli.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.Role;
import io.quorate.cli.CommandResult;
import io.quorate.cli.GroupFixture;
import io.quorate.core.group.GroupIdentity;
import io.quorate.samples.kv.KvClient;
import io.quorate.samples.kv.KvStateMachine;
import io.quorate.sim.contract.Await;
import io.quorate.sim.contract.EchoStateMachine;
import io.quorate.sim.local.LocalCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Damages the log of a group, rebuilds it, and starts the group by the printed steps. */
@Tag("full")
class RebuildCommandTest extends GroupFixture {

  @Test
  void haltedReplicaSavesTheLastCopy() throws IOException {
    start("s3");
    increment(10);
    assertRefused("n1 is running");
    delete(objects("old"));
    Await.until("n1 halts", () -> group.node("n1").status().protocol().role() == Role.HALTED);
    group.stop("n1");

    assertThat(rebuild("--dry-run"))
        .contains("best source: a snapshot in ", "lost: nothing")
        .doesNotContain("applying");
    assertThat(objects("new")).isEmpty();
    rebuild();
    // Repeat the command after an interruption before, and one after, the write of the root.
    delete(objects("new/.*/root"));
    rebuild();
    rebuild();
    assertCountAfterRestart(10);
    group.stop("n1");
    assertRefused("must differ");
    assertRefused("already holds a log", "--set", "s3.prefix=old");
  }

  @Test
  void reportsWhatAGapLosesAndKeepsTheOldObjects() throws IOException {
    start("s3");
    increment(5);
    int before = objects("old/.*/log").size();
    increment(5);
    group.stop("n1");
    Files.delete(objects("old/.*/log").get(before));
    List<Path> evidence = objects("old");
    assertRefused("state machine", "--machine", EchoStateMachine.class.getName());

    assertThat(rebuild()).contains("lost: slot " + (before + 1) + ", ", "intact, but after a gap");
    assertCountAfterRestart(5);
    assertThat(objects("old")).isEqualTo(evidence);
  }

  @Test
  void reportsALostTailThatOnlyTheDataDirectoryReveals() throws IOException {
    start("s3");
    increment(1);
    List<Path> kept = objects("old");
    increment(20);
    group.stop("n1");
    delete(objects("old").stream().filter(file -> !kept.contains(file)).toList());

    assertThat(rebuild("--dry-run")).contains("known only from " + group.data("n1").toRealPath());
  }

  @Test
  void reportsLostWritesThatALaterEpochReplaced() throws IOException {
    start("s3");
    increment(2);
    int kept = objects("old/.*/log").size();
    increment(5);
    group.stop("n1");
    delete(objects("old/.*/log").stream().skip(kept).toList());
    Files.move(group.data("n1"), group.data("n1.witness"));
    group.start("n1");
    increment(15);
    group.stop("n1");
    assertThat(rebuild("--dry-run")).contains("lost: slots " + (kept + 1) + " to ", "n1.witness");
  }

  @Test
  void entriesContinueABackupAfterASwitch() throws IOException {
    start("raft -> s3");
    increment(5);
    List<Path> expired = objects("old/.*/(log|root)");
    String backup = backUp(group);
    increment(5);
    group.stop("n1");
    group.set("data-dir", directory.resolve("empty"));
    delete(expired);
    assertThat(rebuild("--dry-run")).contains("best source: snapshot old/", "directories of [n1]");
    delete(objects("old/.*/part"));

    assertRefused("neither an intact snapshot");
    assertThat(rebuild("--backup", backup)).contains("best source: backup", "lost: nothing");
    assertCountAfterRestart(10);
  }

  @Test
  void entriesContinueTheBackupThatTheyWereRestoredFrom() throws IOException {
    start("s3");
    increment(5);
    String backup = backUp(group);
    increment(20);
    group.stop("n1");
    group.set("data-dir", directory.resolve("restored")).set("s3.prefix", "restored");
    run("admin restore", backup).assertSucceeds();
    group.start("n1");
    increment(2);
    group.stop("n1");
    group.set("data-dir", directory.resolve("data")); // Only the replaced history is left on disk.
    delete(objects("restored/.*/snap"));

    assertThat(rebuild("--backup", backup)).contains("lost: nothing");
    assertCountAfterRestart(7);
  }

  @Test
  void refusesToMixGroups() throws IOException {
    String foreign;
    start("s3");
    increment(3);
    String id = groupId();
    group.stop("n1");
    try (var other =
        new LocalCluster(directory.resolve("other"), "s3", 1, KvStateMachine::new).startAll()) {
      KvClient.open(other.node("n1").log()).join().close();
      foreign = backUp(other);
    }

    assertRefused("Pass --group-id", "--backup", foreign);
    assertRefused("16 hexadecimal digits", "--group-id", "x");
    assertRefused("not the data directory", "--directory", directory.toString());
    rebuild("--backup", foreign, "--group-id", id);
    assertCountAfterRestart(3);
    assertThat(groupId()).isNotEqualTo(id);
  }

  private void start(String backend) {
    create(backend, 1)
        .configure(
            "s3 { prefix = old, probe = false, max-puts-per-second = 0, root-poll-interval = 1"
                + " s }")
        .startAll();
  }

  private String groupId() {
    return group.node("n1").status().protocol().details().getOrDefault(GroupIdentity.DETAIL, "");
  }

  private long increment(int times) {
    long count = 0;
    try (KvClient store = KvClient.open(group.node("n1").log()).join()) {
      for (int i = 0; i < times; i++) {
        count = store.increment("count", 1).join();
      }
    }
    return count;
  }

  private String backUp(LocalCluster source) {
    String backup = directory.resolve("backup").toString();
    CommandResult.on(source, "admin backup --to", backup).assertSucceeds();
    return backup;
  }

  private void assertCountAfterRestart(long count) throws IOException {
    group.set("s3.prefix", "new");
    Files.move(group.data("n1"), group.data("n1.old"));
    group.start("n1");
    assertThat(increment(1)).isEqualTo(count + 1);
  }

  private CommandResult attempt(String... options) {
    return run("admin rebuild --to-prefix new --yes", (Object[]) options);
  }

  private String rebuild(String... options) {
    return attempt(options).assertSucceeds().actual();
  }

  private void assertRefused(String message, String... options) {
    attempt(options).assertFails(2).contains(message).hasLineCount(1);
  }

  private List<Path> objects(String keyPattern) throws IOException {
    Path bucket = directory.resolve("bucket");
    try (Stream<Path> files = Files.walk(bucket)) {
      return files
          .filter(file ->
              bucket.relativize(file).toString().matches("(.*/)?" + keyPattern + ".*\\.object"))
          .sorted()
          .toList();
    }
  }

  private static void delete(List<Path> files) throws IOException {
    assertThat(files).isNotEmpty();
    for (Path file : files) {
      Files.delete(file);
    }
  }
}
