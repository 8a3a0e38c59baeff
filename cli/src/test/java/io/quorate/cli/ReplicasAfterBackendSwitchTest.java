// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.cli;

import static io.quorate.disk.files.DurableFiles.delete;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Level;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.quorate.api.NodeId;
import io.quorate.api.ReadConsistency;
import io.quorate.api.Role;
import io.quorate.core.log.Checksums;
import io.quorate.micrometer.ReplicaMetrics;
import io.quorate.node.QuorateConfig;
import io.quorate.node.QuorateNode;
import io.quorate.node.config.Endpoint;
import io.quorate.node.plugin.StartException;
import io.quorate.s3.endpoint.S3Endpoint;
import io.quorate.samples.kv.KvClient;
import io.quorate.samples.kv.KvStateMachine;
import io.quorate.sim.contract.Await;
import io.quorate.sim.contract.FreePorts;
import io.quorate.sim.local.LocalCluster;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests replicas and offline commands after backend switches, with real network and storage. */
@Isolated("captures log output")
@Tag("full")
final class ReplicasAfterBackendSwitchTest extends GroupFixture {

  private final Set<Role> roles = ConcurrentHashMap.newKeySet();
  private final Set<Long> leaderTaskEpochs = ConcurrentHashMap.newKeySet();
  private long count;

  /** Additional settings for all configuration files. */
  private String settings = "";

  /** Writes one configuration file for each backend, and starts the group. */
  private void startGroup(String first, int size) throws IOException {
    group =
        new LocalCluster(directory, "raft", size)
            .configure(settings)
            .withStarter(this::startWithListeners);
    for (String backend : List.of("raft", "vsr", "paxos", "s3")) {
      Files.copy(group.configFile(), file(backend));
      configure(backend, "backend = " + backend);
    }
    configure(
        "s3", "s3 { store = folder, folder = \"%s\" }".formatted(directory.resolve("bucket")));
    for (int i = 1; i <= size; i++) {
      start("n" + i, first);
    }
    awaitServing(first);
  }

  private void configure(String backend, String overrides) throws IOException {
    Files.writeString(file(backend), "\nquorate { " + overrides + " }", StandardOpenOption.APPEND);
  }

  private Path file(String backend) {
    return directory.resolve(backend + ".conf");
  }

  private void start(String name, String configuredBackend) {
    group.start(QuorateConfig.load(file(configuredBackend), NodeId.of(name)));
  }

  private QuorateNode startWithListeners(QuorateConfig config) {
    return QuorateNode.builder(config, new KvStateMachine())
        .onRole(change -> roles.add(change.role()))
        .whileLeading(lead -> leaderTaskEpochs.add(lead.epoch()))
        .start();
  }

  private CommandResult attempt(String configuredBackend, Object... args) {
    return CommandResult.of(args, "--config", file(configuredBackend));
  }

  private void succeed(String configuredBackend, Object... args) {
    attempt(configuredBackend, args).assertSucceeds();
  }

  /** Runs a command that may fail during an election. */
  private void runWithRetries(String configuredBackend, Object... args) {
    Await.untilAsserted(() -> succeed(configuredBackend, args));
  }

  private void switchTo(String backend) {
    runWithRetries(backend, "admin", "switch-backend", "--to", backend, "--yes", "--force");
    awaitServing(backend);
  }

  /** Waits until all replicas run a backend, then writes through each embedded client. */
  private void awaitServing(String backend) {
    for (QuorateNode node : group.nodes()) {
      Await.until(
          () ->
              node.status().backend().equals(backend) && node.isReady() && node.status().healthy(),
          () -> node.status().toString());
      assertThat(node.backend()).isEqualTo(backend);
    }
    for (QuorateNode node : group.nodes()) {
      assertThat(increment(node)).isEqualTo(++count);
    }
    Await.until(
        "the leader task has started",
        () -> leaderTaskEpochs.contains(group.node("n1").status().protocol().epoch()));
  }

  @Test
  void replicasFollowEverySwitchWithAnyConfigurationFile() throws IOException {
    startGroup("s3", 3);

    // n3 misses a switch, and restarts with the new configuration file.
    group.kill("n3");
    switchTo("raft");
    start("n3", "raft");
    awaitServing("raft");

    // n3 misses a switch, and restarts with the old configuration file.
    group.kill("n3");
    switchTo("vsr");
    start("n3", "s3");
    awaitServing("vsr");

    // n2 loses its disk.
    group.wipe("n2");
    runWithRetries("s3", "recover", "--lost-disk", "--node", "n2");
    start("n2", "s3");
    awaitServing("vsr");

    switchTo("paxos");
    join("n4", "s3");
    join("n5", "paxos");
    awaitServing("paxos");

    switchTo("s3");
    group.stop("n4");
    start("n4", "s3"); // The other files do not name the bucket.
    awaitServing("s3");
    assertThat(attempt("raft", "admin", "inspect").out()).contains("root: ");
  }

