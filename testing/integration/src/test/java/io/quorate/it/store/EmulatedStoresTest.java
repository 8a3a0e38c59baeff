// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.it.store;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.api.Role;
import io.quorate.it.process.CliResult;
import io.quorate.it.process.KvTestUtils;
import io.quorate.it.store.StoreEmulator.StoreBehavior;
import io.quorate.node.QuorateClient;
import io.quorate.node.QuorateNode;
import io.quorate.node.plugin.StartException;
import io.quorate.samples.kv.KvStateMachine;
import io.quorate.sim.contract.Await;
import io.quorate.sim.local.LocalCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Runs groups on emulations of the stores listed in {@code docs/operating/s3.md}. */
@Timeout(300)
@Tag("full")
final class EmulatedStoresTest {
  private static final int KEYS = 2_000;

  /** Short failure detection timeouts, which only serve to speed up the tests. */
  private static final String FAST_FAILOVER =
      "heartbeat-interval = 100 ms, failure-timeout = 1 s, takeover-stagger = 300 ms,"
          + " log-idle-timeout = 1 s";

  @TempDir private Path tempDir;

  private LocalCluster cluster(StoreEmulator store, String settings) {
    return new LocalCluster(tempDir, "s3", 2, KvStateMachine::new)
        .withBucket(store.uri().toString())
        .configure("s3 { " + settings + " }");
  }

  @ParameterizedTest
  @EnumSource(names = {"CEPH", "GATEWAY", "DIRECTORY_BUCKET"})
  void aGroupLoadsKeysAndSurvivesARestart(StoreBehavior behavior) throws IOException {
    loadAndRestart(behavior, FAST_FAILOVER);
  }

  /** Uses the default timeouts, because these stores are slow. */
  @Tag("slow")
  @ParameterizedTest
  @CsvSource({"R2, quoted-etags = true", "SLOW, quoted-etags = false"})
  void groupToleratesSlowOrThrottledStore(StoreBehavior behavior, String settings)
      throws IOException {
    loadAndRestart(behavior, settings);
  }

  private void loadAndRestart(StoreBehavior behavior, String settings) throws IOException {
    try (StoreEmulator store = new StoreEmulator(behavior);
        LocalCluster cluster = cluster(store, settings).startAll();
        QuorateClient client = cluster.connect()) {
      CliResult.on(cluster, "kv", "load", "--generate", "" + KEYS).assertSucceeds();
      KvTestUtils.assertLoadedOnce(client, "key-", KEYS);

      cluster.killAll();
      store.setRestarting(behavior == StoreBehavior.GATEWAY);
      CompletableFuture<Void> again = CompletableFuture.runAsync(cluster::startAll);
      store.setRestarting(false);
      again.join();
      KvTestUtils.assertLoadedOnce(client, "key-", KEYS);
    }
  }

  /** Simulates a restart of the store behind an ingress while the group is running. */
  @Test
  void runningGroupSurvivesGatewayErrors() throws IOException {
    try (StoreEmulator store = new StoreEmulator(StoreBehavior.GATEWAY);
        LocalCluster cluster =
            cluster(store, FAST_FAILOVER + ", probe = false, step-down-after = 2 s")) {
      List<QuorateNode> nodes = cluster.startAll().nodes();
      Await.until(() -> countLeaders(nodes) == 1, () -> "no leader was elected");
      store.setRestarting(true);
      Await.until(
          () -> countLeaders(nodes) == 0,
          () -> "the leader did not step down during the store outage");
      store.setRestarting(false);
      Await.until(
          () -> countLeaders(nodes) == 1,
          () -> "no leader was elected after the store outage: " + nodes.get(0).status());
    }
  }

  private static long countLeaders(List<QuorateNode> nodes) {
    return nodes.stream().filter(node -> node.status().protocol().role() == Role.LEADER).count();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "GOOGLE | quoted-etags = false | is unsafe and could lose acknowledged commands",
        "BACKBLAZE | quoted-etags = false | use a server that supports conditional writes",
        "CEPH | quoted-etags = true | try changing the 'quoted-etags' setting"
      })
  void storeWithoutUsableConditionalWritesIsRejected(
      StoreBehavior behavior, String settings, String expectedMessage) throws IOException {
    try (StoreEmulator store = new StoreEmulator(behavior)) {
      assertThatThrownBy(() -> cluster(store, settings).start("n1").close())
          .isInstanceOf(StartException.class)
          .hasMessageContaining(expectedMessage);
    }
  }
}
