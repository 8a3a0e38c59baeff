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
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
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
  private static final BenchmarkRunConfig PROCESSES =
      new BenchmarkRunConfig(Layout.PROCESS, Durability.FSYNC, "linearizable");

  @TempDir private Path directory;

  private ClusterUnderTestConfig setup(String contender, TreeMap<String, String> settings) {
    List<Integer> ports = List.of(1, 2, 3);
    return new ClusterUnderTestConfig(
        contender,
        "compare",
        directory.toString(),
        ports,
        Collections.nCopies(3, List.of(4, 5, 6, 7)),
        Collections.nCopies(3, ports),
        8,
        4,
        null,
        PROCESSES,
        settings,
        null);
  }

  private static RunResult run(String contender, Fault fault, BenchmarkRunConfig mode)
      throws InterruptedException {
    return run(
        OptionsBuilder.of(contender)
            .readPercent(25)
            .fault(fault)
            .report(Path.of("target", "compare-report"))
            .mode(mode)
            .options());
  }

  private static RunResult run(CompareOptions options) throws InterruptedException {
    RunResult measured =
        new ComparisonRunner(options, new ComparisonRunnerTest.SilentProgress()).run().get(0);
    assertThat(measured.verdict()).matches(HistoryValidationResult::passed);
    assertThat(measured.calls().answered()).isPositive();
    return measured;
  }

  @Test
  void loadsLibraryInIsolationAndReportsVersion() {
    Contender jraft = ContenderRegistry.named("jraft", BenchmarkRunConfig.DEFAULT);

    assertThat(jraft.describe(setup("jraft", new TreeMap<>())).settings())
        .contains("SOFAJRaft 1.4.", "election timeout 1000 ms");
    assertThat(Thread.currentThread().getContextClassLoader())
        .isEqualTo(ContenderRegistryTest.class.getClassLoader());
  }

  @Test
  void effectiveSettingsOmitPerRunValues() {
    TreeMap<String, String> settings = new TreeMap<>();
    settings.put("quorate.raft.heartbeat-interval", "40 ms");

    assertThat(
            ContenderRegistry.named("raft", BenchmarkRunConfig.DEFAULT)
                .describe(setup("raft", settings))
                .effectiveSettings())
        .containsEntry("quorate.raft.heartbeat-interval", "40 ms")
        .containsEntry("quorate.raft.election-timeout", "150 ms .. 300 ms")
        .containsEntry("quorate.disk.durability", "fsync")
        .doesNotContainKeys("quorate.data-dir", "quorate.group", "quorate.members.n1");
    assertThat(
            ContenderRegistry.named("jraft", BenchmarkRunConfig.DEFAULT)
                .describe(setup("jraft", settings))
                .effectiveSettings())
        .isEmpty();
  }

  @Tag("full")
  @Test
  void etcdSurvivesLeaderKill() throws InterruptedException {
    RunResult measured = run("etcd", Fault.KILL_LEADER, PROCESSES);

    assertThat(measured.leaderChanges().orElseThrow()).isPositive();
    assertThat(measured.verdict().checked()).isPositive();
    assertThat(measured.description().settings()).contains("etcd 3.", "on-disk index");
  }

  @Tag("full")
  @Test
  void etcdClientLeavesPausedLeader() {
    ClusterUnderTestConfig setup = onFreePorts("etcd", 3, 1);
    Contender etcd = ContenderRegistry.named("etcd", BenchmarkRunConfig.DEFAULT);
    List<Replica> replicas = Stream.of(1, 2, 3).map(node -> etcd.start(setup, node)).toList();
    try (LoadClient client = etcd.connect(setup)) {
      await(replicas, () -> responds(client));
      replicas.stream().filter(each -> each.status().isLeader()).limit(1).forEach(Replica::pause);

      assertThat(client.probe().handle((result, failure) -> String.valueOf(failure)).join())
          .doesNotContain("DEADLINE_EXCEEDED");
      await(replicas, () -> responds(client));
    } finally {
      replicas.forEach(replica -> replica.abort().join());
    }
  }

  /** Uses a single replica, so that all sockets on its port belong to clients. */
  @Tag("full")
  @EnabledOnOs(OS.LINUX)
  @ParameterizedTest
  @ValueSource(strings = {"raft", "echo", "jraft", "ratis", "etcd"})
  void everyConnectionHasItsOwnSocket(String name) throws IOException {
    int connections = 6;
    ClusterUnderTestConfig setup = onFreePorts(name, 1, connections);
    Replica replica = ContenderRegistry.named(name, BenchmarkRunConfig.DEFAULT).start(setup, 1);
    try (LoadClient clients =
        ContenderRegistry.named(name, BenchmarkRunConfig.DEFAULT).connect(setup)) {
      await(List.of(replica), () -> responds(clients));
      for (int client = 0; client < connections; client++) {
        clients.writeAndWait(client, BenchmarkStateMachine.command(client, 0, 1, 16));
      }

      assertThat(socketsTo(setup.ports().getFirst())).isGreaterThanOrEqualTo(connections);
    } finally {
      replica.abort().join();
    }
  }

  @Tag("full")
  @EnabledOnOs(OS.LINUX)
  @Test
  void ratisClientsFindLeaderWithoutWriting() throws IOException {
    int connections = 12; // More than the replicas open to each other.
    ClusterUnderTestConfig setup = onFreePorts("ratis", 3, connections);
    Contender ratis = ContenderRegistry.named("ratis", BenchmarkRunConfig.DEFAULT);
    List<Replica> replicas = new ArrayList<>(List.of(ratis.start(setup, 2), ratis.start(setup, 3)));
    try (LoadClient clients = ratis.connect(setup)) {
      await(replicas, () -> replicas.stream().anyMatch(each -> each.status().isLeader()));
      replicas.addFirst(ratis.start(setup, 1)); // The clients try this follower first.
      await(replicas, () -> replicas.getFirst().status().epoch() > 0);
      await(replicas, () -> responds(clients));

      assertThat(socketsTo(setup.ports().get(1)) + socketsTo(setup.ports().get(2)))
          .isGreaterThanOrEqualTo(connections);
    } finally {
      replicas.forEach(replica -> replica.abort().join());
    }
  }

  @Tag("full")
  @Test
  void probeClosesItsSession() {
    ClusterUnderTestConfig setup = onFreePorts("raft", 1, 1);
    Contender raft = ContenderRegistry.named("raft", BenchmarkRunConfig.DEFAULT);
    Replica replica = raft.start(setup, 1);
    try (LoadClient client = raft.connect(setup)) {
      client.writeAndWait(0, BenchmarkStateMachine.command(0, 0, 1, 16));
      client.readLinearizable(BenchmarkStateMachine.valueOf(0)).join();
      long afterOpenAndClose = replica.status().applied() + 2;

      CompletableFuture<?> probe = client.probe();

      new ConditionPoller("the group", replica::check, System::nanoTime)
          .await(
              "the session was not closed",
              Duration.ofSeconds(30).toNanos(),
              () -> replica.status().applied() >= afterOpenAndClose);
      // Holding the future keeps the garbage collector from closing the session instead.
      assertThat(probe).succeedsWithin(Duration.ofSeconds(30));
    } finally {
      replica.abort().join();
    }
  }

  private ClusterUnderTestConfig onFreePorts(String name, int replicas, int connections) {
    List<Integer> free = FreePorts.find(2 * replicas);
    List<Integer> ports = free.subList(0, replicas);
    return new ClusterUnderTestConfig(
        name,
        "compare",
        directory.toString(),
        ports,
        free.subList(replicas, 2 * replicas).stream().map(List::of).toList(),
        Collections.nCopies(replicas, ports),
        8,
        connections,
        null,
        new BenchmarkRunConfig(
            Layout.LOCAL,
            Durability.FSYNC,
            "linearizable",
            BenchmarkRunConfig.CallerMode.CALLBACK,
            connections,
            0,
            ""),
        new TreeMap<>(),
        null);
  }

  private static void await(List<Replica> replicas, BooleanSupplier condition) {
    new ConditionPoller("the group", () -> replicas.forEach(Replica::check), System::nanoTime)
        .await("no leader", Duration.ofMinutes(1).toNanos(), condition);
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
  void aeronReportsItsSyncLevel() {
    Contender aeron = ContenderRegistry.named("aeron", BenchmarkRunConfig.DEFAULT);

    assertThat(aeron.describe(setup("aeron", new TreeMap<>())).durability())
        .isEqualTo("fsync on a majority (file sync level 1)");
    assertThat(aeron.describe(setup("aeron", new TreeMap<>())).settings())
        .contains("Aeron Cluster 1.", "leader heartbeat timeout 10 s (its default)");
  }

  @Tag("slow")
  @ParameterizedTest
  @ValueSource(strings = {"ratis", "jraft", "aeron"})
  void otherLibrarySurvivesLeaderKill(String peer) throws InterruptedException {
    RunResult measured = run(peer, Fault.KILL_LEADER, BenchmarkRunConfig.DEFAULT);

    assertThat(measured.calls().gapNanos()).isPositive();
    assertThat(measured.description().settings()).contains("(its default)");
  }

  @Tag("slow")
  @Test
  void processLayoutSurvivesLeaderKill() throws InterruptedException {
    RunResult measured = run("raft", Fault.KILL_LEADER, PROCESSES);

    assertThat(measured.fault()).startsWith("SIGKILL to the leader n");
    assertThat(measured.costs().cpuNanos()).isPositive();
    assertThat(measured.costs().allocatedBytes()).isEmpty();
    assertThat(measured.counts()).containsKey("log_syncs");
    assertThat(measured.leaderChanges().orElse(0)).isPositive();
  }

  @Tag("slow")
  @Test
  void survivesPausedLeader() throws InterruptedException {
    RunResult measured = run("vsr", Fault.PAUSE_LEADER, PROCESSES);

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
    Duration stall = Duration.ofSeconds(2);
    Duration stallTimeout = stall.dividedBy(4);
    RunResult measured =
        run(
            OptionsBuilder.of(backend)
                .timing(Duration.ofMillis(500), stall.multipliedBy(2))
                .readPercent(25)
                .fault(Fault.STALL_DISK)
                .set("quorate." + backend + ".disk-stall-timeout", stallTimeout.toMillis() + " ms")
                .report(Path.of("target", "compare-report"))
                .mode(new BenchmarkRunConfig(layout, Durability.FSYNC, "linearizable"))
                .options());

    assertThat(measured.fault()).startsWith("stalled the disk of the leader n");
    assertThat(measured.calls().gapNanos()).isPositive();
    assertThat(measured.counts().get("role_changes")).isGreaterThanOrEqualTo(2);
  }

  @Tag("slow")
  @ParameterizedTest
  @CsvSource({"LOCAL", "PROCESS"})
  void survivesPartitionedLeader(Layout layout) throws InterruptedException {
    BenchmarkRunConfig mode = new BenchmarkRunConfig(layout, Durability.FSYNC, "linearizable");
    RunResult measured = run("raft", Fault.PARTITION_LEADER, mode);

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
    RunResult measured =
        run(
            OptionsBuilder.of(backend)
                .timing(Duration.ofMillis(500), Duration.ofSeconds(2))
                .ratePerSecond(100)
                .fault(Fault.PARTITION_LEADER)
                .report(Path.of("target", "compare-report"))
                .options());

    assertThat(measured.leaderChanges().orElseThrow()).isPositive();
  }

  @Tag("slow")
  @Test
  void survivesStoreThrottling() throws InterruptedException {
    RunResult measured = run("s3", Fault.S3_503, BenchmarkRunConfig.DEFAULT);

    assertThat(measured.calls().gapNanos()).isPositive();
  }

  @Tag("slow")
  @Test
  void unexpectedExitReportsLastOutput() throws IOException {
    TreeMap<String, String> settings = new TreeMap<>();
    settings.put("quorate.no-such-key", "1");
    Path logs = Files.createDirectory(directory.resolve("logs"));
    ProcessReplica replica = ProcessReplica.start(setup("raft", settings), 1, logs);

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
    ProcessReplica replica = ProcessReplica.start(onFreePorts("raft", 1, 1), 1, directory, flags);
    try {
      replica.awaitStart();
      assertThat(replica.clientStats()).isNotEmpty();
      assertThat(replica.compileMillis()).isPositive();
    } finally {
      replica.abort().join();
    }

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
    try (ClusterUnderTest group =
        ContenderRegistry.start(
            backend, OptionsBuilder.of(backend).roundTrip(roundTrip).options())) {
      group.awaitLeader();
      for (int number = 1; number <= 20; number++) {
        long start = System.nanoTime();
        group.target().writeAndWait(0, BenchmarkStateMachine.command(0, 0, number, 16));
        assertThat(Duration.ofNanos(System.nanoTime() - start)).isGreaterThanOrEqualTo(roundTrip);
      }
    }
  }
}
