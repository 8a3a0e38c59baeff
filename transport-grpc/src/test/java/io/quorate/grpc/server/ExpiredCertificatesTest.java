// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.grpc.server;

import static io.quorate.grpc.TestNetwork.status;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.core.port.ReplicaReport;
import io.quorate.grpc.EchoRequestHandler;
import io.quorate.grpc.TestCertificates;
import io.quorate.grpc.TestConfig;
import io.quorate.grpc.TestNetwork;
import io.quorate.grpc.TlsFiles;
import io.quorate.grpc.client.GrpcGateway;
import io.quorate.node.config.Endpoint;
import io.quorate.sim.contract.Await;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that errors identify an expired certificate, and that renewal needs no restart. */
@Tag("full")
final class ExpiredCertificatesTest {

  private static TlsFiles valid;
  private static TlsFiles expiring;
  private static TlsFiles expired;
  private static TlsFiles foreign;

  @AutoClose private final TestNetwork network = new TestNetwork();

  @TempDir private Path directory;

  @BeforeAll
  static void makeCertificates(@TempDir Path common) throws Exception {
    TestCertificates certificates = new TestCertificates(common);
    valid = certificates.issue("good", "authority", true, "-1d", 90);
    expiring = certificates.issue("ending", "authority", true, "-1908H", 90);
    expired = certificates.issue("expired", "authority", true, "-3d", 1);
    foreign = certificates.issue("foreign", "successor", true, "-1d", 90);
  }

  private GrpcServer server(TlsFiles tls) {
    var config = new TestConfig().with(c -> c.tls = tls);
    GrpcServer server = network.own(new GrpcServer(config.server(), Duration.ofMillis(20)));
    server.serveClients(new EchoRequestHandler());
    return server;
  }

  private static String failure(TlsFiles client, Endpoint endpoint) {
    return Await.failure(status(client, endpoint)).getMessage();
  }

  @Test
  void reportsExpiredServerCertificateUntilRenewed() throws Exception {
    TlsFiles node = TestCertificates.copy(expired, directory);
    TlsFiles client = valid;
    GrpcServer server = server(node);
    GrpcGateway gateway = network.connect(server.endpoint(), c -> c.tls = client);
    assertThat(failure(client, server.endpoint()))
        .contains("the certificate of " + server.endpoint() + " expired at 20")
        .endsWith(". Renew it; no restart is needed");
    assertThat(Await.failure(gateway.handshake())).hasMessageContaining("expired at 20");
    TestCertificates.renew(node, expiring);
    TestNetwork.awaitConnected(gateway);
    ReplicaReport report = Await.value(status(client, server.endpoint()));
    assertThat(report.health()).contains("expired.crt expires in 10 days, at 20");
    assertThat(report.healthy()).isTrue();
    assertThat(client.expiryWarnings())
        .singleElement()
        .asString()
        .startsWith("the certificate of " + server.endpoint() + " expires in 10 days");
  }

  @Test
  void reportsExpiredClientCertificate() throws Exception {
    TlsFiles client = TestCertificates.copy(expired, directory);
    GrpcServer server = server(valid);
    assertThat(failure(client, server.endpoint())).contains("expired.crt expired at 20");
    TestCertificates.renew(client, valid);
    assertThat(Await.value(status(client, server.endpoint()))).isNotNull();
  }

  @Test
  void acceptsClientsOfNewlyAddedCa() throws Exception {
    TlsFiles node = TestCertificates.copy(valid, directory);
    TlsFiles client = new TlsFiles(foreign.certificate(), foreign.key(), valid.trusted(), true);
    GrpcServer server = server(node);
    GrpcGateway gateway = network.connect(server.endpoint(), c -> c.tls = client);
    assertThat(Await.failure(gateway.handshake())).hasMessageContaining("the TLS connection to");
    Path both = directory.resolve("both.pem");
    Files.writeString(
        both, Files.readString(valid.trusted()) + Files.readString(foreign.trusted()));
    Files.move(both, node.trusted(), StandardCopyOption.ATOMIC_MOVE);
    TestNetwork.awaitConnected(gateway);
  }
}
