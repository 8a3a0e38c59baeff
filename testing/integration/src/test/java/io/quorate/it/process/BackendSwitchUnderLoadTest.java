// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.it.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.Role;
import io.quorate.core.port.ReplicaReport;
import io.quorate.node.BackendSwitchListener;
import io.quorate.node.BackendSwitchOptions;
import io.quorate.node.BackendSwitchResult;
import io.quorate.node.ClientSettings;
import io.quorate.node.GroupConfig;
import io.quorate.node.QuorateClient;
import io.quorate.sim.contract.Await;
import io.quorate.sim.local.LocalCluster;
import io.quorate.sim.local.TestProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;

/**
 * Switches three processes through all backends under load, and kills the leader in each switch.
 */
@Tag("slow")
@Timeout(600)
@ResourceLock(MultiProcessCluster.CPU)
class BackendSwitchUnderLoadTest {
  /** The point in the switch at which the leader is killed. */
  enum CrashPoint {
    /** The seal is committed, but the leader has not applied it or responded to the request. */
    BEFORE_RESPONSE,
    /** The replicas are writing the snapshot from which the new backend starts. */
    DURING_SNAPSHOT,
    /** At least one replica has started the new backend. */
    AFTER_CONVERSION
  }

  private record Switch(String backend, CrashPoint crashPoint) {}

  private static final List<Switch> SWITCHES =
      List.of(
          new Switch("raft", CrashPoint.DURING_SNAPSHOT),
          new Switch("vsr", CrashPoint.BEFORE_RESPONSE),
          new Switch("paxos", CrashPoint.AFTER_CONVERSION),
          new Switch("s3", CrashPoint.DURING_SNAPSHOT));

  private static final List<String> NODES = List.of("n1", "n2", "n3");

  @TempDir private Path tempDir;
  private Path config;
  private final Map<String, TestProcess> processes = new TreeMap<>();
  private final ExecutorService executor = Executors.newSingleThreadExecutor();

  @AfterEach
  void stop() {
    executor.shutdownNow();
    processes.values().forEach(TestProcess::close);
  }

  @Test
  void clientsSeeOnlyPauses() throws IOException {
    try (S3ServerProcess store = S3ServerProcess.start(tempDir);
        QuorateClient client = startGroup(store);
        var load = new CounterWorkload(client.log())) {
      for (Switch next : SWITCHES) {
        String backend = next.backend();
        load.awaitMore(300);
        String killed = switchAndKillLeader(client, backend, next.crashPoint());
        load.awaitMore(300);
        start(killed);
        awaitBackend(client, backend);
        CliResult repeated =
            CliResult.run("admin", "switch-backend", "--to", backend, "--config", config);
        assertThat(repeated.out()).as(repeated.err()).contains("uses " + backend);
      }
      long increments = load.stopAndVerify();
      Await.until(
          () -> client.admin().effects().join().isEmpty(), () -> "effects are still pending");
      assertOneKeyPerEffect(increments);
    } catch (AssertionError e) {
      throw new AssertionError(
          processes.values().stream().map(TestProcess::output).collect(Collectors.joining()), e);
    }
  }

  private String switchAndKillLeader(QuorateClient client, String backend, CrashPoint crashPoint)
      throws IOException {
    Path pauseSnapshots = tempDir.resolve(PausableCounter.PAUSE_SNAPSHOTS);
    var sealingLeader = new CompletableFuture<String>();
    BackendSwitchListener listener =
        BackendSwitchClientErrorsTest.listenerForStep(
            BackendSwitchListener.Step.SEALING,
            () -> {
              String leader = MultiProcessCluster.awaitLeader(client, node -> true, () -> "");
              if (crashPoint != CrashPoint.AFTER_CONVERSION) {
                PausableCounter.mark(pauseSnapshots);
              }
              if (crashPoint == CrashPoint.BEFORE_RESPONSE) {
                PausableCounter.mark(tempDir.resolve(PausableCounter.PAUSE_COMMANDS + leader));
                Await.until(
                    "the leader blocks",
                    () -> processes.get(leader).out().contains(PausableCounter.PAUSE_COMMANDS));
              }
              sealingLeader.complete(leader);
            });
    Future<BackendSwitchResult> call =
        executor.submit(
            () -> client.switchBackend(BackendSwitchOptions.to(backend, config), listener));
    Predicate<ReplicaReport> atCrashPoint =
        crashPoint == CrashPoint.AFTER_CONVERSION
            ? report -> report.backend().equals(backend)
            : report -> report.health().startsWith("switching the backend");
    Await.until(
        "the switch reaches " + crashPoint,
        () ->
            call.isDone()
                || MultiProcessCluster.reports(client).values().stream().anyMatch(atCrashPoint));
    if (call.state() == Future.State.FAILED) {
      throw new AssertionError("the switch to " + backend + " failed", call.exceptionNow());
    }

    String leader = Await.value(sealingLeader);
    processes.get(leader).close();
    Files.deleteIfExists(pauseSnapshots);
    Files.deleteIfExists(tempDir.resolve(PausableCounter.PAUSE_COMMANDS + leader));

    assertThat(call)
        .as("the switch to %s", backend)
        .succeedsWithin(Await.TIMEOUT)
        .extracting(BackendSwitchResult::outcome)
        .isEqualTo(BackendSwitchResult.Outcome.SWITCHED);
    return leader;
  }

  private void assertOneKeyPerEffect(long increments) throws IOException {
    Set<String> attempts = Set.copyOf(Files.readAllLines(tempDir.resolve(PausableCounter.EFFECTS)));
    assertThat(attempts.stream().map(line -> Long.valueOf(line.split(" ", 2)[0])).sorted().toList())
        .isEqualTo(LongStream.rangeClosed(1, increments).boxed().toList());
    assertThat(attempts.stream().map(line -> line.split(" ", 2)[1]).distinct().count())
        .as("distinct keys")
        .isEqualTo(increments);
  }

  /** Starts the group on S3. The configuration file is not updated after a switch. */
  private QuorateClient startGroup(S3ServerProcess store) throws IOException {
    config =
        new LocalCluster(tempDir, "s3", NODES.size())
            .withBucket(store.url())
            .set("s3.max-puts-per-second", 0)
            .set("s3.probe", false) // It is slow, and tested separately.
            .configFile();
    NODES.forEach(this::start);
    QuorateClient client =
        QuorateClient.connect(
            GroupConfig.load(config, Map.of()), ClientSettings.DEFAULT.withTimeout(Await.TIMEOUT));
    awaitBackend(client, "s3");
    return client;
  }

  private void start(String node) {
    processes.put(
        node,
        TestProcess.java(PausableCounter.class, config.toString(), node)
            .jvmOptions(QuorateJvm.SMALL_HEAP, "-Dquorate.log=INFO")
            .directory(tempDir)
            .start());
    // One at a time, so that the JVMs do not share one timeout on a busy machine.
    processes.get(node).awaitLine(PausableCounter.STARTED);
  }

  private static void awaitBackend(QuorateClient client, String backend) {
    Await.untilAsserted(() -> {
      client.findMembers(Await.TIMEOUT);
      assertThat(MultiProcessCluster.reports(client).values())
          .hasSameSizeAs(NODES)
          .allMatch(report ->
              report.backend().equals(backend)
                  && report.healthy()
                  && report.role() != Role.RECOVERING);
    });
  }
}
