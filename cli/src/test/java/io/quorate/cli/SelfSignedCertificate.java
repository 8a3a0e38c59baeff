// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.cli;

import io.quorate.sim.local.TestProcess;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.util.Base64;

/** Generates certificates with the JDK's keytool. */
public final class SelfSignedCertificate {
  private SelfSignedCertificate() {}

  /** Returns a PEM file with a certificate and its key, created with the given keytool options. */
  public static Path create(Path directory, String options) throws Exception {
    String arguments =
        "-genkeypair -alias n1 -keyalg EC "
            + options
            + " -storetype JKS -keystore store -storepass changeit -keypass changeit";
    TestProcess.jdkTool("keytool", arguments.split(" ", -1)).directory(directory).run();
    char[] password = "changeit".toCharArray();
    KeyStore store = KeyStore.getInstance(directory.resolve("store").toFile(), password);
    return Files.writeString(
        directory.resolve("node.pem"),
        pem("CERTIFICATE", store.getCertificate("n1").getEncoded())
            + pem("PRIVATE KEY", store.getKey("n1", password).getEncoded()));
  }

  private static String pem(String label, byte[] der) {
    String body = Base64.getMimeEncoder().encodeToString(der);
    return "-----BEGIN " + label + "-----\n" + body + "\n-----END " + label + "-----\n";
  }
}
