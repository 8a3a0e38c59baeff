// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.grpc.peer;

import static io.quorate.grpc.peer.TransportTestCluster.A;
import static io.quorate.grpc.peer.TransportTestCluster.B;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.sim.contract.Await;
import io.quorate.sim.contract.TestMessage;
import io.quorate.sim.local.TcpRelay;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** Tests that priority messages, such as heartbeats, are not delayed by large entries. */
final class PriorityMessageTest {

  @AutoClose private final TransportTestCluster group = new TransportTestCluster();

  @Test
  void heartbeatIsSentAheadOfLargeEntries() throws IOException {
    group.bind(A, B);
    TcpRelay proxy = group.network.own(new TcpRelay(group.members.get(B)));
    group.members.put(B, proxy.endpoint());
    proxy.allow(64 << 10); // Allow enough bytes for the handshake.
    TestReplica b = group.startReplica(B);
    TestReplica a = group.startReplica(A);
    a.awaitConnected(B);
    b.awaitConnected(A);

    a.send(
        B,
        TestMessage.of("entry", new byte[16 << 20]),
        TestMessage.of("second entry", new byte[16 << 20]));
    long before = proxy.forwardedBytes();
    proxy.allow(1 << 20);
    Await.until("the entry is in flight", () -> proxy.forwardedBytes() - before > 900 << 10);
    a.send(B, TestMessage.of("quick"));
    proxy.allow(4 << 20);
    assertThat(b.next().text()).isEqualTo("quick");

    proxy.allow(64 << 20);
    assertThat(b.next().text()).isEqualTo("entry");
    assertThat(b.next().text()).isEqualTo("second entry");
  }

  @Test // The replica that accepted the connection can also send priority messages.
  void acceptingSideHasPriorityStream() {
    group.bind(A, B);
    TestReplica b = group.startReplica(B);
    TestReplica a = group.startReplica(A);
    b.awaitConnected(A);
    for (int i = 0; i < 8; i++) {
      b.send(A, TestMessage.of("entry", new byte[4 << 20]), TestMessage.of("quick " + i));
    }
    List<String> received = new ArrayList<>();
    for (int i = 0; i < 16; i++) {
      received.add(a.next().text());
    }
    assertThat(received).filteredOn("entry"::equals).hasSize(8);
    assertThat(received)
        .filteredOn(text -> text.startsWith("quick"))
        .as("no priority message is lost")
        .hasSize(8);
  }
}