  private void join(String name, String configuredBackend, String... options) throws IOException {
    String address = FreePorts.address();
    group.start(
        QuorateConfig.joining(
            file(configuredBackend),
            NodeId.of(name),
            Optional.of(Endpoint.parse(address)),
            Map.of()));
    runWithRetries(configuredBackend, "admin", "add", name + "=" + address, options);
  }

  @Test
  void replicaFollowsWithoutTheOldStoreOrOperatorRights() throws IOException {
    startGroup("s3", 3);
    group.kill("n3");
    switchTo("raft");
    Files.move(directory.resolve("bucket"), directory.resolve("removed"));
    Files.createFile(directory.resolve("bucket"));
    group.killAll();
    for (String name : List.of("n1", "n2")) {
      group.start(
          QuorateConfig.load(file("s3"), NodeId.of(name), Map.of("access.write", "anybody")));
    }

    start("n3", "raft");

    awaitServing("raft");
  }

  @Test
  void offlineCommandsAcceptTheOldFile() throws IOException {
    startGroup("s3", 3);
    switchTo("raft");
    String backup = backUp("s3");
    long countInBackup = count;

    group.stop("n3");
    assertThat(CommandResult.of("admin", "inspect", group.data("n3")).out())
        .contains("backend raft", "sound");
    runWithRetries("s3", "admin", "repair", "--node", "n3");
    start("n3", "s3");
    awaitServing("raft");

    group.stop("n3");
    awaitServing("raft"); // n1 is now part of every quorum.
    group.killAll();
    succeed("s3", "recover", "--force-members", "n1", "--yes");
    start("n1", "s3");
    awaitServing("raft");

    group.killAll();
    delete(directory.resolve("data"));
    succeed("vsr", "admin", "restore", backup);
    count = countInBackup;
    List.of("n1", "n2", "n3").forEach(name -> start(name, "vsr"));
    awaitServing("vsr");
  }

  @ParameterizedTest
  @Tag("slow")
  @CsvSource({"raft, vsr", "vsr, s3", "s3, paxos", "paxos, raft"})
  void groupRestoredFromASwitchedGroupCanSwitchAgain(String restored, String next)
      throws IOException {
    startGroup("s3", 3);
    switchTo("vsr");
    String backup = backUp("vsr");
    group.killAll();
    delete(directory.resolve("data"));
    if (restored.equals("s3")) {
      assertThat(attempt("s3", "admin", "restore", backup).err()).contains("delete all objects");
      delete(directory.resolve("bucket"));
    }

    succeed(restored, "admin", "restore", backup);
    List.of("n1", "n2", "n3").forEach(name -> start(name, restored));
    awaitServing(restored);
    group.kill("n3");
    switchTo(next);

    start("n3", next.equals("s3") ? next : restored); // Only that file names the bucket.
    awaitServing(next);
  }

  private String backUp(String configuredBackend) {
    Await.until(
        "all replicas have caught up",
        () ->
            group.nodes().stream().map(node -> node.status().appliedIndex()).distinct().count()
                == 1);
    String backup = directory.resolve("orders.backup").toString();
    runWithRetries(configuredBackend, "admin", "backup", "--to", backup);
    return backup;
  }

  @Test
  void listenersAndMetricsContinueWithOneWarning() throws IOException {
    startGroup("raft", 1);
    var registry = new SimpleMeterRegistry();
    try (var warnings = new CapturedLog(QuorateNode.class.getName(), Level.WARN);
        ReplicaMetrics metrics = new ReplicaMetrics(group.node("n1"))) {
      metrics.bindTo(registry);

      switchTo("s3");

      assertThat(roles).doesNotContain(Role.HALTED);
      assertThat(registry.getMeters())
          .extracting(meter -> meter.getId().getTag("backend"))
          .containsOnly("s3");
      assertThat(registry.find("quorate.object.sent").meters()).hasSize(1);
      group.killAll();
      start("n1", "s3");
      assertThat(warnings.lines())
          .singleElement()
          .asString()
          .contains(
              "switched to the s3 backend, but the configuration of n1 specifies the raft backend");
    }
  }

  @Test
  void dryRunReportsAnUnknownSizeUntilThereIsASnapshot() throws IOException {
    startGroup("s3", 1);
    assertThat(dryRun("raft").out()).contains("state size:      unknown", "at least 1 s");

    runWithRetries("s3", "admin", "snapshot");

    assertThat(dryRun("raft").out()).containsPattern("state size: +[1-9]");
  }

