// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.grpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.ChannelCredentials;
import io.grpc.Server;
import io.grpc.netty.shaded.io.grpc.netty.NettySslContextServerCredentials;
import io.quorate.core.runtime.ProcessResources;
import io.quorate.sim.contract.Await;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.Arrays;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManagerFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests which certificate a server presents while its TLS files are replaced. */
@Tag("full")
final class ReloadingServerTlsContextTest {
  private static TlsFiles earlier;
  private static TlsFiles renewed;

  @TempDir private Path directory;
  private TlsFiles files;
  private ReloadingServerTlsContext tls;
  private Server server;

  @BeforeAll
  static void makeCertificates(@TempDir Path common) throws Exception {
    TestCertificates certificates = new TestCertificates(common);
    earlier = certificates.issue("node", "authority", false, "-1d", 90);
    renewed = certificates.issue("renewed", "authority", false, "-1d", 90);
  }

  @BeforeEach
  void start() throws Exception {
    files = TestCertificates.copy(earlier, directory);
    tls = new ReloadingServerTlsContext(files);
    server =
        TestNetwork.bareServer(0, NettySslContextServerCredentials.create(tls)).build().start();
  }

  @AfterEach
  void stop() {
    server.shutdownNow();
  }

  /** Connects with a plain JDK TLS client and returns the server's certificate. */
  private X509Certificate presentedCertificate() throws IOException, GeneralSecurityException {
    KeyStore trusted = KeyStore.getInstance("PKCS12");
    trusted.load(null, null);
    trusted.setCertificateEntry("authority", inFile(files.trusted()));
    TrustManagerFactory trust =
        TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
    trust.init(trusted);
    SSLContext context = SSLContext.getInstance("TLS");
    context.init(null, trust.getTrustManagers(), null);
    try (SSLSocket socket =
        (SSLSocket)
            context
                .getSocketFactory()
                .createSocket(InetAddress.getLoopbackAddress(), server.getPort())) {
      socket.startHandshake();
      return (X509Certificate) socket.getSession().getPeerCertificates()[0];
    }
  }

  private static X509Certificate inFile(Path file) throws IOException, GeneralSecurityException {
    try (var in = Files.newInputStream(file)) {
      return (X509Certificate) CertificateFactory.getInstance("X.509").generateCertificate(in);
    }
  }

  @Test
  void newConnectionsUseRenewedCertificate() throws Exception {
    assertThat(presentedCertificate()).isEqualTo(inFile(earlier.certificate()));
    TestCertificates.renew(files, renewed);
    tls.reload(ProcessResources.SHARED);
    assertThat(presentedCertificate()).isEqualTo(inFile(renewed.certificate()));
  }

  @Test
  void outboundConnectionsShareCredentialsUntilTheFilesChange() throws Exception {
    ChannelCredentials first = Await.value(files.channelCredentials(ProcessResources.SHARED));
    assertThat(Await.value(files.channelCredentials(ProcessResources.SHARED))).isSameAs(first);

    TestCertificates.renew(files, renewed);

    Await.until(
        "the files are reloaded",
        () -> !files.channelCredentials(ProcessResources.SHARED).join().equals(first));
    assertThat(TlsIdentity.of(files).material().chain())
        .containsExactly(inFile(renewed.certificate()));
  }

  @Test
  void invalidFilesKeepPreviousCertificate() throws Exception {
    X509Certificate first = inFile(earlier.certificate());
    byte[] whole = Files.readAllBytes(renewed.certificate());

    Files.write(files.certificate(), Arrays.copyOf(whole, whole.length / 2));
    tls.reload(ProcessResources.SHARED);
    assertThat(presentedCertificate()).as("truncated certificate").isEqualTo(first);

    Files.write(files.certificate(), whole);
    tls.reload(ProcessResources.SHARED);
    assertThat(presentedCertificate()).as("a certificate without its key").isEqualTo(first);

    Files.delete(files.key());
    tls.reload(ProcessResources.SHARED);
    assertThat(presentedCertificate()).as("no key").isEqualTo(first);

    TestCertificates.renew(files, renewed);
    tls.reload(ProcessResources.SHARED);
    assertThat(presentedCertificate()).isEqualTo(inFile(renewed.certificate()));
  }

  @Test
  void followsSwappedSymlink() throws Exception {
    // Kubernetes mounts a secret's files through a symlink to a directory, and rotates the secret
    // by replacing that symlink.
    Path secret = Files.createDirectories(directory.resolve("secret"));
    Path link = secret.resolve("..data");
    TlsFiles mounted =
        new TlsFiles(secret.resolve("tls.crt"), secret.resolve("tls.key"), files.trusted(), false);
    Files.createSymbolicLink(link, version(earlier, "1"));
    Files.createSymbolicLink(mounted.certificate(), Path.of("..data", "tls.crt"));
    Files.createSymbolicLink(mounted.key(), Path.of("..data", "tls.key"));
    TlsIdentity identity = TlsIdentity.of(mounted);

    Path next = secret.resolve("..data_tmp");
    Files.createSymbolicLink(next, version(renewed, "2"));
    Files.move(next, link, StandardCopyOption.ATOMIC_MOVE);
    identity.refresh(ProcessResources.SHARED).join();
    assertThat(identity.material().chain()).containsExactly(inFile(renewed.certificate()));
  }

  private Path version(TlsFiles held, String name) throws IOException {
    Path version = Files.createDirectories(directory.resolve("secret").resolve(name));
    Files.copy(held.certificate(), version.resolve("tls.crt"));
    Files.copy(held.key(), version.resolve("tls.key"));
    return version;
  }

  @Test
  void rejectsMismatchedKeyAtStartup() {
    TlsFiles mixed = new TlsFiles(files.certificate(), renewed.key(), files.trusted(), false);
    assertThatThrownBy(() -> new ReloadingServerTlsContext(mixed))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("renewed.key does not match the certificate in")
        .hasMessageContaining("node.crt");
  }
}
