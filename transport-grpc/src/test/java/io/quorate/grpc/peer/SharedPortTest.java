// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.grpc.peer;

import static io.quorate.grpc.TestConfig.ORDERS;
import static io.quorate.grpc.peer.TransportTestCluster.A;
import static io.quorate.grpc.peer.TransportTestCluster.B;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.api.GroupId;
import io.quorate.api.NodeId;
import io.quorate.core.port.Transport.Listener;
import io.quorate.core.protocol.ProtocolMessage;
import io.quorate.grpc.EchoRequestHandler;
import io.quorate.grpc.ListenAddress;
import io.quorate.grpc.TestConfig;
import io.quorate.grpc.TestNetwork;
import io.quorate.grpc.TransportLimits;
import io.quorate.grpc.client.ClientConfig;
import io.quorate.grpc.client.GrpcGateway;
import io.quorate.grpc.client.GrpcStatusClient;
import io.quorate.grpc.server.GrpcServer;
import io.quorate.grpc.server.ServerBindException;
import io.quorate.node.config.Endpoint;
import io.quorate.sim.contract.Await;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Phaser;
import java.util.function.Predicate;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** Tests multiple groups that share one port per process. */
final class SharedPortTest {
  private static final GroupId STOCK = GroupId.of("stock");
  private static final ListenAddress ANY_PORT = new ListenAddress("127.0.0.1", 0);
  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  @AutoClose private final TestNetwork network = new TestNetwork();

  private final List<TestReplica> replicas = new ArrayList<>();

  /** A replica's server and transport, and the messages that it has received. */
  private final class TestReplica implements Listener, AutoCloseable {
    private final GroupId group;
    private final NodeId self;
    private final GrpcServer server;
    private final BlockingQueue<TextMessage> received = new LinkedBlockingQueue<>();
    private final List<String> events = new CopyOnWriteArrayList<>();
    private GrpcTransport transport;

    TestReplica(GroupId group, NodeId self, ListenAddress listen) {
      this.group = group;
      this.self = self;
      server = bind(group, self, listen);
      replicas.add(network.own(this));
    }

    void start(SortedMap<NodeId, Endpoint> members) {
      PeerConfig config =
          new TestConfig()
              .with(c -> c.group = group, c -> c.self = self, c -> c.members = members)
              .peer();
      transport =
          new GrpcTransport(
              config, new TextMessage.Codec(), server.channels(), new TransportStats());
      server.servePeers(transport);
      server.serveClients(new EchoRequestHandler());
      transport.start(this);
    }

    @Override
    public void onMessage(NodeId from, ProtocolMessage message) {
      received.add((TextMessage) message);
    }

    @Override
    public void overdue(NodeId from, long silentNanos) {
      events.add("overdue, monitored: " + transport.isMonitored(from));
    }

    @Override
    public void resumed(NodeId from) {
      events.add("resumed");
    }

    @Override
    public void lost(NodeId from) {
      events.add("lost, monitored: " + transport.isMonitored(from));
    }

    @Override
    public void close() {
      if (transport != null) {
        transport.close();
      }
      server.close();
    }
  }

  private GrpcServer bind(GroupId group, NodeId self, ListenAddress listen) {
    return network.bind(c -> c.group = group, c -> c.self = self, c -> c.listen = listen);
  }

  /** Starts two groups of two replicas each, on two shared ports. */
  private void startAll() {
    TestReplica first = new TestReplica(ORDERS, A, new ListenAddress("127.0.0.1", 0));
    TestReplica second = new TestReplica(ORDERS, B, new ListenAddress("127.0.0.1", 0));
    SortedMap<NodeId, Endpoint> members = new TreeMap<>();
    members.put(A, first.server.endpoint());
    members.put(B, second.server.endpoint());
    TestReplica third = new TestReplica(STOCK, A, ListenAddress.of(first.server.endpoint()));
    TestReplica fourth = new TestReplica(STOCK, B, ListenAddress.of(second.server.endpoint()));
    List.of(first, second, third, fourth).forEach(replica -> replica.start(members));
    assertThat(third.server.endpoint()).isEqualTo(first.server.endpoint());
    for (TestReplica replica : replicas) {
      NodeId other = replica.self.equals(A) ? B : A;
      Await.until(replica.group + " is connected", () -> replica.transport.isConnected(other));
    }
  }

  private static TextMessage nextMessage(TestReplica replica) throws InterruptedException {
    Await.until("a message arrived", () -> !replica.received.isEmpty());
    return replica.received.take();
  }