  private CommandResult dryRun(String backend) {
    return attempt(
        backend, "admin", "switch-backend", "--to", backend, "--dry-run", "--timeout", "90s");
  }

  @Test
  @Tag("slow") // Requests to the unreachable endpoint may have to time out.
  void endpointCanBeChangedOnlyToAStoreThatHasTheLog() throws IOException {
    startGroup("raft", 1);
    String unreachable = "http://" + FreePorts.address();
    useEndpoint(unreachable);
    assertThat(dryRun("s3").err()).contains("cannot read from orders at " + unreachable);

    var inMemory = S3Endpoint.Options.DIRECTORY_BUCKETS.withBucket("orders");
    var onDisk = inMemory.withFolder(Files.createDirectory(directory.resolve("store")));
    try (S3Endpoint original = S3Endpoint.start(onDisk);
        S3Endpoint empty = S3Endpoint.start(inMemory)) {
      useEndpoint(original.uri().toString());
      switchTo("s3");
      group.killAll();

      useEndpoint(empty.uri().toString());
      assertThatThrownBy(() -> start("n1", "s3")).hasMessageContaining("not known to have used");
      assertThat(empty.objectKeys()).isEmpty();
      group.killAll();

      useEndpoint(unreachable);
      assertThatThrownBy(() -> start("n1", "s3"))
          .hasMessageContainingAll(unreachable, "Correct quorate.s3.endpoint");
    }

    try (S3Endpoint moved = S3Endpoint.start(onDisk)) {
      useEndpoint(moved.uri().toString());
      start("n1", "s3");
      awaitServing("s3");

      switchTo("raft");
      Await.untilAsserted(() ->
          assertThat(moved.objectKeys()).isNotEmpty().noneMatch(key -> key.contains("/snap")));
    }
  }

  private void useEndpoint(String url) throws IOException {
    configure(
        "s3", "s3 { store = bucket, bucket = orders, region = us-east-1, credentials = none }");
    configure("s3", "s3 { probe = false, endpoint = \"%s\" }".formatted(url));
  }

  @Test
  void removedMemberStaysRemovedAfterASwitchToS3() throws IOException {
    startGroup("raft", 3);
    group.stop("n3");
    runWithRetries("raft", "admin", "remove", "n3", "--force");

    switchTo("s3");

    assertThat(members()).contains("n1", "n2").doesNotContain("n3");
    start("n3", "raft");
    Await.untilAsserted(() ->
        assertThat(group.node("n3").status().health()).contains("was removed from the group"));
  }

  private String members() {
    return attempt("raft", "admin", "members", "--timeout", "90s").out();
  }

  @Test
  void learnerJoinsWithTheOldS3FileAndFollowsTheNextSwitch() throws IOException {
    startGroup("s3", 1);
    switchTo("raft");
    try (var errors = new CapturedLog("io.quorate.replica", Level.ERROR)) {
      join("n2", "s3", "--learner");
      awaitServing("raft");
      assertThat(errors.lines()).isEmpty();
    }
    assertThat(dryRun("s3").err()).contains("does not support learners. Promote or remove n2");

    for (String backend : List.of("vsr", "paxos", "raft")) {
      switchTo(backend);
      assertThat(members()).containsPattern("n2.*learner");
    }
  }

  @Test
  void stoppedGroupMovesToTheAddressesInItsFile() throws IOException {
    startGroup("s3", 3);
    switchTo("raft");
    List<String> names = List.of("n1", "n2", "n3");
    for (String name : names) {
      group.stop(name);
      configure("raft", "members.%s = \"%s\"".formatted(name, FreePorts.address()));
    }

    start("n1", "raft");
    for (String name : List.of("n2", "n3")) {
      // S3 replicas are often started with --join, which must not hide the edit.
      Endpoint listed =
          QuorateConfig.load(file("raft"), NodeId.of(name)).members().get(NodeId.of(name));
      group.start(
          QuorateConfig.joining(file("raft"), NodeId.of(name), Optional.of(listed), Map.of()));
    }
    awaitServing("raft");

    for (String name : names) {
      String address = group.node(name).address().toString();
      runWithRetries("raft", "admin", "move", name, address);
      assertThat(members()).contains(address);
      awaitServing("raft");
    }
  }

  @Test
  void preferredLeaderTakesOverAfterASwitch() throws IOException {
    settings = "leader { preferred = [n2], transfer-delay = 1 s }";
    startGroup("raft", 2);

    for (String backend : List.of("s3", "vsr")) {
      switchTo(backend);
      Await.until("n2 is the leader", () -> group.node("n2").status().role() == Role.LEADER);
    }
  }

