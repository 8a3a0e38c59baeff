// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.cli.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.Role;
import io.quorate.api.Session;
import io.quorate.api.statemachine.ApplyContext;
import io.quorate.api.statemachine.SnapshotSource;
import io.quorate.api.statemachine.StateMachine;
import io.quorate.cli.CommandResult;
import io.quorate.cli.GroupFixture;
import io.quorate.node.QuorateNode;
import io.quorate.node.ReplicaRepair;
import io.quorate.node.backup.BackupProgress;
import io.quorate.samples.kv.KvStateMachine;
import io.quorate.sim.contract.Await;
import io.quorate.sim.local.LocalCluster;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests {@code admin repair} on groups of three replicas. */
class RepairCommandTest extends GroupFixture {
  /**
   * A state machine that counts commands. The test corrupts the count to make a replica diverge.
   */
  private record Counter(AtomicLong count) implements StateMachine {
    @Override
    public String name() {
      return new KvStateMachine().name();
    }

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

  private CommandResult repair(String node, String... more) {
    return run("admin repair --node", node, more);
  }

  private static long put(QuorateNode node, String key) {
    long index = put(node, key, "value");
    // The leader acknowledges the write, so a follower may not have applied it yet.
    Await.until("the replica has applied the write", () -> node.status().appliedIndex() >= index);
    return node.status().appliedIndex();
  }

  private AtomicLong restartAsCounter(String id) {
    group.kill(id);
    AtomicLong count = new AtomicLong();
    group.start(id, new Counter(count));
    return count;
  }

  private void increment() {
    try (Session session = group.node(group.awaitLeader()).log().openSession().join()) {
      session.submit(new byte[1]).join();
    }
  }

  private void awaitHealthy() {
    Await.until(
        "the running replicas are healthy",
        () -> group.nodes().stream().allMatch(peer -> peer.status().healthy()));
  }

  private void awaitHalt(String name) {
    Await.until(name + " halts", () -> group.node(name).status().role() == Role.HALTED);
  }

  private static List<Path> snapshots(Path data) throws IOException {
    try (Stream<Path> files = Files.list(data.resolve("snapshots"))) {
      return files.toList();
    }
  }

  /**
   * Repairs a former leader, whose log and hard state are both older than the snapshot that it
   * receives.
   */
  @Tag("full")
  @ParameterizedTest
  @ValueSource(strings = {"raft", "vsr", "paxos", "s3", "raft -> s3"})
  void repairedReplicaServesAndLeads(String backend) throws IOException {
    create(backend, 3).startAll();
    String broken = group.awaitLeader();
    Path data = group.node(broken).config().dataDirectory();
    put(group.node(broken), "before");
    group.node(broken).takeSnapshot().join();
    assertThat(repair(broken).err())
        .contains("in use", "Stop replica " + broken + " before you repair it");
    group.kill(broken);
    List<Path> old = snapshots(data);
    Files.writeString(data.resolve("results"), "wrong");
    put(group.node(group.awaitLeader()), "meanwhile");
    awaitHealthy();

    for (int run = 0; run < 2; run++) {
      repair(broken).assertSucceeds();
      assertThat(snapshots(data)).hasSize(1).doesNotContainAnyElementsOf(old);
      assertThat(data.resolve("results")).doesNotExist();
    }

    QuorateNode back = group.start(broken);
    long index = put(group.node(group.awaitLeader()), "after");
    Await.until(
        "the replica has caught up or halted",
        () -> back.status().appliedIndex() >= index || back.status().role() == Role.HALTED);
    assertThat(back.status().role()).as(back.status().health()).isNotEqualTo(Role.HALTED);
    group.makeLeader(broken);
    put(back, "last");
    for (String key : List.of("before", "meanwhile", "after", "last")) {
      assertThat(get(back, key)).isEqualTo("value");
    }
  }

  @Tag("full")
  @Test
  void replacesAWrongSnapshotThatSurvivesRestarts() throws IOException {
    create("raft", 3).startAll();
    group.names().forEach(id -> restartAsCounter(id));
    String broken = group.awaitLeader().equals("n1") ? "n2" : "n1";
    AtomicLong corrupted = restartAsCounter(broken);
    increment();
    Await.until("the replica has applied the command", () -> corrupted.get() == 1);
    corrupted.set(100);
    group.node(broken).takeSnapshot().join();
    increment();
    awaitHalt(broken);
    restartAsCounter(broken);
    awaitHalt(broken);
    assertThat(group.node(broken).status().protocol().details())
        .containsEntry("stop_reason", "diverged");
    group.kill(broken);

    repair(broken).assertSucceeds();
    AtomicLong repaired = restartAsCounter(broken);
    increment();
    Await.until("the replica has the right count", () -> repaired.get() == 3);
    Await.until("the repaired replica is healthy", () -> group.node(broken).status().healthy());
  }