  @Test
  void routesMessagesByGroup() throws InterruptedException {
    startAll();
    replicas.get(0).transport.send(B, List.of(TextMessage.of("to orders")));
    replicas.get(2).transport.send(B, List.of(TextMessage.of("to stock")));
    assertThat(nextMessage(replicas.get(1))).isEqualTo(TextMessage.of("to orders"));
    assertThat(nextMessage(replicas.get(3))).isEqualTo(TextMessage.of("to stock"));
    assertThat(replicas.get(1).received).isEmpty();
  }

  @Test
  void routesStatusRequestByGroup() {
    startAll();
    Endpoint port = replicas.get(0).server.endpoint();
    assertThat(
            Await.value(
                    new GrpcStatusClient(TestConfig.LOOPS, null, STOCK, null, null)
                        .fetchMembers(port, TIMEOUT))
                .group())
        .isEqualTo(STOCK);
    assertThat(
            Await.value(
                    new GrpcStatusClient(TestConfig.LOOPS, null, ORDERS, null, null)
                        .fetchMembers(port, TIMEOUT))
                .group())
        .isEqualTo(ORDERS);
    assertThatThrownBy(
            new GrpcStatusClient(TestConfig.LOOPS, null, null, null, null)
                    .fetchMembers(port, TIMEOUT)
                ::join)
        .hasMessageContaining("several groups share this port");
  }

  @Test
  void closingOneGroupDoesNotAffectOthers() throws InterruptedException {
    startAll();
    replicas.get(0).close();
    Await.until(
        "group orders detects the disconnect", () -> !replicas.get(1).transport.isConnected(A));
    replicas.get(2).transport.send(B, List.of(TextMessage.of("still here")));
    assertThat(nextMessage(replicas.get(3))).isEqualTo(TextMessage.of("still here"));
    assertThat(replicas.get(2).transport.stats().connects.sum()).isEqualTo(1);
  }

  @Test
  void stoppedGroupIsNotAnsweredByAnother() {
    startAll();
    TestReplica survivor = replicas.get(0);
    replicas.get(1).close();

    Await.until(
        "the peer has redialed",
        () -> survivor.transport.peerProblems().toString().contains("orders is not running"));
    assertThat(survivor.transport.peerProblems().get(B).isPersistent()).isFalse();
    assertThat(survivor.events).contains("lost, monitored: false");
    assertThat(
            new GrpcStatusClient(TestConfig.LOOPS, null, ORDERS, null, null)
                .fetchReport(replicas.get(3).server.endpoint(), TIMEOUT))
        .failsWithin(TIMEOUT)
        .withThrowableThat()
        .withMessageContaining("group orders is not running on this port");
  }

  /** Binds one replica of each of many groups to the same port. */
  private List<TestReplica> bindProcess(NodeId node, int groups, ListenAddress listen) {
    List<TestReplica> process = new ArrayList<>();
    for (int i = 0; i < groups; i++) {
      process.add(
          new TestReplica(
              GroupId.of("g" + i), node, i == 0 ? listen : ListenAddress.of(endpoint(process))));
    }
    return process;
  }

  private static Endpoint endpoint(List<TestReplica> process) {
    return process.getFirst().server.endpoint();
  }

  private static void start(List<TestReplica> process, Endpoint a, Endpoint b) {
    process.forEach(replica -> replica.start(new TreeMap<>(Map.of(A, a, B, b))));
  }

  private static void awaitAll(
      List<TestReplica> process, String what, Predicate<TestReplica> condition) {
    Await.until("every group " + what, () -> process.stream().allMatch(condition));
  }

  @Test
  void allGroupsNoticeAOneWayPartition() throws IOException {
    List<TestReplica> a = bindProcess(A, 3, ANY_PORT);
    List<TestReplica> b = bindProcess(B, 3, ANY_PORT);
    ThrottlingProxy toB = network.own(new ThrottlingProxy(endpoint(b)));
    ThrottlingProxy toA = network.own(new ThrottlingProxy(endpoint(a)));
    toB.allow(1L << 30);
    start(b, toA.endpoint(), toB.endpoint());
    start(a, toA.endpoint(), toB.endpoint());
    awaitAll(b, "is monitored", replica -> replica.transport.isMonitored(A));

    toB.block();
    awaitAll(b, "is notified", replica -> replica.events.contains("overdue, monitored: false"));
    toB.allow(1L << 30);
    awaitAll(
        b,
        "resumes",
        replica -> replica.events.contains("resumed") && replica.transport.isMonitored(A));
  }

