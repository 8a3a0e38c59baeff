// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.grpc.peer;

import static io.quorate.grpc.peer.TransportTestCluster.A;
import static io.quorate.grpc.peer.TransportTestCluster.B;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.GroupId;
import io.quorate.api.NodeId;
import io.quorate.grpc.EchoRequestHandler;
import io.quorate.grpc.Endpoint;
import io.quorate.grpc.TestHostResolver;
import io.quorate.grpc.client.ClientConfig;
import io.quorate.grpc.client.GrpcGateway;
import io.quorate.grpc.client.GrpcStatusClient;
import io.quorate.grpc.peer.TransportTestCluster.TestReplica;
import io.quorate.grpc.server.GrpcServer;
import io.quorate.grpc.server.ServerConfig;
import io.quorate.sim.contract.Await;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that replicas and clients can connect through any resolvable host name. */
final class HostResolutionTest {
  private static final ClientConfig CLIENT = ClientConfig.of(GroupId.of("orders"));

  @ParameterizedTest
  @ValueSource(strings = {"stack_orders_1", "orders.1", "orders-", "3f2a.9c"})
  void connectsToContainerHostNames(String name) throws UnknownHostException {
    TestHostResolver.put(name, "127.0.0.1");
    try (TransportTestCluster group = new TransportTestCluster(A, B)) {
      Endpoint named = new Endpoint(name, group.members.get(B).port());
      group.members.put(B, named);
      group.servers.get(B).serveClients(new EchoRequestHandler());
      TestReplica a = group.startReplica(A);
      group.startReplica(B);
      a.awaitConnected(B);
      try (GrpcGateway gateway = GrpcGateway.connect(CLIENT, named)) {
        assertThat(Await.value(gateway.handshake()).node()).isEqualTo(B);
      }
      GrpcStatusClient statusClient = new GrpcStatusClient(null, null, null);
      assertThat(Await.value(statusClient.fetchMembers(named, Duration.ofSeconds(20))).node())
          .isEqualTo(B);
    }
  }

  private static GrpcServer server(String address, int port) {
    GrpcServer server =
        GrpcServer.bind(
            new ServerConfig(
                GroupId.of("orders"),
                NodeId.of("b"),
                new Endpoint(address, port),
                new TreeMap<>(),
                null,
                ServerConfig.Limits.DEFAULT));
    server.serveClients(new EchoRequestHandler());
    return server;
  }

  @Test
  @EnabledOnOs(OS.LINUX) // Linux treats all of 127.0.0.0/8 as loopback.
  void reconnectsAfterAddressChange() throws UnknownHostException {
    TestHostResolver.put("orders_moves", "127.0.0.1");
    GrpcServer first = server("127.0.0.1", 0);
    int port = first.port();
    try (GrpcGateway gateway = GrpcGateway.connect(CLIENT, new Endpoint("orders_moves", port))) {
      Await.until("the gateway is connected", gateway::connected);
      first.close();
      Await.until("the connection is lost", () -> !gateway.connected());
      TestHostResolver.put("orders_moves", "127.0.0.2");
      try (GrpcServer second = server("127.0.0.2", port)) {
        Await.until("the gateway is connected to " + second.endpoint(), gateway::connected);
      }
    }
  }
}
