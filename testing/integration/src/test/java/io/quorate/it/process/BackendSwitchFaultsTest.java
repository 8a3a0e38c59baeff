// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.it.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.api.NodeId;
import io.quorate.api.ReadConsistency;
import io.quorate.api.Role;
import io.quorate.api.Session;
import io.quorate.api.statemachine.QueryContext;
import io.quorate.core.group.ChangeRequest;
import io.quorate.core.group.MemberChange;
import io.quorate.node.BackendSwitchListener;
import io.quorate.node.BackendSwitchOptions;
import io.quorate.node.ClientSettings;
import io.quorate.node.QuorateClient;
import io.quorate.node.QuorateConfig;
import io.quorate.node.QuorateNode;
import io.quorate.node.QuorateStorage;
import io.quorate.node.config.Endpoint;
import io.quorate.node.plugin.Network;
import io.quorate.node.plugin.StorageEngine;
import io.quorate.sim.contract.Await;
import io.quorate.sim.contract.FreePorts;
import io.quorate.sim.local.LocalCluster;
import io.quorate.sim.local.Proxies;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests backend switches together with lost disks, lost buckets and failing plugins. */
@Tag("full")
@Timeout(300)
class BackendSwitchFaultsTest {
  private static final ClientSettings SETTINGS = ClientSettings.DEFAULT.withTimeout(Await.TIMEOUT);

  @TempDir private Path tempDir;
  @AutoClose private LocalCluster cluster;

  /**
   * The actions to run before calls to the storage and network plugins, by the end of their names.
   */
  private final Map<String, Runnable> hooks = new ConcurrentHashMap<>();

  private long count;
  private long lastIndex;

  @Test
  void emptyReplicasDoNotBootstrapThePreviousBackend() {
    startGroup("raft", 3);
    switchTo(bucket("bucket"));
    cluster.wipe("n2");
    cluster.wipe("n3");

    Await.value(
        CompletableFuture.allOf(
            inBackground(() -> cluster.start("n2")), inBackground(() -> cluster.start("n3"))));

    incrementOnAll();
  }

  @Test
  void emptyReplicaDoesNotCreateAGroupInTheEmptiedBucket() {
    startGroup("s3", 2);
    switchTo(bucket("other"));
    moveAway("bucket");
    cluster.wipe("n2");

    cluster.start("n2");

    incrementOnAll();
  }

  @Test
  void replicaFollowsToAnotherBucketIfTheOldOneIsUnreachable() {
    startGroup("s3", 2);
    cluster.kill("n2");
    switchTo(bucket("other"));
    var _ = breakBucket();

    cluster.start("n2");

    incrementOnAll();
  }

  @Test
  void startOfTheNewBackendIsRetried() throws IOException {
    startGroup("raft", 1);
    CompletableFuture<Path> moved = new CompletableFuture<>();
    hooks.put("replaceLog", () -> moved.complete(breakBucket()));
    CompletableFuture<Void> switching = inBackground(() -> switchTo(bucket("bucket")));
    Await.untilAsserted(() ->
        assertThat(cluster.node("n1").status().health())
            .contains(tempDir.resolve("bucket").toString()));
    assertThat(cluster.node("n1").status().role()).isNotEqualTo(Role.HALTED);

    // Replace the file atomically, because the replica would create a missing directory.
    Path link = Files.createSymbolicLink(tempDir.resolve("link"), Await.value(moved));
    Files.move(link, tempDir.resolve("bucket"), StandardCopyOption.ATOMIC_MOVE);

    Await.value(switching);
  }

  @Test
  void failingCheckDoesNotHaltTheReplica() {
    startGroup("raft", 1);
    hooks.put(
        "freeBytes",
        () -> {
          throw new NoClassDefFoundError("MissingLibrary");
        });

    try (QuorateClient client = cluster.connect()) {
      assertThatThrownBy(
              () -> client.switchBackend(BackendSwitchOptions.to("vsr").withDryRun(true)))
          .hasMessageContaining("MissingLibrary");
    }
    incrementOnAll();
  }

  @Test
  void switchCompletesIfPeersCannotBePolled() {
    startGroup("raft", 2);
    hooks.put(
        "connectAsReplica",
        () -> {
          throw new IllegalStateException("injected failure");
        });

    switchTo(bucket("bucket"));
  }

