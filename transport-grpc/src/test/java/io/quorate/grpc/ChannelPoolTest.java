// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Attributes;
import io.grpc.InsecureServerCredentials;
import io.grpc.Server;
import io.grpc.ServerTransportFilter;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import io.grpc.util.MutableHandlerRegistry;
import io.quorate.core.time.Backoff;
import io.quorate.grpc.mux.ChannelPool;
import io.quorate.grpc.mux.ConnectionTarget;
import io.quorate.grpc.mux.SharedConnector;
import io.quorate.grpc.mux.SharedConnector.Lease;
import io.quorate.grpc.mux.StreamAcceptor;
import io.quorate.grpc.proto.health.HealthCheckRequest;
import io.quorate.grpc.proto.health.HealthCheckResponse;
import io.quorate.grpc.proto.health.HealthGrpc;
import io.quorate.node.config.Endpoint;
import io.quorate.sim.contract.Await;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class ChannelPoolTest {
  private final AtomicInteger connections = new AtomicInteger();
  private final ChannelPool channels = new ChannelPool(TestConfig.LOOPS);
  private final List<Lease> opened = new ArrayList<>();
  private final List<SharedConnector.Member> members = new ArrayList<>();
  private Server server;

  @BeforeEach
  void listen() throws IOException {
    server = listen(0);
  }

  private Server listen(int port) throws IOException {
    return TestNetwork.bareServer(port, InsecureServerCredentials.create())
        .fallbackHandlerRegistry(
            new StreamAcceptor(
                TestConfig.LOOPS,
                new MutableHandlerRegistry(),
                (_, stream, _) -> stream.close(Status.UNAVAILABLE),
                1 << 20))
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
    opened.forEach(Lease::release);
    members.forEach(SharedConnector.Member::leave);
    server.shutdownNow();
  }

  private SharedConnector.Member join(int port) {
    return join(new Endpoint("127.0.0.1", port));
  }

  private SharedConnector.Member join(Endpoint endpoint) {
    var member =
        channels.join(
            ConnectionTarget.ofPeer(endpoint, null, 1 << 20),
            new Object(),
            () -> new Backoff(Duration.ofMillis(5), Duration.ofMillis(50), new Random(1)));
    members.add(member);
    return member;
  }

  private Lease open(int port) {
    CompletableFuture<Lease> lease = new CompletableFuture<>();
    join(port)
        .open(
            Duration.ofSeconds(30),
            lease::complete,
            problem -> lease.completeExceptionally(new AssertionError(problem)));
    opened.add(Await.value(lease));
    return opened.getLast();
  }

  private static void use(Lease channel) {
    assertThat(
            HealthGrpc.newBlockingStub(channel.channel())
                .check(HealthCheckRequest.getDefaultInstance()))
        .isNotNull();
  }

  @Test
  void sharesOneConnection() {
    Lease first = open(server.getPort());
    Lease second = open(server.getPort());
    use(first);
    use(second);
    assertThat(connections).hasValue(1);
    first.release();
    use(second);
    assertThat(connections).hasValue(1);
  }

  @Test
  void attemptsThatTimeOutShareOneSlowLookup() throws IOException {
    var lookup = new CompletableFuture<Boolean>();
    TestHostResolver.put("slow-dns", "127.0.0.1");
    TestHostResolver.delay("slow-dns", lookup);
    SharedConnector.Member member = join(new Endpoint("slow-dns", server.getPort()));
    for (int i = 0; i < 5; i++) {
      var failed = new CompletableFuture<ConnectionFailureReason>();
      member.open(Duration.ofMillis(1), Lease::release, failed::complete);
      assertThat(Await.value(failed).text()).contains("did not complete");
    }
    Await.until("the lookup has started", () -> threadsInLookups() > 0);
    assertThat(threadsInLookups()).isOne();

    lookup.complete(true);

    var lease = new CompletableFuture<Lease>();
    member.open(Duration.ofSeconds(30), lease::complete, _ -> lease.cancel(false));
    opened.add(Await.value(lease));
    use(opened.getLast());
  }

  private static long threadsInLookups() {
    return Thread.getAllStackTraces().values().stream()
        .filter(stack -> Arrays.toString(stack).contains("GrpcChannelFactory.resolve"))
        .count();
  }

  @Test
  void closesConnectionWithLastHandle() {
    use(open(server.getPort()));
    opened.getLast().release();
    members.getLast().leave();
    use(open(server.getPort()));
    assertThat(connections).hasValue(2);
  }

  @Test
  void doesNotReuseBrokenConnection() throws Exception {
    int port = server.getPort();
    Lease first = open(port);
    Lease second = open(port);
    use(first);
    server.shutdownNow().awaitTermination();
    Await.until("the connection is lost", () -> !isReady(first));
    first.release();
    server = listen(port);
    use(open(port));
    assertThat(connections).hasValue(2);
    second.release();
    use(open(port));
    assertThat(connections).hasValue(2);
  }

  /** The handshakes of many groups overlap, so the connection is never unused. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void keepsAConnectionOnlyIfSomeGroupIsAccepted(boolean accepted) {
    Lease first = open(server.getPort());
    if (accepted) {
      first.onEstablished();
    }
    for (int i = 0; i < 300; i++) {
      open(server.getPort()).release();
    }

    assertThat(connections).hasValue(accepted ? 1 : 2);
  }

  @Test
  void waitingGroupsLearnThatThePortHasClosed() throws IOException {
    var problem = new AtomicReference<>("");
    try (var dying = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      join(dying.getLocalPort());
      keepDialing(join(dying.getLocalPort()), problem);
      dying.accept().close();
    }

    Await.until("the reason is current", () -> problem.get().contains("no server is listening"));
  }

  @Test
  void aGroupWhoseCallEndsLateLearnsThatThePortHasClosed() throws IOException {
    int port;
    try (var closed = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      port = closed.getLocalPort();
    }
    SharedConnector.Member late = join(port);
    keepDialing(join(port), new AtomicReference<>());
    Await.until("the process is down", late::isDownForAll);

    var problem = new AtomicReference<>("");
    var _ = late.retry(() -> keepDialing(late, problem), () -> true, 0, true);

    Await.until("the reason is current", () -> problem.get().contains("no server is listening"));
  }

  private static void keepDialing(SharedConnector.Member member, AtomicReference<String> problem) {
    member.open(
        Duration.ofSeconds(30),
        Lease::release,
        reason -> {
          problem.set(reason.text());
          var _ = member.retry(() -> keepDialing(member, problem), () -> true, 0, true);
        });
  }

  private static boolean isReady(Lease channel) {
    try {
      use(channel);
      return true;
    } catch (io.grpc.StatusRuntimeException e) {
      return false;
    }
  }
}
