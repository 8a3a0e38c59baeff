// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.it.contract;

import static io.quorate.sim.contract.ContractTestStateMachine.bytes;
import static io.quorate.sim.contract.ContractTestStateMachine.text;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Message;
import io.grpc.Channel;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.quorate.api.Receipt;
import io.quorate.api.Session;
import io.quorate.it.docs.DocumentationFiles;
import io.quorate.it.plain.PlainClient;
import io.quorate.node.QuorateClient;
import io.quorate.samples.kv.KvStateMachine;
import io.quorate.sim.contract.ContractTestStateMachine;
import io.quorate.sim.local.LocalCluster;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Runs every backend on the oldest supported protobuf and gRPC. The Maven profile {@code
 * frameworks} puts these versions on the class path.
 */
@Tag("external")
@Timeout(120)
final class MinimumVersionsTest {
  @Test
  void classPathHasTheDocumentedVersions() {
    assertThat(DocumentationFiles.read("docs/using/packaging.md"))
        .contains(
            "| protobuf-java | " + versionOf(Message.class) + " |",
            "| gRPC | " + versionOf(Channel.class) + " |",
            "| gRPC | " + versionOf(NettyServerBuilder.class) + " |");
  }

  @ParameterizedTest
  @ValueSource(strings = {"raft", "vsr", "paxos", "s3"})
  void commitsCommandsFromARemoteClient(String backend, @TempDir Path directory) {
    try (var cluster = new LocalCluster(directory, backend, 3, ContractTestStateMachine::new);
        QuorateClient client = cluster.startAll().connect();
        Session session = client.log().openSession().join()) {
      Receipt receipt = session.submit(bytes("add visits 7")).join();

      assertThat(text(receipt.result())).isEqualTo("7");
    }
  }

  @Test
  void servesPlainCallsAndReflection(@TempDir Path directory) {
    try (var cluster = new LocalCluster(directory, "raft", 1, KvStateMachine::new);
        var client = PlainClient.to(cluster.start("n1"))) {
      assertThat(client.count(client.open(), 1)).isEqualTo(1);
      assertThat(client.services("v1"))
          .contains("quorate.v1.Kv")
          .isEqualTo(client.services("v1alpha"));
    }
  }

  /** Returns a library's version, which is the name of its directory in the Maven repository. */
  private static String versionOf(Class<?> type) {
    String[] path = type.getProtectionDomain().getCodeSource().getLocation().getPath().split("/");
    return path[path.length - 2];
  }
}
