// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.it.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.NodeId;
import io.quorate.core.protocol.StopReason;
import io.quorate.it.released.ReleaseArtifacts;
import io.quorate.node.QuorateClient;
import io.quorate.sim.contract.Await;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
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
          b337d15d9, never-met,           raft,    n1 n2 n3
          b337d15d9, missed-change,       paxos,   n1 n2 n4
          b337d15d9, missed-switch,       vsr,     n1 n2 n3
          b337d15d9, learner,             vsr,     n1 n2 n3
          b337d15d9, former-keys-raft,    raft,    n1
          b337d15d9, former-keys-vsr,     vsr,     n1
          b337d15d9, former-keys-paxos,   paxos,   n1
          b337d15d9, former-keys-s3,      s3,      n1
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

    group.kill("n3");
    Files.move(group.data("n3"), directory.resolve("outdated"));
    group.run("recover", "--lost-disk", "--node", "n3");
    group.startAll();
    assertWhole();
    group.writeToAll("recovered");
    assertSurvivesACrash();
  }

  /** n3 was down, so it still has the data. Only the files of n1 and n2 record the destruction. */
  @ParameterizedTest
  @ValueSource(strings = "b337d15d9")
  void destroyedDirectoriesExcludeTheOldGroup(String release) throws IOException {
    unpack(release, "destroyed-raft");

    group.startAll();

    awaitExclusionOfN3(StopReason.DESTROYED);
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
    try (QuorateClient client = group.connect()) {
      Await.untilAsserted(() ->
          assertThat(MultiProcessCluster.reports(client))
              .hasEntrySatisfying(
                  "n3", report -> assertThat(report.stopReason()).contains(reason)));
    }
  }
}
