// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.it.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.api.NodeId;
import io.quorate.api.Role;
import io.quorate.it.process.CliResult;
import io.quorate.it.process.KvTestUtils;
import io.quorate.it.store.StoreEmulator.StoreBehavior;
import io.quorate.node.QuorateClient;
import io.quorate.node.QuorateConfig;
import io.quorate.node.QuorateNode;
import io.quorate.node.plugin.StartException;
import io.quorate.samples.kv.KvStateMachine;
import io.quorate.sim.contract.Await;
import io.quorate.sim.contract.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Runs groups on emulations of the stores listed in {@code docs/object-stores.md}. */
@Timeout(300)
@Tag("full")
final class EmulatedStoresTest {
  private static final int KEYS = 2_000;

  /** Short failure detection timeouts, which only serve to speed up the tests. */
  private static final String FAST_FAILOVER =
      "heartbeat-interval = 100 ms, failure-timeout = 1 s, rank-stagger = 300 ms, tail-quiet = 1 s";

  @TempDir private Path tempDir;

  private Path config(StoreEmulator store, String settings) throws IOException {
    List<Integer> ports = FreePorts.nextPorts(2);
    return Files.writeString(
        tempDir.resolve("quorate.conf"),
        """
        quorate {
          group = stores, backend = s3, data-dir = "%s"
          members { n1 = "127.0.0.1:%d", n2 = "127.0.0.1:%d" }
          s3 { bucket = orders, endpoint = "%s", credentials = none, %s }
        }
        """
            .formatted(tempDir, ports.get(0), ports.get(1), store.uri(), settings));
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
    try (StoreEmulator store = new StoreEmulator(behavior)) {
      Path config = config(store, settings);
      List<QuorateNode> nodes = start(config);
      try (QuorateClient client = QuorateClient.connect(load(config, "n1").groupConfig())) {
        CliResult load =
            CliResult.run("kv", "load", "--config", config.toString(), "--generate", "" + KEYS);
        assertThat(load.code()).as(load.err()).isZero();
        KvTestUtils.assertLoadedOnce(client, "key-", KEYS);

        nodes.forEach(QuorateNode::abort);
        store.setRestarting(behavior == StoreBehavior.GATEWAY);
        CompletableFuture<List<QuorateNode>> again =
            CompletableFuture.supplyAsync(() -> start(config));
        store.setRestarting(false);
        nodes = again.join();
        KvTestUtils.assertLoadedOnce(client, "key-", KEYS);
      } finally {
        nodes.forEach(QuorateNode::abort);
      }
    }
  }

  /** Simulates a restart of the store behind an ingress while the group is running. */
  @Test
  void runningGroupSurvivesGatewayErrors() throws IOException {
    try (StoreEmulator store = new StoreEmulator(StoreBehavior.GATEWAY)) {
      Path config = config(store, FAST_FAILOVER + ", probe = false, step-down-after = 2 s");
      List<QuorateNode> nodes = start(config);
      try {
        Await.until(() -> countLeaders(nodes) == 1, () -> "no leader was elected");
        store.setRestarting(true);
        Await.until(
            () -> countLeaders(nodes) == 0,
            () -> "the leader did not step down during the store outage");
        store.setRestarting(false);
        Await.until(
            () -> countLeaders(nodes) == 1,
            () -> "no leader was elected after the store outage: " + nodes.get(0).status());
      } finally {
        nodes.forEach(QuorateNode::abort);
      }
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
      QuorateConfig config = load(config(store, settings), "n1");
      assertThatThrownBy(() -> QuorateNode.start(config, new KvStateMachine()).close())
          .isInstanceOf(StartException.class)
          .hasMessageContaining(expectedMessage);
    }
  }

  private static QuorateConfig load(Path config, String node) {
    return QuorateConfig.load(config, NodeId.of(node));
  }

  private static List<QuorateNode> start(Path config) {
    List<QuorateNode> nodes = new ArrayList<>();
    for (String node : List.of("n1", "n2")) {
      nodes.add(QuorateNode.start(load(config, node), new KvStateMachine()));
    }
    return nodes;
  }
}
