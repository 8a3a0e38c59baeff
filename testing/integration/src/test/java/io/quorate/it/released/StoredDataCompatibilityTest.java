// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.it.released;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.ReadConsistency;
import io.quorate.api.ReplicatedLog;
import io.quorate.api.watch.Watch;
import io.quorate.it.process.CliResult;
import io.quorate.node.QuorateNode;
import io.quorate.node.Replay;
import io.quorate.samples.kv.KvClient;
import io.quorate.samples.kv.KvResult.Item;
import io.quorate.samples.kv.KvStateMachine;
import io.quorate.sim.Backends;
import io.quorate.sim.contract.Await;
import io.quorate.sim.contract.FreePorts;
import io.quorate.sim.local.LocalCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Starts the current code on data directories left by crashed replicas of earlier releases. */
@Timeout(180)
@Tag("essential")
class StoredDataCompatibilityTest {
  /** The archive that every build opens. The others are tagged {@code full}. */
  private static final Path QUICK =
      ReleaseArtifacts.directory(ReleaseArtifacts.LATEST).resolve("raft.zip");

  /**
   * A backend switch stores the members' addresses, so a switched group needs the ports that {@code
   * Store.java} used. They are below the range of {@link FreePorts}.
   */
  private static final List<Integer> SWITCHED_PORTS = List.of(9741, 9742, 9743);

  @TempDir private Path tempDir;
  @AutoClose private LocalCluster group;

  /** Returns the data directories of the key-value store, which are named after their backend. */
  static List<Path> archives() throws IOException {
    return ReleaseArtifacts.files(".zip").stream()
        .filter(file -> Backends.names().contains(backendOf(file)))
        .filter(file -> !file.equals(QUICK))
        .toList();
  }

  /**
   * Returns two test cases for each backup: one restores it to Raft data directories, and the other
   * to an S3 bucket.
   */
  static Stream<Arguments> backups() throws IOException {
    return ReleaseArtifacts.files("/backup.zip").stream()
        .flatMap(file -> Stream.of(Arguments.of(file, "raft"), Arguments.of(file, "s3")));
  }

  @Test
  void raftDataIsReadableAndWritable() throws IOException, InterruptedException {
    oldDataIsReadableAndWritable(QUICK);
  }

  @Tag("full")
  @ParameterizedTest
  @MethodSource("archives")
  void oldDataIsReadableAndWritable(Path archive) throws IOException, InterruptedException {
    ReleaseArtifacts.unpack(archive, tempDir);
    List<Item> expected = expected();
    String backend = backendOf(archive);
    boolean switched = archive.endsWith("raft-to-vsr.zip");
    configure(backend, switched ? SWITCHED_PORTS : FreePorts.nextPorts(3));
    try (Stream<Path> nodes = Files.list(tempDir.resolve("data/orders"))) {
      nodes.forEach(data -> admin("inspect", data.toString()));
    }
    Replay.of(tempDir.resolve("data/orders/n1").toString()).assertMatches(new KvStateMachine());
    if (backend.equals("s3")) {
      admin("inspect", "--config", group.config());
    }
    group.startAll();
    assertEachHas(expected);
    assertThat(group.nodes())
        .extracting(QuorateNode::backend)
        .containsOnly(switched ? "vsr" : backend);
    try (KvClient store = KvClient.open(log()).join()) {
      assertThat(store.increment("counter", 1).join()).isEqualTo(4);
      assertThat(store.delete("schlüssel-07").join().existed())
          .as("the deleted key must not exist")
          .isFalse();
      long revision = store.put("schlüssel-07", "again").join().revision();
      expected.add(7, new Item("schlüssel-07", "again", revision));
    }
    Item counter =
        KvClient.reading(log()).get("counter", ReadConsistency.LINEARIZABLE).join().orElseThrow();
    expected.set(0, counter);
    assertEachHas(expected);
    group.node("n1").takeSnapshot().join();
    group.killAll();

    group.startAll();
    assertEachHas(expected);
    try (Watch watch = log().watch(counter.revision())) {
      assertThat(watch.next().index()).isEqualTo(counter.revision());
    }
  }

  @Tag("full")
  @ParameterizedTest
  @MethodSource("backups")
  void backupIsVerifiedAndRestored(Path archive, String backend) throws IOException {
    ReleaseArtifacts.unpack(archive, tempDir);
    String backup = tempDir.resolve("orders.backup").toString();
    configure(backend, FreePorts.nextPorts(3));
    admin("verify", backup);
    Replay.of(backup).assertMatches(new KvStateMachine());
    admin("restore", backup, "--config", group.config());

    group.startAll();
    assertEachHas(expected());
    try (KvClient store = KvClient.open(log()).join()) {
      assertThat(store.increment("counter", 1).join()).isEqualTo(4);
    }
  }

  /** The first release stored no group id, so its directories must also agree on one. */
  @Tag("full")
  @Timeout(900)
  @Test
  void migrationSurvivesACrashAtEachWrite() throws IOException {
    Path root = tempDir;
    List<Integer> ports = FreePorts.nextPorts(3);
    boolean crashed = true;
    for (int writes = 0; crashed; writes++) {
      tempDir = root.resolve("after-" + writes);
      ReleaseArtifacts.unpack(ReleaseArtifacts.directory("99c6f1c").resolve("raft.zip"), tempDir);
      configure("raft", ports);
      crashed =
          new CrashingStorage(writes)
              .runUntilCrashOrMigrated(group.initialMembers().stream().map(group::config).toList());
      assertThat(crashed || writes > 0).as("the migration writes a file").isTrue();

      group.startAll();

      assertEachHas(expected());
      group.awaitReady();
      group.killAll();
    }
  }

  private static String backendOf(Path archive) {
    return archive.getFileName().toString().split("[-.]", 2)[0];
  }

  private List<Item> expected() throws IOException {
    List<Item> expected = new ArrayList<>();
    for (String line : Files.readAllLines(tempDir.resolve("expected.tsv"))) {
      String[] parts = line.split("\t", 3);
      expected.add(new Item(parts[1], parts[2], Long.parseLong(parts[0])));
    }
    return expected;
  }

  /** The configuration omits the log store type, which the replica must detect from its files. */
  private void configure(String backend, List<Integer> ports) {
    group = new LocalCluster(tempDir, backend, 3, KvStateMachine::new).withDefaultTimeouts();
    for (int i = 0; i < ports.size(); i++) {
      group.set("members.n" + (i + 1), "127.0.0.1:" + ports.get(i));
    }
    if (backend.equals("s3")) {
      group.set("s3.folder", tempDir.resolve("objects"));
    }
  }

  private static void admin(String... arguments) {
    CliResult.run("admin", arguments).assertSucceeds();
  }

  private ReplicatedLog log() {
    return group.node("n1").log();
  }

  /** Checks the data with a linearizable read, and then with a local read on each replica. */
  private void assertEachHas(List<Item> expected) {
    assertThat(scan(log(), ReadConsistency.LINEARIZABLE)).isEqualTo(expected);
    for (QuorateNode node : group.nodes()) {
      Await.until(
          () -> scan(node.log(), ReadConsistency.local(0)).equals(expected),
          () -> node.config().node() + " has different data: " + node.status());
    }
  }

  private static List<Item> scan(ReplicatedLog log, ReadConsistency consistency) {
    return KvClient.reading(log).scan("", "", 1000, consistency).join().items();
  }
}
