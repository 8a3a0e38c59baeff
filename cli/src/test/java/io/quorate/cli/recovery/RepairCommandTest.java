// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.cli.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.NodeId;
import io.quorate.api.ReadConsistency;
import io.quorate.api.Role;
import io.quorate.api.Session;
import io.quorate.api.statemachine.ApplyContext;
import io.quorate.api.statemachine.SnapshotSource;
import io.quorate.api.statemachine.StateMachine;
import io.quorate.cli.CommandResult;
import io.quorate.cli.EmbeddedCluster;
import io.quorate.cli.SingleReplicaFixture;
import io.quorate.node.QuorateConfig;
import io.quorate.node.QuorateNode;
import io.quorate.samples.kv.KvClient;
import io.quorate.sim.contract.Await;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests {@code admin repair} on groups of three replicas. */
class RepairCommandTest {
  /**
   * A state machine that counts commands. The test corrupts the count to make a replica diverge.
   */
  private record Counter(AtomicLong count) implements StateMachine {
    @Override
    public byte[] apply(byte[] command, ApplyContext context) {
      return new byte[] {(byte) count.incrementAndGet()};
    }

    @Override
    public byte[] query(byte[] query) {
      return query;
    }

    @Override
    public SnapshotSource capture() {
      long captured = count.get();
      return out -> new DataOutputStream(out).writeLong(captured);
    }

    @Override
    public void restore(InputStream in, int version) throws IOException {
      count.set(new DataInputStream(in).readLong());
    }
  }

  // A repair fails during an election, so the timeouts must outlast the pauses of a busy machine.
  private static final String RAFT = "raft { election-timeout = 1 s .. 2 s }";
  private static final String VSR = "vsr { view-change-timeout = 2 s }";
  private static final String PAXOS = "paxos { election-timeout = 1 s .. 2 s }";

  @TempDir private Path folder;

  private static CommandResult repair(EmbeddedCluster group, NodeId node, String... more) {
    List<String> args =
        new ArrayList<>(
            List.of("admin", "repair", "--config", group.config(), "--node", node.value()));
    args.addAll(List.of(more));
    return CommandResult.of(args.toArray(String[]::new));
  }

  private static QuorateNode node(EmbeddedCluster group, NodeId id) {
    return Objects.requireNonNull(group.nodes().get(id));
  }

  private static long put(QuorateNode node, String key) {
    try (KvClient store = KvClient.open(node.log()).join()) {
      long index = store.put(key, "value").join().revision();
      // The leader acknowledges the write, so a follower may not have applied it yet.
      Await.until("the replica has applied the write", () -> node.status().appliedIndex() >= index);
    }
    return node.status().appliedIndex();
  }

  private static AtomicLong restartAsCounter(EmbeddedCluster group, NodeId id) {
    group.kill(id);
    AtomicLong count = new AtomicLong();
    QuorateConfig config = QuorateConfig.load(Path.of(group.config()), id);
    group.nodes().put(id, QuorateNode.start(config, new Counter(count)));
    return count;
  }

  private static void increment(EmbeddedCluster group) {
    try (Session session = node(group, group.awaitLeader()).log().openSession().join()) {
      session.submit(new byte[1]).join();
    }
  }

  private static void awaitHealthy(EmbeddedCluster group) {
    Await.until(
        "the running replicas are healthy",
        () -> group.nodes().values().stream().allMatch(peer -> peer.status().healthy()));
  }

  /** Transfers leadership until the target leads, because an election can abort a transfer. */
  private static void makeLeader(EmbeddedCluster group, NodeId target) {
    Await.untilAsserted(() -> {
      NodeId leader = group.awaitLeader();
      if (!leader.equals(target)) {
        Await.value(node(group, leader).transferLeadership(Optional.of(target)));
      }
      assertThat(group.awaitLeader()).isEqualTo(target);
    });
  }

  private static List<Path> snapshots(Path directory) throws IOException {
    try (Stream<Path> files = Files.list(directory.resolve("snapshots"))) {
      return files.toList();
    }
  }

