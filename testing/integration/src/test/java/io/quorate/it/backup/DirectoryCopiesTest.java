// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.it.backup;

import static io.quorate.it.backup.BackupSteps.readWords;
import static io.quorate.it.backup.BackupSteps.wordListCluster;
import static io.quorate.it.backup.WordListStateMachine.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.NodeId;
import io.quorate.api.Role;
import io.quorate.node.QuorateClient;
import io.quorate.node.QuorateStorage;
import io.quorate.node.config.Endpoint;
import io.quorate.sim.contract.Await;
import io.quorate.sim.local.LocalCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Restores copies of data directories whose snapshots are older than a recovery. */
@Tag("slow")
@Timeout(300)
class DirectoryCopiesTest {
  @TempDir private Path tempDir;
  @AutoClose private LocalCluster group;

  @Test
  void snapshotThatRecordsALostDiskDoesNotExcludeItsReplacement() throws IOException {
    startWithSnapshot(3);
    group.wipe("n3");
    QuorateStorage.recover(group.config("n3"));
    group.start("n3");
    write("b");

    deleteMembersFiles();
    group.start("n1");
    group.kill("n1");
    group.start("n1");
    group.start("n3");

    write("c");
    assertThat(readWords(group.node("n3"))).isEqualTo("a b c");
  }

  @Test
  void snapshotFromBeforeAForcedRecoveryDoesNotExcludeTheSurvivor() throws IOException {
    startWithSnapshot(2);
    group.killAll();
    group.wipe("n2");
    group.forceRecovery("n1");
    group.start("n1");
    write("b");
    Endpoint address = Endpoint.parse(group.join("n2"));
    try (QuorateClient client = group.connect()) {
      Await.value(client.admin().forced().addVoter(NodeId.of("n1"), NodeId.of("n2"), address));
    }
    write("c");
    Await.value(group.node("n2").takeSnapshot());

    deleteMembersFiles();
    group.set("members.n2", address).start("n2");
    group.start("n1");
    group.awaitReady();

    write("d");
    assertThat(readWords(group.node("n1"))).isEqualTo("a b c d");
  }

  @Test
  void groupWithoutSnapshotAndMembersFilesAsksForItsId() throws IOException {
    group = wordListCluster(tempDir, "raft", 2).startAll();
    write("a");
    String id = group.node("n1").status().identity().toString();
    group.killAll();
    for (String name : group.initialMembers()) {
      Files.delete(group.data(name).resolve("members"));
    }

    group.startAll().awaitEach(node -> node.status().health().contains("in the log is " + id));
  }

  private void startWithSnapshot(int size) {
    group = wordListCluster(tempDir, "raft", size).startAll();
    group.awaitEach(node -> "1".equals(node.status().protocol().details().get("feature_level")));
    write("a");
    Await.value(group.node("n1").takeSnapshot());
  }

  /** Also sets the group id, because a replica cannot tell whether its snapshot has the latest. */
  private void deleteMembersFiles() throws IOException {
    group.set("group-id", group.node("n1").status().identity());
    for (String name : group.names()) {
      group.kill(name);
      Files.delete(group.data(name).resolve("members"));
    }
  }

  private void write(String word) {
    group.awaitEach(node -> node.status().role() != Role.RECOVERING);
    long index =
        Await.value(Await.value(group.node("n1").log().openSession()).submit(bytes(word))).index();
    group.awaitEach(node -> node.status().appliedIndex() >= index);
  }
}
