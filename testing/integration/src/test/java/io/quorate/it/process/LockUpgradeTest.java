// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.it.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.coordination.Candidate;
import io.quorate.coordination.Coordination;
import io.quorate.coordination.FencedLock;
import io.quorate.coordination.Lease;
import io.quorate.coordination.SharedCounter;
import io.quorate.node.QuorateClient;
import io.quorate.sim.contract.Await;
import io.quorate.sim.local.LocalCluster;
import io.quorate.sim.local.TestProcess;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Upgrades a group from state machine version 1, while old and new clients hold and await locks.
 */
@Tag("slow")
@Timeout(600)
@ResourceLock(MultiProcessCluster.CPU)
final class LockUpgradeTest {
  private static final Duration LEASE = Duration.ofSeconds(20);

  private final List<TestProcess> processes = new ArrayList<>();
  @TempDir private Path directory;
  private LocalCluster group;

  @AfterEach
  void stop() {
    processes.forEach(TestProcess::close);
    group.close();
  }

  @ParameterizedTest
  @ValueSource(strings = {"raft", "vsr", "paxos", "s3"})
  void locksStayHeld(String backend) throws Exception {
    group = new LocalCluster(directory, backend, 3);
    String released = ReleasedJars.of("93c39806");
    Map<String, TestProcess> replicas = new TreeMap<>();
    List.of("n1", "n2", "n3").forEach(node -> replicas.put(node, serve(released, node)));
    replicas.values().forEach(replica -> replica.awaitLine(QuorateJvm.READY));

    try (QuorateClient client = group.connect();
        Coordination coordination = Coordination.of(client.log())) {
      Lease lease = coordination.lock("new").withLease(LEASE).acquire();
      TestProcess oldHolder = lock(released, "old");
      oldHolder.awaitLine("holding");
      TestProcess oldWaiter = lock(released, "new");
      oldWaiter.awaitLine("is held by");
      Candidate waiter = coordination.election("old").withLease(LEASE).join("ben");
      SharedCounter guarded = coordination.counter("runs").guardedBy(lease);
      assertThatThrownBy(guarded::incrementAndGet).hasMessageContaining("Upgrade all replicas");
      assertThatThrownBy(coordination::locks).hasMessageContaining("Upgrade all replicas");

      replicas.forEach((node, replica) -> {
        replica.terminate().awaitExit();
        serve(ChildClassPath.classPath(), node).awaitLine(QuorateJvm.READY);
      });
      Await.untilAsserted(
          () -> assertThatCode(guarded::incrementAndGet).doesNotThrowAnyException());

      assertThat(coordination.lock("old").tryAcquire(LEASE)).isEmpty();
      assertThat(lease.isHeld()).isTrue();
      assertThat(waiter.isLeader()).isFalse();
      oldHolder.input("\n");
      oldHolder.awaitSuccess();
      Await.until("the new waiter leads", waiter::isLeader);
      lease.close();
      oldWaiter.awaitLine("holding");
      FencedLock passed = coordination.lock("new");
      assertThat(passed.revoke(passed.holder().orElseThrow().token())).isTrue();
      assertThat(oldWaiter.awaitExit()).isEqualTo(76);
    }
  }

  private TestProcess serve(String classPath, String node) {
    return start(classPath, "serve", "--node", node, "--machine", "coordination");
  }

  private TestProcess lock(String classPath, String name) {
    String lease = "--lease=" + LEASE.toSeconds() + "s";
    return start(
        classPath,
        "lock",
        name,
        lease,
        "--timeout=60s",
        "--",
        "sh",
        "-c",
        "echo holding; read -r line");
  }

  private TestProcess start(String classPath, String command, String... arguments) {
    processes.add(
        QuorateJvm.release(classPath, directory)
            .arguments(command, "--config", group.config())
            .arguments(arguments)
            .mergeOutput()
            .start());
    return processes.getLast();
  }
}
