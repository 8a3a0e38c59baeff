// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.it.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.core.port.ReplicaReport;
import java.io.IOException;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Base class for tests that kill the leader under load and check that no acknowledged command is
 * lost or applied twice.
 */
@Tag("full")
abstract class AbstractCrashTest extends AbstractMultiProcessTest {
  /**
   * Returns the maximum allowed failover time. It is generous because tests compete for CPU time.
   */
  Duration failoverMax() {
    return Duration.ofSeconds(10);
  }

  @Test
  void loadSurvivesLeaderCrash() throws IOException {
    loadWhileTheLeaderIsKilled("a-", 10_000);
  }

  @Test
  @Tag("slow")
  void largeLoadSurvivesLeaderCrash() throws IOException {
    loadWhileTheLeaderIsKilled("big-", 100_000);
  }

  private void loadWhileTheLeaderIsKilled(String prefix, int keys) throws IOException {
    Duration gap = LeaderCrashScenario.run(group, client, prefix, keys);
    System.out.println(getClass().getSimpleName() + ": no progress for " + gap.toMillis() + " ms");
    assertThat(gap).as("longest time without progress").isLessThan(failoverMax());
  }

  /**
   * Terminates the leader under load, and returns the reason that the new leader reports for the
   * leader change.
   */
  final String terminateLeader(Duration gapMax) {
    Set<Long> sums = ConcurrentHashMap.newKeySet();
    BackgroundLoad increments =
        BackgroundLoad.start(
            client.log(), 4, 2, (store, number) -> store.increment("d", 1).thenAccept(sums::add));
    increments.awaitMore(200);
    String leader = group.awaitLeader(client);
    increments.resetLongestGap();

    group.process(leader).terminate();
    int code = group.process(leader).awaitExit();
    String next = group.awaitLeader(client);
    // Read the reason for the leader change immediately, because another election on a busy machine
    // would replace it.
    ReplicaReport report = MultiProcessCluster.reports(client).get(next);
    increments.awaitMore(200);
    increments.stop();

    Duration gap = increments.longestGap();

    assertThat(code).as(group.process(leader).output()).isZero();
    assertThat(group.process(leader).out()).endsWith(leader + " has stopped\n");
    assertThat(next).isNotEqualTo(leader);
    assertThat(gap).as("longest time without progress").isLessThan(gapMax);
    assertThat(sums).hasSize(Math.toIntExact(increments.acknowledged()));
    assertThat(KvTestUtils.valueOf(client, "d"))
        .isEqualTo(Long.toString(increments.acknowledged()));
    assertThat(report).isNotNull();
    return report.protocol().roleReason();
  }
}
