// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.it.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.NodeId;
import io.quorate.core.port.ReplicaReport;
import io.quorate.core.protocol.StopReason;
import io.quorate.it.released.CrashingStorage;
import io.quorate.it.released.ReleaseArtifacts;
import io.quorate.node.QuorateClient;
import io.quorate.sim.contract.Await;
import io.quorate.sim.local.TestProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Starts the current code on the groups with a past that releases have stored. {@code
 * testing/integration/released/groups.sh} describes them.
 */
@Timeout(300)
@Tag("full")
@Tag("essential")
final class StoredGroupsTest {
  private static final NodeId N1 = NodeId.of("n1");

  @TempDir private Path directory;
  @AutoClose private StoredGroup group;

  @ParameterizedTest
  @CsvSource(
      textBlock =
          """
          # release, archive,             backend, voters
          b337d15d9, served-raft,         raft,    n1 n2 n3
          b337d15d9, served-raft-rocksdb, raft,    n1 n2 n3
          b337d15d9, served-vsr,          vsr,     n1 n2 n3
          b337d15d9, served-paxos,        paxos,   n1 n2 n3
          b337d15d9, served-s3-folder,    s3,      n1
          b337d15d9, served-switched,     vsr,     n1 n2 n3
          b337d15d9, replaced,            raft,    n1 n2 n4
          b337d15d9, lost-disk,           vsr,     n1 n2 n3
          b337d15d9, forced,              raft,    n1 n2 n3
          b337d15d9, restored,            paxos,   n1 n2 n3
          b337d15d9, to-s3,               s3,      n1 n2 n3
          b337d15d9, from-s3,             raft,    n1 n2 n3
          b337d15d9, missed-change,       paxos,   n1 n2 n4
          b337d15d9, missed-switch,       vsr,     n1 n2 n3
          b337d15d9, learner,             vsr,     n1 n2 n3
          b337d15d9, former-keys-raft,    raft,    n1
          b337d15d9, former-keys-vsr,     vsr,     n1
          b337d15d9, former-keys-paxos,   paxos,   n1
          """)
  void opensWholeAndSurvivesACrash(String release, String archive, String backend, String voters)
      throws IOException {
    unpack(release, archive);

    group.startAll();

    assertWhole();
    group.writeToAll("opened");
    try (QuorateClient client = group.connect()) {
      assertThat(Await.value(client.report(N1, Await.TIMEOUT)).backend()).isEqualTo(backend);
      assertThat(Await.value(client.admin().voters(N1)))
          .extracting(NodeId::value)
          .containsExactlyInAnyOrder(voters.split(" "));
    }
    assertSurvivesACrash();
  }

  @ParameterizedTest
  @ValueSource(strings = "b337d15d9")
  void backupIsRestored(String release) throws IOException {
    unpack(release, "served-backup");

    group.run("admin", "restore", directory.resolve("raft.backup").toString());
    group.startAll();

    assertWhole();
  }

  @ParameterizedTest
  @ValueSource(strings = "b337d15d9")
  void excludedReplicaStaysExcludedUntilItIsRecovered(String release) throws IOException {
    unpack(release, "excluded");

    group.start("n3"); // No peer runs that could exclude it again.
    awaitExclusionOfN3(StopReason.DATA_LOST);

    group.start("n1");
    group.start("n2");
    assertN3CanBeRecovered();
  }

  /** An empty directory looks the same as a lost disk. */
  @ParameterizedTest
  @ValueSource(strings = "b337d15d9")
  void memberThatNeverStartedIsExcludedUntilItIsRecovered(String release) throws IOException {
    unpack(release, "never-met");

    group.startAll();

    assertWhole();
    awaitExclusionOfN3(StopReason.DATA_LOST);
    assertN3CanBeRecovered();
  }

