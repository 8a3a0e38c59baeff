// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.it.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import io.quorate.api.ReadConsistency;
import io.quorate.api.statemachine.ApplyContext;
import io.quorate.api.statemachine.SnapshotSource;
import io.quorate.api.statemachine.StateMachine;
import io.quorate.node.BackendSwitchOptions;
import io.quorate.node.GroupConfig;
import io.quorate.node.LastSurvivor;
import io.quorate.node.QuorateClient;
import io.quorate.node.QuorateConfig;
import io.quorate.node.QuorateNode;
import io.quorate.node.QuorateStorage;
import io.quorate.sim.contract.Await;
import io.quorate.sim.local.LocalCluster;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests backend switches in combination with node shutdown and recovery. */
@Tag("slow")
@Timeout(300)
class BackendSwitchLifecycleTest {
  @TempDir private Path tempDir;
  @AutoClose private LocalCluster cluster;

  @BeforeEach
  void startGroup() {
    cluster = new LocalCluster(tempDir, "raft", 3).set("state-machine.apply-timeout", "10m");
    cluster.withStarter(
        config -> PausableCounter.start(cluster.configFile(), config.node().value()));
    cluster.startAll();
    awaitBackend("raft");
  }

  @Test
  void applyThreadCanCloseTheNodeDuringASwitch() {
    cluster.kill("n3");
    switchTo(BackendSwitchOptions.to("vsr"));
    cluster.killAll();

    var machine =
        new QueryHookMachine(
            new PausableCounter(tempDir, "n3"),
            new CompletableFuture<>(),
            new CompletableFuture<>());
    QuorateNode late = QuorateNode.start(cluster.config("n3"), machine);
    var unused = late.log().read(new byte[0], ReadConsistency.local(0));
    Await.value(machine.entered());
    cluster.start("n1");
    cluster.start("n2");
    Await.until(
        "the switch waits for the apply thread",
        () -> late.status().protocol().phase().equals("switching"));

    var close = new FutureTask<>(late::close, true);
    machine.action().complete(close);
    Await.until("the node is closed", close::isDone);

    assertThat(close.resultNow()).isTrue();
    cluster.start("n3");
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
    cluster.killAll();
    for (String name : List.of("n2", "n3")) {
      cluster.wipe(name);
      Path unused = QuorateStorage.recover(cluster.config(name));
    }
    cluster.startAll();
    awaitBackend("s3");

    // S3 replicas do not record their peers' startups, so only the checks can report them.
    switchTo(BackendSwitchOptions.to("vsr"));

    awaitBackend("vsr");
  }

  @Test
  void forcedRecoveryStillFencesFormerMembersAfterBothSidesHaveSwitched() {
    cluster.kill("n3");
    switchTo(BackendSwitchOptions.to("vsr"));
    cluster.killAll();
    try (LastSurvivor survivor = LastSurvivor.open(cluster.config("n3"))) {
      survivor.goOnAlone();
    }
    cluster.start("n3");
    switchTo(BackendSwitchOptions.to("vsr"));

    cluster.start("n1");

    Await.untilAsserted(() ->
        assertThat(cluster.node("n1").status().toString())
            .contains("has replaced this replica's history, according to n3"));
  }

  private void awaitBackend(String backend) {
    for (QuorateNode node : cluster.nodes()) {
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
        QuorateClient.connect(GroupConfig.load(cluster.configFile(), Map.of()))) {
      boolean force = cluster.nodes().size() < 3;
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
    public String name() {
      return delegate.name();
    }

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
