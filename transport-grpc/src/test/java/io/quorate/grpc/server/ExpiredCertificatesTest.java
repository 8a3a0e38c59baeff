// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.grpc.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.GroupId;
import io.quorate.api.NodeId;
import io.quorate.core.port.ReplicaReport;
import io.quorate.grpc.EchoRequestHandler;
import io.quorate.grpc.Fixtures;
import io.quorate.grpc.ListenAddress;
import io.quorate.grpc.TestCertificates;
import io.quorate.grpc.TlsFiles;
import io.quorate.grpc.client.ClientConfig;
import io.quorate.grpc.client.GrpcGateway;
import io.quorate.grpc.client.GrpcStatusClient;
import io.quorate.node.config.Endpoint;
import io.quorate.sim.contract.Await;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.TreeMap;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that errors identify an expired certificate, and that renewal needs no restart. */
@Tag("full")
final class ExpiredCertificatesTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(20);

  private static TlsFiles valid;
  private static TlsFiles expiring;
  private static TlsFiles expired;
  private static TlsFiles foreign;

  @TempDir private Path directory;

  @BeforeAll
  static void makeCertificates(@TempDir Path common) throws Exception {
    TestCertificates certificates = new TestCertificates(common);
    valid = certificates.issue("good", "authority", true, "-1d", 90);
    expiring = certificates.issue("ending", "authority", true, "-1908H", 90);
    expired = certificates.issue("expired", "authority", true, "-3d", 1);
    foreign = certificates.issue("foreign", "successor", true, "-1d", 90);
  }

  private static GrpcServer server(TlsFiles tls) {
    GrpcServer server =
        new GrpcServer(
            Fixtures.serverConfig(
                GroupId.of("orders"),
                NodeId.of("n1"),
                new ListenAddress("127.0.0.1", 0),
                new TreeMap<>(),
                tls,
                ServerConfig.Limits.DEFAULT),
            Duration.ofMillis(20));
    server.serveClients(new EchoRequestHandler());
    return server;
  }

  private static String failure(TlsFiles client, Endpoint endpoint) {
    return Await.failure(
            new GrpcStatusClient(client, null, null, null).fetchReport(endpoint, TIMEOUT))
        .getMessage();
  }

  @Test
  void reportsExpiredServerCertificateUntilRenewed() throws Exception {
    TlsFiles node = TestCertificates.copy(expired, directory);
    TlsFiles client = valid;
    try (GrpcServer server = server(node);
        GrpcGateway gateway =
            Fixtures.connect(
                Fixtures.clientConfig(GroupId.of("orders"), client, ClientConfig.Limits.DEFAULT),
                server.endpoint())) {
      assertThat(failure(client, server.endpoint()))
          .contains("the certificate of " + server.endpoint() + " expired at 20")
          .endsWith(". Renew it; no restart is needed");
      assertThat(Await.failure(gateway.handshake())).hasMessageContaining("expired at 20");
      TestCertificates.renew(node, expiring);
      Fixtures.awaitConnected(gateway);
      ReplicaReport report =
          Await.value(
              new GrpcStatusClient(client, null, null, null)
                  .fetchReport(server.endpoint(), TIMEOUT));
      assertThat(report.health()).contains("expired.crt expires in 10 days, at 20");
      assertThat(report.healthy()).isTrue();
      assertThat(client.expiryWarnings())
          .singleElement()
          .asString()
          .startsWith("the certificate of " + server.endpoint() + " expires in 10 days");
    }
  }

  @Test
  void reportsExpiredClientCertificate() throws Exception {
    TlsFiles client = TestCertificates.copy(expired, directory);
    try (GrpcServer server = server(valid)) {
      assertThat(failure(client, server.endpoint())).contains("expired.crt expired at 20");
      TestCertificates.renew(client, valid);
      assertThat(
              Await.value(
                  new GrpcStatusClient(client, null, null, null)
                      .fetchReport(server.endpoint(), TIMEOUT)))
          .isNotNull();
    }
  }

  @Test
  void acceptsClientsOfNewlyAddedCa() throws Exception {
    TlsFiles node = TestCertificates.copy(valid, directory);
    TlsFiles client = new TlsFiles(foreign.certificate(), foreign.key(), valid.trusted(), true);
    try (GrpcServer server = server(node);
        GrpcGateway gateway =
            Fixtures.connect(
                Fixtures.clientConfig(GroupId.of("orders"), client, ClientConfig.Limits.DEFAULT),
                server.endpoint())) {
      assertThat(Await.failure(gateway.handshake())).hasMessageContaining("the TLS connection to");
      Path both = directory.resolve("both.pem");
      Files.writeString(
          both, Files.readString(valid.trusted()) + Files.readString(foreign.trusted()));
      Files.move(both, node.trusted(), StandardCopyOption.ATOMIC_MOVE);
      Fixtures.awaitConnected(gateway);
    }
  }
}
