// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.grpc.guice;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.api.GroupId;
import io.quorate.api.NodeId;
import io.quorate.core.log.CommandKind;
import io.quorate.core.port.SubmitRequest;
import io.quorate.core.runtime.ProcessResources;
import io.quorate.grpc.EchoRequestHandler;
import io.quorate.grpc.TestConfig;
import io.quorate.grpc.TlsFiles;
import io.quorate.grpc.network.GrpcNetwork;
import io.quorate.grpc.network.GrpcSettings;
import io.quorate.grpc.network.ListenSettings;
import io.quorate.node.config.Endpoint;
import io.quorate.node.plugin.Network;
import io.quorate.node.plugin.Network.Introduction;
import io.quorate.node.plugin.Network.RemoteReplica;
import io.quorate.node.plugin.Network.ReplicaEnd;
import io.quorate.node.plugin.StartException;
import io.quorate.node.plugin.TransportPlugin;
import io.quorate.sim.contract.Await;
import io.quorate.sim.contract.FreePorts;
import io.quorate.sim.contract.FutureReplySink;
import io.quorate.sim.contract.TestMessage;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.ServiceLoader;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

/** Tests the gRPC transport through the {@link Network} interface. */
@Isolated("inspects all threads of the JVM")
final class GrpcNetworkTest {
  private static final GroupId ORDERS = GroupId.of("orders");
  private static final NodeId N1 = NodeId.of("n1");
  private static final NodeId N2 = NodeId.of("n2");
  private static final long TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(10);

  private final SortedMap<NodeId, Endpoint> members = new TreeMap<>();
  private final Network network = new GrpcNetwork(settings(null), ProcessResources.SHARED);

  private static GrpcSettings settings(TlsFiles tls) {
    return new GrpcSettings(new TestConfig().limits(), tls, null, null, ListenSettings.DEFAULT);
  }

  private Network.Place place(NodeId node) {
    return new Network.Place(ORDERS, node, members, "5eed", new TestMessage.Codec());
  }

  GrpcNetworkTest() throws IOException {
    members.put(N1, new Endpoint("127.0.0.1", FreePorts.nextPort()));
    members.put(N2, new Endpoint("127.0.0.1", FreePorts.nextPort()));
  }

  @Test
  void isFoundOnTheClassPath() {
    assertThat(ServiceLoader.load(TransportPlugin.class))
        .anyMatch(plugin -> plugin instanceof GrpcTransportPlugin && plugin.name().equals("grpc"));
  }

  @Test
  void connectsReplicasAndClients() throws IOException {
    exchangePeerAndClientTraffic();
  }

  private void exchangePeerAndClientTraffic() throws IOException {
    CompletableFuture<String> received = new CompletableFuture<>();
    CompletableFuture<byte[]> result = new CompletableFuture<>();
    EchoRequestHandler handler = new EchoRequestHandler();
    try (ReplicaEnd first = network.open(place(N1));
        ReplicaEnd second = network.open(place(N2));
        RemoteReplica remote = network.connect(ORDERS, members.get(N1))) {
      first.transport().start((from, message) -> {});
      second
          .transport()
          .start((from, message) -> received.complete(((TestMessage) message).text()));
      Await.until(
          "a message arrives",
          () -> {
            first.transport().send(N2, List.of(TestMessage.of("ping")));
            return received.isDone();
          });
      assertThat(Await.value(received)).isEqualTo("ping");

      Introduction introduction = Await.value(remote.introduction(TIMEOUT_NANOS));
      assertThat(introduction).isEqualTo(new Introduction(ORDERS, N1, members));
      first.serve(handler);
      remote
          .gateway()
          .submit(
              SubmitRequest.of(CommandKind.PLAIN, new byte[] {7}), new FutureReplySink(result), 1);
      remote.gateway().flush();
      assertThat(Await.value(result)).containsExactly(7);
      var report = Await.value(remote.report(TIMEOUT_NANOS));
      assertThat(report.appliedSlot()).isEqualTo(88);
      assertThat(report.counters())
          .as("the report includes transport counters")
          .containsEntry("commands_applied", 41L)
          .containsKey("peer_messages_sent");
      first.stopServing();
    }
  }

  @Test
  void rejectsReplicaOfDifferentGroup() throws IOException {
    try (ReplicaEnd end = network.open(place(N1));
        RemoteReplica other = network.connect(GroupId.of("ledger"), members.get(N1));
        RemoteReplica any = network.connect(null, members.get(N1))) {
      assertThat(end.transport()).isNotNull();
      assertThat(Await.failure(other.introduction(TIMEOUT_NANOS)))
          .isInstanceOf(IOException.class)
          .hasMessageContaining("belongs to group orders, not to ledger");
      assertThat(Await.value(any.introduction(TIMEOUT_NANOS)).group()).isEqualTo(ORDERS);
    }
  }

  @Test
  void unreachableReplicaFailsWithIoException() throws IOException {
    try (RemoteReplica unreachable = network.connect(ORDERS, members.get(N1))) {
      assertThat(Await.failure(unreachable.introduction(TIMEOUT_NANOS)))
          .isInstanceOf(IOException.class)
          .hasMessageContaining("no server is listening on " + members.get(N1));
      assertThat(Await.failure(unreachable.report(TIMEOUT_NANOS))).isInstanceOf(IOException.class);
    }
  }

  @Test
  void portInUseFailsStartup() throws IOException {
    try (ReplicaEnd end = network.open(place(N1))) {
      assertThat(end.transport()).isNotNull();
      assertThatThrownBy(() -> network.open(place(N1)))
          .isInstanceOf(StartException.class)
          .hasMessageContaining("cannot listen on " + members.get(N1))
          .hasMessageContaining("in use");
    }
  }

  @Test
  void invalidTlsFilesFailStartup() throws IOException {
    Path none = Path.of("no-such.pem");
    Network tls =
        new GrpcNetwork(settings(new TlsFiles(none, none, none, true)), ProcessResources.SHARED);
    assertThatThrownBy(() -> tls.open(place(N1)))
        .isInstanceOf(StartException.class)
        .hasMessageContaining("tls.certificate")
        .hasMessageContaining("no-such.pem");
  }

  @Test
  void usesOnlySharedEventLoopThreads() throws IOException, InterruptedException {
    // Wait for the threads that other tests have left in gRPC's default pools. They exit shortly
    // after their last use.
    for (Thread thread : Thread.getAllStackTraces().keySet()) {
      if (thread.getName().startsWith("grpc-")) {
        thread.join(Duration.ofSeconds(30));
      }
    }
    exchangePeerAndClientTraffic();
    assertThat(Thread.getAllStackTraces().keySet())
        .extracting(Thread::getName)
        .noneMatch(name -> name.startsWith("grpc-"))
        .anyMatch(name -> name.startsWith("quorate-grpc"));
    assertThat(
            Thread.getAllStackTraces().keySet().stream()
                .filter(thread -> thread.getName().startsWith("quorate-grpc")))
        .hasSizeLessThanOrEqualTo(4)
        .allMatch(Thread::isDaemon);
  }
}
