// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.it.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.samples.kv.KvStateMachine;
import io.quorate.sim.contract.Await;
import io.quorate.sim.local.LocalCluster;
import io.quorate.sim.local.TestProcess;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests what callers may do in a group that has TLS, but no access rules. */
@Tag("full")
final class SecureByDefaultTest {
  @TempDir private static Path certificates;
  @TempDir private Path directory;

  @BeforeAll
  static void createCertificates() {
    String script =
        """
        cd "$0"
        new="openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes"
        $new -subj /CN=ca -keyout ca.key -out ca.pem
        issue() { $new -subj /CN=$2 -CA ca.pem -CAkey ca.key -keyout $1.key -out $1.pem $3; }
        host="-addext subjectAltName=IP:127.0.0.1,DNS:localhost"
        issue hosts quorate "$host"
        issue shared quorate
        issue renewed quorate
        issue shop shop "$host"
        issue machine localhost "$host"
        issue ann ann
        $new -subj /CN=quorate -keyout foreign.key -out foreign.pem
        """;
    TestProcess.command("sh", "-ec", script, certificates.toString()).run();
  }

  @Test
  void refusedReplicaCreatesNoFile() {
    try (var group = new LocalCluster(directory, "s3", 1).set("listen", "0.0.0.0")) {
      assertThatThrownBy(() -> group.start("n1")).hasMessageContaining("quorate.insecure = true");
    }

    assertThat(directory.toFile().list()).containsExactly("quorate.conf");
  }

  @ParameterizedTest
  @CsvSource({"raft, shop", "vsr, machine", "s3, ann"})
  void otherCertificatesMayWriteButNotDestroy(String backend, String client) {
    try (LocalCluster group = start(backend, "hosts")) {
      run(group, client, "kv", "put", "a", "1").assertSucceeds();

      assertThat(run(group, client, "admin", "destroy", "--yes").err())
          .contains("nothing was deleted", "not authorized");
      run(group, "hosts", "admin", "destroy", "--yes").assertSucceeds();
    }
  }

  @Test
  void certificateWithoutHostsIsValidOnlyBetweenItsHolders() {
    try (LocalCluster group = start("paxos", "shared")) {
      run(group, "renewed", "admin", "snapshot").assertSucceeds();

      assertThat(run(group, "ann", "status").code()).isNotZero();
      assertThat(run(group, "foreign", "status").code()).isNotZero();
    }
  }

  @Test
  void replicaDoesNotTrustAServerOfAnotherAuthority() throws IOException {
    Path both = directory.resolve("both.pem");
    Files.writeString(
        both,
        Files.readString(certificates.resolve("ca.pem"))
            + Files.readString(certificates.resolve("foreign.pem")));
    try (LocalCluster group = cluster("raft", "foreign").set("tls.authority", both).startAll()) {
      group.awaitReady();
      run(group, "shared", "status").assertSucceeds();

      group.set("tls.authority", certificates.resolve("ca.pem"));
      assertThat(run(group, "shared", "status").code()).isNotZero();
    }
  }

  @Test
  void faultyEditRevokesButDoesNotGrant() throws IOException {
    try (LocalCluster group =
        cluster("raft", "hosts").configure("access.write = [shop, ann]").startAll()) {
      group.awaitReady();
      Path valid = directory.resolve("valid.conf");
      copy(group.configFile(), valid);

      group.configure("access { write = [shop, localhost], raed = [ann] }");

      group.awaitEach(node -> node.status().health().contains("may be outdated"));
      assertThat(get(valid, "ann")).contains("not authorized");
      assertThat(get(valid, "machine")).contains("not authorized");
      assertThat(get(valid, "shop")).doesNotContain("not authorized");

      copy(valid, group.configFile());
      Await.until("ann may read again", () -> !get(valid, "ann").contains("not authorized"));
    }
  }

  private static void copy(Path from, Path to) throws IOException {
    Files.write(to, Files.readAllBytes(from));
  }

  private static String get(Path file, String certificate) {
    return run(file, certificate, "kv", "get", "a").err();
  }

  private LocalCluster cluster(String backend, String certificate) {
    return new LocalCluster(directory, backend, 2, KvStateMachine::new)
        .set("tls.authority", certificates.resolve("ca.pem"))
        .set("tls.certificate", certificates.resolve(certificate + ".pem"))
        .set("tls.key", certificates.resolve(certificate + ".key"));
  }

  private LocalCluster start(String backend, String certificate) {
    LocalCluster group = cluster(backend, certificate).startAll();
    group.awaitReady();
    return group;
  }

  private static CliResult run(LocalCluster group, String certificate, String... command) {
    return run(group.configFile(), certificate, command);
  }

  private static CliResult run(Path file, String certificate, String... command) {
    String tls =
        "\nquorate.tls { certificate = \"%1$s.pem\", key = \"%1$s.key\" }"
            .formatted(certificates.resolve(certificate));
    try {
      Path own =
          Files.writeString(file.resolveSibling("client.conf"), Files.readString(file) + tls);
      return CliResult.run(command, "--config", own);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
