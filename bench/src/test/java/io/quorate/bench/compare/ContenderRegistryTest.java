// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.bench.compare;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.bench.compare.BenchmarkRunConfig.Durability;
import io.quorate.bench.compare.BenchmarkRunConfig.Layout;
import io.quorate.bench.compare.CompareOptions.Fault;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs short comparisons with real replicas. */
final class ContenderRegistryTest {

  @TempDir private Path directory;

  private final CompareOptions.Builder options = new CompareOptions.Builder();
  private final List<Replica> replicas = new ArrayList<>();
  private ClusterUnderTestConfig setup;
  private Contender contender;
  private ClusterResources resources;

  @BeforeEach
  void configure() {
    options.dataDirectory = directory;
    options.report = Path.of("target", "compare-report");
    options.payloadBytes = 64;
    options.readPercent = 25;
    options.keys = 64;
  }

  @AfterEach
  void stopReplicas() {
    replicas.forEach(replica -> replica.abort().join());
    if (resources != null) {
      resources.close();
    }
  }

  /** Allocates a group in which each client has its own connection. */
  private void allocate(String name, int size, int connections) throws IOException {
    options.backends = List.of(name);
    options.replicas = size;
    options.clients = connections;
    options.mode =
        new BenchmarkRunConfig(
            Layout.PROCESS,
            Durability.FSYNC,
            "linearizable",
            BenchmarkRunConfig.CallerMode.CALLBACK,
            connections,
            0,
            "");
    contender = ContenderRegistry.named(name, options.mode);
    resources = new ClusterResources(options.build());
    setup = resources.allocate(name, contender.extraPorts(), false);
  }

  private ContenderDescription describe(String name) throws IOException {
    allocate(name, 3, 4);
    return contender.describe(setup);
  }

  private Replica start(int node) {
    replicas.add(contender.start(setup, node));
    return replicas.getLast();
  }

  private RunResult run(String name, Fault fault, Layout layout) throws InterruptedException {
    options.backends = List.of(name);
    options.fault = fault;
    options.mode = new BenchmarkRunConfig(layout, Durability.FSYNC, "linearizable");
    RunResult measured =
        new ComparisonRunner(options.build(), new ComparisonRunner.Progress() {}).run().getFirst();
    assertThat(measured.verdict()).matches(HistoryValidationResult::passed);
    assertThat(measured.calls().answered()).isPositive();
    return measured;
  }

  @Test
  void loadsLibraryInIsolationAndReportsVersion() throws IOException {
    ContenderDescription jraft = describe("jraft");
    assertThat(jraft.settings()).contains("SOFAJRaft 1.4.", "election timeout 1000 ms");
    assertThat(jraft.effectiveSettings()).isEmpty();
    assertThat(Thread.currentThread().getContextClassLoader())
        .isEqualTo(ContenderRegistryTest.class.getClassLoader());
  }

  @Test
  void effectiveSettingsOmitPerRunValues() throws IOException {
    options.settings.put("quorate.raft.heartbeat-interval", "40 ms");
    assertThat(describe("raft").effectiveSettings())
        .containsEntry("quorate.raft.heartbeat-interval", "40 ms")
        .containsEntry("quorate.raft.election-timeout", "150 ms .. 300 ms")
        .containsEntry("quorate.disk.durability", "fsync")
        .doesNotContainKeys("quorate.data-dir", "quorate.group", "quorate.members.n1");
  }

  @Tag("full")
  @Test
  void etcdSurvivesLeaderKill() throws InterruptedException {
    RunResult measured = run("etcd", Fault.KILL_LEADER, Layout.PROCESS);

    assertThat(measured.leaderChanges().orElseThrow()).isPositive();
    assertThat(measured.verdict().checked()).isPositive();
    assertThat(measured.description().settings()).contains("etcd 3.", "on-disk index");
  }

  @Tag("full")
  @Test
  void etcdClientLeavesPausedLeader() throws IOException {
    allocate("etcd", 3, 1);
    List.of(1, 2, 3).forEach(this::start);
    try (LoadClient client = contender.connect(setup)) {
      await(() -> responds(client));
      replicas.stream().filter(each -> each.status().isLeader()).limit(1).forEach(Replica::pause);

      assertThat(client.probe().handle((result, failure) -> String.valueOf(failure)).join())
          .doesNotContain("DEADLINE_EXCEEDED");
      await(() -> responds(client));
    }
  }

