// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.it.plain;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.io.Closer;
import io.grpc.CallOptions;
import io.grpc.InsecureChannelCredentials;
import io.grpc.stub.ClientCalls;
import io.quorate.api.NodeId;
import io.quorate.grpc.BearerToken;
import io.quorate.grpc.proto.WatchKeysRequest;
import io.quorate.grpc.proto.health.HealthCheckRequest;
import io.quorate.grpc.proto.health.HealthCheckResponse.ServingStatus;
import io.quorate.grpc.proto.health.HealthGrpc;
import io.quorate.node.config.Endpoint;
import io.quorate.samples.kv.KvStateMachine;
import io.quorate.sim.contract.Await;
import io.quorate.sim.contract.FreePorts;
import io.quorate.sim.local.LocalCluster;
import io.quorate.sim.local.TestProcess;
import java.io.IOException;
import java.net.Socket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests what callers without a token can do to a port. */
@Timeout(180)
final class PortLimitsTest {
  private static final String ACCESS =
      "access { write = [shop], tokens.shop = \"%s\" }"
          .formatted(BearerToken.hashes("secret").getFirst());

  @TempDir private Path directory;

  @Test
  void largeRequestsNeedAToken() {
    try (var cluster =
            new LocalCluster(directory, "raft", 1, KvStateMachine::new).configure(ACCESS);
        var client = PlainClient.to(cluster.start("n1"))) {
      for (String method :
          List.of(
              "grpc.health.v1.Health/Check",
              "grpc.reflection.v1.ServerReflection/ServerReflectionInfo",
              "grpc.reflection.v1alpha.ServerReflection/ServerReflectionInfo",
              "quorate.v1.Host/Groups",
              "quorate.v1.Replica/Members")) {
        assertThatThrownBy(() -> send(client, method, 20_000, "identity"))
            .as(method)
            .hasMessageStartingWith("RESOURCE_EXHAUSTED: the request exceeds");
        assertThatThrownBy(() -> send(client, method, 20_000, "gzip"), method)
            .hasMessageMatching("(RESOURCE_EXHAUSTED|UNKNOWN).*");
      }
      for (String method :
          List.of(
              "Client/Calls", "Client/CallsShared", "Peer/ExchangeShared", "Peer/OvertakeShared")) {
        assertThatThrownBy(() -> send(client, "quorate.v1." + method, 3 << 20, "identity"))
            .as(method)
            .hasMessageStartingWith("CANCELLED"); // gRPC sends no reason after the headers.
      }
      assertThatThrownBy(() -> send(client, "quorate.v1.Client/Calls", 1 << 20, "identity"))
          .as("a frame with the largest command is read")
          .hasMessageContaining("invalid checksum");
      assertThatThrownBy(() -> send(client, "quorate.v1.Peer/ExchangeShared", 1 << 20, "identity"))
          .as("a peer sends no command before its handshake")
          .hasMessageStartingWith("CANCELLED");
      PlainClient shop = client.with("authorization", "Bearer secret");
      assertThatThrownBy(() -> send(shop, "quorate.v1.Client/Calls", 3 << 20, "identity"))
          .hasMessageContaining("invalid checksum");
    }
  }

  private static void send(PlainClient client, String name, int bytes, String compression) {
    var method = HealthGrpc.getCheckMethod().toBuilder().setFullMethodName(name).build();
    var request = HealthCheckRequest.newBuilder().setService("x".repeat(bytes)).build();
    ClientCalls.blockingUnaryCall(
        client.channel(), method, CallOptions.DEFAULT.withCompression(compression), request);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void healthCheckAcceptsEveryListedService(boolean store) {
    try (var cluster =
            store
                ? new LocalCluster(directory, "raft", 1, KvStateMachine::new)
                : new LocalCluster(directory, "raft", 1);
        var client = PlainClient.to(cluster.start("n1"))) {
      Await.until("n1 is ready", cluster.node("n1")::isReady);
      for (String service : client.services("v1")) {
        var request = HealthCheckRequest.newBuilder().setService(service).build();
        assertThat(HealthGrpc.newBlockingStub(client.channel()).check(request).getStatus())
            .as(service)
            .isEqualTo(
                (store || !service.equals("quorate.v1.Kv")) && !service.equals("quorate.v1.Locks")
                    ? ServingStatus.SERVING
                    : ServingStatus.NOT_SERVING);
      }
    }
  }

  @Test
  @Tag("full")
  @EnabledOnOs(OS.LINUX)
  void idleConnectionsLockNobodyOut() throws IOException {
    String http = FreePorts.address();
    Path token = Files.writeString(directory.resolve("token"), "secret");
    try (Closer idle = Closer.create();
        var cluster =
            new LocalCluster(directory, "raft", 2, KvStateMachine::new)
                .configure(ACCESS)
                .configure("grpc.token-file = \"" + token + "\"");
        var n2 =
            TestProcess.java(System.getProperty("java.class.path"), "io.quorate.cli.Main")
                .arguments(
                    "serve", "--config", cluster.config(), "--node", "n2", "--set", "http=" + http)
                .wrapper("sh", "-c", "ulimit -n 500 && exec \"$@\"", "sh")
                .mergeOutput()
                .start()) {
      String address = cluster.start("n1").config().members().get(NodeId.of("n2")).toString();
      n2.awaitLine("is ready");
      try (var early = shop(address);
          var late = shop(address)) {
        var session = early.open();
        var changes = early.kv().watch(WatchKeysRequest.newBuilder().setFromRevision(1).build());
        assertThat(early.count(session, 1)).isEqualTo(1);
        assertThat(changes.next().getValue()).isEqualTo("1");
        for (String target : List.of(address, http)) {
          Endpoint at = Endpoint.parse(target);
          for (int i = 0; i < 600; i++) {
            idle.register(new Socket(at.host(), at.port()));
          }
        }
        assertThat(late.count(session, 2)).isEqualTo(2);
        assertThat(changes.next().getValue()).as("an authorized connection stays").isEqualTo("2");
        assertThat(URI.create("http://" + http + "/health").toURL().openStream()).isNotEmpty();

        cluster.kill("n1");
        cluster.start("n1"); // It dials n2, and the quorum needs both.
        assertThat(late.count(session, 3)).isEqualTo(3);
        assertThat(n2.output()).contains("closing old connections").doesNotContain("open files");
        assertThatThrownBy(
                () -> late.with("quorate-group", "ordres").kv().get(PlainClient.get("a")))
            .hasMessageStartingWith("NOT_FOUND: this port has no group ordres");
      }
    }
  }

  private static PlainClient shop(String address) {
    return PlainClient.to(address, InsecureChannelCredentials.create())
        .with("authorization", "Bearer secret");
  }
}
