// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.it.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.ReadConsistency;
import io.quorate.api.ReplicatedLog;
import io.quorate.node.QuorateClient;
import io.quorate.samples.kv.KvClient;
import io.quorate.samples.kv.KvResult.Item;
import io.quorate.samples.kv.KvResult.Page;
import io.quorate.sim.contract.Await;
import java.util.ArrayList;
import java.util.List;

/** Reads and checks the contents of the key-value store. */
public final class KvTestUtils {
  private static final int PAGE_ITEMS = 1000;

  private KvTestUtils() {}

  /** Returns all items with a key prefix, in ascending order. */
  static List<Item> scanAll(QuorateClient client, String prefix, ReadConsistency consistency) {
    KvClient store = KvClient.reading(client.log());
    List<Item> items = new ArrayList<>();
    String after = "";
    boolean more = true;
    while (more) {
      Page page = store.scan(prefix, after, PAGE_ITEMS, consistency).join();
      items.addAll(page.items());
      more = page.more();
      after = items.isEmpty() ? "" : items.get(items.size() - 1).key();
    }
    return items;
  }

  static boolean containsKey(QuorateClient client, String key) {
    return KvClient.reading(client.log()).get(key, ReadConsistency.LINEARIZABLE).join().isPresent();
  }

  /** Returns the value of a key that must exist. */
  static String valueOf(QuorateClient client, String key) {
    List<Item> items = scanAll(client, key, ReadConsistency.LINEARIZABLE);
    assertThat(items).hasSize(1);
    return items.get(0).value();
  }

  /**
   * Asserts that all generated keys were written exactly once and in order. A write that was
   * applied again later would have a higher revision than the next key.
   */
  public static void assertLoadedOnce(QuorateClient client, String prefix, int count) {
    List<Item> items = scanAll(client, prefix, ReadConsistency.LINEARIZABLE);
    assertThat(items).hasSize(count);
    for (int i = 0; i < count; i++) {
      Item item = items.get(i);
      if (!item.key().equals(key(prefix, i + 1))) {
        throw new AssertionError("expected key " + key(prefix, i + 1) + ", found " + item.key());
      }
      if (i > 0 && item.revision() <= items.get(i - 1).revision()) {
        throw new AssertionError(items.get(i - 1) + " was written after " + item);
      }
    }
  }

  /** Returns the generated key for a line number, starting at 1. */
  static String key(String prefix, int line) {
    return String.format("%s%09d", prefix, line);
  }

  /** Adds 1 to the key {@code count} in a new session, and returns the sum. */
  static long increment(ReplicatedLog log) {
    try (KvClient store = Await.value(KvClient.open(log))) {
      return Await.value(store.increment("count", 1));
    }
  }
}
