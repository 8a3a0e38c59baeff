// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.it.backup;

import static io.quorate.it.backup.BackupSteps.backUp;
import static io.quorate.it.backup.BackupSteps.readWords;
import static io.quorate.it.backup.BackupSteps.restore;
import static io.quorate.it.backup.BackupSteps.wordListCluster;
import static io.quorate.it.backup.WordListStateMachine.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.NodeId;
import io.quorate.api.Role;
import io.quorate.it.process.Directories;
import io.quorate.node.QuorateClient;
import io.quorate.node.QuorateNode;
import io.quorate.node.QuorateStorage;
import io.quorate.node.config.Endpoint;
import io.quorate.sim.contract.Await;
import io.quorate.sim.local.LocalCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs the procedures of the operator's manual on groups with and without a backend switch. */
@Tag("slow")
@Timeout(300)
@ParameterizedClass
@ValueSource(
    strings = {
      "raft",
      "vsr",
      "paxos",
      "s3",
      "s3 -> raft",
      "raft -> vsr",
      "vsr -> paxos",
      "paxos -> s3"
    })
class RecoveryProceduresTest {
  @Parameter private String backend;
  @TempDir private Path tempDir;
  @AutoClose private LocalCluster group;

  @BeforeEach
  void start() {
    group = wordListCluster(tempDir, backend, 3).startAll();
    writeAndExpect("a", "a");
  }

  private boolean usesS3() {
    return backend.endsWith("s3");
  }

  private void writeAndExpect(String word, String words) {
    Await.value(Await.value(group.node("n1").log().openSession()).submit(bytes(word)));
    for (QuorateNode node : group.nodes()) {
      assertThat(readWords(node)).isEqualTo(words);
    }
    long index = group.node(group.awaitLeader()).status().appliedIndex();
    group.awaitEach(node ->
        node.isReady()
            && node.status().healthy()
            && node.status().role() != Role.RECOVERING
            && node.status().appliedIndex() >= index);
  }

  @Test
  void backupAndRestore() throws IOException {
    String backup = tempDir.resolve("backup").toString();
    backUp(group, backup);
    writeAndExpect("lost", "a lost");
    group.names().forEach(group::wipe);

    restore(group.set("s3.prefix", "restored"), backup);
    group.startAll();

    writeAndExpect("b", "a b");
  }

  @Test
  void copiesOfDataDirectories() throws IOException {
    var names = group.names();
    group.killAll();
    for (String name : names) {
      Directories.copy(group.data(name), tempDir.resolve("copy-" + name));
    }
    group.startAll();
    writeAndExpect("later", "a later");
    group.killAll();

    for (String name : names) {
      Files.move(group.data(name), tempDir.resolve("replaced-" + name));
      Files.move(tempDir.resolve("copy-" + name), group.data(name));
    }
    group.set("bootstrap", "never").startAll();

    writeAndExpect("b", usesS3() ? "a later b" : "a b");
  }

  /** The manual of earlier releases has this step. */
  @Test
  void copiesWithoutMembersFiles() throws IOException {
    // A replica cannot tell whether the snapshot of a switch has the latest id.
    group.set("group-id", group.node("n1").status().identity());
    for (String name : group.names()) {
      group.kill(name);
      Files.deleteIfExists(group.data(name).resolve("members"));
    }
    group.startAll();

    writeAndExpect("b", "a b");
  }

  @Test
  void lostDisk() {
    group.wipe("n3");
    if (!usesS3()) {
      QuorateStorage.recover(group.config("n3"));
    }
    group.start("n3");
    writeAndExpect("b", "a b");

    group.kill("n2");
    writeAndExpect("c", "a b c");
  }

  @Test
  void lostMajority() {
    group.killAll();
    group.wipe("n2");
    if (!usesS3()) {
      group.forceRecovery("n1");
    }
    group.start("n1");
    writeAndExpect("b", "a b");

    Endpoint address = Endpoint.parse(group.join("n2"));
    if (!usesS3()) {
      try (QuorateClient client = group.connect()) {
        Await.value(client.admin().forced().addVoter(NodeId.of("n1"), NodeId.of("n2"), address));
      }
    }
    writeAndExpect("c", "a b c");
  }
}
