// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.it.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.ReadConsistency;
import io.quorate.api.statemachine.QueryContext;
import io.quorate.node.BackendSwitchOptions;
import io.quorate.node.QuorateNode;
import io.quorate.sim.contract.Await;
import io.quorate.sim.local.LocalCluster;
import java.nio.file.Path;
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
    cluster.awaitBackend("raft");
  }

  @Test
  void applyThreadCanCloseTheNodeDuringASwitch() {
    cluster.kill("n3");
    switchTo(BackendSwitchOptions.to("vsr"));
    cluster.killAll();

    var entered = new CompletableFuture<Boolean>();
    var action = new CompletableFuture<Runnable>();
    var machine =
        new PausableCounter(tempDir, "n3") {
          @Override
          public String name() {
            return PausableCounter.class.getName();
          }

          @Override
          public byte[] query(byte[] query, QueryContext context) {
            entered.complete(true);
            action.join().run();
            return query;
          }
        };
    QuorateNode late = QuorateNode.start(cluster.config("n3"), machine);
    var _ = late.log().read(new byte[0], ReadConsistency.local(0));
    Await.value(entered);
    cluster.start("n1");
    cluster.start("n2");
    Await.until(
        "the switch waits for the apply thread",
        () -> late.status().protocol().phase().equals("switching"));

    var close = new FutureTask<>(late::close, true);
    action.complete(close);
    Await.until("the node is closed", close::isDone);

    assertThat(close.resultNow()).isTrue();
    cluster.start("n3");
    cluster.awaitBackend("vsr");
  }

  @Test
  void forcedRecoveryStillFencesFormerMembersAfterBothSidesHaveSwitched() {
    cluster.kill("n3");
    switchTo(BackendSwitchOptions.to("vsr"));
    cluster.killAll();
    cluster.forceRecovery("n3");
    cluster.start("n3");
    switchTo(BackendSwitchOptions.to("vsr"));

    cluster.start("n1");

    Await.untilAsserted(() ->
        assertThat(cluster.node("n1").status().toString())
            .contains("has replaced this replica's history, according to n3"));
  }

  private void switchTo(BackendSwitchOptions options) {
    cluster.switchBackend(options.withForce(cluster.nodes().size() < 3));
  }
}
