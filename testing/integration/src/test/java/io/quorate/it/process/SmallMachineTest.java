// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.it.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.ReadConsistency;
import io.quorate.node.QuorateClient;
import io.quorate.samples.kv.KvClient;
import io.quorate.sim.contract.Await;
import io.quorate.sim.local.TestProcess;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Kills the leader repeatedly under load. All three replicas share one CPU, and each has the
 * minimum of memory that {@code docs/operating/deployment.md} states.
 */
@Tag("slow")
@Timeout(900)
@EnabledOnOs(OS.LINUX)
@ResourceLock(MultiProcessCluster.CPU)
class SmallMachineTest {
  private static final int KILLS = 3;
  private static final int LARGE_BYTES = 1_000_000;
  private static final int STORED_VALUES = 16;

  @TempDir private Path directory;

  @ParameterizedTest
  @ValueSource(strings = {"raft", "vsr", "paxos"})
  void disks(String backend) {
    run(backend, "");
  }

  @Test
  void raftWithTls() throws IOException {
    run(
        "raft",
        """
        tls { certificate = "%1$s/node.pem", key = "%1$s/node.key", authority = "%1$s/authority.pem" }
        """
            .formatted(DocumentedCertificates.createIn(directory)));
  }

  @Test
  void s3() throws IOException {
    try (S3ServerProcess server = S3ServerProcess.start(directory)) {
      run(
          "s3",
          """
          s3 { store = bucket, bucket = orders, endpoint = "%s", credentials = none, probe = false }
          s3 { snapshot-every-slots = 100, retain-slots = 10 }
          """
              .formatted(server.url()));
    }
  }

  private void run(String backend, String settings) {
    String cpu = firstCpu();
    try (var group = MultiProcessCluster.of(directory, backend, 3, settings)) {
      group.layout().configure("limits.command = 1 MiB, snapshot.every-log-bytes = 32 MiB");
      group.withLauncher(node ->
          group
              .serve(node)
              .jvmOptions("-Xmx256m", "-XX:MaxDirectMemorySize=10m")
              .wrapper("taskset", "--cpu-list", cpu));
      try (KvClient store = Await.value(KvClient.open(group.startAll().client().log()))) {
        killLeadersUnderLoad(group, group.client(), store);
      } catch (AssertionError e) {
        throw new AssertionError(e.getMessage() + group.output(), e);
      }
    }
  }

  private static void killLeadersUnderLoad(
      MultiProcessCluster group, QuorateClient client, KvClient store) {
    // These make each snapshot larger than the direct memory.
    IntStream.range(0, STORED_VALUES)
        .mapToObj(i -> store.put("stored" + i, large(i)))
        .toList()
        .forEach(Await::value);
    IncrementLoad small = new IncrementLoad(client, "small");
    List<IncrementLoad> finished = new ArrayList<>();

    for (int kill = 1; kill <= KILLS; kill++) {
      IncrementLoad large = new IncrementLoad(client, large(-kill));
      large.awaitMore(16);
      assertHealthy(group);
      group.process(group.awaitLeader()).close();
      large.awaitMore(16);
      small.awaitMore(16);
      large.stopAndVerify(); // Otherwise it leaves no CPU time for catching up.
      finished.add(large);
      group.startAll();
    }

    small.stopAndVerify();
    finished.forEach(IncrementLoad::verify);
    group.awaitCaughtUp();
    assertHealthy(group);
    for (int i = 0; i < STORED_VALUES; i++) {
      var item = Await.value(store.get("stored" + i, ReadConsistency.LINEARIZABLE));
      assertThat(item.orElseThrow().value().equals(large(i))).as("value %d", i).isTrue();
    }
  }

  private static void assertHealthy(MultiProcessCluster group) {
    assertThat(group.output()).doesNotContain("OutOfMemoryError", "OutOfDirectMemory", "halted");
  }

  private static String large(int number) {
    return number + "x".repeat(LARGE_BYTES);
  }

  private static String firstCpu() {
    String affinity = TestProcess.command("sh", "-c", "taskset --cpu-list --pid $$").run();
    return affinity.replaceFirst("(?s).*: (\\d+).*", "$1");
  }
}
