// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.it.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.ReadConsistency;
import io.quorate.node.QuorateClient;
import io.quorate.samples.kv.KvResult.Item;
import io.quorate.sim.contract.Await;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;

/** Injects faults into replica processes under load. Each call needs a key prefix of its own. */
final class CrashScenarios {
  private static final int WRITES_BEFORE = 2000;
  private static final int WRITES_AFTER = 500;

  private CrashScenarios() {}

  /**
   * Injects a fault during {@code kv load} and concurrent increments, once a third of the keys are
   * loaded. Asserts that all clients continue, and that no write is lost or applied twice.
   *
   * @param fault injects the fault, and starts any recovery action before it returns
   */
  static void underLoad(MultiProcessCluster group, String prefix, int keys, Runnable fault) {
    QuorateClient client = group.client();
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

  /**
   * Kills the leader under load. Asserts that another replica takes over, the load completes, and
   * the killed replica catches up after a restart.
   */
  static void killLeader(MultiProcessCluster group, String prefix, int keys) throws IOException {
    QuorateClient client = group.client();
    AtomicReference<String> killed = new AtomicReference<>("");
    underLoad(
        group,
        prefix,
        keys,
        () -> {
          killed.set(group.awaitLeader());
          group.process(killed.get()).kill();
        });
    String victim = killed.get();

    assertThat(group.awaitLeader()).isNotEqualTo(victim);
    group.awaitStatus(status -> assertThat(line(status, victim)).contains("unreachable"));
    group.startAll();
    group.awaitCaughtUp();
    group.awaitStatus(
        status -> assertThat(status).doesNotContain("unreachable").contains("leader", "follower"));

    List<Item> expected = KvTestUtils.scanAll(client, prefix, ReadConsistency.LINEARIZABLE);
    assertThat(group.localItems(victim, prefix).equals(expected))
        .as("the state of " + victim + " matches the group's state")
        .isTrue();
  }

  private static String line(String status, String node) {
    return status.lines().filter(line -> line.startsWith(node)).findFirst().orElseThrow();
  }

  /**
   * Kills all replicas at once under load. Asserts that every acknowledged write survives, and that
   * existing sessions keep working.
   */
  static void killAll(MultiProcessCluster group, String prefix) {
    QuorateClient client = group.client();
    Set<String> acknowledged = ConcurrentHashMap.newKeySet();
    BackgroundLoad puts =
        BackgroundLoad.start(
            client.log(),
            4,
            32,
            (store, number) -> {
              String key = KvTestUtils.key(prefix, Math.toIntExact(number));
              return store.put(key, "value of " + key).thenAccept(done -> acknowledged.add(key));
            });
    puts.awaitMore(WRITES_BEFORE);

    group.killAll();
    Set<String> before = new TreeSet<>(acknowledged);
    group.startAll();
    Set<String> after = verifiedKeys(client, prefix);
    puts.awaitMore(WRITES_AFTER);
    puts.stop();

    assertThat(before).hasSizeGreaterThanOrEqualTo(WRITES_BEFORE);
    assertThat(after).containsAll(before);
    assertThat(verifiedKeys(client, prefix)).containsExactlyInAnyOrderElementsOf(acknowledged);
  }

  /** Returns all keys with the prefix, and checks their values. */
  private static Set<String> verifiedKeys(QuorateClient client, String prefix) {
    Set<String> keys = new TreeSet<>();
    for (Item item : KvTestUtils.scanAll(client, prefix, ReadConsistency.LINEARIZABLE)) {
      assertThat(item.value()).isEqualTo("value of " + item.key());
      keys.add(item.key());
    }
    return keys;
  }
}
