// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.grpc;

import io.quorate.sim.local.TestProcess;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.util.Base64;

/** Generates test certificates, by default for 127.0.0.1 and localhost. */
public final class TestCertificates {
  private static final String HOST = "SAN=ip:127.0.0.1,dns:localhost";

  private final Path directory;

  /** Creates a generator that writes to the given directory. */
  public TestCertificates(Path directory) {
    this.directory = directory;
  }

  /** Creates a self-signed certificate, its key, and a trust file with the named certificates. */
  public TlsFiles createSelfSigned(String name, boolean clientCertificates, String... trusted)
      throws IOException, GeneralSecurityException {
    selfSigned(name);
    StringBuilder trust = new StringBuilder();
    for (String other : trusted) {
      selfSigned(other);
      trust.append(Files.readString(directory.resolve(other + ".crt")));
    }
    Files.writeString(directory.resolve(name + ".trust"), trust);
    return files(name, name + ".trust", clientCertificates);
  }

  /** Overwrites a certificate and its key in place, as renewal tools do. */
  public static void renew(TlsFiles old, TlsFiles replacement) throws IOException {
    Files.copy(replacement.certificate(), old.certificate(), StandardCopyOption.REPLACE_EXISTING);
    Files.copy(replacement.key(), old.key(), StandardCopyOption.REPLACE_EXISTING);
  }

  /** Copies the TLS files to another directory. */
  public static TlsFiles copy(TlsFiles files, Path directory) throws IOException {
    TlsFiles copy =
        new TlsFiles(
            directory.resolve(files.certificate().getFileName()),
            directory.resolve(files.key().getFileName()),
            directory.resolve(files.trusted().getFileName()),
            files.clientCertificates());
    renew(copy, files);
    Files.copy(files.trusted(), copy.trusted());
    return copy;
  }

  /**
   * Issues a certificate signed by the given CA, and returns TLS files that trust that CA.
   *
   * @param from the start of the validity period in keytool format, such as "-3d"
   * @param days the length of the validity period
   */
  public TlsFiles issue(
      String name, String authority, boolean clientCertificates, String from, int days)
      throws IOException, GeneralSecurityException {
    generate(
        selfSigned(authority),
        name,
        name,
        "-signer test -ext %s -startdate %s -validity %d".formatted(HOST, from, days));
    return files(name, authority + ".crt", clientCertificates);
  }

  /** Issues a client certificate, which has a name but no host. */
  public TlsFiles issueTo(String name, String authority)
      throws IOException, GeneralSecurityException {
    generate(selfSigned(authority), name, name, "-signer test -ext SAN=uri:urn:" + name);
    return files(name, authority + ".crt", false);
  }

  private TlsFiles files(String name, String trusted, boolean clientCertificates) {
    return new TlsFiles(
        directory.resolve(name + ".crt"),
        directory.resolve(name + ".key"),
        directory.resolve(trusted),
        clientCertificates);
  }

  /** Returns the key store of a self-signed CA, and creates it on first use. */
  private Path selfSigned(String name) throws IOException, GeneralSecurityException {
    Path store = directory.resolve(name + ".jks");
    if (!Files.exists(store)) {
      generate(store, "test", name, "-ext " + HOST + " -ext bc:c=ca:true");
    }
    return store;
  }

  private void generate(Path store, String alias, String name, String options)
      throws IOException, GeneralSecurityException {
    // Use JKS, because key derivation makes PKCS12 much slower.
    TestProcess.jdkTool("keytool", "-genkeypair", "-J-XX:TieredStopAtLevel=1", "-J-XX:+UseSerialGC")
        .arguments("-alias", alias, "-dname", "CN=" + name)
        .arguments("-keyalg", "EC", "-groupname", "secp256r1")
        .arguments("-storetype", "JKS", "-keystore", store.toString())
        .arguments("-keypass", "changeit", "-storepass", "changeit")
        .arguments(options.split(" "))
        .run();

    KeyStore keys = KeyStore.getInstance("JKS");
    try (InputStream in = Files.newInputStream(store)) {
      keys.load(in, "changeit".toCharArray());
    }
    write(
        directory.resolve(name + ".key"),
        "PRIVATE KEY",
        keys.getKey(alias, "changeit".toCharArray()).getEncoded());
    write(directory.resolve(name + ".crt"), "CERTIFICATE", keys.getCertificate(alias).getEncoded());
  }

  private static void write(Path file, String label, byte[] der) throws IOException {
    Base64.Encoder lines = Base64.getMimeEncoder(64, new byte[] {'\n'});
    Files.writeString(
        file,
        "-----BEGIN %1$s-----\n%2$s\n-----END %1$s-----\n"
            .formatted(label, lines.encodeToString(der)));
  }
}