  @Test
  void recoveredGroupDoesNotFollowItsFormerMembers() {
    startGroup("raft", 3);
    cluster.kill("n3");
    long countOnSurvivor = count;
    switchTo(BackendSwitchOptions.to("vsr"));
    cluster.killAll();
    forceRecovery("n3");
    count = countOnSurvivor;
    String address = FreePorts.address();
    QuorateConfig joining =
        QuorateConfig.joining(
            cluster.configFile(), NodeId.of("n4"), Optional.of(Endpoint.parse(address)), Map.of());
    cluster.start(joining);
    Await.untilAsserted(
        () -> assertThat(cluster.node("n3").status().role()).isEqualTo(Role.LEADER));
    try (QuorateClient client = cluster.connect()) {
      var add =
          new ChangeRequest(new MemberChange.Add(NodeId.of("n4"), address, false), null, true);
      Await.untilAsserted(() -> Await.value(client.changeMembers(NodeId.of("n3"), add)));
      Await.untilAsserted(() ->
          assertThat(Await.value(client.group(NodeId.of("n3"))).configuration().voters())
              .hasSize(2));
    }
    for (int i = 0; i < 3; i++) {
      incrementOnAll();
    }

    // The recovered group loses its leader while a member of the old group is running.
    cluster.killAll();
    cluster.start("n1");
    AtomicInteger polls = new AtomicInteger();
    hooks.put("n3.connectAsReplica.gateway", polls::incrementAndGet);
    cluster.start("n3");
    Await.until(
        "n3 has polled its peers repeatedly",
        () -> polls.get() > 12 || !cluster.node("n3").backend().equals("raft"));
    assertThat(cluster.node("n3").backend()).isEqualTo("raft");
    cluster.kill("n1");
    cluster.start(joining);

    incrementOnAll();
  }

  @Test
  void membershipChangeBehindTheSealIsRejected() {
    startGroup("raft", 1);
    try (QuorateClient client = cluster.connect();
        Session session = Await.value(client.log().openSession())) {
      Path pause = tempDir.resolve(PausableCounter.PAUSE_COMMANDS + "n1");
      CompletableFuture<Long> lastSlot = new CompletableFuture<>();
      Runnable blockApplying =
          () -> {
            PausableCounter.mark(pause);
            long before = cluster.node("n1").status().appliedSlot();
            var _ = session.submit(new byte[1]);
            awaitCommit(before + 1);
            lastSlot.complete(before + 1);
          };
      CompletableFuture<Void> switching =
          inBackground(() ->
              assertThatCode(() ->
                      client.switchBackend(
                          BackendSwitchOptions.to("vsr"),
                          BackendSwitchClientErrorsTest.listenerForStep(
                              BackendSwitchListener.Step.SEALING, blockApplying)))
                  .doesNotThrowAnyException());
      awaitCommit(Await.value(lastSlot) + 1);
      try {
        var add = new MemberChange.Add(NodeId.of("n2"), FreePorts.address(), true);
        assertThat(
                Await.failure(
                    client.changeMembers(NodeId.of("n1"), new ChangeRequest(add, null, true))))
            .hasMessageContaining("switching");
      } finally {
        assertThat(pause.toFile().delete()).isTrue();
      }
      Await.value(switching);
    }
  }

  @ParameterizedTest
  @CsvSource({"raft, vsr", "vsr, paxos", "paxos, raft"})
  void forcedRecoveryCancelsASwitchThatNeedsAQuorum(String from, String to) {
    startGroup(from, 2);
    sealWithoutSnapshots(BackendSwitchOptions.to(to));

    forceRecovery("n1");

    incrementOnAll();
    assertThat(cluster.node("n1").backend()).isEqualTo(from);
    cluster.kill("n1");
    cluster.start("n1");
    switchTo(BackendSwitchOptions.to(to));
  }

  @Test
  void forcedRecoveryCompletesASwitchToABucket() {
    startGroup("raft", 2);
    sealWithoutSnapshots(bucket("bucket"));

    forceRecovery("n1");

    incrementOnAll();
    assertThat(cluster.node("n1").backend()).isEqualTo("s3");
  }