  private CommandResult accept(String node) {
    return run("admin accept --node", node, "--yes");
  }

  @Tag("full")
  @ParameterizedTest
  @ValueSource(strings = {"raft", "s3"})
  void acceptsChangedResultsOfAHaltedReplica(String backend) throws IOException {
    group = new LocalCluster(directory, backend, 1, () -> new Counter(new AtomicLong())).startAll();
    increment();
    assertThat(accept("n1").err()).contains("no disputed results");
    group.stop("n1");
    QuorateNode changed = group.start("n1", new Counter(new AtomicLong(10)));
    Await.until("the replica halts", () -> changed.status().role() == Role.HALTED);
    assertThat(changed.status().health()).contains("quorate admin accept");
    assertThat(accept("n1").err()).contains("Stop its process");
    group.kill("n1");

    assertThat(accept("n1").out()).contains("You can now start");

    AtomicLong count = new AtomicLong(10);
    group.start("n1", new Counter(count));
    increment();
    assertThat(count).hasValue(12);
  }

  @Tag("full")
  @Test
  void copiesTheAcceptedStateWhenAllReplicasDiffer() throws IOException {
    AtomicLong seed = new AtomicLong();
    group =
        new LocalCluster(
                directory, "raft", 3, () -> new Counter(new AtomicLong(seed.addAndGet(10))))
            .startAll();
    AtomicLong kept = restartAsCounter("n1");
    awaitHealthy();
    Await.value(group.node(group.awaitLeader()).log().submitIdempotent(new byte[1]));
    Await.until(
        "all replicas are suspended",
        () ->
            group.nodes().stream()
                .allMatch(node -> node.status().health().contains("quorate admin accept")));

    assertThat(accept("n1").out()).contains("repair --from n1");

    for (String other : List.of("n2", "n3")) {
      group.kill(other);
      repair(other, "--from", "n1").assertSucceeds();
      assertThat(restartAsCounter(other)).hasValue(kept.get());
    }
    increment();
    awaitHealthy();
  }

  @Tag("full")
  @Test
  void refusesPeersOfAnotherGroupWithTheSameName() throws IOException {
    String n1 = "n1";
    Path first = Files.createDirectory(directory.resolve("first"));
    group = new LocalCluster(first, "raft", 3, KvStateMachine::new).startAll();
    put(group.node(n1), "key");
    group.node(n1).takeSnapshot().join();
    Path data = first.resolve("data/orders/n1");
    List<Path> old = snapshots(data);
    group.close();
    create("raft", 3).startAll().nodes().forEach(node -> put(node, "key"));
    String setting = "data-dir=" + first.resolve("data");
    assertThat(repair(n1, "--set", setting).err()).contains("belongs to a different group");
    assertThat(repair(n1, "--set", setting, "--from", "n9").err())
        .contains("n9 is not a healthy peer");
    assertThat(snapshots(data)).isEqualTo(old);
  }

  @Tag("full")
  @Test
  void waitsForAnElection() throws IOException {
    create("raft", 3).startAll();
    long index = put(group.node("n1"), "key");
    group.killAll();
    group.start("n2");
    BackupProgress completesQuorum =
        new BackupProgress() {
          @Override
          public void at(long doneBytes, long totalBytes) {}

          @Override
          public void begins(String step) {
            if (!group.names().contains("n3")) {
              group.start("n3");
            }
          }
        };

    assertThat(ReplicaRepair.run(group.config("n1"), Optional.empty(), completesQuorum).index())
        .isGreaterThanOrEqualTo(index);
  }

  @Test
  void refusesAMissingDirectoryAndItselfAsThePeer() throws IOException {
    create("raft", 1);
    repair("n1").assertFails(2).contains("contains no replica data");
    assertThat(directory.resolve("data")).doesNotExist();
    assertThat(repair("n1", "--from", "n1").err()).contains("must name different replicas");
  }
}
