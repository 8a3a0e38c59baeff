// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.it.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.ReadConsistency;
import io.quorate.node.QuorateClient;
import io.quorate.samples.kv.KvResult.Item;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;

/** Kills all replicas at once under continuous writes, and restarts them. */
final class FullCrashScenario {
  private static final int WRITES_BEFORE = 2000;
  private static final int WRITES_AFTER = 500;

  private FullCrashScenario() {}

  /**
   * Asserts that every acknowledged write survives, and that existing sessions keep working.
   *
   * @param prefix a key prefix that no other test uses
   */
  static void run(MultiProcessCluster group, QuorateClient client, String prefix) {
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

    for (String node : group.nodes()) {
      group.process(node).kill();
    }
    for (String node : group.nodes()) {
      var _ = group.process(node).awaitExit();
    }
    Set<String> before = new TreeSet<>(acknowledged);
    group.startMissing();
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
