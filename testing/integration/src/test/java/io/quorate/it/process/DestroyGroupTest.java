// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.it.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.api.GroupId;
import io.quorate.api.NodeId;
import io.quorate.core.log.Checksums;
import io.quorate.core.protocol.StopReason;
import io.quorate.node.BackendSwitchOptions;
import io.quorate.node.QuorateConfig;
import io.quorate.node.QuorateHost;
import io.quorate.node.QuorateNode;
import io.quorate.node.QuorateStorage;
import io.quorate.node.plugin.StartException;
import io.quorate.samples.kv.KvClient;
import io.quorate.samples.kv.KvStateMachine;
import io.quorate.sim.contract.Await;
import io.quorate.sim.local.LocalCluster;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Destroys groups on three hosts, with real files and gRPC. */
@Tag("full")
@Timeout(300)
final class DestroyGroupTest {
  private static final String SECRET = "the old tenant's secret";
  private static final GroupId GROUP = GroupId.of("orders");

  private final Map<String, QuorateHost> hosts = new TreeMap<>();
  @TempDir private Path directory;
  private LocalCluster group;

  @AfterEach
  void stop() {
    group.close();
    hosts.values().forEach(QuorateHost::close);
  }

  @ParameterizedTest
  @ValueSource(strings = {"raft", "vsr", "paxos", "s3", "raft -> s3", "s3 -> raft"})
  void oneCallDeletesEverythingAndFreesTheName(String backend) {
    create(backend, "");
    QuorateNode remote = group.node("n2");

    assertThat(destroy("n1")).isEmpty();

    assertNoSecret();
    assertThat(remote.belonging()).isEqualTo(QuorateNode.Belonging.REMOVED);
    assertThat(remote.failure()).contains(StopReason.DESTROYED);
    assertThat(host("n2").node(GROUP)).isEmpty();
    // The file may still name the backend from before a switch.
    group.set("backend", backend.replaceAll(" -> .*", "")).startAll();
    assertThat(increment("n2")).isEqualTo(1);
  }

  @ParameterizedTest
  @ValueSource(strings = {"raft", "s3", "raft -> vsr"})
  @Tag("essential")
  void hostThatWasDownNeitherStopsNorDestroysTheSuccessor(String backend) {
    create(backend, "");
    host("n3").stop(GROUP);
    assertThat(destroy("n1")).containsOnlyKeys(NodeId.of("n3"));

    QuorateNode old = group.start("n3");
    startSuccessor(backend, "n1", "n2");
    assertThat(increment("n1")).isEqualTo(1);
    Await.untilAsserted(() -> assertThat(old.failure()).contains(StopReason.DESTROYED));

    destroy("n3");
    assertNoSecret();
    startSuccessor(backend, "n3");
    assertThat(increment("n3")).isEqualTo(2);
  }

  @ParameterizedTest
  @ValueSource(strings = {"raft", "s3"})
  void everyHostMayDestroyAndRecreateAtOnce(String backend) {
    create(backend, "");

    group.names().stream()
        .map(name ->
            CompletableFuture.runAsync(
                () -> {
                  destroy(name);
                  group.start(name);
                },
                Thread::startVirtualThread))
        .toList()
        .forEach(Await::value);

    assertThat(increment("n1")).isEqualTo(1);
    group.awaitReady();
  }

  @ParameterizedTest
  @ValueSource(strings = {"raft", "s3"})
  void stoppedReplicaDestroysItsGroupAndABackupBringsItBack(String backend) {
    create(backend, "");
    String backup = directory.resolve("backup").toString();
    assertThat(run("backup", "--to", backup).code()).isZero();
    host("n1").stop(GROUP);

    assertThat(run("destroy", "--node", "n1", "--yes").out())
        .contains("n2 has deleted", "n3 has deleted");
    assertNoSecret();

    assertThat(run("restore", backup).err()).isEmpty();
    group.startAll();
    assertThat(increment("n1")).isEqualTo(2);
  }

  @Test
  void leavingS3KeepsABackupUntilTheGroupIsDestroyed() throws IOException {
    create("s3", "");
    group.switchBackend(BackendSwitchOptions.to("raft"));
    group.set("backend", "raft");
    Await.until("the bucket has a backup", () -> backupInBucket().isPresent());
    Path copy = Files.copy(backupInBucket().orElseThrow(), directory.resolve("copy"));

    assertThat(destroy("n1")).isEmpty();
    assertNoSecret();

    assertThat(run("restore", copy.toString()).err()).isEmpty();
    group.startAll();
    assertThat(increment("n1")).isEqualTo(2);
  }

  private Optional<Path> backupInBucket() {
    try (Stream<Path> files = Files.walk(directory.resolve("bucket"))) {
      return files.filter(file -> file.toString().matches(".*/backup/[^.]+")).findAny();
    } catch (IOException | UncheckedIOException e) {
      return Optional.empty(); // The old log is being deleted.
    }
  }

