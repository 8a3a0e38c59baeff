// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.it.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.node.QuorateClient;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** Increments one key from several sessions, to show that no write is lost or applied twice. */
final class IncrementLoad {
  private final QuorateClient client;
  private final String key;
  private final Set<Long> sums = ConcurrentHashMap.newKeySet();
  private final BackgroundLoad load;

  IncrementLoad(QuorateClient client, String key) {
    this.client = client;
    this.key = key;
    load =
        BackgroundLoad.start(
            client.log(), 4, 2, (store, number) -> store.increment(key, 1).thenAccept(sums::add));
  }

  void awaitMore(long count) {
    load.awaitMore(count);
  }

  void stopAndVerify() {
    load.stop();
    verify();
  }

  /** Checks the sum of a load that has stopped. */
  void verify() {
    assertThat(sums).hasSize(Math.toIntExact(load.acknowledged()));
    assertThat(KvTestUtils.valueOf(client, key)).isEqualTo(Long.toString(load.acknowledged()));
  }
}
