// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.grpc.client;

import static io.quorate.grpc.TestConfig.ORDERS;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import io.grpc.InsecureServerCredentials;
import io.grpc.ManagedChannel;
import io.grpc.Server;
import io.quorate.api.GroupId;
import io.quorate.api.NodeId;
import io.quorate.api.ReadConsistency;
import io.quorate.core.group.GroupIdentity;
import io.quorate.core.log.Bytes;
import io.quorate.core.log.CommandKind;
import io.quorate.core.port.Gateway;
import io.quorate.core.port.Gateway.ReplySink;
import io.quorate.core.port.SubmitRequest;
import io.quorate.core.protocol.AdminCommand;
import io.quorate.core.protocol.Refusal;
import io.quorate.core.protocol.RefusalCode;
import io.quorate.grpc.ConnectionFailureReason.Kind;
import io.quorate.grpc.EchoRequestHandler;
import io.quorate.grpc.FakeServer;
import io.quorate.grpc.GrpcChannelFactory;
import io.quorate.grpc.ListenAddress;
import io.quorate.grpc.TestConfig;
import io.quorate.grpc.TestConfig.Change;
import io.quorate.grpc.TestNetwork;
import io.quorate.grpc.codec.FrameCodec;
import io.quorate.grpc.codec.GrpcMethodDescriptors;
import io.quorate.grpc.proto.ServerHello;
import io.quorate.grpc.server.GrpcServer;
import io.quorate.grpc.server.ServerBindException;
import io.quorate.node.config.Endpoint;
import io.quorate.node.plugin.Network.Introduction;
import io.quorate.sim.contract.Await;
import io.quorate.sim.contract.FreePorts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicReference;
import java.util.logging.Handler;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import java.util.logging.SimpleFormatter;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class GrpcGatewayTest {
  /** A short handshake timeout, for servers that never complete the handshake. */
  private static final Change SHORT_TIMEOUT = c -> c.handshakeTimeout = Duration.ofMillis(100);

  @AutoClose private final TestNetwork network = new TestNetwork();
  private final EchoRequestHandler handler = new EchoRequestHandler();
  private final RecordingReplySink replies = new RecordingReplySink();

  private GrpcServer server(int port) {
    return network.bind(c -> c.listen = new ListenAddress("127.0.0.1", port));
  }

  /** Starts a server with the handler, and connects to it. */
  private GrpcGateway connect(Change... changes) {
    return network.connect(network.serve(handler).endpoint(), changes);
  }

  private static FakeServer replyingWith(int version) throws IOException {
    var hello =
        ServerHello.newBuilder().setProtocolVersion(version).setGroup("orders").setNode("n1");
    return new FakeServer(() -> FrameCodec.encodeHello(hello.build()));
  }

  /** Retries binding the port, because another test's connection may be using it briefly. */
  private GrpcServer bindWithRetry(int port) {
    AtomicReference<GrpcServer> server = new AtomicReference<>();
    Await.until(
        "the port is free",
        () -> {
          try {
            server.set(server(port));
            return true;
          } catch (ServerBindException e) {
            return false;
          }
        });
    return server.get();
  }

  private static void submit(GrpcGateway gateway, long sequence, RecordingReplySink replies) {
    byte[] payload = new byte[16];
    Bytes.putLong(payload, 4, sequence);
    gateway.submit(
        new SubmitRequest(
            GroupIdentity.UNKNOWN, null, CommandKind.SESSION, 9, sequence, 1, payload, 4, 8),
        replies,
        sequence);
  }

  @Test
  void reportsMemberAddresses() {
    var members =
        Map.of(
            NodeId.of("n1"),
            new Endpoint("127.0.0.1", 7101),
            NodeId.of("n2"),
            new Endpoint("::1", 7102));
    GrpcServer server = network.serve(handler, c -> c.members.putAll(members));
    GrpcGateway gateway = network.connect(server.endpoint());
    Introduction welcome = Await.value(gateway.handshake());
    assertThat(welcome.group()).isEqualTo(ORDERS);
    assertThat(welcome.node()).isEqualTo(NodeId.of("n1"));
    assertThat(welcome.members()).isEqualTo(members);
    assertThat(gateway.connected()).isTrue();
    assertThat(gateway.problem()).isEmpty();
  }

  @Test
  void throwingCallbackDoesNotAffectOtherCalls() throws IOException {
    ReplySink throwing =
        new ReplySink() {
          @Override
          public void done(long tag, long index, long epoch, byte[] result) {
            throw new StackOverflowError("thrown by the test");
          }

          @Override
          public void refused(long tag, Refusal refusal) {
            throw new StackOverflowError("thrown by the test");
          }

          @Override
          public void flush() {
            throw new StackOverflowError("thrown by the test");
          }
        };

    ServerSocket silent =
        network.own(new ServerSocket(FreePorts.nextPort(), 1, InetAddress.getByName("127.0.0.1")));
    GrpcGateway gateway =
        network.connect(
            new Endpoint("127.0.0.1", silent.getLocalPort()),
            c -> c.handshakeTimeout = Duration.ofSeconds(1));
    gateway.submit(SubmitRequest.of(CommandKind.PLAIN, new byte[1]), throwing, 1);
    submit(gateway, 2, replies);
    replies.await(gateway, 1);
    silent.close();
    GrpcServer server = bindWithRetry(silent.getLocalPort());
    server.serveClients(new EchoRequestHandler());
    TestNetwork.awaitConnected(gateway);
  }

  @Test
  void transmitsAllCommandFields() {
    GrpcGateway gateway = connect();
    byte[] payload = {0, 1, 2, 3, 0};
    gateway.submit(
        new SubmitRequest(
            GroupIdentity.UNKNOWN, null, CommandKind.OPEN_SESSION, 5, 6, 7, payload, 1, 3),
        replies,
        -12);
    replies.await(gateway, 1);
    EchoRequestHandler.Command command = handler.commands().get(0);
    assertThat(command.kind()).isEqualTo(CommandKind.OPEN_SESSION);
    assertThat(command.session()).isEqualTo(5);
    assertThat(command.sequence()).isEqualTo(6);
    assertThat(command.acknowledgedBelow()).isEqualTo(7);
    assertThat(command.payload()).containsExactly(1, 2, 3);
    assertThat(replies.results().get(-12L)).containsExactly(1, 2, 3);
  }

  @Test
  void completesManyCommandsOnceAndInOrder() {
    int commands = 100_000;
    try (GrpcGateway gateway = connect()) {
      for (long i = 0; i < commands; i++) {
        submit(gateway, i, replies);
        if (i % 7 == 0) {
          gateway.flush();
        }
      }
      replies.await(gateway, commands);
    }
    assertThat(replies.duplicates()).isEmpty();
    assertThat(replies.refusals()).isEmpty();
    assertThat(replies.results()).hasSize(commands);
    assertThat(replies.order()).isSorted();
    long expected = 0;
    for (EchoRequestHandler.Command command : handler.commands()) {
      assertThat(command.sequence()).isEqualTo(expected);
      assertThat(Bytes.getLong(command.payload(), 0)).isEqualTo(expected);
      expected++;
    }
    replies.results().forEach((tag, result) -> assertThat(Bytes.getLong(result, 0)).isEqualTo(tag));
  }

  @Test
  void servesSeveralThreadsAndSinksAtOnce() throws InterruptedException {
    int threads = 4;
    int each = 5_000;
    List<RecordingReplySink> all = new ArrayList<>();
    try (GrpcGateway gateway = connect()) {
      List<Thread> callers = new ArrayList<>();
      for (int t = 0; t < threads; t++) {
        RecordingReplySink replies = new RecordingReplySink();
        all.add(replies);
        callers.add(
            Thread.ofVirtual()
                .start(() -> {
                  for (long i = 0; i < each; i++) {
                    submit(gateway, i, replies);
                    gateway.flush();
                  }
                }));
      }
      for (Thread caller : callers) {
        caller.join();
      }
      all.forEach(replies -> replies.await(each));
    }
    for (RecordingReplySink replies : all) {
      assertThat(replies.duplicates()).isEmpty();
      assertThat(replies.results()).hasSize(each);
      assertThat(replies.order()).isSorted();
    }
  }

  @Test
  void transmitsReadsAndAdminRequests() {
    List<ReadConsistency> reads =
        List.of(
            ReadConsistency.LINEARIZABLE,
            ReadConsistency.LEASE,
            ReadConsistency.bounded(Duration.ofMillis(1_500)),
            ReadConsistency.local(42));
    try (GrpcGateway gateway = connect()) {
      for (int i = 0; i < reads.size(); i++) {
        gateway.read(reads.get(i), new byte[] {(byte) i}, replies, i);
      }
      gateway.admin(new AdminCommand.TransferLeadership(NodeId.of("n2")), replies, 10);
      gateway.admin(new AdminCommand.TransferLeadership(null), replies, 11);
      gateway.admin(new AdminCommand.TakeSnapshot(), replies, 12);
      replies.await(gateway, 7);
    }
    assertThat(handler.reads()).isEqualTo(reads);
    assertThat(replies.results().get(3L)).containsExactly(3);
    assertThat(handler.admins())
        .containsExactly(
            new AdminCommand.TransferLeadership(NodeId.of("n2")),
            new AdminCommand.TransferLeadership(null),
            new AdminCommand.TakeSnapshot());
    assertThat(replies.refusals().get(12L))
        .isEqualTo(Refusal.of(RefusalCode.UNSUPPORTED, "snapshots are not supported"));
  }

  @Test
  void transmitsRefusalsWithLeaderHint() {
    Refusal refusal = Refusal.notLeader(NodeId.of("n2"));
    handler.rejectWith(command -> refusal);
    GrpcGateway gateway = connect();
    submit(gateway, 1, replies);
    replies.await(gateway, 1);
    assertThat(replies.refusals()).containsEntry(1L, refusal);
  }

  @Test
  void transmitsLargeCommandsAndResults() {
    byte[] large = new byte[8 << 20];
    large[large.length - 1] = 9;
    GrpcGateway gateway = connect();
    gateway.submit(SubmitRequest.of(CommandKind.PLAIN, large), replies, 1);
    submit(gateway, 2, replies);
    replies.await(gateway, 2);
    assertThat(replies.results().get(1L)).isEqualTo(large);
  }

  @Test // Sending an oversized call would close the connection and fail all other calls.
  void rejectsOversizedCallLocally() {
    GrpcGateway gateway = connect();
    byte[] oversized = new byte[new TestConfig().messageBytesMax];
    gateway.submit(SubmitRequest.of(CommandKind.SESSION, 7, 1, 1, oversized), replies, 1);
    gateway.read(ReadConsistency.LINEARIZABLE, oversized, replies, 2);
    submit(gateway, 3, replies);
    replies.await(gateway, 3);
    assertThat(replies.refusals().values())
        .extracting(Refusal::code)
        .containsExactly(RefusalCode.TOO_LARGE, RefusalCode.TOO_LARGE);
  }

  @Test
  void disconnectMakesCommandsButNotReadsIndeterminate() {
    handler.hold();
    GrpcServer server = network.serve(handler);
    GrpcGateway gateway = network.connect(server.endpoint());
    for (long i = 0; i < 500; i++) {
      submit(gateway, i, replies);
    }
    gateway.read(ReadConsistency.LINEARIZABLE, new byte[0], replies, 500);
    gateway.flush();
    Await.until(
        "the commands arrived", () -> handler.count() == 500 && handler.reads().size() == 1);
    server.close();
    replies.await(501);
    assertThat(replies.duplicates()).isEmpty();
    assertThat(replies.results()).isEmpty();
    for (long i = 0; i < 500; i++) {
      assertThat(replies.refusals().get(i).code()).isEqualTo(RefusalCode.INDETERMINATE);
    }
    assertThat(replies.refusals().get(500L).code()).isEqualTo(RefusalCode.NOT_READY);
    Await.until("the disconnect is detected", () -> !gateway.connected());
  }

  @Test
  void unsentCommandsFailAsNotApplied() throws IOException {
    FakeServer stalled = network.own(replyingWith(GrpcMethodDescriptors.PROTOCOL_VERSION));
    GrpcGateway gateway = network.connect(stalled.endpoint(), c -> c.queueBytesMax = 1 << 20);
    Await.value(gateway.handshake());
    byte[] payload = new byte[100_000];
    List<Long> overloaded = new ArrayList<>();
    long[] next = {0};
    Await.until(
        "the send queue is full",
        () -> {
          gateway.submit(
              SubmitRequest.of(CommandKind.SESSION, 1, next[0], 0, payload), replies, next[0]);
          gateway.flush();
          if (replies.refusals().containsKey(next[0])) {
            overloaded.add(next[0]);
          } else {
            overloaded.clear(); // The call was accepted, so the queue is not full yet.
          }
          next[0]++;
          return overloaded.size() > 20;
        });
    assertThat(replies.refusals().values())
        .allMatch(refusal -> refusal.code() == RefusalCode.OVERLOADED);
    long refusedBefore = replies.count();
    stalled.breakStreams();
    replies.await((int) next[0]);
    assertThat(replies.duplicates()).isEmpty();
    var codes = replies.refusals().values().stream().map(Refusal::code).toList();
    long unsent = Collections.frequency(codes, RefusalCode.NOT_READY);
    long sent = Collections.frequency(codes, RefusalCode.INDETERMINATE);
    assertThat(unsent).as("commands still in the send queue").isBetween(1L, 11L);
    assertThat(sent).isPositive();
    assertThat(unsent + sent + refusedBefore).isEqualTo(next[0]);
  }

  @Test
  void rejectsCallsAbovePendingLimit() {
    handler.hold();
    GrpcGateway gateway = connect(c -> c.callsMax = 10);
    for (long i = 0; i < 12; i++) {
      submit(gateway, i, replies);
    }
    replies.await(gateway, 2);
    assertThat(replies.refusals().keySet()).containsExactly(10L, 11L);
    assertThat(replies.refusals().get(10L).code()).isEqualTo(RefusalCode.OVERLOADED);
    Await.until("the accepted commands have arrived", () -> handler.count() == 10);
    handler.release();
    replies.await(12);
    submit(gateway, 12, replies);
    replies.await(gateway, 13);
    assertThat(replies.results()).hasSize(11);
  }

  @Test
  void reconnectsAndReportsOutage() {
    GrpcServer first = network.serve(handler);
    int port = first.endpoint().port();
    GrpcGateway gateway = network.connect(first.endpoint());
    Await.value(gateway.handshake());
    first.close();
    Await.until("a reconnect attempt has failed", () -> gateway.problem().isPresent());
    assertThat(gateway.problem().orElseThrow().kind()).isEqualTo(Kind.UNREACHABLE);
    Await.until(
        "a call between two attempts fails immediately with NOT_READY",
        () -> {
          RecordingReplySink replies = new RecordingReplySink();
          submit(gateway, 1, replies);
          Refusal refusal = replies.refusals().get(1L);
          return refusal != null && refusal.code() == RefusalCode.NOT_READY;
        });
    GrpcServer second = server(port);
    second.serveClients(new EchoRequestHandler());
    TestNetwork.awaitConnected(gateway);
    assertThat(gateway.problem()).isEmpty();
    RecordingReplySink fresh = new RecordingReplySink();
    submit(gateway, 1, fresh);
    gateway.flush();
    fresh.await(1);
    assertThat(fresh.results()).containsKey(1L);
  }

  @ParameterizedTest(name = "shared connection: {0}")
  @ValueSource(booleans = {false, true})
  void stopsRedialingUntilTheNextCall(boolean shared) {
    Endpoint endpoint;
    try (GrpcServer gone = server(0)) {
      endpoint = gone.endpoint();
    }

    GrpcGateway other =
        network.connect(endpoint, c -> c.group = shared ? GroupId.of("other") : ORDERS);
    GrpcGateway gateway = network.connect(endpoint);
    Await.until("redialing has stopped", () -> gateway.isDormant() && other.isDormant());

    GrpcServer server = bindWithRetry(endpoint.port());
    server.serveClients(handler);
    submit(gateway, 1, replies);
    replies.await(gateway, 1);
    assertThat(replies.results()).containsOnlyKeys(1L);
  }

  @Test
  void pollOfAReplicaSkipsTheBackoffOnRequest() {
    GrpcServer server = server(0);
    GrpcGateway gateway =
        network.connect(server.endpoint(), c -> c.replica = true, TestConfig::disableRetries);
    Await.until("the starting replica has refused", () -> gateway.problem().isPresent());
    server.serveClients(handler);
    assertThat(gateway.handshake()).isCompletedExceptionally();

    gateway.skipBackoff();
    assertThat(Await.value(gateway.handshake()).group()).isEqualTo(ORDERS);
  }

  @Test
  void closedClientRejectsCalls() {
    handler.hold();
    GrpcGateway gateway = connect();
    submit(gateway, 1, replies);
    gateway.flush();
    Await.until("the command arrived", () -> handler.count() == 1);
    gateway.close();
    assertThat(replies.refusals().get(1L).code()).isEqualTo(RefusalCode.INDETERMINATE);
    submit(gateway, 2, replies);
    assertThat(replies.refusals().get(2L).code()).isEqualTo(RefusalCode.CLOSED);
    handler.release();
    assertThat(replies.duplicates()).isEmpty();
  }

  @Test
  void drainCompletesPendingCallsAndRejectsNewOnes() {
    handler.hold();
    GrpcServer server = network.serve(handler);
    GrpcGateway gateway = network.connect(server.endpoint());
    submit(gateway, 1, replies);
    gateway.flush();
    Await.until("the command arrived", () -> handler.count() == 1);

    CompletableFuture<Void> drained = server.drainClients();
    assertThat(drained.isDone()).isFalse();
    submit(gateway, 2, replies);
    gateway.flush();
    Await.until("a late command is refused", () -> replies.refusals().containsKey(2L));
    assertThat(replies.refusals().get(2L).code()).isEqualTo(RefusalCode.CLOSED);
    handler.release();
    replies.await(2);
    assertThat(replies.results()).containsKey(1L);
    Await.value(drained);
    Await.until("the client is rejected", () -> gateway.problem().isPresent());
    assertThat(gateway.problem().orElseThrow().text()).contains("n1 is closing");
  }

  @Test
  void drainDoesNotWaitForWatches() {
    handler.hold();
    GrpcServer server = network.serve(handler);
    GrpcGateway gateway = network.connect(server.endpoint());
    gateway.ask(Gateway.Subject.EVENTS, new byte[1], replies, 1);
    gateway.flush();
    Await.until("the watch request has arrived", () -> handler.reads().size() == 1);
    Await.value(server.drainClients());
    replies.await(1);
    assertThat(replies.refusals().get(1L).code()).isEqualTo(RefusalCode.NOT_READY);
    handler.release();
    assertThat(replies.count()).isEqualTo(1);
  }

  @Test
  void deliversDelayedWatchResponse() {
    handler.hold();
    GrpcGateway gateway = connect();
    gateway.ask(Gateway.Subject.EVENTS, new byte[] {7}, replies, 1);
    gateway.flush();
    Await.until("the watch request has arrived", () -> handler.reads().size() == 1);
    handler.release();
    replies.await(1);
    assertThat(replies.results().get(1L)).containsExactly(7);
  }

  @Test
  void reportsStartingReplica() {
    GrpcServer server = server(0);
    GrpcGateway gateway = network.connect(server.endpoint());
    Await.until("the gateway reports a problem", () -> gateway.problem().isPresent());
    assertThat(gateway.problem().orElseThrow().kind()).isEqualTo(Kind.NOT_READY);
    assertThat(gateway.problem().orElseThrow().text()).contains("n1 is starting");
    server.serveClients(new EchoRequestHandler());
    TestNetwork.awaitConnected(gateway);
    assertThat(gateway.problem()).isEmpty();
  }

  private void assertProblem(Change config, Endpoint endpoint, Kind kind, String... words) {
    try (GrpcGateway gateway = network.connect(endpoint, config, TestConfig::disableRetries)) {
      Throwable failed = Await.failure(gateway.handshake());
      assertThat(failed).isInstanceOf(ConnectionFailedException.class);
      assertThat(((ConnectionFailedException) failed).problem().kind()).isEqualTo(kind);
      assertThat(failed.getMessage()).contains(endpoint.toString()).contains(words);
      // Wait for the connection attempt to fail. A command submitted during the attempt could be
      // reported as INDETERMINATE.
      Await.until("the attempt has ended", () -> gateway.problem().isPresent());
      submit(gateway, 1, replies);
      replies.await(gateway, 1);
      assertThat(replies.refusals().get(1L).code()).isEqualTo(RefusalCode.NOT_READY);
      assertThat(replies.refusals().get(1L).text()).contains(words);
    }
  }

  @Test
  void reportsGroupMismatch() {
    GrpcServer server = network.serve(handler);
    Change other = c -> c.group = GroupId.of("ledger");
    assertProblem(
        other, server.endpoint(), Kind.OTHER_GROUP, "\"orders\"", "\"ledger\"", "Correct");

    GrpcGateway gateway = network.connect(server.endpoint(), c -> c.group = null);
    assertThat(Await.value(gateway.handshake()).group()).isEqualTo(ORDERS);
  }

  @Test
  void reportsVersionMismatch() throws IOException {
    FakeServer newer = network.own(replyingWith(99));
    assertProblem(_ -> {}, newer.endpoint(), Kind.OTHER_VERSION, "99", "release");
  }

  @Test
  void reportsRefusedConnection() throws IOException {
    int port = FreePorts.nextPort();
    assertProblem(
        _ -> {}, new Endpoint("127.0.0.1", port), Kind.UNREACHABLE, "no server is listening");
  }

  @Test
  void reportsUnknownHost() {
    assertProblem(_ -> {}, new Endpoint("no-such-host.invalid", 7101), Kind.UNREACHABLE, "unknown");
  }

  @Test
  void detectsPlainHttpServer() throws IOException {
    HttpServer http =
        HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    http.createContext("/", exchange -> exchange.sendResponseHeaders(404, -1));
    http.start();
    try {
      assertProblem(
          c -> c.handshakeTimeout = Duration.ofSeconds(10),
          new Endpoint("127.0.0.1", http.getAddress().getPort()),
          Kind.NOT_QUORATE,
          "not a Quorate replica",
          "Check the host and port");
    } finally {
      http.stop(0);
    }
  }

  @Test
  void detectsUnrelatedGrpcServer() throws IOException {
    Server other = TestNetwork.bareServer(0, InsecureServerCredentials.create()).build().start();
    network.own(other::shutdownNow);
    assertProblem(
        _ -> {},
        new Endpoint("127.0.0.1", other.getPort()),
        Kind.NOT_QUORATE,
        "not a Quorate replica");
  }

  @Test
  void timesOutOnSilentServer() throws IOException {
    ServerSocket silent = network.own(new ServerSocket(0, 10, InetAddress.getLoopbackAddress()));
    assertProblem(
        SHORT_TIMEOUT,
        new Endpoint("127.0.0.1", silent.getLocalPort()),
        Kind.UNREACHABLE,
        "handshake did not complete within");
  }

  @Test // The first handshake can be slow on a busy machine.
  void handshakeTimeoutGrowsUntilFirstConnection() throws IOException {
    ServerSocket silent = network.own(new ServerSocket(0, 10, InetAddress.getLoopbackAddress()));
    GrpcGateway gateway =
        network.connect(new Endpoint("127.0.0.1", silent.getLocalPort()), SHORT_TIMEOUT);
    for (int millis : new int[] {100, 200, 400}) {
      Await.until(
          "the handshake has timed out after " + millis + " ms",
          () -> {
            var _ = gateway.handshake(); // An idle gateway would stop redialing.
            return gateway
                .problem()
                .filter(why -> why.text().contains("within " + millis + " ms"))
                .isPresent();
          });
    }
  }

  @Test // A connection can be refused before the attempt is fully initialized.
  void refusedConnectionsLeaveNoChannelOpen() throws IOException {
    Endpoint closedPort = new Endpoint("127.0.0.1", FreePorts.nextPort());
    Endpoint leaked = new Endpoint("127.0.0.1", FreePorts.nextPort());
    ChannelLeakDetector orphans = network.own(new ChannelLeakDetector());
    List<GrpcGateway> gateways = new ArrayList<>();
    Set<Object> attempts = Collections.newSetFromMap(new IdentityHashMap<>());
    for (int i = 0; i < 100; i++) {
      gateways.add(new GrpcGateway(new TestConfig().client(), closedPort, null));
    }
    Await.until(
        "more than 500 connection attempts have failed",
        () -> {
          gateways.forEach(GrpcGateway::handshake);
          gateways.forEach(gateway -> gateway.problem().ifPresent(attempts::add));
          return attempts.size() > 500;
        });
    gateways.forEach(GrpcGateway::close);
    gateways.clear();
    GrpcChannelFactory.open(
        TestConfig.LOOPS, leaked, 0, null, null, 1 << 10, channel -> {}, status -> {});
    Await.until(
        "gRPC reports the deliberately leaked channel",
        () -> {
          System.gc();
          // Creating a channel triggers gRPC's leak detection.
          GrpcChannelFactory.open(
              TestConfig.LOOPS,
              closedPort,
              0,
              null,
              null,
              1 << 10,
              ManagedChannel::shutdownNow,
              status -> {});
          return orphans.hasWarningFor(leaked);
        });
    assertThat(orphans.hasWarningFor(closedPort)).isFalse();
  }

  /**
   * Captures gRPC's warnings about channels that were garbage-collected without being shut down.
   */
  private static final class ChannelLeakDetector extends Handler implements AutoCloseable {
    private final Logger logger = Logger.getLogger("io.grpc.internal.ManagedChannelOrphanWrapper");
    private final List<String> messages = new CopyOnWriteArrayList<>();

    ChannelLeakDetector() {
      logger.addHandler(this);
      logger.setUseParentHandlers(false);
    }

    boolean hasWarningFor(Endpoint endpoint) {
      return messages.stream()
          .anyMatch(text -> text.contains(endpoint.host() + ":" + endpoint.port()));
    }

    @Override
    public void publish(LogRecord entry) {
      messages.add(new SimpleFormatter().formatMessage(entry));
    }

    @Override
    public void flush() {}

    @Override
    public void close() {
      logger.removeHandler(this);
      logger.setUseParentHandlers(true);
    }
  }
}
