// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.grpc.server;

import static io.quorate.grpc.TestNetwork.status;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.core.port.ReplicaReport;
import io.quorate.grpc.EchoRequestHandler;
import io.quorate.grpc.TestNetwork;
import io.quorate.grpc.TlsFiles;
import io.quorate.node.config.Endpoint;
import io.quorate.sim.contract.Await;
import io.quorate.sim.local.TestProcess;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests real connections with keys and certificates that the {@code openssl} command writes. */
@Tag("slow")
final class OpensslCertificatesTest {
  private static final String EC = "ecparam -genkey -name prime256v1";
  private static final String ED25519 = "genpkey -algorithm ed25519";
  private static final String BOTH_ROLES = "extendedKeyUsage=serverAuth,clientAuth";

  @AutoClose private final TestNetwork network = new TestNetwork();

  @TempDir private Path directory;

  private String openssl(String arguments) {
    return TestProcess.command(("openssl " + arguments).split(" ", -1)).directory(directory).run();
  }

  /** Issues a certificate for 127.0.0.1. The first call creates a CA with the same type of key. */
  private TlsFiles issue(String name, String keyCommand, String extension) throws Exception {
    Path authority = directory.resolve("ca.pem");
    if (!Files.exists(authority)) {
      Files.writeString(directory.resolve("ca.key"), openssl(keyCommand));
      openssl("req -x509 -key ca.key -subj /CN=ca -out ca.pem");
    }
    Path key = Files.writeString(directory.resolve(name + ".key"), openssl(keyCommand));
    Files.writeString(directory.resolve("extensions"), "subjectAltName=IP:127.0.0.1\n" + extension);
    openssl("req -new -key %s.key -subj /CN=%s -out request".formatted(name, name));
    String pem = openssl("x509 -req -in request -CA ca.pem -CAkey ca.key -extfile extensions");
    return new TlsFiles(
        Files.writeString(directory.resolve(name + ".pem"), pem), key, authority, true);
  }

  private GrpcServer server(TlsFiles tls) {
    return network.serve(new EchoRequestHandler(), c -> c.tls = tls);
  }

  @ParameterizedTest
  @CsvSource({
    "genrsa -traditional 2048, RSA PRIVATE KEY",
    "genpkey -algorithm rsa, PRIVATE KEY",
    EC + ", EC PRIVATE KEY",
    "ecparam -genkey -noout -name secp384r1, EC PRIVATE KEY",
    ED25519 + ", PRIVATE KEY",
  })
  void authenticatesBothSides(String keyCommand, String label) throws Exception {
    TlsFiles files = issue("node", keyCommand, BOTH_ROLES);
    TlsFiles anonymous = new TlsFiles(Path.of(""), Path.of(""), files.trusted(), false);
    assertThat(Files.readString(files.key())).contains("BEGIN " + label);

    GrpcServer server = server(files);
    assertThat(Await.value(status(files, server.endpoint())).healthy()).isTrue();
    assertThat(Await.failure(status(files, new Endpoint("localhost", server.endpoint().port()))))
        .hasMessageContaining("the TLS connection to");
    assertThat(Await.failure(status(anonymous, server.endpoint())))
        .hasMessageContaining(server.endpoint().toString());
  }

  @Test
  void ed25519AuthorityAllowsMixedKeyTypes() throws Exception {
    GrpcServer server = server(issue("node", ED25519, BOTH_ROLES));
    TlsFiles client = issue("client", EC, BOTH_ROLES);
    assertThat(Await.value(status(client, server.endpoint())).healthy()).isTrue();
  }

  @ParameterizedTest
  @CsvSource({
    ED25519 + "," + ED25519,
    EC + "," + EC,
    EC + ", ecparam -genkey -name secp384r1",
    EC + ", genrsa -traditional 2048",
    ED25519 + "," + EC,
  })
  void rejectsKeyOfAnotherCertificate(String keyCommand, String otherKeyCommand) throws Exception {
    TlsFiles files = issue("node", keyCommand, BOTH_ROLES);
    Files.writeString(files.key(), openssl(otherKeyCommand));

    assertThatThrownBy(files::verify)
        .hasMessageStartingWith("tls.key: ")
        .hasMessageEndingWith("Use the key for which the certificate was issued");
  }

  @ParameterizedTest
  @ValueSource(strings = {"pkey", "ec"})
  void rejectsEncryptedKey(String command) throws Exception {
    TlsFiles files = issue("node", EC, BOTH_ROLES);
    Files.writeString(files.key(), openssl(command + " -in node.key -aes128 -passout pass:secret"));

    assertThatThrownBy(files::verify).hasMessageContaining("node.key is encrypted. Decrypt it");
  }

  @ParameterizedTest
  @CsvSource({"extendedKeyUsage=serverAuth, clientAuth", "keyUsage=keyAgreement, digitalSignature"})
  void reportsMissingClientUsage(String extension, String missing) throws Exception {
    GrpcServer server = server(issue("node", EC, BOTH_ROLES));
    assertThat(Await.failure(status(issue("client", EC, extension), server.endpoint())))
        .hasMessageContaining("client.pem cannot be used to connect to a replica")
        .hasMessageEndingWith("key usage " + missing);
  }

  @Test
  void serverWithoutServerAuthIsUnhealthy() throws Exception {
    TlsFiles files = issue("node", EC, "extendedKeyUsage=clientAuth");
    GrpcServer server = server(files);
    ReplicaReport report = server.withNetworkStatus(new EchoRequestHandler().report());

    assertThat(Await.failure(status(files, server.endpoint())))
        .hasMessageContaining("the TLS connection to");
    assertThat(report.healthy()).isFalse();
    assertThat(report.health()).endsWith("Reissue it with the extended key usage serverAuth");
  }
}
