// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.it.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.node.QuorateClient;
import io.quorate.sim.contract.Await;
import java.util.concurrent.CompletableFuture;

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
    IncrementLoad increments = new IncrementLoad(client, "sum-of-" + prefix);
    CompletableFuture<CliResult> load =
        CompletableFuture.supplyAsync(
            () -> CliResult.run(group.loadCommand(prefix, keys)),
            Thread.ofPlatform().daemon()::start);
    Await.until(
        () -> KvTestUtils.containsKey(client, KvTestUtils.key(prefix, keys / 3)) || load.isDone(),
        () -> "the load made no progress" + group.output());
    assertThat(load)
        .as("the bulk load must still be running when the fault is injected")
        .isNotDone();

    fault.run();
    increments.awaitMore(100);
    CliResult loaded = load.join();
    increments.stopAndVerify();

    loaded.assertSucceeds().contains("\"keys\":" + keys).contains("\"resumed_after\":0");
    KvTestUtils.assertLoadedOnce(client, prefix, keys);
  }
}
