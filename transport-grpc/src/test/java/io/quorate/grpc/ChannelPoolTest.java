// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Attributes;
import io.grpc.ManagedChannel;
import io.grpc.Server;
import io.grpc.ServerTransportFilter;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import io.quorate.grpc.proto.health.HealthCheckRequest;
import io.quorate.grpc.proto.health.HealthCheckResponse;
import io.quorate.grpc.proto.health.HealthGrpc;
import io.quorate.sim.contract.Await;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

final class ChannelPoolTest {
  private final AtomicInteger connections = new AtomicInteger();
  private final ChannelPool channels = new ChannelPool(null, 1 << 20);
  private final List<ManagedChannel> opened = new ArrayList<>();
  private Server server;

  @BeforeEach
  void listen() throws IOException {
    server = listen(0);
  }

  private Server listen(int port) throws IOException {
    return NettyServerBuilder.forPort(port)
        .addService(
            new HealthGrpc.HealthImplBase() {
              @Override
              public void check(
                  HealthCheckRequest request, StreamObserver<HealthCheckResponse> reply) {
                reply.onNext(HealthCheckResponse.getDefaultInstance());
                reply.onCompleted();
              }
            })
        .addTransportFilter(
            new ServerTransportFilter() {
              @Override
              public Attributes transportReady(Attributes attributes) {
                connections.incrementAndGet();
                return attributes;
              }
            })
        .build()
        .start();
  }

  @AfterEach
  void close() {
    opened.forEach(ManagedChannel::shutdownNow);
    server.shutdownNow();
  }

  private ManagedChannel open(int port) {
    channels.open(new Endpoint("127.0.0.1", port), 0, opened::add, status -> {});
    return opened.getLast();
  }

  private static void use(ManagedChannel channel) {
    assertThat(HealthGrpc.newBlockingStub(channel).check(HealthCheckRequest.getDefaultInstance()))
        .isNotNull();
  }

  @Test
  void sharesOneConnection() {
    ManagedChannel first = open(server.getPort());
    ManagedChannel second = open(server.getPort());
    use(first);
    use(second);
    assertThat(connections).hasValue(1);
    first.shutdownNow();
    use(second);
    assertThat(connections).hasValue(1);
  }

  @Test
  void closesConnectionWithLastHandle() {
    use(open(server.getPort()));
    opened.getLast().shutdownNow();
    use(open(server.getPort()));
    assertThat(connections).hasValue(2);
  }

  @Test
  void doesNotReuseBrokenConnection() throws Exception {
    int port = server.getPort();
    ManagedChannel first = open(port);
    ManagedChannel second = open(port);
    use(first);
    server.shutdownNow().awaitTermination();
    Await.until("the connection is lost", () -> !isReady(first));
    first.shutdownNow();
    server = listen(port);
    use(open(port));
    assertThat(connections).hasValue(2);
    second.shutdownNow();
    use(open(port));
    assertThat(connections).hasValue(2);
  }

  private static boolean isReady(ManagedChannel channel) {
    try {
      use(channel);
      return true;
    } catch (io.grpc.StatusRuntimeException e) {
      return false;
    }
  }
}
