// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.it.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.api.NodeId;
import io.quorate.api.Role;
import io.quorate.api.Session;
import io.quorate.core.greeting.Starts;
import io.quorate.core.group.ChangeRequest;
import io.quorate.core.group.MemberChange;
import io.quorate.node.BackendSwitchListener;
import io.quorate.node.BackendSwitchOptions;
import io.quorate.node.ClientSettings;
import io.quorate.node.GroupConfig;
import io.quorate.node.LastSurvivor;
import io.quorate.node.QuorateClient;
import io.quorate.node.QuorateConfig;
import io.quorate.node.QuorateNode;
import io.quorate.node.QuorateStorage;
import io.quorate.node.config.Endpoint;
import io.quorate.node.plugin.Network;
import io.quorate.node.plugin.Network.RemoteReplica;
import io.quorate.node.plugin.StorageEngine;
import io.quorate.sim.contract.Await;
import io.quorate.sim.contract.FreePorts;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests backend switches together with lost disks, lost buckets and failing plugins. */
@Tag("slow")
@Timeout(300)
class BackendSwitchFaultsTest {
  private static final ClientSettings SETTINGS = ClientSettings.DEFAULT.withTimeout(Await.TIMEOUT);

  @TempDir private Path tempDir;
  private final Map<String, QuorateNode> nodes = new ConcurrentHashMap<>();

  /** The actions to run before calls to the storage and network plugins, by method name. */
  private final Map<String, Runnable> hooks = new ConcurrentHashMap<>();

  private long count;
  private long lastIndex;

  @AfterEach
  void stopAll() {
    nodes.keySet().forEach(this::stop);
  }

  @Test
  void emptyReplicasDoNotBootstrapThePreviousBackend() {
    startGroup("raft", "n1", "n2", "n3");
    switchTo(bucket("bucket"));
    wipe("n2");
    wipe("n3");

    Await.value(
        CompletableFuture.allOf(inBackground(() -> start("n2")), inBackground(() -> start("n3"))));

    incrementOnAll();
  }

  @Test
  void emptyReplicaDoesNotCreateAGroupInTheEmptiedBucket() {
    startGroup("s3", "n1", "n2");
    switchTo(bucket("other"));
    moveAway("bucket");
    wipe("n2");

    start("n2");

    incrementOnAll();
  }

  @Test
  void replicaFollowsToAnotherBucketIfTheOldOneIsUnreachable() {
    startGroup("s3", "n1", "n2");
    stop("n2");
    switchTo(bucket("other"));
    Path unused = breakBucket();

    start("n2");

    incrementOnAll();
  }

  @Test
  void startOfTheNewBackendIsRetried() throws IOException {
    startGroup("raft", "n1");
    CompletableFuture<Path> moved = new CompletableFuture<>();
    hooks.put("replaceLog", () -> moved.complete(breakBucket()));
    CompletableFuture<Void> switching = inBackground(() -> switchTo(bucket("bucket")));
    Await.untilAsserted(() ->
        assertThat(node("n1").status().health()).contains(tempDir.resolve("bucket").toString()));
    assertThat(node("n1").status().role()).isNotEqualTo(Role.HALTED);

    // Replace the file atomically, because the replica would create a missing directory.
    Path link = Files.createSymbolicLink(tempDir.resolve("link"), Await.value(moved));
    Files.move(link, tempDir.resolve("bucket"), StandardCopyOption.ATOMIC_MOVE);

    Await.value(switching);
  }

  @Test
  void failingCheckDoesNotHaltTheReplica() {
    startGroup("raft", "n1");
    hooks.put(
        "freeBytes",
        () -> {
          throw new NoClassDefFoundError("MissingLibrary");
        });

    try (QuorateClient client = connect()) {
      assertThatThrownBy(
              () -> client.switchBackend(BackendSwitchOptions.to("vsr").withDryRun(true)))
          .hasMessageContaining("MissingLibrary");
    }
    incrementOnAll();
  }

  @Test
  void switchCompletesIfPeersCannotBePolled() {
    startGroup("raft", "n1", "n2");
    hooks.put(
        "connectAsReplica",
        () -> {
          throw new IllegalStateException("injected failure");
        });

    switchTo(bucket("bucket"));
  }

