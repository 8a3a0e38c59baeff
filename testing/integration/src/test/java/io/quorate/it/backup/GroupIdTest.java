// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.it.backup;

import static io.quorate.it.backup.BackupSteps.readWords;
import static io.quorate.it.backup.BackupSteps.wordListCluster;
import static io.quorate.it.backup.WordListStateMachine.bytes;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.api.NodeId;
import io.quorate.api.ReadConsistency;
import io.quorate.api.ReplicatedLog;
import io.quorate.api.Session;
import io.quorate.core.group.GroupIdentity;
import io.quorate.node.QuorateClient;
import io.quorate.node.QuorateNode;
import io.quorate.sim.contract.Await;
import io.quorate.sim.local.LocalCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that group ids distinguish groups with the same name and addresses. */
@Timeout(120)
@Tag("full")
class GroupIdTest {
  @TempDir private Path tempDir;

  @ParameterizedTest
  @ValueSource(strings = {"raft", "vsr", "paxos", "s3"})
  void sessionsOfDeletedGroupDoNotAffectNewGroup(String backend) throws IOException {
    LocalCluster group = wordListCluster(tempDir, backend, 1);
    try (QuorateClient client = group.connect()) {
      Session writes;
      Session closes;
      try (QuorateNode node = group.start("n1")) {
        writes = openFrom(10, client);
        closes = client.log().openSession().join();
        writes.submit(bytes("old")).join();
        assertThat(readWords(node)).isEqualTo("old");
      }
      deleteData();

      try (QuorateNode node = group.start("n1");
          QuorateClient fresh = group.connect()) {
        Session first = openFrom(writes.id(), fresh);
        Session second = fresh.log().openSession().join();
        assertThat(List.of(first.id(), second.id())).containsExactly(writes.id(), closes.id());
        first.submit(bytes("a")).join();
        first.submit(bytes("b")).join();

        closes.close();
        assertThatThrownBy(() -> writes.submit(bytes("lost")).join())
            .hasMessageContaining("unrelated group");
        second.submit(bytes("c")).join();

        assertThat(readWords(node)).isEqualTo("a b c");
      }
    }
  }

  /** A session's id is its log index, and a new group writes a varying number of entries. */
  private static Session openFrom(long id, QuorateClient client) {
    Session session = client.log().openSession().join();
    return session.id() >= id ? session : openFrom(id, client);
  }

  @ParameterizedTest
  @ValueSource(strings = {"raft", "s3"})
  void aRestoredGroupHasANewIdAndKeepsItsSessions(String backend) throws IOException {
    LocalCluster group = wordListCluster(tempDir, backend, 1);
    String backup = tempDir.resolve("backup").toString();
    try (QuorateClient client = group.connect()) {
      String id;
      try (QuorateNode node = group.start("n1")) {
        id = awaitId(node); // The group id is assigned even without client requests.
        assertThat(node.status().sessions()).isZero();
      }
      Session session;
      try (QuorateNode node = group.start("n1")) {
        session = client.log().openSession().join();
        session.submit(bytes("before")).join();
        assertThat(awaitId(node)).isEqualTo(id);
        assertThat(group.backUp(backup).groupId()).hasToString(id);
      }
      deleteData();
      group.restore(backup);

      try (QuorateNode node = group.start("n1")) {
        session.submit(bytes("after")).join();

        assertThat(readWords(node)).isEqualTo("before after");
        assertThat(awaitId(node)).isNotEqualTo(id);
      }
    }
  }

  @Test
  void foreignReplicaDoesNotStopPartiallyStartedGroup() throws IOException {
    LocalCluster production =
        wordListCluster(tempDir.resolve("production"), "raft", 3).initialize();
    LocalCluster test = wordListCluster(tempDir.resolve("test"), "raft", 3).initialize();
    try (QuorateNode n1 = test.start("n1");
        var _ = test.start("n2")) {
      assertThat(awaitId(n1)).isNotEmpty();
    }
    test.set("members.n2", production.config("n2").members().get(NodeId.of("n2")));

    try (QuorateNode n2 = production.start("n2");
        QuorateNode n3 = production.start("n3")) {
      assertThat(awaitId(n2)).isEqualTo(awaitId(n3));
      try (var _ = test.start("n1");
          QuorateClient client = test.connect()) {
        Supplier<String> health =
            () -> client.report(NodeId.of("n1"), Await.TIMEOUT).join().health();
        Await.until(() -> health.get().matches(".*(another group|excluded from).*"), health);
      }

      assertThat(n2.status().health()).doesNotContain("excluded from");
    }
  }

  @Test
  void clientsIgnoreAnotherGroupAtTheAddressOfAMember() {
    try (LocalCluster production = wordListCluster(tempDir.resolve("production"), "raft", 3);
        LocalCluster test = wordListCluster(tempDir.resolve("test"), "raft", 1);
        QuorateClient remote = production.connect()) {
      test.set("members.n1", production.config("n1").members().get(NodeId.of("n1")));
      production.startAll().awaitReady();
      remote.findMembers(Await.TIMEOUT);
      production.killAll();
      QuorateNode foreign = test.start("n1");
      assertThat(awaitId(foreign)).isNotEmpty();

      // Without a quorum, the only leader that the clients can find is that of the other group.
      for (ReplicatedLog log : List.of(production.start("n2").log(), remote.log())) {
        Duration timeout = Duration.ofMillis(500);
        assertThat(Await.failure(log.submitIdempotent(bytes("word"), timeout))).isNotNull();
        assertThat(Await.failure(log.read(bytes(""), ReadConsistency.LINEARIZABLE, timeout)))
            .isNotNull();
      }

      production.start("n3");
      remote.log().openSession().join().submit(bytes("last")).join();
      assertThat(readWords(production.node("n2"))).contains("last");
      assertThat(readWords(foreign)).isEmpty();
    }
  }

  @Test
  void replicaThatWaitsToJoinCanUseTheLog() {
    try (LocalCluster group = wordListCluster(tempDir, "raft", 1).startAll()) {
      group.join("n2");

      group.node("n2").log().openSession().join().submit(bytes("word")).join();

      assertThat(readWords(group.node("n1"))).isEqualTo("word");
    }
  }

  private void deleteData() throws IOException {
    for (String name : List.of("data", "bucket")) {
      if (Files.exists(tempDir.resolve(name))) {
        Files.move(tempDir.resolve(name), tempDir.resolve("deleted-" + name));
      }
    }
  }

  private static String awaitId(QuorateNode node) {
    Await.until(() -> !id(node).isEmpty(), () -> "no group id in " + node.status());
    return id(node);
  }

  private static String id(QuorateNode node) {
    return node.status().protocol().details().getOrDefault(GroupIdentity.DETAIL, "");
  }
}
