// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.grpc.peer;

import static io.quorate.grpc.peer.TransportTestCluster.A;
import static io.quorate.grpc.peer.TransportTestCluster.B;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.NodeId;
import io.quorate.grpc.ConnectionFailureReason;
import io.quorate.grpc.TestConfig;
import io.quorate.sim.contract.Await;
import java.time.Duration;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests peer connections during a backend switch. */
final class BackendGenerationHandshakeTest {
  @AutoClose private final TransportTestCluster group = new TransportTestCluster();

  private TestReplica start(NodeId node, int generation) {
    return group.startReplica(
        node,
        TestConfig::disableRetries,
        c -> c.generation = generation,
        c -> c.handshakeTimeout = Duration.ofHours(1));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void peersConnectWithoutBackoffOnceBothHaveSwitched(boolean initiatorSwitchesFirst) {
    NodeId early = initiatorSwitchesFirst ? A : B;
    NodeId late = initiatorSwitchesFirst ? B : A;
    group.bind(A, B);
    TestReplica old = start(late, 0);
    TestReplica switched = start(early, 1);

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
    start(late, 1).awaitConnected(early);
    switched.awaitConnected(late);
  }
}
