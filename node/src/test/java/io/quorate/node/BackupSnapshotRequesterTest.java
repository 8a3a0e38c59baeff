// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.api.GroupId;
import io.quorate.api.NodeId;
import io.quorate.api.Role;
import io.quorate.core.client.ClientOptions;
import io.quorate.core.port.Gateway;
import io.quorate.core.port.ReplicaReport;
import io.quorate.core.protocol.ReplicaStatus;
import io.quorate.core.runtime.SystemClock;
import io.quorate.node.config.Endpoint;
import io.quorate.node.plugin.Network;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class BackupSnapshotRequesterTest {
  private static final GroupId GROUP = GroupId.of("orders");
  private static final NodeId N1 = NodeId.of("n1");

  @TempDir private Path tempDir;

  /** A replica that responds only to requests whose timeout exceeds its latency. */
  private record SlowReplica(Duration latency) implements Network, Network.RemoteReplica {
    @Override
    public CompletableFuture<ReplicaReport> report(long timeoutNanos) {
      var status =
          new ReplicaStatus(N1, Role.LEADER, "", 1, N1, "", 1, 9, 9, 9, List.of(), new TreeMap<>());
      return respond(
          new ReplicaReport(
              GROUP, "raft", status, 9, 9, 0, null, 0, true, "ok", new TreeMap<>(), List.of()),
          timeoutNanos);
    }

    @Override
    public CompletableFuture<Introduction> introduction(long timeoutNanos) {
      return respond(
          new Introduction(GROUP, N1, new TreeMap<>(Map.of(N1, Endpoint.parse("127.0.0.1:1")))),
          timeoutNanos);
    }

    private <T> CompletableFuture<T> respond(T response, long timeoutNanos) {
      return timeoutNanos > latency.toNanos()
          ? CompletableFuture.completedFuture(response)
          : CompletableFuture.failedFuture(new IOException("timed out"));
    }

    @Override
    public Gateway gateway() {
      return (Gateway)
          Proxy.newProxyInstance(
              Gateway.class.getClassLoader(),
              new Class<?>[] {Gateway.class},
              (proxy, method, arguments) -> null);
    }

    @Override
    public RemoteReplica connect(@Nullable GroupId group, Endpoint address) {
      return this;
    }

    @Override
    public ReplicaEnd open(Place place) {
      throw new UnsupportedOperationException("this fake supports only clients");
    }

    @Override
    public void close() {}
  }

  @Test
  void waitsForASlowReplicaUntilTheClientsTimeout() throws IOException {
    Duration timeout = ClientOptions.DEFAULT.timeout();

    assertThat(candidates(timeout.minusSeconds(1))).hasSize(1);
    assertThatThrownBy(() -> candidates(timeout.plusSeconds(1)))
        .hasMessage("no replica is available for a backup: n1: timed out");
  }

  private List<ReplicaReport> candidates(Duration latency) throws IOException {
    Path file =
        Files.writeString(
            tempDir.resolve("q.conf"),
            "quorate { group = orders, backend = raft, members.n1 = \"127.0.0.1:1\" }");
    var group = GroupConfig.load(file, Map.of());
    try (var client =
        new QuorateClient(
            group,
            new SlowReplica(latency),
            new SystemClock(),
            QuorateRuntime.shared(),
            ClientOptions.DEFAULT)) {
      return BackupSnapshotRequester.of(client).candidates();
    }
  }
}
