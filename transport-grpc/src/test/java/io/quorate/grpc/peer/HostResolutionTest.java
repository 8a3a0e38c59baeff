// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.grpc.peer;

import static io.quorate.grpc.peer.TransportTestCluster.A;
import static io.quorate.grpc.peer.TransportTestCluster.B;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.NodeId;
import io.quorate.grpc.EchoRequestHandler;
import io.quorate.grpc.ListenAddress;
import io.quorate.grpc.TestConfig;
import io.quorate.grpc.TestHostResolver;
import io.quorate.grpc.TestNetwork;
import io.quorate.grpc.client.GrpcGateway;
import io.quorate.grpc.client.GrpcStatusClient;
import io.quorate.grpc.server.GrpcServer;
import io.quorate.node.QuorateClient;
import io.quorate.node.config.Endpoint;
import io.quorate.sim.contract.Await;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that replicas and clients can connect through any resolvable host name. */
final class HostResolutionTest {

  @AutoClose private final TransportTestCluster group = new TransportTestCluster();

  @ParameterizedTest
  @ValueSource(strings = {"stack_orders_1", "orders.1", "orders-", "3f2a.9c"})
  void connectsToContainerHostNames(String name) throws UnknownHostException {
    TestHostResolver.put(name, "127.0.0.1");
    group.bind(A, B);
    Endpoint named = new Endpoint(name, group.members.get(B).port());
    group.members.put(B, named);
    group.servers.get(B).serveClients(new EchoRequestHandler());
    TestReplica a = group.startReplica(A);
    group.startReplica(B);
    a.awaitConnected(B);
    try (GrpcGateway gateway = group.network.connect(named)) {
      assertThat(Await.value(gateway.handshake()).node()).isEqualTo(B);
    }
    GrpcStatusClient statusClient = new GrpcStatusClient(TestConfig.LOOPS, null, null, null, null);
    assertThat(Await.value(statusClient.fetchMembers(named, Duration.ofSeconds(20))).node())
        .isEqualTo(B);
  }

  private GrpcServer server(String address, int port) {
    return server(address, port, B, new EchoRequestHandler());
  }

  private GrpcServer server(String address, int port, NodeId node, EchoRequestHandler handler) {
    return group.network.serve(
        handler,
        c -> {
          c.self = node;
          c.listen = new ListenAddress(address, port);
          c.members.putAll(node.equals(B) ? Map.of() : Map.of(B, new Endpoint("127.0.0.2", port)));
        });
  }

  @Test
  @EnabledOnOs(OS.LINUX) // Linux treats all of 127.0.0.0/8 as loopback.
  void reconnectsAfterAddressChange() throws UnknownHostException {
    TestHostResolver.put("orders_moves", "127.0.0.1");
    GrpcServer first = server("127.0.0.1", 0);
    int port = first.endpoint().port();
    GrpcGateway gateway = group.network.connect(new Endpoint("orders_moves", port));
    TestNetwork.awaitConnected(gateway);
    first.close();
    Await.until("the connection is lost", () -> !gateway.connected());
    TestHostResolver.put("orders_moves", "127.0.0.2");
    server("127.0.0.2", port);
    TestNetwork.awaitConnected(gateway);
  }

  /** The first address passes to another member, or to a namesake in another installation. */
  @ParameterizedTest
  @CsvSource({"a, 4, 1", "b, 8, 0"})
  @EnabledOnOs(OS.LINUX)
  void adminCallsLeaveAReusedAddress(String successor, long groupId, int served)
      throws UnknownHostException {
    String host = "orders_reused_by_" + successor;
    TestHostResolver.put(host, "127.0.0.1");
    var moved = new EchoRequestHandler().withGroupId(4);
    var wrong = new EchoRequestHandler().withGroupId(groupId);
    GrpcServer first = server("127.0.0.1", 0, B, moved);
    int port = first.endpoint().port();
    var client = group.network.own(QuorateClient.connect(List.of(new Endpoint(host, port))));
    client.findMembers(Duration.ofSeconds(20));
    first.close();
    GrpcServer reused = server("127.0.0.1", port, NodeId.of(successor), wrong);
    GrpcServer second = server("127.0.0.2", port, B, moved);
    Await.value(client.transferLeadership(B, Optional.empty()).handle((_, _) -> true));
    assertThat(wrong.admins())
        .as("calls to %s while DNS is late", reused.endpoint())
        .hasSize(served);

    TestHostResolver.put(host, "127.0.0.2");
    Await.value(client.transferLeadership(B, Optional.empty()));
    assertThat(moved.admins()).as("calls to %s", second.endpoint()).hasSize(1);
  }
}