  /** Only the stored switch has the bucket, and it uses the former names of other keys. */
  @ParameterizedTest
  @ValueSource(strings = "b337d15d9")
  void switchedGroupOpensOnceItsFileNamesTheBucket(String release) throws IOException {
    unpack(release, "former-keys-s3");
    Path file = directory.resolve("quorate.conf");
    try (TestProcess refused = QuorateJvm.serve(file, "n1").start()) {
      assertThat(refused.awaitExit()).isEqualTo(2);
      assertThat(refused.err()).contains("its configuration does not name", "objects");
    }

    Files.writeString(
        file, "quorate.s3 { store = folder, folder = objects }", StandardOpenOption.APPEND);
    group.startAll();

    assertWhole();
    assertSurvivesACrash();
  }

  /** The members of these groups have different files, which the first start must reconcile. */
  @Tag("slow")
  @Timeout(900)
  @ParameterizedTest
  @CsvSource({"b337d15d9, missed-change", "b337d15d9, missed-switch", "b337d15d9, learner"})
  void migrationSurvivesACrashAtEachWrite(String release, String archive) throws IOException {
    Path root = directory;
    boolean crashed = true;
    for (int writes = 0; crashed; writes++) {
      directory = Files.createDirectory(root.resolve("after-" + writes));
      unpack(release, archive);
      crashed = new CrashingStorage(writes).runUntilCrashOrMigrated(group.configs());
      assertThat(crashed || writes > 0).as("the migration writes a file").isTrue();

      group.startAll();

      assertWhole();
      group.writeToAll("opened");
      group.close();
    }
  }

  /** n3 was down, so it still has the data. Only the files of n1 and n2 record the destruction. */
  @ParameterizedTest
  @ValueSource(strings = "b337d15d9")
  void destroyedDirectoriesDoNotJoinTheOldGroup(String release) throws IOException {
    unpack(release, "destroyed-raft");

    group.startAll();

    awaitReport(
        "n1",
        report -> assertThat(report.health()).contains("n3 has the data of the destroyed group"));
    group.kill("n3");
    Files.move(group.data("n3"), directory.resolve("destroyed"));
    group.start("n3");
    assertThat(group.scan()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = "b337d15d9")
  void tombstoneExcludesTheOldGroup(String release) throws IOException {
    unpack(release, "destroyed-s3");

    group.start("n3");
    awaitExclusionOfN3(StopReason.DESTROYED);

    group.start("n1");
    assertThat(group.scan()).isEmpty();
  }

  private void unpack(String release, String archive) throws IOException {
    Path groups = ReleaseArtifacts.directory(release).resolve("groups");
    group = new StoredGroup(groups.resolve(archive + ".zip"), directory);
  }

  private void assertWhole() throws IOException {
    // The archives may omit the key that showed when the group was ready.
    List<String> found = group.scan().stream().filter(line -> !line.contains("\"ready\"")).toList();
    assertThat(found)
        .isNotEmpty()
        .isEqualTo(Files.readAllLines(directory.resolve("expected.ndjson")));
  }

  private void assertN3CanBeRecovered() throws IOException {
    group.kill("n3");
    Files.move(group.data("n3"), directory.resolve("outdated"));
    group.run("recover", "--lost-disk", "--node", "n3");
    group.start("n3");
    assertWhole();
    group.writeToAll("recovered");
    assertSurvivesACrash();
  }

  /** Without n1, the group needs the votes and logs of all other voters. */
  private void assertSurvivesACrash() {
    List<String> before = group.scan();
    group.kill("n1");
    if (group.members().size() > 1) {
      group.writeToAll("without n1");
    }
    group.start("n1");
    group.writeToAll("with n1");
    assertThat(group.scan()).containsAll(before);
  }

  private void awaitExclusionOfN3(StopReason reason) {
    awaitReport("n3", report -> assertThat(report.stopReason()).contains(reason));
  }

  private void awaitReport(String node, Consumer<ReplicaReport> assertion) {
    try (QuorateClient client = group.connect()) {
      Await.untilAsserted(() ->
          assertThat(MultiProcessCluster.reports(client)).hasEntrySatisfying(node, assertion));
    }
  }
}
