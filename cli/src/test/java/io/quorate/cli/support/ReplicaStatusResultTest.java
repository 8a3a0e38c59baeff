// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.cli.support;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.api.NodeId;
import io.quorate.cli.EmbeddedCluster;
import io.quorate.core.port.ReplicaReport;
import io.quorate.node.GroupConfig;
import io.quorate.node.QuorateClient;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(120)
class ReplicaStatusResultTest {
  private static final NodeId N1 = NodeId.of("n1");
  private static final NodeId N2 = NodeId.of("n2");
  private static final Duration TIMEOUT = Duration.ofSeconds(60);

  private EmbeddedCluster cluster;
  private QuorateClient client;

  @BeforeEach
  void leaveOneOfThreeReplicasRunning(@TempDir Path directory) throws Exception {
    cluster = new EmbeddedCluster(directory, "raft {}");
    List.copyOf(cluster.nodes().keySet()).forEach(cluster::kill);
    cluster.start(N1);
    client = QuorateClient.connect(GroupConfig.load(Path.of(cluster.config()), Map.of()));
  }

  @AfterEach
  void stop() {
    client.close();
    cluster.close();
  }

  @Test
  void waitsForAnElection() throws Exception {
    ReplicaReport leader =
        ReplicaStatusResult.awaitLeader(
            () -> {
              var responses = ReplicaStatusResult.queryAll(client, Duration.ofSeconds(10));
              if (!cluster.nodes().containsKey(N2)) {
                assertThat(ReplicaStatusResult.leader(responses)).isNull();
                cluster.start(N2);
                cluster.start(NodeId.of("n3"));
              }
              return responses;
            },
            TIMEOUT);

    assertThat(cluster.nodes()).hasSize(3).containsKey(leader.node());
  }

  @Test
  void failsIfNoLeaderIsElectedInTime() {
    var responses = ReplicaStatusResult.queryAll(client, Duration.ofSeconds(10));

    assertThatThrownBy(() -> ReplicaStatusResult.awaitLeader(() -> responses, Duration.ZERO))
        .hasMessageContaining("no leader is reachable");
  }

  @Test
  void doesNotWaitIfAllReplicasAreDown() {
    cluster.kill(N1);
    var responses = ReplicaStatusResult.queryAll(client, Duration.ofSeconds(1));

    assertThatThrownBy(() -> ReplicaStatusResult.awaitLeader(() -> responses, Duration.ofDays(1)))
        .hasMessageContaining("none of the members n1, n2, n3 can be reached");
  }
}
