// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.cli.support;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.cli.GroupFixture;
import io.quorate.core.port.ReplicaReport;
import io.quorate.node.GroupStatus;
import io.quorate.node.QuorateClient;
import io.quorate.sim.local.LocalCluster;
import java.time.Duration;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(120)
class LeaderLookupTest extends GroupFixture {
  private static final Duration TIMEOUT = Duration.ofSeconds(60);

  @AutoClose private QuorateClient client;

  @BeforeEach
  void leaveOneOfThreeReplicasRunning() {
    group = new LocalCluster(directory, "raft", 3).startAll();
    group.killAll();
    group.start("n1");
    client = group.connect();
  }

  @Test
  void waitsForAnElection() throws Exception {
    ReplicaReport leader =
        LeaderLookup.awaitAfter(
            () -> {
              var responses = GroupStatus.discover(client, Duration.ofSeconds(10));
              if (!group.names().contains("n2")) {
                assertThat(responses.leader()).isEmpty();
                group.start("n2");
                group.start("n3");
              }
              return responses;
            },
            0,
            TIMEOUT);

    assertThat(group.names()).hasSize(3).contains(leader.node().value());
  }

  @Test
  void failsIfNoLeaderIsElectedInTime() {
    var responses = GroupStatus.discover(client, Duration.ofSeconds(10));

    assertThatThrownBy(() -> LeaderLookup.awaitAfter(() -> responses, 0, Duration.ZERO))
        .hasMessageContaining("no leader is reachable");
  }

  @Test
  void doesNotWaitIfAllReplicasAreDown() {
    group.kill("n1");
    var responses = GroupStatus.discover(client, Duration.ofSeconds(1));

    assertThatThrownBy(() -> LeaderLookup.awaitAfter(() -> responses, 0, Duration.ofDays(1)))
        .hasMessageContaining("none of the members n1, n2, n3 can be reached");
  }
}
