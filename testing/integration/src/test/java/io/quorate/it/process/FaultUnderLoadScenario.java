// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.it.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.node.QuorateClient;
import io.quorate.sim.contract.Await;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

/** Injects a fault while {@code kv load} and concurrent increments are running. */
final class FaultUnderLoadScenario {
  private FaultUnderLoadScenario() {}

  /**
   * Injects the fault once a third of the keys are loaded. Asserts that all clients continue, and
   * that no write is lost or applied twice.
   *
   * @param prefix a key prefix that no other test uses
   * @param fault injects the fault, and starts any recovery action before it returns
   */
  static void run(
      MultiProcessCluster group, QuorateClient client, String prefix, int keys, Runnable fault) {
    String counter = "sum-of-" + prefix;
    Set<Long> sums = ConcurrentHashMap.newKeySet();
    BackgroundLoad increments =
        BackgroundLoad.start(
            client.log(),
            4,
            2,
            (store, number) -> store.increment(counter, 1).thenAccept(sums::add));
    CompletableFuture<CliResult> load =
        CliResult.inBackground(
            "kv",
            "load",
            "--config",
            group.config(),
            "--generate",
            Integer.toString(keys),
            "--key-prefix",
            prefix,
            "--timeout",
            "90s",
            "--json");
    Await.until(
        () -> KvTestUtils.containsKey(client, KvTestUtils.key(prefix, keys / 3)) || load.isDone(),
        () -> "the load made no progress" + group.output());
    assertThat(load)
        .as("the bulk load must still be running when the fault is injected")
        .isNotDone();

    fault.run();
    increments.awaitMore(100);
    CliResult loaded = load.join();
    increments.stop();

    assertThat(loaded.code()).as(loaded.err()).isZero();
    assertThat(loaded.out()).contains("\"keys\":" + keys).contains("\"resumed_after\":0");
    KvTestUtils.assertLoadedOnce(client, prefix, keys);
    assertThat(sums).hasSize(Math.toIntExact(increments.acknowledged()));
    assertThat(KvTestUtils.valueOf(client, counter))
        .isEqualTo(Long.toString(increments.acknowledged()));
  }
}