  /** Uses a single replica, so that all sockets on its port belong to clients. */
  @Tag("full")
  @EnabledOnOs(OS.LINUX)
  @ParameterizedTest
  @ValueSource(strings = {"raft", "echo", "jraft", "ratis", "etcd"})
  void everyConnectionHasItsOwnSocket(String name) throws IOException {
    int connections = 6;
    allocate(name, 1, connections);
    start(1);
    try (LoadClient clients = contender.connect(setup)) {
      await(() -> responds(clients));
      for (int client = 0; client < connections; client++) {
        clients.writeAndWait(client, BenchmarkStateMachine.command(client, 0, 1, 16));
      }

      assertThat(socketsTo(setup.ports().getFirst())).isGreaterThanOrEqualTo(connections);
    }
  }

  @Tag("full")
  @EnabledOnOs(OS.LINUX)
  @Test
  void ratisClientsFindLeaderWithoutWriting() throws IOException {
    int connections = 12; // More than the replicas open to each other.
    allocate("ratis", 3, connections);
    List.of(2, 3).forEach(this::start);
    try (LoadClient clients = contender.connect(setup)) {
      await(() -> replicas.stream().anyMatch(each -> each.status().isLeader()));
      Replica first = start(1); // The clients try this follower first.
      await(() -> first.status().epoch() > 0);
      await(() -> responds(clients));

      assertThat(socketsTo(setup.ports().get(1)) + socketsTo(setup.ports().get(2)))
          .isGreaterThanOrEqualTo(connections);
    }
  }

  @Tag("full")
  @Test
  void probeClosesItsSession() throws IOException {
    allocate("raft", 1, 1);
    Replica replica = start(1);
    try (LoadClient client = contender.connect(setup)) {
      client.writeAndWait(0, BenchmarkStateMachine.command(0, 0, 1, 16));
      client.readLinearizable(BenchmarkStateMachine.valueOf(0)).join();
      long afterOpenAndClose = replica.status().applied() + 2;

      CompletableFuture<?> probe = client.probe();

      await(() -> replica.status().applied() >= afterOpenAndClose);
      // Holding the future keeps the garbage collector from closing the session instead.
      assertThat(probe).succeedsWithin(Duration.ofSeconds(30));
    }
  }

  private void await(BooleanSupplier condition) {
    new ConditionPoller("the group", () -> replicas.forEach(Replica::check), System::nanoTime)
        .await("the condition did not hold", Duration.ofMinutes(1).toNanos(), condition);
  }

  private static boolean responds(LoadClient client) {
    return client.probe().handle((result, failure) -> failure == null).join();
  }

  private static long socketsTo(int port) throws IOException {
    String established = String.format(Locale.ROOT, ":%04X 01 ", port);
    long count = 0;
    for (Path table : List.of(Path.of("/proc/net/tcp"), Path.of("/proc/net/tcp6"))) {
      if (Files.exists(table)) {
        count +=
            Files.readAllLines(table).stream().filter(line -> line.contains(established)).count();
      }
    }
    return count;
  }

  @Test
  void aeronReportsItsSyncLevel() throws IOException {
    ContenderDescription aeron = describe("aeron");
    assertThat(aeron.durability()).isEqualTo("fsync on a majority (file sync level 1)");
    assertThat(aeron.settings())
        .contains("Aeron Cluster 1.", "leader heartbeat timeout 10 s (its default)");
  }

  @Tag("slow")
  @ParameterizedTest
  @ValueSource(strings = {"ratis", "jraft", "aeron"})
  void otherLibrarySurvivesLeaderKill(String peer) throws InterruptedException {
    RunResult measured = run(peer, Fault.KILL_LEADER, Layout.LOCAL);

    assertThat(measured.calls().gapNanos()).isPositive();
    assertThat(measured.description().settings()).contains("(its default)");
  }

  @Tag("slow")
  @Test
  void processLayoutSurvivesLeaderKill() throws InterruptedException {
    RunResult measured = run("raft", Fault.KILL_LEADER, Layout.PROCESS);

    assertThat(measured.fault()).startsWith("SIGKILL to the leader n");
    assertThat(measured.costs().total(ResourceUsage.Counter.CPU_NANOS)).isPositive();
    assertThat(measured.costs().total(ResourceUsage.Counter.ALLOCATED_BYTES)).isNaN();
    assertThat(measured.counts()).containsKey("log_syncs");
    assertThat(measured.leaderChanges().orElse(0)).isPositive();
  }

  @Tag("slow")
  @Test
  void survivesPausedLeader() throws InterruptedException {
    RunResult measured = run("vsr", Fault.PAUSE_LEADER, Layout.PROCESS);

    assertThat(measured.fault()).startsWith("paused the leader n");
  }