  @Test
  void allGroupsReconnectAfterARestart() throws Exception {
    int groups = 80; // More than may handshake at once, and more than one batch.
    List<TestReplica> a = bindProcess(A, groups, ANY_PORT);
    List<TestReplica> b = bindProcess(B, groups, ANY_PORT);
    Endpoint port = endpoint(b);
    // This proxy forwards nothing, so only the first process can dial.
    ThrottlingProxy toA = network.own(new ThrottlingProxy(endpoint(a)));
    start(b, toA.endpoint(), port);
    start(a, toA.endpoint(), port);
    awaitAll(a, "is monitored", replica -> replica.transport.isMonitored(B));
    b.forEach(TestReplica::close);
    awaitAll(
        a,
        "finds the port closed",
        replica -> replica.transport.peerProblems().toString().contains("no server is listening"));

    start(bindProcess(B, groups, ListenAddress.of(port)), toA.endpoint(), port);
    awaitAll(a, "is monitored again", replica -> replica.transport.isMonitored(B));
  }

  @Test
  void onlyClientsOfDifferentGroupsShareAConnection() throws IOException {
    startAll();
    ThrottlingProxy proxy = network.own(new ThrottlingProxy(replicas.get(0).server.endpoint()));
    GrpcGateway orders = network.gateway(proxy.endpoint());
    GrpcGateway stock = network.gateway(proxy.endpoint(), c -> c.group = STOCK);
    GrpcGateway secondStock = network.gateway(proxy.endpoint(), c -> c.group = STOCK);
    proxy.allow(1L << 30);
    assertThat(Await.value(orders.handshake()).group()).isEqualTo(ORDERS);
    assertThat(Await.value(stock.handshake()).group()).isEqualTo(STOCK);
    var status = new GrpcStatusClient(TestConfig.LOOPS, null, STOCK, null, stock);
    assertThat(Await.value(status.fetchMembers(proxy.endpoint(), TIMEOUT)).group())
        .isEqualTo(STOCK);
    assertThat(proxy.connections).hasValue(1);

    assertThat(Await.value(secondStock.handshake()).group()).isEqualTo(STOCK);
    assertThat(proxy.connections).hasValue(2);
  }

  @Test
  void probesOfAReplicaReuseAConnection() throws IOException {
    startAll();
    var config =
        new ClientConfig(TestConfig.LOOPS, STOCK, null, null, TransportLimits.DEFAULT, true);
    ThrottlingProxy proxy = network.own(new ThrottlingProxy(replicas.get(0).server.endpoint()));
    proxy.allow(1L << 30);
    for (int i = 0; i < 20; i++) {
      try (GrpcGateway gateway = new GrpcGateway(config, proxy.endpoint(), null)) {
        var status = new GrpcStatusClient(TestConfig.LOOPS, null, STOCK, null, gateway);
        assertThat(Await.value(status.fetchMembers(proxy.endpoint(), TIMEOUT)).group())
            .isEqualTo(STOCK);
      }
    }
    assertThat(proxy.connections).hasValueLessThan(15);
  }

  @Test
  void groupStartsWhileTheLastOtherGroupStops() {
    GrpcServer server = bind(ORDERS, A, ANY_PORT);
    Endpoint port = server.endpoint();
    for (int i = 0; i < 200; i++) {
      GrpcServer previous = server;
      Phaser together = new Phaser(2);
      CompletableFuture<Void> stopped =
          CompletableFuture.runAsync(() -> {
            together.arriveAndAwaitAdvance();
            previous.close();
          });
      together.arriveAndAwaitAdvance();
      server = bind(GroupId.of("g" + i), A, ListenAddress.of(port));
      stopped.join();
      assertThat(server.endpoint()).isEqualTo(port);
    }
  }

  @Test
  void sharedPortRequiresSameLimits() {
    startAll();
    Endpoint port = replicas.get(0).server.endpoint();
    assertThatThrownBy(() ->
            network.bind(
                c -> c.group = GroupId.of("bills"),
                c -> c.listen = ListenAddress.of(port),
                c -> c.messageBytesMax /= 2))
        .isInstanceOf(ServerBindException.class)
        .hasMessageContaining("group orders in this process already uses the port with different")
        .hasMessageContaining("Configure group bills with the same settings or a different port");
  }
}