  @Test
  @Tag("slow")
  void switchOverTlsRequiresAnOperatorToken() throws Exception {
    Path pem = SelfSignedCertificate.create(directory, "-dname CN=replica -ext SAN=IP:127.0.0.1");
    settings =
        """
        tls { certificate = "%1$s", key = "%1$s", authority = "%1$s" }
        grpc.client-certificates = false
        access { write = [replica, shop], operate = [ann], tokens { shop = "%2$s", ann = "%3$s" } }
        """
            .formatted(pem, createToken("shop"), createToken("ann"));
    startGroup("raft", 3);
    group.stop("n3");
    configure("vsr", "tls = null, tls { authority = \"%s\" }".formatted(pem));

    useToken("vsr", "shop");
    Await.untilAsserted(() -> assertThat(dryRun("vsr").err()).contains("shop", "operate"));
    useToken("vsr", "ann");
    switchTo("vsr");

    // n3 has no token, and uses its certificate to download the snapshot.
    start("n3", "raft");
    awaitServing("vsr");
  }

  /** Writes a token file, and returns the hash of the token. */
  private String createToken(String name) throws IOException {
    byte[] token = name.repeat(16).getBytes(StandardCharsets.UTF_8);
    Files.write(directory.resolve(name), token);
    return HexFormat.of().formatHex(Checksums.sha256().digest(token));
  }

  private void useToken(String backend, String name) throws IOException {
    configure(backend, "grpc.token-file = \"%s\"".formatted(directory.resolve(name)));
  }

  @ParameterizedTest
  @CsvSource({"vsr, vsr.lease-reads, true", "s3, s3.lease, 500 ms"})
  void groupWideSettingCanBeEditedAfterASwitch(String backend, String key, String value)
      throws IOException {
    settings = "raft.lease-reads = true";
    startGroup("raft", 1);
    CommandResult plan = dryRun(backend);
    assertThat(plan.out() + plan.err()).contains("lease reads will fail", key);
    switchTo(backend);

    group.killAll();
    configure(backend, key + " = " + value);
    startAndReadWithLease(backend);

    if (backend.equals("s3")) {
      group.wipe("n1");
      startAndReadWithLease(backend);
    }
  }

  private void startAndReadWithLease(String backend) {
    start("n1", backend);
    awaitServing(backend);
    KvClient store = KvClient.reading(group.node("n1").log());
    assertThat(Await.value(store.get("count", ReadConsistency.LEASE))).isPresent();
  }

  @Test
  void oldDirectoryDoesNotIgnoreARestoreToAnotherPrefix() throws IOException {
    startGroup("raft", 2);
    switchTo("s3");
    String backup = backUp("s3");
    group.killAll();
    configure("s3", "s3.prefix = restored");
    Path aside = Files.move(group.data("n2"), directory.resolve("aside"));
    delete(group.data("n1"));
    succeed("s3", "admin", "restore", backup);
    Files.move(aside, group.data("n2"));

    assertThatThrownBy(() -> start("n2", "s3"))
        .isInstanceOf(StartException.class)
        .hasMessageContainingAll("prefix = \"restored\"", "holds a different log", "aside");

    Files.move(group.data("n2"), aside);
    List.of("n1", "n2").forEach(name -> start(name, "s3"));
    awaitServing("s3");
  }

  @Test
  void editingTheFileDoesNotSwitch() throws IOException {
    startGroup("raft", 1);
    group.killAll();

    assertThatThrownBy(() -> start("n1", "vsr"))
        .isInstanceOf(StartException.class)
        .hasMessageContaining("was created with the raft backend");
  }

  /**
   * Interrupts the switch by creating a directory at the path of a temporary file that the switch
   * must write.
   */
  @ParameterizedTest
  @CsvSource({"backend.new, vsr", "identity.new, vsr", "marker.new, raft", "members.new, raft"})
  void restartCompletesAnInterruptedSwitch(String obstacle, String configuredBackend)
      throws Exception {
    startGroup("raft", 1);
    Files.createDirectory(group.data("n1").resolve(obstacle));
    Thread operator =
        Thread.ofPlatform()
            .start(() -> attempt("vsr", "admin", "switch-backend", "--to", "vsr", "--yes"));
    Await.until("the replica halts", () -> roles.contains(Role.HALTED));
    operator.interrupt();
    operator.join();
    group.killAll();
    Files.delete(group.data("n1").resolve(obstacle));

    assertThat(attempt(configuredBackend, "recover", "--force-members", "n1", "--yes").err())
        .contains("was stopped during a backend switch");
    start("n1", configuredBackend);

    awaitServing("vsr");
  }
}
