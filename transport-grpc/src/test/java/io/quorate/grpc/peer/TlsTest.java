// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.grpc.peer;

import static io.quorate.grpc.peer.TransportTestCluster.A;
import static io.quorate.grpc.peer.TransportTestCluster.B;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.core.log.CommandKind;
import io.quorate.core.port.SubmitRequest;
import io.quorate.grpc.ConnectionFailureReason;
import io.quorate.grpc.ConnectionFailureReason.Kind;
import io.quorate.grpc.EchoRequestHandler;
import io.quorate.grpc.TestCertificates;
import io.quorate.grpc.TestHostResolver;
import io.quorate.grpc.TlsFiles;
import io.quorate.grpc.client.ConnectionFailedException;
import io.quorate.grpc.client.GrpcGateway;
import io.quorate.node.config.Endpoint;
import io.quorate.sim.contract.Await;
import io.quorate.sim.contract.FutureReplySink;
import io.quorate.sim.contract.TestMessage;
import java.net.UnknownHostException;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("full")
final class TlsTest {
  private static TlsFiles nodeA;
  private static TlsFiles nodeB;
  private static TlsFiles untrusted;

  @AutoClose private final TransportTestCluster group = new TransportTestCluster();

  @BeforeAll
  static void makeCertificates(@TempDir Path directory) throws Exception {
    TestCertificates certificates = new TestCertificates(directory);
    nodeA = certificates.createSelfSigned("a", false, "a", "b");
    nodeB = certificates.createSelfSigned("b", false, "a", "b");
    untrusted = certificates.createSelfSigned("stranger", true, "a", "b", "stranger");
  }

  @Test
  void peersConnectWithCertificates() {
    group.bindTls(A, nodeA);
    group.bindTls(B, nodeB);
    TestReplica a = group.startReplica(A, c -> c.tls = nodeA);
    TestReplica b = group.startReplica(B, c -> c.tls = nodeB);

    b.awaitConnected(A);
    b.send(A, TestMessage.of("in private", new byte[100_000]));
    assertThat(a.next().text()).isEqualTo("in private");
    a.send(B, TestMessage.of("above the limit for unknown callers", new byte[300_000]));
    assertThat(b.next().attachments().getFirst()).hasSize(300_000);
  }

  @Test
  void rejectsPeerWithUntrustedCertificate() {
    group.bindTls(A, untrusted);
    group.bindTls(B, nodeB);
    group.startReplica(B, c -> c.tls = nodeB);
    TestReplica a = group.startReplica(A, c -> c.tls = untrusted);
    assertThat(a.awaitProblem(B, ConnectionFailureReason::isPersistent).kind()).isEqualTo(Kind.TLS);
    assertThat(a.transport.isConnected(B)).isFalse();
  }

  @Test
  void reportsTlsMismatch() {
    group.bindTls(A, nodeA);
    group.bind(B);
    group.startReplica(B);
    TestReplica a = group.startReplica(A, c -> c.tls = nodeA);
    assertThat(a.awaitProblem(B, ConnectionFailureReason::isPersistent).kind()).isEqualTo(Kind.TLS);
    assertThat(a.transport.peerProblems().get(B).text()).contains("TLS is enabled on both sides");
  }

  @Test
  void clientsConnectWithAndWithoutClientCertificate() {
    group.bindTls(A, nodeA);
    group.servers.get(A).serveClients(new EchoRequestHandler());
    CompletableFuture<byte[]> result = new CompletableFuture<>();
    try (GrpcGateway gateway = group.network.connect(group.members.get(A), c -> c.tls = nodeB)) {
      gateway.submit(
          SubmitRequest.of(CommandKind.PLAIN, new byte[] {8}), new FutureReplySink(result), 1);
      gateway.flush();
      assertThat(Await.value(result)).containsExactly(8);
    }

    GrpcGateway gateway = group.network.connect(group.members.get(A));
    Throwable failed = Await.failure(gateway.handshake());
    assertThat(failed).isInstanceOf(ConnectionFailedException.class);
  }

  @Test
  void namesTheHostThatACertificateLacks() throws UnknownHostException {
    TestHostResolver.put("unlisted.test", "127.0.0.1");
    group.bindTls(A, nodeA);
    var unlisted = new Endpoint("unlisted.test", group.members.get(A).port());

    GrpcGateway gateway = group.network.connect(unlisted, c -> c.tls = nodeB);

    assertThat(Await.failure(gateway.handshake()))
        .hasMessageContaining("No subject alternative DNS name matching unlisted.test");
  }

  @Test
  void reportsMissingFiles() {
    TlsFiles missing =
        new TlsFiles(nodeA.certificate(), Path.of("no-such.key"), nodeA.trusted(), true);
    group.bind(A, B);
    assertThatThrownBy(() -> group.bindTls(A, missing))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("tls.key")
        .hasMessageContaining("no-such.key");
  }
}
