// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.it.contract;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.ReadConsistency;
import io.quorate.sim.contract.Await;
import io.quorate.sim.local.LocalCluster;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks sleep over gRPC with the default settings. */
@Tag("full")
final class IdleGroupTest {
  private static final Duration TIMEOUT = Duration.ofMinutes(1);

  @ParameterizedTest
  @ValueSource(strings = {"raft", "vsr", "paxos", "s3"})
  void aSleepingGroupServesCallsAndReplacesItsLeader(String backend, @TempDir Path directory) {
    try (var cluster = new LocalCluster(directory, backend, 3).withDefaultTimeouts().startAll()) {
      awaitSleep(cluster);
      for (var node : cluster.nodes()) {
        assertThat(node.log().read(new byte[1], ReadConsistency.bounded(Duration.ofMillis(500))))
            .succeedsWithin(TIMEOUT);
      }
      awaitSleep(cluster);
      String old = cluster.awaitLeader();
      cluster.kill(old);
      String next = cluster.awaitLeader();
      awaitSleep(cluster);
      assertThat(cluster.node(next).log().submit(new byte[1])).succeedsWithin(TIMEOUT);
      awaitSleep(cluster);
      cluster.start(old);
      awaitSleep(cluster);
    }
  }

  private static void awaitSleep(LocalCluster cluster) {
    Await.until(
        "all replicas sleep",
        () ->
            cluster.nodes().stream()
                .allMatch(node -> node.status().protocol().details().containsKey("asleep")));
  }
}
