// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.grpc.guice;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.inject.Guice;
import io.quorate.api.GroupId;
import io.quorate.api.NodeId;
import io.quorate.api.ReadConsistency;
import io.quorate.grpc.EchoRequestHandler;
import io.quorate.node.GroupConfig;
import io.quorate.node.QuorateClient;
import io.quorate.node.config.ConfigurationException;
import io.quorate.node.config.Endpoint;
import io.quorate.node.plugin.BackendPlugin;
import io.quorate.node.plugin.Network;
import io.quorate.node.plugin.StoragePlugin;
import io.quorate.sim.contract.FreePorts;
import io.quorate.sim.contract.TestMessage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.ServiceLoader;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests that a client needs only this module and {@code quorate-node}, regardless of the configured
 * backend and storage engine. Neither is on this module's class path.
 */
final class StandaloneClientTest {
  private static final NodeId N1 = NodeId.of("n1");

  @TempDir Path directory;

  private GroupConfig read(String settings) throws IOException {
    Path file = directory.resolve("quorate.conf");
    return GroupConfig.load(Files.writeString(file, "quorate {\n" + settings + "\n}"), Map.of());
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "backend = raft, raft.pre-vote = true, disk { log = segments, segment-size = 1 MiB }",
        "backend = VSR, vsr.view-change-timeout = 2 s, storage = disk, disk.log = rocksdb",
        "backend = s3, s3.bucket = orders, backup { to = \"s3://copies/orders\", s3.region = eu }",
        "backend = own, own.rounds = 3, storage = tape, tape.length = 90"
      })
  void connectsWithoutBackendOrStorage(String settings) throws IOException {
    assertThat(ServiceLoader.load(BackendPlugin.class)).isEmpty();
    assertThat(ServiceLoader.load(StoragePlugin.class)).isEmpty();
    Endpoint address = new Endpoint("127.0.0.1", FreePorts.nextPort());
    GroupConfig group = read("group = orders, members.n1 = \"" + address + "\"\n" + settings);

    Network network = Guice.createInjector(group.transport()).getInstance(Network.class);

    Network.Place place =
        new Network.Place(
            GroupId.of("orders"),
            N1,
            new TreeMap<>(Map.of(N1, address)),
            "5eed",
            new TestMessage.Codec());
    try (Network.ReplicaEnd replica = network.open(place);
        QuorateClient client = QuorateClient.connect(group)) {
      replica.serve(new EchoRequestHandler().withGroupId(4));
      client.requireGroup();
      assertThat(client.log().read(new byte[] {4, 2}, ReadConsistency.LINEARIZABLE).join())
          .containsExactly(4, 2);
    }
  }

  @Test
  void validatesClientSettings() {
    assertThatThrownBy(() -> read("group = orders, members.n1 = here, snapshot.kep = 1"))
        .isInstanceOf(ConfigurationException.class)
        .hasMessageContaining("quorate.members.n1")
        .hasMessageContaining("did you mean quorate.snapshot.keep?")
        .hasMessageContaining("quorate.backend is missing. Set it to one of paxos, raft, s3, vsr");
  }
}
