// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.it.process;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import io.quorate.api.NodeId;
import io.quorate.api.ReadConsistency;
import io.quorate.api.statemachine.ApplyContext;
import io.quorate.api.statemachine.SnapshotSource;
import io.quorate.api.statemachine.StateMachine;
import io.quorate.node.BackendSwitchOptions;
import io.quorate.node.ClientSettings;
import io.quorate.node.GroupConfig;
import io.quorate.node.LastSurvivor;
import io.quorate.node.QuorateClient;
import io.quorate.node.QuorateConfig;
import io.quorate.node.QuorateNode;
import io.quorate.node.QuorateStorage;
import io.quorate.sim.contract.Await;
import io.quorate.sim.contract.FreePorts;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests backend switches in combination with node shutdown and recovery. */
@Tag("slow")
@Timeout(300)
class BackendSwitchLifecycleTest {
  private static final List<String> NAMES = List.of("n1", "n2", "n3");

  @TempDir private Path tempDir;
  private Path file;
  private final Map<String, QuorateNode> nodes = new TreeMap<>();

  @BeforeEach
  void startGroup() throws IOException {
    file =
        Files.writeString(
            tempDir.resolve("quorate.conf"),
            """
            quorate {
              group = counter
              backend = raft
              members { n1 = "%s", n2 = "%s", n3 = "%s" }
              data-dir = "%s"
              state-machine.apply-timeout = 10m
            }
            """
                .formatted(
                    FreePorts.address(),
                    FreePorts.address(),
                    FreePorts.address(),
                    tempDir.resolve("data")));
    NAMES.forEach(this::start);
    awaitBackend("raft");
  }

  @AfterEach
  void stopAll() {
    nodes.values().forEach(QuorateNode::abort);
    nodes.clear();
  }

  @Test
  void applyThreadCanCloseTheNodeDuringASwitch() {
    requireNonNull(nodes.remove("n3")).abort();
    switchTo(BackendSwitchOptions.to("vsr"));
    stopAll();

    var machine =
        new QueryHookMachine(
            new PausableCounter(tempDir, "n3"),
            new CompletableFuture<>(),
            new CompletableFuture<>());
    QuorateNode late = QuorateNode.start(config("n3"), machine);
    var unused = late.log().read(new byte[0], ReadConsistency.local(0));
    Await.value(machine.entered());
    start("n1");
    start("n2");
    Await.until(
        "the switch waits for the apply thread",
        () -> late.status().protocol().phase().equals("switching"));

    var close = new FutureTask<>(late::close, true);
    machine.action().complete(close);
    Await.until("the node is closed", close::isDone);

    assertThat(close.resultNow()).isTrue();
    start("n3");
    awaitBackend("vsr");
  }

  @Test
  void majorityThatRecoveredOnS3CanStartTheNextBackend() throws IOException {
    switchTo(
        BackendSwitchOptions.to(
            "s3",
            QuorateConfig.builder()
                .set("s3.store", "folder")
                .set("s3.folder", tempDir.resolve("bucket"))));
    stopAll();
    for (String name : List.of("n2", "n3")) {
      Files.move(config(name).dataDirectory(), tempDir.resolve("lost-" + name));
      Path unused = QuorateStorage.recover(config(name));
    }
    NAMES.forEach(this::start);
    awaitBackend("s3");

    // S3 replicas do not record their peers' startups, so only the checks can report them.
    switchTo(BackendSwitchOptions.to("vsr"));

    awaitBackend("vsr");
  }

  @Test
  void forcedRecoveryStillFencesFormerMembersAfterBothSidesHaveSwitched() {
    requireNonNull(nodes.remove("n3")).abort();
    switchTo(BackendSwitchOptions.to("vsr"));
    stopAll();
    try (LastSurvivor survivor = LastSurvivor.open(config("n3"))) {
      survivor.goOnAlone();
    }
    start("n3");
    switchTo(BackendSwitchOptions.to("vsr"));

    start("n1");

    Await.untilAsserted(() ->
        assertThat(requireNonNull(nodes.get("n1")).status().toString())
            .contains(
                "n1 has outdated data that predates a forced recovery ('quorate recover"
                    + " --force-members')"));
  }

  private QuorateConfig config(String name) {
    return QuorateConfig.load(file, NodeId.of(name));
  }

  private void start(String name) {
    nodes.put(name, PausableCounter.start(file, name));
  }

  private void awaitBackend(String backend) {
    for (QuorateNode node : nodes.values()) {
      Await.until(
          () -> node.backend().equals(backend) && node.isReady(), () -> node.status().toString());
    }
  }

  /**
   * Switches the backend. Retries, because the switch's precondition checks fail during an
   * election.
   */
  private void switchTo(BackendSwitchOptions options) {
    try (QuorateClient client =
        QuorateClient.connect(GroupConfig.load(file, Map.of()), ClientSettings.DEFAULT)) {
      boolean force = nodes.size() < NAMES.size();
      Await.untilAsserted(() ->
          assertThatCode(() -> client.switchBackend(options.withForce(force)))
              .doesNotThrowAnyException());
    }
  }

  /** A state machine whose queries wait for an action and then run it on the apply thread. */
  private record QueryHookMachine(
      StateMachine delegate, CompletableFuture<Boolean> entered, CompletableFuture<Runnable> action)
      implements StateMachine {
    @Override
    public byte[] query(byte[] query) {
      entered.complete(true);
      action.join().run();
      return query;
    }

    @Override
    public byte[] apply(byte[] command, ApplyContext context) {
      return delegate.apply(command, context);
    }

    @Override
    public SnapshotSource capture() {
      return delegate.capture();
    }

    @Override
    public void restore(InputStream in, int version) throws IOException {
      delegate.restore(in, version);
    }
  }
}