  @Test
  void recoveredGroupDoesNotFollowItsFormerMembers() {
    startGroup("raft", "n1", "n2", "n3");
    stop("n3");
    long countOnSurvivor = count;
    switchTo(BackendSwitchOptions.to("vsr"));
    stopAll();
    forceRecovery("n3");
    count = countOnSurvivor;
    String address = FreePorts.address();
    QuorateConfig joining =
        QuorateConfig.joining(
            file(), NodeId.of("n4"), Optional.of(Endpoint.parse(address)), Map.of());
    start(joining);
    Await.untilAsserted(() -> assertThat(node("n3").status().role()).isEqualTo(Role.LEADER));
    try (QuorateClient client = connect()) {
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
    stopAll();
    start("n1");
    AtomicInteger polls = new AtomicInteger();
    hooks.put("n3.gateway", polls::incrementAndGet);
    start("n3");
    Await.until(
        "n3 has polled its peers repeatedly",
        () -> polls.get() > 12 || !node("n3").backend().equals("raft"));
    assertThat(node("n3").backend()).isEqualTo("raft");
    stop("n1");
    start(joining);

    incrementOnAll();
  }

  @Test
  void membershipChangeBehindTheSealIsRejected() {
    startGroup("raft", "n1");
    try (QuorateClient client = connect();
        Session session = Await.value(client.log().openSession())) {
      Path pause = tempDir.resolve(PausableCounter.PAUSE_COMMANDS + "n1");
      CompletableFuture<Long> lastSlot = new CompletableFuture<>();
      Runnable blockApplying =
          () -> {
            PausableCounter.mark(pause);
            long before = node("n1").status().appliedSlot();
            var unused = session.submit(new byte[1]);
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
    startGroup(from, "n1", "n2");
    sealWithoutSnapshots(BackendSwitchOptions.to(to));

    forceRecovery("n1");

    incrementOnAll();
    assertThat(node("n1").backend()).isEqualTo(from);
    stop("n1");
    start("n1");
    switchTo(BackendSwitchOptions.to(to));
  }

  @Test
  void forcedRecoveryCompletesASwitchToABucket() {
    startGroup("raft", "n1", "n2");
    sealWithoutSnapshots(bucket("bucket"));

    forceRecovery("n1");

    incrementOnAll();
    assertThat(node("n1").backend()).isEqualTo("s3");
  }

  @Test
  void switchResumesAfterAllReplicasCrashAndOneLosesItsDisk() {
    startGroup("paxos", "n1", "n2", "n3");
    sealWithoutSnapshots(BackendSwitchOptions.to("raft"));
    moveAway("data/counter/n3");
    Path unused = QuorateStorage.recover(config("n3"));

    List.of("n3", "n2", "n1").forEach(this::start);

    incrementOnAll();
    assertThat(nodes.values()).extracting(QuorateNode::backend).containsOnly("raft");
  }

  @Test
  void replicaMissesSeveralSwitchesThatReuseItsBucket() {
    startGroup("s3", "n1", "n2", "n3");
    stop("n3");
    switchTo(BackendSwitchOptions.to("vsr"));
    switchTo(BackendSwitchOptions.to("paxos"));
    switchTo(bucket("bucket"));

    start("n3");

    incrementOnAll();
  }

  @Test
  void directoryFromBeforeTheSwitchIsExcluded() throws IOException {
    startGroup("raft", "n1", "n2", "n3");
    stop("n3");
    Path data = tempDir.resolve("data/counter/n3");
    Path copy = copyOf(data);
    start("n3");
    incrementOnAll();
    switchTo(BackendSwitchOptions.to("vsr"));
    wipe("n3");
    Files.move(copy, data);

    start("n3");

    Await.untilAsserted(
        () -> assertThat(node("n3").status().health()).contains("empty or outdated"));
  }

  @Test
  void emptyMajorityIsExcludedAfterASwitch() {
    startGroup("raft", "n1", "n2", "n3");
    switchTo(BackendSwitchOptions.to("paxos"));
    wipe("n2");
    wipe("n3");

    List.of("n2", "n3").forEach(this::start);

    for (String name : List.of("n2", "n3")) {
      Await.untilAsserted(
          () -> assertThat(node(name).status().health()).contains("empty or outdated"));
    }
  }

  @Test
  void allReplicasOfABucketCanLoseTheirDisks() throws IOException {
    startGroup("raft", "n1", "n2");
    switchTo(bucket("bucket"));
    wipe("n1");
    wipe("n2");
    Files.writeString(
        file(),
        Files.readString(file())
            .replace(
                "raft {",
                "s3 { store = folder, folder = \"%s\"".formatted(tempDir.resolve("bucket")))
            .replace("= raft", "= s3"));

    List.of("n1", "n2").forEach(this::start);

    incrementOnAll();
    switchTo(BackendSwitchOptions.to("vsr"));
  }

  @ParameterizedTest
  @CsvSource({"raft, s3, false", "vsr, vsr, false", "paxos, s3, true", "raft, raft, true"})
  void wipedVoterDoesNotFormAQuorumWithAPeerThatMissedTheSwitch(
      String backend, String configured, boolean joins) {
    startGroup("s3", "n1", "n2", "n3");
    stop("n3");
    switchTo(BackendSwitchOptions.to(backend));
    wipe("n2");
    // n3 receives the snapshot of the seal from n1, but none of the later writes.
    hooks.put("n3.replaceLog", () -> stop("n1"));
    start("n3");
    awaitProtocol("n3", backend);

    start(config("n2", configured, joins));

    awaitProtocol("n2", backend);
    assertThat(node("n2").status().role()).isEqualTo(Role.RECOVERING);
    start("n1");
    Await.untilAsserted(
        () -> assertThat(node("n2").status().health()).contains("empty or outdated"));
    wipe("n2");
    Path unused = QuorateStorage.recover(config("n2"));
    start("n2");
    incrementOnAll();
  }

  @ParameterizedTest
  @CsvSource({"raft, raft", "raft, s3", "vsr, s3", "paxos, s3"})
  void removedVoterCanRejoinWithAnEmptyDirectory(String backend, String configured) {
    startGroup("s3", "n1", "n2", "n3");
    switchTo(BackendSwitchOptions.to(backend));
    wipe("n3");
    NodeId n3 = NodeId.of("n3");
    changeMembers(new MemberChange.Remove(n3), 2);

    start(config("n3", configured, true));
    awaitProtocol("n3", backend);
    changeMembers(
        new MemberChange.Add(n3, String.valueOf(config("n3").members().get(n3)), false), 3);

    incrementOnAll();
  }

  @ParameterizedTest
  @CsvSource({"raft", "vsr", "paxos"})
  void removedReplicaThatKeepsRunningDoesNotFollowToABucket(String backend) {
    startGroup(backend, "n1", "n2", "n3");
    try (QuorateNode removed = Objects.requireNonNull(nodes.remove("n3"))) {
      changeMembers(new MemberChange.Remove(NodeId.of("n3")), 2);

      switchTo(bucket("bucket"));

      Await.untilAsserted(() -> assertThat(removed.status().health()).contains("was removed"));
      assertThat(removed.backend()).isEqualTo(backend);
    }
  }

  @ParameterizedTest
  @CsvSource({"raft, vsr", "vsr, paxos", "paxos, raft"})
  void interruptedRecoveryOfASealedLogCanBeRepeated(String from, String to) throws IOException {
    startGroup(from, "n1", "n2");
    sealWithoutSnapshots(BackendSwitchOptions.to(to));
    // Keep only the first of the recovery's two writes, which replaces the members file.
    Path data = config("n1").dataDirectory();
    Path copy = copyOf(data);
    try (LastSurvivor survivor = LastSurvivor.open(config("n1"))) {
      survivor.goOnAlone();
    }
    Files.write(copy.resolve("members"), Files.readAllBytes(data.resolve("members")));
    moveAway("data/counter/n1");
    Files.move(copy, data);

    forceRecovery("n1");

    incrementOnAll();
  }

  @Test
  void removedReplicaThatIsRecoveringDoesNotFollowToABucket() {
    startGroup("raft", "n1", "n2", "n3");
    wipe("n3");
    Path unused = QuorateStorage.recover(config("n3"));
    changeMembers(new MemberChange.Remove(NodeId.of("n3")), 2);
    start("n3");
    try (QuorateNode removed = Objects.requireNonNull(nodes.remove("n3"))) {
      switchTo(bucket("bucket"));

      Await.until(
          () -> removed.backend().equals("s3") || removed.status().health().contains("was removed"),
          () -> removed.status().toString());
      assertThat(removed.backend()).isEqualTo("raft");
    }
  }

  @ParameterizedTest
  @CsvSource({"raft, raft", "raft, s3", "vsr, vsr", "vsr, s3", "paxos, paxos", "paxos, s3"})
  void survivorRecoversFromAWipeBeforeTheSealAndALostDisk(String backend, String configured) {
    startGroup("s3", "n1", "n2", "n3");
    sealAfter(BackendSwitchOptions.to(backend), () -> wipe("n2"));
    awaitProtocol("n1", backend);
    awaitProtocol("n3", backend);
    incrementOnAll();
    wipe("n3");
    Path unused = QuorateStorage.recover(config("n3"));
    stop("n1");
    List.of("n1", "n2", "n3").forEach(this::start);
    assertRecovering(backend, "n2", "n3");

    rebuildFromN1(backend, configured);
  }

  @Test
  void switchIsRejectedIfAllVotersAreWipedBeforeTheSeal() {
    startGroup("s3", "n1", "n2", "n3");
    Runnable wipeAll =
        () -> {
          for (String name : List.of("n1", "n2", "n3")) {
            wipe(name);
            start(name);
          }
          incrementOnAll();
        };
    var listener =
        BackendSwitchClientErrorsTest.listenerForStep(BackendSwitchListener.Step.SEALING, wipeAll);

    try (QuorateClient client = connect()) {
      assertThatThrownBy(() -> client.switchBackend(BackendSwitchOptions.to("raft"), listener))
          .hasMessageContaining("data directory was replaced");
    }

    switchTo(BackendSwitchOptions.to("raft"));
  }

  @Test
  void wipedVoterIsDetectedAfterItsStartupHistoryOverflows() {
    startGroup("s3", "n1", "n2", "n3");
    stop("n3");
    switchTo(BackendSwitchOptions.to("raft"));
    wipe("n2");
    hooks.put("n3.replaceLog", () -> stop("n1"));
    start("n3");
    awaitProtocol("n3", "raft");
    stop("n3");
    for (int i = 0; i <= Starts.KEPT_MAX; i++) {
      start(config("n2", "raft", false));
      stop("n2");
    }

    start("n3");
    start(config("n2", "raft", false));

    assertRecovering("raft", "n2");
  }

  /** Asserts that the given replicas are recovering, and that the group has no leader. */
  private void assertRecovering(String backend, String... names) {
    for (String name : names) {
      awaitProtocol(name, backend);
      assertThat(node(name).status().role()).isEqualTo(Role.RECOVERING);
    }
    assertThat(nodes.values()).noneMatch(node -> node.status().role() == Role.LEADER);
  }

  /** Follows "Lost majority" in the manual, and checks that the counter has lost no increment. */
  private void rebuildFromN1(String backend, String configured) {
    stopAll();
    forceRecovery("n1");
    incrementOnAll();
    for (String name : List.of("n2", "n3")) {
      moveAway("data/counter/" + name);
      start(config(name, configured, true));
      awaitProtocol(name, backend);
      NodeId id = NodeId.of(name);
      String address = String.valueOf(config(name).members().get(id));
      changeMembers(new MemberChange.Add(id, address, false), nodes.size());
      incrementOnAll();
    }
    stop("n1");
    incrementOnAll();
  }

  private Path copyOf(Path directory) throws IOException {
    Path copy = tempDir.resolve("copy");
    try (var files = Files.walk(directory)) {
      for (Path file : files.toList()) {
        Files.copy(file, copy.resolve(directory.relativize(file)));
      }
    }
    return copy;
  }

  /** Waits until a replica has converted its directory and started the protocol of a backend. */
  private void awaitProtocol(String name, String backend) {
    Path metadata = config(name).dataDirectory().resolve("backend");
    Await.untilAsserted(() -> {
      assertThat(metadata).exists();
      var status = node(name).status();
      assertThat(status.backend()).isEqualTo(backend);
      assertThat(status.protocol().phase()).isNotEqualTo("switching");
    });
  }

  /** Requests a change until n1 and n2 both report the expected number of voters. */
  private void changeMembers(MemberChange change, int voters) {
    var request = new ChangeRequest(change, null, true);
    try (QuorateClient client = connect()) {
      Await.untilAsserted(() -> {
        for (NodeId node : config("n1").members().keySet()) {
          // Only the leader accepts the request.
          var unused = Await.value(client.changeMembers(node, request).handle((view, e) -> true));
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
    sealAfter(options, () -> PausableCounter.mark(fail));
    stopAll();
    assertThat(fail.toFile().delete()).isTrue();
  }

  /** Runs an action between the checks and the seal, and returns once the seal is committed. */
  private void sealAfter(BackendSwitchOptions options, Runnable action) {
    var listener =
        new BackendSwitchListener() {
          @Override
          public void onStep(Step step) {
            if (step == Step.SEALING) {
              action.run();
            } else if (step == Step.SWITCHING) {
              Thread.currentThread().interrupt();
            }
          }
        };
    try (QuorateClient client = connect()) {
      assertThatThrownBy(() -> client.switchBackend(options, listener))
          .hasMessageContaining("interrupted");
      assertThat(Thread.interrupted()).isTrue();
    }
  }

  private void awaitCommit(long slot) {
    Await.until(
        "slot " + slot + " is committed",
        () -> node("n1").status().protocol().commitSlot() >= slot);
  }

  private void forceRecovery(String name) {
    try (LastSurvivor survivor = LastSurvivor.open(config(name))) {
      survivor.goOnAlone();
    }
    start(name);
  }

  private void startGroup(String backend, String... names) {
    StringBuilder members = new StringBuilder();
    for (String name : names) {
      members.append("%s = \"%s\", ".formatted(name, FreePorts.address()));
    }
    String store =
        backend.equals("s3")
            ? "store = folder, folder = \"%s\"".formatted(tempDir.resolve("bucket"))
            : "";
    try {
      Files.writeString(
          file(),
          "quorate { group = counter, backend = %s, members { %s }, data-dir = \"%s\", %s { %s } }"
              .formatted(backend, members, tempDir.resolve("data"), backend, store));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    List.of(names).forEach(this::start);
    incrementOnAll();
  }

  private Path file() {
    return tempDir.resolve("quorate.conf");
  }

  private QuorateConfig config(String name) {
    return QuorateConfig.load(file(), NodeId.of(name));
  }

  private QuorateConfig config(String name, String backend, boolean joins) {
    Map<String, String> overrides = Map.of("backend", backend);
    return joins
        ? QuorateConfig.joining(file(), NodeId.of(name), Optional.empty(), overrides)
        : QuorateConfig.load(file(), NodeId.of(name), overrides);
  }

  private QuorateNode node(String name) {
    return Objects.requireNonNull(nodes.get(name));
  }

  private void start(String name) {
    start(config(name));
  }

  private void start(QuorateConfig config) {
    String name = config.node().value();
    nodes.put(
        name,
        QuorateNode.start(
            config,
            new PausableCounter(tempDir, name),
            disk -> withHooks(name, StorageEngine.class, disk),
            network -> withHooks(name, Network.class, network)));
  }

  private <T> T withHooks(String name, Class<T> type, T target) {
    InvocationHandler handler =
        (proxy, method, args) -> {
          hooks.getOrDefault(method.getName(), () -> {}).run();
          hooks.getOrDefault(name + "." + method.getName(), () -> {}).run();
          try {
            Object result = method.invoke(target, args);
            if (result instanceof StorageEngine.Opened files) {
              return withHooks(name, StorageEngine.Opened.class, files);
            }
            return method.getName().equals("connectAsReplica")
                ? withHooks(name, RemoteReplica.class, (RemoteReplica) result)
                : result;
          } catch (InvocationTargetException e) {
            throw e.getTargetException();
          }
        };
    return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
  }

  private void stop(String name) {
    node(name).abort();
    nodes.remove(name);
  }

  private void wipe(String name) {
    stop(name);
    moveAway("data/counter/" + name);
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

  private BackendSwitchOptions bucket(String name) {
    return BackendSwitchOptions.to(
        "s3",
        QuorateConfig.builder().set("s3.store", "folder").set("s3.folder", tempDir.resolve(name)));
  }

  private QuorateClient connect() {
    return QuorateClient.connect(GroupConfig.load(file(), Map.of()), SETTINGS);
  }

  /**
   * Switches the backend. Retries, because the switch's precondition checks fail during an
   * election.
   */
  private void switchTo(BackendSwitchOptions options) {
    try (QuorateClient client = connect()) {
      Await.untilAsserted(() ->
          assertThatCode(() -> client.switchBackend(options.withForce(true)))
              .doesNotThrowAnyException());
    }
    incrementOnAll();
  }

  /** Writes through each replica's own client, and waits until all replicas have the writes. */
  private void incrementOnAll() {
    for (QuorateNode node : nodes.values()) {
      Await.until(node::isReady, () -> node.status().toString());
    }
    for (QuorateNode node : nodes.values()) {
      try (var log = node.newClient(SETTINGS);
          Session session = Await.value(log.openSession())) {
        var receipt = Await.value(session.submit(new byte[1]));
        assertThat(PausableCounter.decode(receipt.result())).isEqualTo(++count);
        lastIndex = receipt.index();
      }
    }
    for (QuorateNode node : nodes.values()) {
      Await.until(() -> node.status().appliedIndex() >= lastIndex, () -> node.status().toString());
    }
  }

  private static CompletableFuture<Void> inBackground(Runnable task) {
    return CompletableFuture.runAsync(task, Thread.ofPlatform().daemon()::start);
  }
}