  @Test
  void switchResumesAfterAllReplicasCrashAndOneLosesItsDisk() {
    startGroup("paxos", 3);
    sealWithoutSnapshots(BackendSwitchOptions.to("raft"));
    cluster.wipe("n3");

    List.of("n2", "n1").forEach(cluster::start);
    incrementOnAll();
    var _ = QuorateStorage.recover(cluster.config("n3"));
    cluster.start("n3");

    incrementOnAll();
    assertThat(cluster.nodes()).extracting(QuorateNode::backend).containsOnly("raft");
  }

  @Test
  void replicaMissesSeveralSwitchesThatReuseItsBucket() {
    startGroup("s3", 3);
    cluster.kill("n3");
    switchTo(BackendSwitchOptions.to("vsr"));
    switchTo(BackendSwitchOptions.to("paxos"));
    switchTo(bucket("bucket"));

    cluster.start("n3");

    incrementOnAll();
  }

  @Test
  void s3ReplicaNeedsItsOldSettingsAfterSeveralSwitches() throws IOException {
    startGroup("s3", 3);
    cluster.kill("n3");
    switchTo(BackendSwitchOptions.to("vsr"));
    switchTo(BackendSwitchOptions.to("raft"));
    var _ = breakBucket();
    Path file = cluster.configure("backend = raft").configFile();
    List<String> withS3 = Files.readAllLines(file);
    List<String> withoutS3 = withS3.stream().filter(line -> !line.startsWith("s3.")).toList();

    Files.write(file, withoutS3);
    assertThatThrownBy(() -> cluster.start("n3"))
        .hasMessageContaining("restore the quorate.s3 section");
    assertThatThrownBy(() -> QuorateStorage.readmit(cluster.config("n3"), question -> true))
        .as("an offline command, which needs no bucket")
        .hasMessageContaining("n3 is not excluded");

    Files.write(file, withS3);
    cluster.start("n3");
    incrementOnAll();

    cluster.kill("n3");
    Files.write(file, withoutS3);
    cluster.start("n3");
    incrementOnAll();
  }

  @Test
  void directoryFromBeforeTheSwitchIsExcluded() throws IOException {
    startGroup("raft", 3);
    cluster.kill("n3");
    Path data = cluster.data("n3");
    Path copy = copyOf(data);
    cluster.start("n3");
    incrementOnAll();
    switchTo(BackendSwitchOptions.to("vsr"));
    cluster.wipe("n3");
    Files.move(copy, data);

    cluster.start("n3");

    Await.untilAsserted(
        () -> assertThat(cluster.node("n3").status().health()).contains("empty or outdated"));
  }

  @Test
  void allReplicasOfABucketCanLoseTheirDisks() throws IOException {
    startGroup("raft", 2);
    switchTo(bucket("bucket"));
    cluster.wipe("n1");
    cluster.wipe("n2");
    cluster
        .configure("backend = s3, s3.store = folder")
        .set("s3.folder", tempDir.resolve("bucket"));

    List.of("n1", "n2").forEach(cluster::start);

    incrementOnAll();
    switchTo(BackendSwitchOptions.to("vsr"));
  }

  @ParameterizedTest
  @CsvSource({"raft, raft", "raft, s3", "vsr, s3", "paxos, s3"})
  void removedVoterCanRejoinWithAnEmptyDirectory(String backend, String configured) {
    startGroup("s3", 3);
    switchTo(BackendSwitchOptions.to(backend));
    cluster.wipe("n3");
    NodeId n3 = NodeId.of("n3");
    changeMembers(new MemberChange.Remove(n3), 2);

    cluster.start(
        QuorateConfig.joining(
            cluster.configFile(), n3, Optional.empty(), Map.of("backend", configured)));
    awaitProtocol("n3", backend);
    changeMembers(new MemberChange.Add(n3, cluster.address("n3"), false), 3);

    incrementOnAll();
  }

  @ParameterizedTest
  @CsvSource({"raft", "vsr", "paxos"})
  void removedReplicaThatKeepsRunningDoesNotFollowToABucket(String backend) {
    startGroup(backend, 3);
    try (QuorateNode removed = cluster.detach("n3")) {
      changeMembers(new MemberChange.Remove(NodeId.of("n3")), 2);

      switchTo(bucket("bucket"));

      Await.untilAsserted(() -> assertThat(removed.status().health()).contains("was removed"));
      assertThat(removed.backend()).isEqualTo(backend);
    }
  }

