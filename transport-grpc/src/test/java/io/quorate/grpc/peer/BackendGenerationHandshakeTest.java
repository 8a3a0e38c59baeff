// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.grpc.peer;

import static io.quorate.grpc.peer.TransportTestCluster.A;
import static io.quorate.grpc.peer.TransportTestCluster.B;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.GroupId;
import io.quorate.api.NodeId;
import io.quorate.grpc.ConnectionFailureReason;
import io.quorate.grpc.Fixtures;
import io.quorate.grpc.peer.TransportTestCluster.TestReplica;
import io.quorate.sim.contract.Await;
import java.time.Duration;
import java.util.UUID;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests peer connections during a backend switch. */
final class BackendGenerationHandshakeTest {
  private static final Duration HOUR = Duration.ofHours(1);

  /** Limits with retry delays so long that the test times out if a connection needs a retry. */
  private static final PeerConfig.Limits NO_RETRIES =
      new PeerConfig.Limits(1 << 20, 1 << 20, 1 << 20, HOUR, HOUR, HOUR, HOUR);

  private static TestReplica start(TransportTestCluster cluster, NodeId node, int generation) {
    TestReplica replica =
        cluster.createReplica(
            new PeerConfig(
                GroupId.of("orders"),
                node,
                UUID.randomUUID(),
                "5eed",
                cluster.members,
                null,
                Fixtures.allowAll(),
                NO_RETRIES,
                generation));
    replica.start();
    return replica;
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void peersConnectWithoutBackoffOnceBothHaveSwitched(boolean initiatorSwitchesFirst) {
    NodeId early = initiatorSwitchesFirst ? A : B;
    NodeId late = initiatorSwitchesFirst ? B : A;
    try (TransportTestCluster cluster = new TransportTestCluster(A, B)) {
      TestReplica old = start(cluster, late, 0);
      TestReplica switched = start(cluster, early, 1);

      Await.until("the peer is rejected", () -> !switched.transport.peerProblems().isEmpty());
      assertThat(switched.transport.peerProblems().values())
          .containsExactly(
              new ConnectionFailureReason(
                  ConnectionFailureReason.Kind.NOT_READY,
                  late + " has not completed the backend switch yet"));
      assertThat(old.transport.peerProblems().values())
          .noneMatch(ConnectionFailureReason::isPersistent);
      assertThat(old.handshakes).isEmpty();
      assertThat(switched.handshakes).isEmpty();

      old.close();
      start(cluster, late, 1).awaitConnected(early);
      switched.awaitConnected(late);
    }
  }
}