  @Test
  void bucketIsDestroyedWithoutAnyReplica() {
    create("s3", "");
    group.names().forEach(group::wipe);

    CliResult result = run("destroy", "--yes");

    assertThat(result.code()).isEqualTo(1);
    assertThat(result.err()).contains("n1, n2, n3 did not confirm");
    assertNoSecret();
    group.set("bootstrap", "never");
    assertThatThrownBy(() -> group.start("n1")).hasMessageContaining("quorate init");
    QuorateStorage.initialize(group.config("n1"));
    group.startAll();
    assertThat(increment("n1")).isEqualTo(1);
    assertThat(QuorateStorage.inspectLog(group.configFile()).damage()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void membersAreFoundInTheBucket(boolean fromStoppedReplica) throws IOException {
    create("s3", "");
    List<String> command = destroyWithoutMembers(directory.resolve("bucket"));
    if (fromStoppedReplica) {
      host("n1").stop(GROUP);
      command.add("--node=n1");
    }

    CliResult result = CliResult.run(command.toArray(String[]::new));

    result.assertSucceeds();
    assertThat(result.out()).contains("n2 has deleted", "n3 has deleted");
    assertNoSecret();
  }

  @Test
  void stoppedS3ReplicasOnThisMachineAreNamed() throws IOException {
    create("s3", "");
    group.names().forEach(name -> host(name).stop(GROUP));
    List<String> command = destroyWithoutMembers(directory.resolve("bucket"));

    CliResult result = CliResult.run(command.toArray(String[]::new));

    assertThat(result.code()).isEqualTo(1);
    for (String name : group.names()) {
      assertThat(result.err()).contains(name + " may still have the group's files");
      destroy(name);
    }
    assertNoSecret();
  }

  @Test
  void copyOfABucketDoesNotDestroyItsOriginal() throws IOException {
    create("s3", "");
    Path copy = directory.resolve("copy");
    group.names().forEach(group::kill);
    Directories.copy(directory.resolve("bucket"), copy);
    group.startAll();
    group.awaitReady();

    CliResult result = CliResult.run(destroyWithoutMembers(copy).toArray(String[]::new));

    assertThat(result.err()).contains("nothing was deleted", "is a copy");
    assertThat(increment("n1")).isEqualTo(2);
  }

  @Test
  void linkedLogIsNamedUntilItIsDeleted() throws IOException {
    create("raft", "");
    host("n3").stop(GROUP);
    Path link = group.data("n3").resolve("log");
    Path otherDisk = Files.move(link, directory.resolve("other-disk"));
    Files.createSymbolicLink(link, otherDisk);
    group.start("n3");
    group.awaitReady();

    CliResult result = run("destroy", "--yes");

    assertThat(result.code()).isEqualTo(1);
    assertThat(result.err()).contains("kept " + otherDisk.toRealPath());
    Files.move(otherDisk, directory.resolve("trash"));

    // A loop cannot be read, like a directory without permission, but also stops root.
    Files.createSymbolicLink(otherDisk, otherDisk);
    assertThatThrownBy(() -> destroy("n3")).hasMessageContaining("failed to delete it");
    Files.delete(otherDisk);
    assertThat(destroy("n3")).doesNotContainKey(NodeId.of("n3"));
    assertThat(group.data("n3").toFile().list()).containsExactly("destroyed");
  }

  @Test
  void replicaThatWasDownCanBeReadmittedAfterAMistake() {
    create("raft", "");
    host("n3").stop(GROUP);
    destroy("n1");
    startSuccessor("raft", "n1", "n2");
    group.start("n3");
    Await.untilAsserted(
        () -> assertThat(group.node("n3").failure()).contains(StopReason.DESTROYED));
    group.killAll();

    QuorateStorage.readmit(group.config("n3"), question -> true);
    CliResult.on(group, "recover", "--force-members", "n3", "--yes").assertSucceeds();

    group.start("n3");
    assertThat(increment("n3")).isEqualTo(2);
  }

  @Test
  void callerWithoutTheRightToOperateDeletesNothing() throws IOException {
    Path token = Files.writeString(directory.resolve("token"), "0123456789abcdef0123456789abcdef");
    create(
        "raft",
        "access { write = [shop], tokens.shop = \"%s\" }, grpc.token-file = \"%s\""
            .formatted(
                HexFormat.of().formatHex(Checksums.sha256().digest(Files.readAllBytes(token))),
                token));

    assertThatThrownBy(() -> destroy("n1"))
        .isInstanceOf(UncheckedIOException.class)
        .hasMessageContainingAll("nothing was deleted", "not authorized");

    assertThat(increment("n1")).isEqualTo(2);
  }

  @ParameterizedTest
  @ValueSource(strings = {"raft", "raft -> s3"})
  void copyOfADirectoryDoesNotDestroyItsOriginal(String backend) throws IOException {
    create(backend, "");
    host("n1").stop(GROUP);
    Path copy = directory.resolve("copy");
    Directories.copy(group.data("n1"), copy.resolve("orders/n1"));
    group.start("n1");

    CliResult result =
        run(
            "destroy",
            "--node",
            "n1",
            "--yes",
            "--set",
            "data-dir=" + copy,
            "--set",
            "s3.prefix=copy");

    assertThat(result.err())
        .contains("nothing was deleted", backend.equals("raft") ? "is running" : "does not name");
    assertThat(increment("n1")).isEqualTo(2);
  }

  @Test
  void groupWhoseFilesWereCopiedBackIsNoLongerDestroyed() throws IOException {
    create("raft", "");
    group.names().forEach(group::stop);
    Directories.copy(directory.resolve("data"), directory.resolve("copy"));
    List.of("n1", "n2", "n3").forEach(this::destroy);
    Directories.copy(directory.resolve("copy"), directory.resolve("data"));
    group.startAll();
    group.awaitReady();

    host("n3").forceDelete(group.config("n3"));
    QuorateNode empty = group.start("n3");

    Await.untilAsserted(() -> assertThat(empty.failure()).contains(StopReason.DATA_LOST));
    assertThat(increment("n1")).isEqualTo(2);
  }

  @Test
  void otherGroupsOnThePortsKeepServing() {
    create("raft", "");
    List<QuorateNode> others =
        group.names().stream()
            .map(name ->
                host(name)
                    .start(group.config(name, Map.of("group", "stock")), new KvStateMachine()))
            .toList();

    QuorateNode old = group.node("n2");
    assertThat(destroy("n1")).isEmpty();
    group.startAll();
    old.close();

    assertThat(increment("n1")).isEqualTo(1);
    Await.untilAsserted(() -> CliResult.on(group, "status").assertSucceeds());
    Await.until("the other group is ready", () -> others.stream().allMatch(QuorateNode::isReady));
  }

  @Test
  void hostWithoutTheGroupRefuses() {
    create("raft", "");
    host("n3").forceDelete(group.config("n3"));

    assertThatThrownBy(() -> destroy("n3"))
        .isInstanceOf(StartException.class)
        .hasMessageContaining("no replica data");

    assertThat(increment("n1")).isEqualTo(2);
  }

  private void create(String backend, String settings) {
    group = new LocalCluster(directory, backend, 3).configure(settings);
    group
        .withStarter(config -> host(config.node().value()).start(config, new KvStateMachine()))
        .startAll();
    assertThat(increment("n1")).isEqualTo(1);
    try (KvClient store = Await.value(KvClient.open(group.node("n1").log()))) {
      Await.value(store.put("in a snapshot", SECRET));
      group.awaitReady();
      group.nodes().forEach(node -> Await.value(node.takeSnapshot()));
      Await.value(store.put("in the log", SECRET));
    }
  }

  /** Starts members of a new group. On disks, a majority can create it only with a given id. */
  private void startSuccessor(String backend, String... names) {
    for (String name : names) {
      if (backend.equals("s3")) {
        group.start(name);
      } else {
        QuorateConfig config = group.config(name, Map.of("group-id", "5000000000000001"));
        QuorateStorage.initialize(config);
        group.start(config);
      }
    }
  }

  private List<String> destroyWithoutMembers(Path bucket) throws IOException {
    Path file =
        Files.writeString(
            directory.resolve("no-members.conf"),
            """
            quorate { group = orders, backend = s3, data-dir = "%s"
              s3 { store = folder, folder = "%s" } }
            """
                .formatted(directory.resolve("data"), bucket));
    return new ArrayList<>(List.of("admin", "destroy", "--yes", "--config=" + file));
  }

  private QuorateHost host(String name) {
    return hosts.computeIfAbsent(name, _ -> new QuorateHost());
  }

  private Map<NodeId, String> destroy(String name) {
    return host(name).destroy(group.config(name));
  }

  private CliResult run(String... arguments) {
    return CliResult.on(group, "admin", arguments);
  }

  private long increment(String name) {
    Await.until(name + " is ready", group.node(name)::isReady);
    return KvTestUtils.increment(group.node(name).log());
  }

  private void assertNoSecret() {
    // A running successor may replace a file while it is read.
    Await.untilAsserted(() -> assertThatCode(this::searchFiles).doesNotThrowAnyException());
  }

  private void searchFiles() throws IOException {
    try (Stream<Path> files = Files.walk(directory)) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        if (file.startsWith(directory.resolve("data"))
            || file.startsWith(directory.resolve("bucket"))) {
          assertThat(Files.readString(file, StandardCharsets.ISO_8859_1).contains(SECRET))
              .as("%s has old data", file)
              .isFalse();
        }
      }
    }
  }
}
