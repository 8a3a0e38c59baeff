// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.it.contract;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.quorate.api.NodeId;
import io.quorate.api.ReadConsistency;
import io.quorate.api.ReplicaSummary;
import io.quorate.api.ReplicatedLog;
import io.quorate.api.Role;
import io.quorate.core.group.Member;
import io.quorate.core.group.Part;
import io.quorate.core.port.ReplicaReport;
import io.quorate.node.ClientSettings;
import io.quorate.node.GroupAdmin;
import io.quorate.node.QuorateClient;
import io.quorate.node.QuorateNode;
import io.quorate.node.config.Endpoint;
import io.quorate.sim.contract.Await;
import io.quorate.sim.contract.EchoStateMachine;
import io.quorate.sim.contract.FreePorts;
import io.quorate.sim.local.LocalCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests the public API types. */
@Timeout(60)
class PublicTypesTest {
  private static final NodeId N1 = NodeId.of("n1");
  private static final Duration SECOND = Duration.ofSeconds(1);

  /** Blocks queries until the test releases them. */
  private static final class BlockingQueryMachine extends EchoStateMachine {
    private volatile CompletableFuture<?> queriesReleased = CompletableFuture.allOf();

    @Override
    public byte[] query(byte[] query) {
      queriesReleased.join();
      return query;
    }
  }

  private final Executor marked = task -> Thread.ofVirtual().name("marked").start(task);
  private final BlockingQueryMachine machine = new BlockingQueryMachine();
  @TempDir private Path tempDir;
  @AutoClose private QuorateNode node;

  @BeforeEach
  void start() {
    node = new LocalCluster(tempDir, "raft", 1).start("n1", machine);
  }

  @Test
  void settingsReachTheClient() {
    ClientSettings settings =
        ClientSettings.DEFAULT
            .withTimeout(Await.TIMEOUT)
            .withAttemptTimeout(SECOND)
            .withRetries(Duration.ofMillis(1), Duration.ofMillis(50))
            .withWindow(16)
            .withCallbacks(marked);
    List<Endpoint> address = List.of(node.address());
    try (QuorateClient remote = QuorateClient.connect(address, settings);
        ReplicatedLog embedded = node.newClient(settings)) {
      for (ReplicatedLog log : List.of(remote.log(), embedded)) {
        assertThat(callbackThreadName(log)).isEqualTo("marked");
      }
    }
  }

  /** Returns the name of the thread that runs a callback registered before the response arrives. */
  private String callbackThreadName(ReplicatedLog log) {
    machine.queriesReleased = new CompletableFuture<>();
    CompletableFuture<String> name =
        log.read(new byte[0], ReadConsistency.LINEARIZABLE)
            .thenApply(answer -> Thread.currentThread().getName());
    machine.queriesReleased.complete(null);
    return name.join();
  }

  @Test
  void invalidClientSettingsAreRejected() {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> ClientSettings.DEFAULT.withTimeout(Duration.ZERO))
        .withMessage("the timeout must be positive, was PT0S");
    assertThatIllegalArgumentException()
        .isThrownBy(() -> ClientSettings.DEFAULT.withWindow(1025))
        .withMessage("windowMax must be between 1 and 1024, was 1025");
  }

  @Test
  void reportImplementsReplicaSummary() {
    node.log().openSession().join().close();
    Await.until("the status shows a leader", () -> node.status().isServed());
    try (QuorateClient client = QuorateClient.connect(List.of(node.address()))) {
      ReplicaReport report = client.report(N1, Await.TIMEOUT).join();
      ReplicaSummary remote = report;
      ReplicaSummary local = node.status();
      for (ReplicaSummary each : List.of(local, remote)) {
        assertThat(each.node()).isEqualTo(N1);
        assertThat(each.role()).isEqualTo(Role.LEADER);
        assertThat(each.leader()).contains(N1);
        assertThat(each.epoch()).isEqualTo(report.protocol().epoch()).isPositive();
        assertThat(each.isServed()).isTrue();
        assertThat(each.healthy()).isTrue();
      }
    }
  }

  @Test
  void membersCanBeChangedWithApiTypes() throws IOException {
    NodeId n2 = NodeId.of("n2");
    Endpoint address = Endpoint.parse("127.0.0.1:" + FreePorts.nextPort());
    Endpoint moved = Endpoint.parse("127.0.0.1:" + FreePorts.nextPort());
    node.log().openSession().join().close();
    try (QuorateClient client = QuorateClient.connect(List.of(node.address()))) {
      GroupAdmin admin = client.admin().forced();
      admin.addLearner(N1, n2, address).join();
      awaitMember(client, n2, new Member(n2, Part.LEARNER, address.toString()));
      admin.move(N1, n2, moved).join();
      awaitMember(client, n2, new Member(n2, Part.LEARNER, moved.toString()));
      admin.remove(N1, n2).join();
      awaitMember(client, n2, null);
      admin.addVoter(N1, n2, address).join();
      awaitMember(client, n2, new Member(n2, Part.JOINING, address.toString()));
      admin.remove(N1, n2).join();
      awaitMember(client, n2, null);
      admin.replace(N1, N1, n2, address).join();
      awaitMember(client, n2, new Member(n2, Part.JOINING, address.toString(), N1));
      assertThat(admin.voters(N1).join()).containsExactly(N1);
    }
  }

  private static void awaitMember(QuorateClient client, NodeId id, Member expected) {
    Await.until(
        () -> Objects.equals(client.group(N1).join().configuration().member(id), expected),
        () -> id + " is not " + expected);
  }

  @Test
  void samplesDoNotUseCoreTypes() throws IOException {
    Path samples = Path.of(System.getProperty("quorate.root"), "samples", "src", "main");
    try (Stream<Path> files = Files.walk(samples)) {
      List<Path> sources = files.filter(file -> file.toString().endsWith(".java")).toList();
      assertThat(sources)
          .isNotEmpty()
          .allSatisfy(source -> assertThat(source).content().doesNotContain("io.quorate.core"));
    }
  }
}
