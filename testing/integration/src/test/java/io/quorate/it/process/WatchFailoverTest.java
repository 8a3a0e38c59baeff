// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.it.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.watch.Event;
import io.quorate.api.watch.Watch;
import io.quorate.samples.kv.KvClient;
import io.quorate.samples.kv.KvResult.Change;
import io.quorate.sim.contract.Await;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Kills each replica in turn while a client watches events. Snapshots are frequent, so restarted
 * replicas no longer have the earlier events.
 */
@Timeout(300)
@Tag("full")
@ResourceLock(MultiProcessCluster.CPU)
class WatchFailoverTest {
  private static final String LARGE = "x".repeat(20_000);
  private static final int CHANGES = 30;

  @TempDir private Path tempDir;

  private final List<String> written = new ArrayList<>();
  private final List<String> seen = new ArrayList<>();

  @Test
  void eventsArriveOnceAndInOrderOnRaft() throws InterruptedException {
    eventsArriveOnceAndInOrder("raft");
  }

  @Tag("slow")
  @ParameterizedTest
  @ValueSource(strings = {"vsr", "paxos", "s3"})
  void eventsArriveOnceAndInOrder(String backend) throws InterruptedException {
    String settings = "snapshot.every-log-bytes = 1 MiB, s3.snapshot-every-slots = 50";
    try (var group = MultiProcessCluster.of(tempDir, backend, 3, settings).startAll();
        KvClient store = KvClient.open(group.client().log()).join();
        Watch watch = group.client().log().watch(1)) {
      for (String victim : group.nodes()) {
        assertThat(watch.next(Duration.ZERO)).as("no event is pending before the crash").isNull();
        group.process(victim).close();
        write(store);
        take(watch);
        group.startAll();
        write(store);
        take(watch);
      }
    }
    assertThat(seen).isEqualTo(written);
  }

  private void write(KvClient store) {
    for (int i = 0; i < CHANGES; i++) {
      String key = "k" + written.size();
      store.put(key, LARGE).join();
      written.add(key);
    }
  }

  private void take(Watch watch) throws InterruptedException {
    while (seen.size() < written.size()) {
      Event event = watch.next(Await.TIMEOUT);
      assertThat(event).as("the event after %s", seen).isNotNull();
      seen.add(Change.of(event).key());
    }
  }
}
