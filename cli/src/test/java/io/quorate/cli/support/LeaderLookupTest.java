// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.cli.support;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.core.port.ReplicaReport;
import io.quorate.node.GroupStatus;
import io.quorate.node.QuorateClient;
import io.quorate.sim.local.LocalCluster;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(120)
class LeaderLookupTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(60);

  private LocalCluster cluster;
  private QuorateClient client;

  @BeforeEach
  void leaveOneOfThreeReplicasRunning(@TempDir Path directory) throws Exception {
    cluster = new LocalCluster(directory, "raft", 3).startAll();
    cluster.killAll();
    cluster.start("n1");
    client = cluster.connect();
  }

  @AfterEach
  void stop() {
    client.close();
    cluster.close();
  }

  @Test
  void waitsForAnElection() throws Exception {
    ReplicaReport leader =
        LeaderLookup.awaitAfter(
            () -> {
              var responses = GroupStatus.discover(client, Duration.ofSeconds(10));
              if (!cluster.names().contains("n2")) {
                assertThat(responses.leader()).isEmpty();
                cluster.start("n2");
                cluster.start("n3");
              }
              return responses;
            },
            0,
            TIMEOUT);

    assertThat(cluster.names()).hasSize(3).contains(leader.node().value());
  }

  @Test
  void failsIfNoLeaderIsElectedInTime() {
    var responses = GroupStatus.discover(client, Duration.ofSeconds(10));

    assertThatThrownBy(() -> LeaderLookup.awaitAfter(() -> responses, 0, Duration.ZERO))
        .hasMessageContaining("no leader is reachable");
  }

  @Test
  void doesNotWaitIfAllReplicasAreDown() {
    cluster.kill("n1");
    var responses = GroupStatus.discover(client, Duration.ofSeconds(1));

    assertThatThrownBy(() -> LeaderLookup.awaitAfter(() -> responses, 0, Duration.ofDays(1)))
        .hasMessageContaining("none of the members n1, n2, n3 can be reached");
  }
}