  /**
   * The injected stall lasts longer than the disk stall timeout, so the leader must transfer
   * leadership.
   */
  @Tag("slow")
  @ParameterizedTest
  @CsvSource({"raft, LOCAL", "vsr, LOCAL", "raft, PROCESS"})
  void stalledLeaderTransfersLeadership(String backend, Layout layout) throws InterruptedException {
    options.warmup = Duration.ofMillis(500);
    options.duration = Duration.ofSeconds(4); // The stall lasts half as long.
    options.settings.put(backend + ".disk-stall-timeout", "500 ms");
    RunResult measured = run(backend, Fault.STALL_DISK, layout);

    assertThat(measured.fault()).startsWith("stalled the disk of the leader n");
    assertThat(measured.calls().gapNanos()).isPositive();
    assertThat(measured.counts().get("role_changes")).isGreaterThanOrEqualTo(2);
  }

  @Tag("slow")
  @ParameterizedTest
  @CsvSource({"LOCAL", "PROCESS"})
  void survivesPartitionedLeader(Layout layout) throws InterruptedException {

    RunResult measured = run("raft", Fault.PARTITION_LEADER, layout);

    assertThat(measured.fault()).startsWith("cut off the leader n");
  }

  /**
   * The partition must also isolate an S3 leader, even though S3 replicas can discover each other's
   * real addresses in the bucket. The round is shorter than an S3 failover, so the partition must
   * outlast it.
   */
  @Tag("full")
  @ParameterizedTest
  @ValueSource(strings = {"raft", "vsr", "paxos", "s3"})
  void replacesPartitionedLeader(String backend) throws InterruptedException {
    options.warmup = Duration.ofMillis(500);
    options.duration = Duration.ofSeconds(2);
    options.ratePerSecond = 100;
    options.readPercent = 0;
    RunResult measured = run(backend, Fault.PARTITION_LEADER, Layout.LOCAL);

    assertThat(measured.leaderChanges().orElseThrow()).isPositive();
  }

  @Tag("slow")
  @Test
  void survivesStoreThrottling() throws InterruptedException {
    RunResult measured = run("s3", Fault.S3_503, Layout.LOCAL);

    assertThat(measured.calls().gapNanos()).isPositive();
  }

  @Tag("slow")
  @Test
  void unexpectedExitReportsLastOutput() throws IOException {
    options.settings.put("quorate.no-such-key", "1");
    allocate("raft", 3, 1);
    ProcessReplica replica = ProcessReplica.start(setup, 1, directory);

    assertThatThrownBy(
            () -> {
              while (true) {
                replica.status();
              }
            })
        .isInstanceOf(RunFailedException.class)
        .hasMessageContainingAll("raft n1 exited unexpectedly", "quorate.no-such-key");
  }

  /**
   * The JVM's own output must go to the replica's log file. The first flag logs to standard output,
   * and the second to standard error.
   */
  @Test
  @Tag("full")
  void redirectsJvmOutputToLog() throws IOException {
    List<String> flags = List.of("-Xlog:class+load", "-Xlog:gc:stderr");
    allocate("raft", 1, 1);
    ProcessReplica replica = ProcessReplica.start(setup, 1, directory, flags);
    replicas.add(replica);
    replica.awaitStart();
    assertThat(replica.clientStats()).isNotEmpty();
    assertThat(replica.compileMillis()).isPositive();
    replica.abort().join();
    assertThat(directory.resolve("raft-n1.log"))
        .content()
        .contains("java.lang.Object", "[gc] Using");
  }

  /** Checks only a lower bound on the write latency, so the test also passes on a slow machine. */
  @Tag("full")
  @ParameterizedTest
  @ValueSource(strings = {"raft", "vsr", "paxos"})
  void everyWriteTakesAtLeastOneRoundTrip(String backend) throws InterruptedException {
    Duration roundTrip = Duration.ofMillis(20);
    options.backends = List.of(backend);
    options.roundTrip = roundTrip;
    try (ClusterUnderTest group = ContenderRegistry.start(backend, options.build())) {
      group.awaitLeader();
      for (int number = 1; number <= 20; number++) {
        long start = System.nanoTime();
        group.target().writeAndWait(0, BenchmarkStateMachine.command(0, 0, number, 16));
        assertThat(Duration.ofNanos(System.nanoTime() - start)).isGreaterThanOrEqualTo(roundTrip);
      }
    }
  }
}
