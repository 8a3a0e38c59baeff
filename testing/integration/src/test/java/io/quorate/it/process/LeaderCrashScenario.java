// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.it.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.ReadConsistency;
import io.quorate.node.QuorateClient;
import io.quorate.samples.kv.KvResult.Item;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;

/** Kills the leader with SIGKILL under load. */
final class LeaderCrashScenario {
  private LeaderCrashScenario() {}

  /**
   * Asserts that another replica takes over, the load completes, and the killed replica catches up
   * after a restart.
   *
   * @param prefix a key prefix that no other test uses
   */
  static void run(MultiProcessCluster group, QuorateClient client, String prefix, int keys)
      throws IOException {
    AtomicReference<String> killed = new AtomicReference<>("");
    FaultUnderLoadScenario.run(
        group,
        client,
        prefix,
        keys,
        () -> {
          killed.set(group.awaitLeader(client));
          group.process(killed.get()).kill();
        });
    String victim = killed.get();

    assertThat(group.awaitLeader(client)).isNotEqualTo(victim);
    group.awaitStatus(status -> assertThat(line(status, victim)).contains("unreachable"));
    group.startMissing();
    group.awaitCaughtUp(client);
    group.awaitStatus(
        status -> assertThat(status).doesNotContain("unreachable").contains("leader", "follower"));

    List<Item> expected = KvTestUtils.scanAll(client, prefix, ReadConsistency.LINEARIZABLE);
    try (QuorateClient directClient = group.connectOnly(victim)) {
      assertThat(
              KvTestUtils.scanAll(directClient, prefix, ReadConsistency.local(0)).equals(expected))
          .as("the state of " + victim + " matches the group's state")
          .isTrue();
    }
  }

  private static String line(String status, String node) {
    return status.lines().filter(line -> line.startsWith(node)).findFirst().orElseThrow();
  }
}