  @ParameterizedTest
  @CsvSource({"raft, vsr", "vsr, paxos", "paxos, raft"})
  void interruptedRecoveryOfASealedLogCanBeRepeated(String from, String to) throws IOException {
    startGroup(from, 2);
    sealWithoutSnapshots(BackendSwitchOptions.to(to));
    // Keep only the first of the recovery's two writes, which replaces the members file.
    Path data = cluster.config("n1").dataDirectory();
    Path copy = copyOf(data);
    cluster.forceRecovery("n1");
    Files.write(copy.resolve("members"), Files.readAllBytes(data.resolve("members")));
    cluster.wipe("n1");
    Files.move(copy, data);

    forceRecovery("n1");

    incrementOnAll();
  }

  @Test
  void switchIsRejectedIfAllVotersAreWipedBeforeTheSeal() {
    startGroup("s3", 3);
    Runnable wipeAll =
        () -> {
          for (String name : List.of("n1", "n2", "n3")) {
            cluster.wipe(name);
            cluster.start(name);
          }
          incrementOnAll();
        };
    var listener =
        BackendSwitchClientErrorsTest.listenerForStep(BackendSwitchListener.Step.SEALING, wipeAll);

    try (QuorateClient client = cluster.connect()) {
      assertThatThrownBy(() -> client.switchBackend(BackendSwitchOptions.to("raft"), listener))
          .hasMessageContaining("does not have the data directory that was checked");
    }

    switchTo(BackendSwitchOptions.to("raft"));
  }

  @Test
  @Tag("slow")
  void applyThreadCanCloseTheNodeDuringASwitch() {
    cluster = new LocalCluster(tempDir, "raft", 3).set("state-machine.apply-timeout", "10m");
    cluster.withStarter(this::startWithHooks).startAll().awaitBackend("raft");
    cluster.kill("n3");
    cluster.switchBackend(BackendSwitchOptions.to("vsr").withForce(true));
    cluster.killAll();

    var entered = new CompletableFuture<Boolean>();
    var action = new CompletableFuture<Runnable>();
    var machine =
        new PausableCounter(tempDir, "n3") {
          @Override
          public String name() {
            return PausableCounter.class.getName();
          }

          @Override
          public byte[] query(byte[] query, QueryContext context) {
            entered.complete(true);
            action.join().run();
            return query;
          }
        };
    QuorateNode late = QuorateNode.start(cluster.config("n3"), machine);
    var _ = late.log().read(new byte[0], ReadConsistency.local(0));
    Await.value(entered);
    cluster.start("n1");
    cluster.start("n2");
    Await.until(
        "the switch waits for the apply thread",
        () -> late.status().protocol().phase().equals("switching"));

    var close = new FutureTask<>(late::close, true);
    action.complete(close);
    Await.until("the node is closed", close::isDone);

    assertThat(close.resultNow()).isTrue();
    cluster.start("n3");
    cluster.awaitBackend("vsr");
  }

  @Test
  @Tag("slow")
  void forcedRecoveryStillFencesFormerMembersAfterBothSidesHaveSwitched() {
    startGroup("raft", 3);
    cluster.kill("n3");
    cluster.switchBackend(BackendSwitchOptions.to("vsr").withForce(true));
    cluster.killAll();
    cluster.forceRecovery("n3");
    cluster.start("n3");
    cluster.switchBackend(BackendSwitchOptions.to("vsr").withForce(true));

    cluster.start("n1");

    Await.untilAsserted(() ->
        assertThat(cluster.node("n1").status().toString())
            .contains("has replaced this replica's history, according to n3"));
  }

  private Path copyOf(Path directory) throws IOException {
    Path copy = tempDir.resolve("copy");
    Directories.copy(directory, copy);
    return copy;
  }

  /** Waits until a replica has converted its directory and started the protocol of a backend. */
  private void awaitProtocol(String name, String backend) {
    Path metadata = cluster.config(name).dataDirectory().resolve("backend");
    Await.untilAsserted(() -> {
      assertThat(metadata).exists();
      var status = cluster.node(name).status();
      assertThat(status.backend()).isEqualTo(backend);
      assertThat(status.protocol().phase()).isNotEqualTo("switching");
    });
  }

