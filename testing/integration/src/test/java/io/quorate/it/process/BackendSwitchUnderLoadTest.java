// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.it.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.Role;
import io.quorate.core.port.ReplicaReport;
import io.quorate.node.BackendSwitchListener;
import io.quorate.node.BackendSwitchOptions;
import io.quorate.node.BackendSwitchResult;
import io.quorate.node.QuorateClient;
import io.quorate.sim.contract.Await;
import io.quorate.sim.local.LocalCluster;
import io.quorate.sim.local.TestProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.Predicate;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AutoClose;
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

  @TempDir private Path tempDir;
  @AutoClose private MultiProcessCluster group;

  @AutoClose("shutdownNow")
  private final ExecutorService executor = Executors.newSingleThreadExecutor();

  @Test
  void clientsSeeOnlyPauses() throws IOException {
    try (S3ServerProcess store = S3ServerProcess.start(tempDir);
        var load = new CounterWorkload(startGroup(store).log())) {
      QuorateClient client = group.client();
      for (Switch next : SWITCHES) {
        String backend = next.backend();
        load.awaitMore(300);
        String killed = switchAndKillLeader(client, backend, next.crashPoint());
        load.awaitMore(300);
        start(killed);
        awaitBackend(backend);
        CliResult repeated = group.run("admin", "switch-backend", "--to", backend);
        assertThat(repeated.out()).as(repeated.err()).contains("uses " + backend);
      }
      long increments = load.stopAndVerify();
      Await.until(
          () -> client.admin().effects().join().isEmpty(), () -> "effects are still pending");
      assertOneKeyPerEffect(increments);
    } catch (AssertionError e) {
      throw new AssertionError(group == null ? "" : group.output(), e);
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
              String leader = group.awaitLeader();
              if (crashPoint != CrashPoint.AFTER_CONVERSION) {
                PausableCounter.mark(pauseSnapshots);
              }
              if (crashPoint == CrashPoint.BEFORE_RESPONSE) {
                PausableCounter.mark(tempDir.resolve(PausableCounter.PAUSE_COMMANDS + leader));
                Await.until(
                    "the leader blocks",
                    () -> group.process(leader).out().contains(PausableCounter.PAUSE_COMMANDS));
              }
              sealingLeader.complete(leader);
            });
    Future<BackendSwitchResult> call =
        executor.submit(() ->
            client.switchBackend(
                BackendSwitchOptions.to(backend, group.layout().configFile()), listener));
    Predicate<ReplicaReport> atCrashPoint =
        crashPoint == CrashPoint.AFTER_CONVERSION
            ? report -> report.backend().equals(backend)
            : report -> report.health().startsWith("switching the backend");
    Await.until(
        "the switch reaches " + crashPoint,
        () -> call.isDone() || group.reports().values().stream().anyMatch(atCrashPoint));
    if (call.state() == Future.State.FAILED) {
      throw new AssertionError("the switch to " + backend + " failed", call.exceptionNow());
    }

    String leader = Await.value(sealingLeader);
    group.process(leader).close();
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
  private QuorateClient startGroup(S3ServerProcess store) {
    // The probe is slow, and tested separately.
    group =
        new MultiProcessCluster(
            new LocalCluster(tempDir, "s3", 3)
                .withBucket(store.url())
                .configure("s3 { max-puts-per-second = 0, probe = false }"));
    group.nodes().forEach(this::start);
    awaitBackend("s3");
    return group.client();
  }

  private void start(String node) {
    var counter =
        TestProcess.java(PausableCounter.class, group.layout().config(), node)
            .jvmOptions(QuorateJvm.SMALL_HEAP, "-Dquorate.log=INFO");
    // One at a time, so that the JVMs do not share one timeout on a busy machine.
    group.start(node, counter.directory(tempDir)).awaitLine(PausableCounter.STARTED);
  }

  private void awaitBackend(String backend) {
    Await.untilAsserted(() -> {
      group.client().findMembers(Await.TIMEOUT);
      assertThat(group.reports().values())
          .hasSameSizeAs(group.nodes())
          .allMatch(report ->
              report.backend().equals(backend)
                  && report.healthy()
                  && report.role() != Role.RECOVERING);
    });
  }
}
