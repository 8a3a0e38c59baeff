// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.grpc.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.quorate.api.GroupId;
import io.quorate.api.NodeId;
import io.quorate.core.port.ReplicaReport;
import io.quorate.grpc.ConnectionFailureReason;
import io.quorate.grpc.ConnectionFailureReason.Kind;
import io.quorate.grpc.EchoRequestHandler;
import io.quorate.grpc.Fixtures;
import io.quorate.grpc.ListenAddress;
import io.quorate.grpc.client.ConnectionFailedException;
import io.quorate.grpc.client.GrpcStatusClient;
import io.quorate.grpc.codec.GrpcMethodDescriptors;
import io.quorate.grpc.proto.health.HealthCheckRequest;
import io.quorate.grpc.proto.health.HealthCheckResponse.ServingStatus;
import io.quorate.grpc.proto.health.HealthGrpc;
import io.quorate.node.config.Endpoint;
import io.quorate.node.plugin.Network.Introduction;
import io.quorate.sim.contract.Await;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

final class GrpcServerTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  private static ServerConfig config(ListenAddress listen) {
    SortedMap<NodeId, Endpoint> members = new TreeMap<>();
    members.put(NodeId.of("n1"), new Endpoint("127.0.0.1", 7101));
    return Fixtures.serverConfig(
        GroupId.of("orders"), NodeId.of("n1"), listen, members, null, ServerConfig.Limits.DEFAULT);
  }

  @Test
  void reportsPortInUse() {
    try (GrpcServer first = GrpcServer.bind(config(new ListenAddress("127.0.0.1", 0)))) {
      assertThat(first.endpoint().port()).isPositive();
      assertThatThrownBy(() -> GrpcServer.bind(config(ListenAddress.of(first.endpoint()))))
          .isInstanceOf(ServerBindException.class)
          .hasMessageStartingWith("cannot listen on 127.0.0.1:" + first.endpoint().port())
          .hasMessageContaining("in use")
          .hasMessageEndingWith("in quorate.listen");
    }
  }

  @Test
  void reportsNonLocalAddress() {
    assertThatThrownBy(() -> GrpcServer.bind(config(new ListenAddress("192.0.2.1", 0))))
        .isInstanceOf(ServerBindException.class)
        .hasMessageContaining("192.0.2.1")
        .hasMessageContaining("address of this machine");
    assertThatThrownBy(
            () -> GrpcServer.bind(config(new ListenAddress("no-such-host.invalid", 7101))))
        .isInstanceOf(ServerBindException.class)
        .hasMessageContaining("no-such-host.invalid")
        .hasMessageContaining("cannot be resolved");
  }

  @Test
  void peerGetsTransientErrorDuringStartup() {
    GrpcServer server = GrpcServer.bind(config(new ListenAddress("127.0.0.1", 0)));
    ManagedChannel channel =
        NettyChannelBuilder.forAddress("127.0.0.1", server.endpoint().port())
            .usePlaintext()
            .build();
    try (server) {
      CompletableFuture<Status> closed = new CompletableFuture<>();
      channel
          .newCall(GrpcMethodDescriptors.EXCHANGE, CallOptions.DEFAULT)
          .start(
              new ClientCall.Listener<>() {
                @Override
                public void onClose(Status status, Metadata trailers) {
                  closed.complete(status);
                }
              },
              new Metadata());

      ConnectionFailureReason problem =
          ConnectionFailureReason.of(server.endpoint(), Await.value(closed), null);
      assertThat(problem.text()).contains("starting");
      assertThat(problem.isPersistent()).isFalse();
    } finally {
      channel.shutdownNow();
    }
  }

  @Test
  void closedServerFreesItsPort() {
    GrpcServer first = GrpcServer.bind(config(new ListenAddress("127.0.0.1", 0)));
    Endpoint endpoint = first.endpoint();
    first.close();
    first.close();
    try (GrpcServer second = GrpcServer.bind(config(ListenAddress.of(endpoint)))) {
      assertThat(second.endpoint().port()).isEqualTo(endpoint.port());
    }
  }

  @Test
  void servesStatus() {
    EchoRequestHandler handler = new EchoRequestHandler();
    GrpcStatusClient client = new GrpcStatusClient(null, null, null, null);
    try (GrpcServer server = GrpcServer.bind(config(new ListenAddress("127.0.0.1", 0)))) {
      Throwable early = Await.failure(client.fetchReport(server.endpoint(), TIMEOUT));
      assertThat(early)
          .isInstanceOf(ConnectionFailedException.class)
          .hasMessageContaining("n1 is starting");
      server.serveClients(handler);
      ReplicaReport report = Await.value(client.fetchReport(server.endpoint(), TIMEOUT));
      assertThat(report)
          .usingRecursiveComparison()
          .ignoringFields("counters")
          .isEqualTo(handler.report());
      assertThat(report.counters())
          .containsAllEntriesOf(handler.report().counters())
          .containsEntry("network_faults", 0L);
    }
  }

  /**
   * The server implements the standard gRPC health service, which Kubernetes probes and load
   * balancers use.
   */
  @Test
  void servesGrpcHealthChecks() {
    EchoRequestHandler handler = new EchoRequestHandler();
    GrpcServer server = GrpcServer.bind(config(new ListenAddress("127.0.0.1", 0)));
    ManagedChannel channel =
        NettyChannelBuilder.forAddress("127.0.0.1", server.endpoint().port())
            .usePlaintext()
            .build();
    try (server) {
      HealthGrpc.HealthBlockingStub health = HealthGrpc.newBlockingStub(channel);
      HealthCheckRequest whole = HealthCheckRequest.getDefaultInstance();
      assertThat(health.check(whole).getStatus()).isEqualTo(ServingStatus.NOT_SERVING);
      server.serveClients(handler);
      assertThat(handler.report().isServed()).isTrue();
      assertThat(health.check(whole).getStatus()).isEqualTo(ServingStatus.SERVING);
      assertThatThrownBy(() -> health.check(whole.toBuilder().setService("x").build()))
          .hasMessageStartingWith("NOT_FOUND: unknown service. Use an empty service name");
      server.drainClients().join();
      assertThat(health.check(whole).getStatus()).isEqualTo(ServingStatus.NOT_SERVING);
    } finally {
      channel.shutdownNow();
    }
  }

  @Test
  void servesMembersDuringStartup() {
    GrpcStatusClient client = new GrpcStatusClient(null, null, null, null);
    try (GrpcServer server = GrpcServer.bind(config(new ListenAddress("127.0.0.1", 0)))) {
      Introduction welcome = Await.value(client.fetchMembers(server.endpoint(), TIMEOUT));
      assertThat(welcome.group()).isEqualTo(GroupId.of("orders"));
      assertThat(welcome.node()).isEqualTo(NodeId.of("n1"));
      assertThat(welcome.members()).containsOnlyKeys(NodeId.of("n1"));
    }
  }

  @Test
  void statusRequestFailsIfUnreachable() throws IOException {
    GrpcStatusClient client = new GrpcStatusClient(null, null, null, null);
    try (ServerSocket silent = new ServerSocket(0, 10, InetAddress.getLoopbackAddress())) {
      Endpoint endpoint = new Endpoint("127.0.0.1", silent.getLocalPort());
      Throwable late = Await.failure(client.fetchReport(endpoint, Duration.ofMillis(100)));
      assertThat(((ConnectionFailedException) late).problem().kind()).isEqualTo(Kind.UNREACHABLE);
      assertThat(late).hasMessageContaining(endpoint.toString());
    }
    Throwable unknown =
        Await.failure(client.fetchReport(new Endpoint("no-such-host.invalid", 1), TIMEOUT));
    assertThat(unknown).hasMessageContaining("no-such-host.invalid");
  }
}
