// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.grpc.server;

import static io.quorate.grpc.TestNetwork.status;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.ManagedChannel;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.quorate.core.port.ReplicaReport;
import io.quorate.grpc.ConnectionFailureReason.Kind;
import io.quorate.grpc.EchoRequestHandler;
import io.quorate.grpc.ListenAddress;
import io.quorate.grpc.TestConfig;
import io.quorate.grpc.TestNetwork;
import io.quorate.grpc.client.ConnectionFailedException;
import io.quorate.grpc.client.GrpcStatusClient;
import io.quorate.grpc.proto.health.HealthCheckRequest;
import io.quorate.grpc.proto.health.HealthCheckResponse.ServingStatus;
import io.quorate.grpc.proto.health.HealthGrpc;
import io.quorate.node.config.Endpoint;
import io.quorate.sim.contract.Await;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.time.Duration;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

final class GrpcServerTest {

  @AutoClose private final TestNetwork network = new TestNetwork();

  private GrpcServer bind(ListenAddress listen) {
    return network.bind(c -> c.listen = listen);
  }

  @Test
  void reportsPortInUse() {
    GrpcServer first = network.bind();
    assertThat(first.endpoint().port()).isPositive();
    assertThatThrownBy(() -> bind(ListenAddress.of(first.endpoint())))
        .isInstanceOf(ServerBindException.class)
        .hasMessageStartingWith("cannot listen on 127.0.0.1:" + first.endpoint().port())
        .hasMessageContaining("in use")
        .hasMessageEndingWith("in quorate.listen");
  }

  @Test
  void reportsNonLocalAddress() {
    assertThatThrownBy(() -> bind(new ListenAddress("192.0.2.1", 0)))
        .isInstanceOf(ServerBindException.class)
        .hasMessageContaining("192.0.2.1")
        .hasMessageContaining("address of this machine");
    assertThatThrownBy(() -> bind(new ListenAddress("no-such-host.invalid", 7101)))
        .isInstanceOf(ServerBindException.class)
        .hasMessageContaining("no-such-host.invalid")
        .hasMessageContaining("cannot be resolved");
  }

  @Test
  void closedServerFreesItsPort() {
    GrpcServer first = network.bind();
    Endpoint endpoint = first.endpoint();
    first.close();
    first.close();
    GrpcServer second = bind(ListenAddress.of(endpoint));
    assertThat(second.endpoint().port()).isEqualTo(endpoint.port());
  }

  @Test
  void servesStatus() {
    EchoRequestHandler handler = new EchoRequestHandler();
    GrpcServer server = network.bind();
    Throwable early = Await.failure(status(null, server.endpoint()));
    assertThat(early)
        .isInstanceOf(ConnectionFailedException.class)
        .hasMessageContaining("n1 is starting");
    server.serveClients(handler);
    ReplicaReport report = Await.value(status(null, server.endpoint()));
    assertThat(report)
        .usingRecursiveComparison()
        .ignoringFields("counters")
        .isEqualTo(handler.report());
    assertThat(report.counters())
        .containsAllEntriesOf(handler.report().counters())
        .containsEntry("network_faults", 0L);
  }

  /**
   * The server implements the standard gRPC health service, which Kubernetes probes and load
   * balancers use.
   */
  @Test
  void servesGrpcHealthChecks() {
    EchoRequestHandler handler = new EchoRequestHandler();
    GrpcServer server = network.bind();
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
  void statusRequestFailsIfUnreachable() throws IOException {
    GrpcStatusClient client = new GrpcStatusClient(TestConfig.LOOPS, null, null, null, null);
    try (ServerSocket silent = new ServerSocket(0, 10, InetAddress.getLoopbackAddress())) {
      Endpoint endpoint = new Endpoint("127.0.0.1", silent.getLocalPort());
      Throwable late = Await.failure(client.fetchReport(endpoint, Duration.ofMillis(100)));
      assertThat(((ConnectionFailedException) late).problem().kind()).isEqualTo(Kind.UNREACHABLE);
      assertThat(late).hasMessageContaining(endpoint.toString());
    }
    Throwable unknown = Await.failure(status(null, new Endpoint("no-such-host.invalid", 1)));
    assertThat(unknown).hasMessageContaining("no-such-host.invalid");
  }
}