  /** Requests a change until n1 and n2 both report the expected number of voters. */
  private void changeMembers(MemberChange change, int voters) {
    var request = new ChangeRequest(change, null, true);
    try (QuorateClient client = cluster.connect()) {
      Await.untilAsserted(() -> {
        for (NodeId node : cluster.config("n1").members().keySet()) {
          // Only the leader accepts the request.
          var _ = Await.value(client.changeMembers(node, request).handle((view, e) -> true));
        }
        for (String name : List.of("n1", "n2")) {
          var members = Await.value(client.group(NodeId.of(name))).configuration();
          assertThat(members.voters()).hasSize(voters).hasSameSizeAs(members.members());
        }
      });
    }
  }

  /** Commits a seal, and stops all replicas before any of them has written its snapshot. */
  private void sealWithoutSnapshots(BackendSwitchOptions options) {
    Path fail = tempDir.resolve(PausableCounter.FAIL_SNAPSHOTS);
    var listener = BackendSwitchClientErrorsTest.detachingAfter(() -> PausableCounter.mark(fail));
    try (QuorateClient client = cluster.connect()) {
      assertThatThrownBy(() -> client.switchBackend(options, listener))
          .hasMessageContaining("interrupted");
      assertThat(Thread.interrupted()).isTrue();
    }
    cluster.killAll();
    assertThat(fail.toFile().delete()).isTrue();
  }

  private void awaitCommit(long slot) {
    Await.until(
        "slot " + slot + " is committed",
        () -> cluster.node("n1").status().protocol().commitSlot() >= slot);
  }

  private void forceRecovery(String name) {
    cluster.forceRecovery(name);
    cluster.start(name);
  }

  private void startGroup(String backend, int size) {
    cluster = new LocalCluster(tempDir, backend, size).withStarter(this::startWithHooks).startAll();
    incrementOnAll();
    if (backend.equals("s3")) {
      cluster.awaitRegistration();
    }
  }

  private QuorateNode startWithHooks(QuorateConfig config) {
    String name = config.node().value();
    Consumer<String> runHooks =
        call ->
            hooks.forEach((end, hook) -> {
              if ((name + "." + call).endsWith(end)) {
                hook.run();
              }
            });
    return QuorateNode.start(
        config,
        new PausableCounter(tempDir, name),
        disk -> Proxies.intercept(StorageEngine.class, disk, runHooks),
        network -> Proxies.intercept(Network.class, network, runHooks));
  }

  private Path moveAway(String path) {
    try {
      return Files.move(tempDir.resolve(path), tempDir.resolve("moved-" + UUID.randomUUID()));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Replaces the bucket with a regular file, and returns the new location of its objects. */
  private Path breakBucket() {
    Path moved = moveAway("bucket");
    PausableCounter.mark(tempDir.resolve("bucket"));
    return moved;
  }

  /**
   * Names a bucket in the file, which replicas need after a restart, and returns a switch to it.
   */
  private BackendSwitchOptions bucket(String name) {
    cluster.set("s3.store", "folder").set("s3.folder", tempDir.resolve(name));
    return BackendSwitchOptions.to(
        "s3",
        QuorateConfig.builder().set("s3.store", "folder").set("s3.folder", tempDir.resolve(name)));
  }

  private void switchTo(BackendSwitchOptions options) {
    cluster.switchBackend(options.withForce(true));
    incrementOnAll();
  }

  /** Writes through each replica's own client, and waits until all replicas have the writes. */
  private void incrementOnAll() {
    cluster.awaitEach(QuorateNode::isReady);
    for (QuorateNode node : cluster.nodes()) {
      try (var log = node.newClient(SETTINGS);
          Session session = Await.value(log.openSession())) {
        var receipt = Await.value(session.submit(new byte[1]));
        assertThat(PausableCounter.decode(receipt.result())).isEqualTo(++count);
        lastIndex = receipt.index();
      }
    }
    cluster.awaitEach(node -> node.status().appliedIndex() >= lastIndex);
  }

  private static CompletableFuture<Void> inBackground(Runnable task) {
    return CompletableFuture.runAsync(task, Thread.ofPlatform().daemon()::start);
  }
}