  /**
   * Repairs a former leader, whose log and hard state are both older than the snapshot that it
   * receives.
   */
  @Tag("full")
  @ParameterizedTest
  @ValueSource(strings = {RAFT, VSR, PAXOS, "s3"})
  void repairedReplicaServesAndLeads(String backend) throws IOException {
    String settings =
        backend.equals("s3")
            ? "s3 { store = folder, folder = \"" + folder.resolve("bucket") + "\" }"
            : backend;
    try (EmbeddedCluster group = new EmbeddedCluster(folder, settings)) {
      NodeId broken = group.awaitLeader();
      Path directory = node(group, broken).config().dataDirectory();
      put(node(group, broken), "before");
      node(group, broken).takeSnapshot().join();
      assertThat(repair(group, broken).err())
          .contains("in use", "Stop replica " + broken + " before you repair it");
      group.kill(broken);
      List<Path> old = snapshots(directory);
      Files.writeString(directory.resolve("results"), "wrong");
      put(node(group, group.awaitLeader()), "meanwhile");
      awaitHealthy(group);

      for (int run = 0; run < 2; run++) {
        CommandResult repaired = repair(group, broken);
        assertThat(repaired.code()).as(repaired.err()).isZero();
        assertThat(snapshots(directory)).hasSize(1).doesNotContainAnyElementsOf(old);
        assertThat(directory.resolve("results")).doesNotExist();
      }

      group.start(broken);
      QuorateNode back = node(group, broken);
      long index = put(node(group, group.awaitLeader()), "after");
      Await.until(
          "the replica has caught up or halted",
          () -> back.status().appliedIndex() >= index || back.status().role() == Role.HALTED);
      assertThat(back.status().role()).as(back.status().health()).isNotEqualTo(Role.HALTED);
      makeLeader(group, broken);
      put(back, "last");
      for (String key : List.of("before", "meanwhile", "after", "last")) {
        assertThat(KvClient.reading(back.log()).get(key, ReadConsistency.LINEARIZABLE).join())
            .isPresent();
      }
    }
  }

  @Tag("full")
  @Test
  void replacesAWrongSnapshotThatSurvivesRestarts() throws IOException {
    try (EmbeddedCluster group = new EmbeddedCluster(folder, RAFT)) {
      List.copyOf(group.nodes().keySet()).forEach(id -> restartAsCounter(group, id));
      NodeId broken = NodeId.of(group.awaitLeader().value().equals("n1") ? "n2" : "n1");
      AtomicLong corrupted = restartAsCounter(group, broken);
      increment(group);
      Await.until("the replica has applied the command", () -> corrupted.get() == 1);
      corrupted.set(100);
      node(group, broken).takeSnapshot().join();
      increment(group);
      Await.until(
          "the diverged replica halts", () -> node(group, broken).status().role() == Role.HALTED);
      restartAsCounter(group, broken);
      Await.until(
          "the diverged replica halts again",
          () -> node(group, broken).status().role() == Role.HALTED);
      group.kill(broken);
      awaitHealthy(group);

      CommandResult run = repair(group, broken);
      assertThat(run.code()).as(run.err()).isZero();
      AtomicLong repaired = restartAsCounter(group, broken);
      increment(group);
      Await.until("the replica has the right count", () -> repaired.get() == 3);
      Await.until("the repaired replica is healthy", () -> node(group, broken).status().healthy());
    }
  }

  @Tag("full")
  @Test
  void refusesPeersOfAnotherGroupWithTheSameName() throws IOException {
    NodeId n1 = NodeId.of("n1");
    Path first = Files.createDirectory(folder.resolve("first"));
    try (EmbeddedCluster group = new EmbeddedCluster(first, RAFT)) {
      put(node(group, n1), "key");
      node(group, n1).takeSnapshot().join();
    }
    Path directory = first.resolve("data/orders/n1");
    List<Path> old = snapshots(directory);
    try (EmbeddedCluster other = new EmbeddedCluster(folder, RAFT)) {
      other.nodes().values().forEach(node -> put(node, "key"));
      String data = "data-dir=" + first.resolve("data");
      assertThat(repair(other, n1, "--set", data).err()).contains("belongs to a different group");
      assertThat(repair(other, n1, "--set", data, "--from", "n9").err())
          .contains("n9 is not a healthy peer");
    }
    assertThat(snapshots(directory)).isEqualTo(old);
  }

  @Test
  void refusesAMissingDirectoryAndItselfAsThePeer() throws IOException {
    String config = new SingleReplicaFixture(folder, "raft").config();
    CommandResult missing = CommandResult.of("admin", "repair", "--config", config, "--node", "n1");
    assertThat(missing.code()).isEqualTo(2);
    assertThat(missing.err()).contains("contains no replica data");
    assertThat(folder.resolve("data")).doesNotExist();
    assertThat(
            CommandResult.of("admin", "repair", "--config", config, "--node", "n1", "--from", "n1")
                .err())
        .contains("must name different replicas");
  }
}
