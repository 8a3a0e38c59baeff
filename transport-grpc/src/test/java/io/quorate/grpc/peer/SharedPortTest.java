// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.grpc.peer;

import static io.quorate.grpc.TestConfig.ORDERS;
import static io.quorate.grpc.peer.TransportTestCluster.A;
import static io.quorate.grpc.peer.TransportTestCluster.B;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.api.GroupId;
import io.quorate.api.NodeId;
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
import io.quorate.sim.contract.TestMessage;
import io.quorate.sim.local.TcpRelay;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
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

  private final List<Tenant> replicas = new ArrayList<>();

  /** A group's share of a port, and its replica once that has started. */
  private final class Tenant {
    final GroupId group;
    final NodeId self;
    final GrpcServer server;
    TestReplica replica;

    Tenant(GroupId group, NodeId self, ListenAddress listen) {
      this.group = group;
      this.self = self;
      server = bind(group, self, listen);
      replicas.add(this);
    }

    void start(SortedMap<NodeId, Endpoint> members) {
      var config =
          new TestConfig().with(c -> c.group = group, c -> c.self = self, c -> c.members = members);
      replica = network.own(new TestReplica(config.peer(), server, server.channels()));
      server.serveClients(new EchoRequestHandler());
      replica.start();
    }

    void close() {
      replica.close();
      server.close();
    }
  }

  private GrpcServer bind(GroupId group, NodeId self, ListenAddress listen) {
    return network.bind(c -> c.group = group, c -> c.self = self, c -> c.listen = listen);
  }

  /** Starts two groups of two replicas each, on two shared ports. */
  private void startAll() {
    Endpoint a = new Tenant(ORDERS, A, ANY_PORT).server.endpoint();
    Endpoint b = new Tenant(ORDERS, B, ANY_PORT).server.endpoint();
    assertThat(new Tenant(STOCK, A, ListenAddress.of(a)).server.endpoint()).isEqualTo(a);
    assertThat(new Tenant(STOCK, B, ListenAddress.of(b)).server.endpoint()).isEqualTo(b);
    start(replicas, a, b);
    replicas.forEach(each -> each.replica.awaitConnected(each.self.equals(A) ? B : A));
  }

  private TestReplica replica(int index) {
    return replicas.get(index).replica;
  }

  @Test
  void routesMessagesByGroup() {
    startAll();
    replica(0).send(B, TestMessage.of("to orders"));
    replica(2).send(B, TestMessage.of("to stock"));
    assertThat(replica(1).next()).isEqualTo(TestMessage.of("to orders"));
    assertThat(replica(3).next()).isEqualTo(TestMessage.of("to stock"));
    assertThat(replica(1).received).isEmpty();
  }

  @Test
  void routesStatusRequestByGroup() {
    startAll();
    Endpoint port = replicas.get(0).server.endpoint();
    for (GroupId group : List.of(STOCK, ORDERS)) {
      var members =
          new GrpcStatusClient(TestConfig.LOOPS, null, group, null, null)
              .fetchMembers(port, TIMEOUT);
      assertThat(Await.value(members).group()).isEqualTo(group);
    }
    assertThatThrownBy(
            new GrpcStatusClient(TestConfig.LOOPS, null, null, null, null)
                    .fetchMembers(port, TIMEOUT)
                ::join)
        .hasMessageContaining("several groups share this port");
  }

  @Test
  void closingOneGroupDoesNotAffectOthers() {
    startAll();
    replicas.get(0).close();
    Await.until("group orders detects the disconnect", () -> !replica(1).transport.isConnected(A));
    replica(2).send(B, TestMessage.of("still here"));
    assertThat(replica(3).next()).isEqualTo(TestMessage.of("still here"));
    assertThat(replica(2).transport.stats().connects.sum()).isEqualTo(1);
  }

  @Test
  void stoppedGroupIsNotAnsweredByAnother() {
    startAll();
    TestReplica survivor = replica(0);
    replicas.get(1).close();

    var problem = survivor.awaitProblem(B, found -> found.text().contains("orders is not running"));
    assertThat(problem.isPersistent()).isFalse();
    assertThat(survivor.events).contains("lost, monitored: false");
    assertThat(
            new GrpcStatusClient(TestConfig.LOOPS, null, ORDERS, null, null)
                .fetchReport(replicas.get(3).server.endpoint(), TIMEOUT))
        .failsWithin(TIMEOUT)
        .withThrowableThat()
        .withMessageContaining("group orders is not running on this port");
  }

  /** Binds one replica of each of many groups to the same port. */
  private List<Tenant> bindProcess(NodeId node, int groups, ListenAddress listen) {
    List<Tenant> process = new ArrayList<>();
    for (int i = 0; i < groups; i++) {
      process.add(
          new Tenant(
              GroupId.of("g" + i), node, i == 0 ? listen : ListenAddress.of(endpoint(process))));
    }
    return process;
  }

  private static Endpoint endpoint(List<Tenant> process) {
    return process.getFirst().server.endpoint();
  }

  private static void start(List<Tenant> process, Endpoint a, Endpoint b) {
    process.forEach(replica -> replica.start(new TreeMap<>(Map.of(A, a, B, b))));
  }

  private static void awaitAll(
      List<Tenant> process, String what, Predicate<TestReplica> condition) {
    Await.until(
        "every group " + what,
        () -> process.stream().map(each -> each.replica).allMatch(condition));
  }

  @Test
  void allGroupsNoticeAOneWayPartition() throws IOException {
    List<Tenant> a = bindProcess(A, 3, ANY_PORT);
    List<Tenant> b = bindProcess(B, 3, ANY_PORT);
    TcpRelay toB = network.own(new TcpRelay(endpoint(b)));
    TcpRelay toA = network.own(new TcpRelay(endpoint(a)));
    toB.allow(1 << 30);
    start(b, toA.endpoint(), toB.endpoint());
    start(a, toA.endpoint(), toB.endpoint());
    awaitAll(b, "is monitored", replica -> replica.transport.isMonitored(A));

    toB.block();
    awaitAll(b, "is notified", replica -> replica.events.contains("overdue, monitored: false"));
    toB.allow(1 << 30);
    awaitAll(
        b,
        "resumes",
        replica -> replica.events.contains("resumed") && replica.transport.isMonitored(A));
  }

  @Test
  void allGroupsReconnectAfterARestart() throws Exception {
    int groups = 80; // More than may handshake at once, and more than one batch.
    List<Tenant> a = bindProcess(A, groups, ANY_PORT);
    List<Tenant> b = bindProcess(B, groups, ANY_PORT);
    Endpoint port = endpoint(b);
    // This proxy forwards nothing, so only the first process can dial.
    TcpRelay toA = network.own(new TcpRelay(endpoint(a)));
    start(b, toA.endpoint(), port);
    start(a, toA.endpoint(), port);
    awaitAll(a, "is monitored", replica -> replica.transport.isMonitored(B));
    b.forEach(Tenant::close);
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
    TcpRelay proxy = network.own(new TcpRelay(replicas.get(0).server.endpoint()));
    GrpcGateway orders = network.gateway(proxy.endpoint());
    GrpcGateway stock = network.gateway(proxy.endpoint(), c -> c.group = STOCK);
    GrpcGateway secondStock = network.gateway(proxy.endpoint(), c -> c.group = STOCK);
    proxy.allow(1 << 30);
    assertThat(Await.value(orders.handshake()).group()).isEqualTo(ORDERS);
    assertThat(Await.value(stock.handshake()).group()).isEqualTo(STOCK);
    var status = new GrpcStatusClient(TestConfig.LOOPS, null, STOCK, null, stock);
    assertThat(Await.value(status.fetchMembers(proxy.endpoint(), TIMEOUT)).group())
        .isEqualTo(STOCK);
    assertThat(proxy.connections()).isEqualTo(1);

    assertThat(Await.value(secondStock.handshake()).group()).isEqualTo(STOCK);
    assertThat(proxy.connections()).isEqualTo(2);
  }

  @Test
  void probesOfAReplicaReuseAConnection() throws IOException {
    startAll();
    var config =
        new ClientConfig(TestConfig.LOOPS, STOCK, null, null, TransportLimits.DEFAULT, true);
    TcpRelay proxy = network.own(new TcpRelay(replicas.get(0).server.endpoint()));
    proxy.allow(1 << 30);
    for (int i = 0; i < 20; i++) {
      try (GrpcGateway gateway = new GrpcGateway(config, proxy.endpoint(), null)) {
        var status = new GrpcStatusClient(TestConfig.LOOPS, null, STOCK, null, gateway);
        assertThat(Await.value(status.fetchMembers(proxy.endpoint(), TIMEOUT)).group())
            .isEqualTo(STOCK);
      }
    }
    assertThat(proxy.connections()).isLessThan(15);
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
