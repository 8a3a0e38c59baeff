// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.grpc;

import io.grpc.ServerCredentials;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.quorate.core.port.LocalGateway;
import io.quorate.core.port.ReplicaReport;
import io.quorate.grpc.TestConfig.Change;
import io.quorate.grpc.client.GrpcGateway;
import io.quorate.grpc.client.GrpcStatusClient;
import io.quorate.grpc.server.GrpcServer;
import io.quorate.node.config.Endpoint;
import io.quorate.sim.contract.Await;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import org.jspecify.annotations.Nullable;

/** Creates servers and gateways, and closes them in reverse order after a test. */
public final class TestNetwork {
  private static final Duration TIMEOUT = Duration.ofSeconds(20);

  private final Deque<AutoCloseable> opened = new ArrayDeque<>();

  public <T extends AutoCloseable> T own(T resource) {
    opened.push(resource);
    return resource;
  }

  /** Returns a server that does not serve clients yet. */
  public GrpcServer bind(Change... changes) {
    return own(GrpcServer.bind(new TestConfig().with(changes).server()));
  }

  public GrpcServer serve(LocalGateway handler, Change... changes) {
    GrpcServer server = bind(changes);
    server.serveClients(handler);
    return server;
  }

  /** Returns a gateway that connects on its first call. */
  public GrpcGateway gateway(Endpoint endpoint, Change... changes) {
    return own(new GrpcGateway(new TestConfig().with(changes).client(), endpoint, null));
  }

  /** Returns a gateway that has started to connect. */
  public GrpcGateway connect(Endpoint endpoint, Change... changes) {
    GrpcGateway gateway = gateway(endpoint, changes);
    var _ = gateway.handshake();
    return gateway;
  }

  /** Waits until a gateway is connected, and keeps it from giving up meanwhile. */
  public static void awaitConnected(GrpcGateway gateway) {
    Await.until(
        "the gateway is connected", () -> gateway.handshake().state() == Future.State.SUCCESS);
  }

  /** Requests the status of any group at an address. */
  public static CompletableFuture<ReplicaReport> status(
      @Nullable TlsFiles client, Endpoint endpoint) {
    return new GrpcStatusClient(TestConfig.LOOPS, client, null, null, null)
        .fetchReport(endpoint, TIMEOUT);
  }

  /** Returns a builder for a bare gRPC server on loopback, which uses the shared event loops. */
  public static NettyServerBuilder bareServer(int port, ServerCredentials credentials) {
    EventLoops loops = TestConfig.LOOPS;
    return NettyServerBuilder.forAddress(
            new InetSocketAddress(InetAddress.getLoopbackAddress(), port), credentials)
        .bossEventLoopGroup(loops.group())
        .workerEventLoopGroup(loops.group())
        .channelType(loops.serverChannelType())
        .directExecutor();
  }

  /** Called through {@code @AutoClose}. */
  public void close() throws Exception {
    for (AutoCloseable resource : opened) {
      resource.close();
    }
  }
}
