// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.it.docs;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.it.released.ReleaseArtifacts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs {@code build/bundle} with a throwaway key, and uses the bundle as a Maven repository. */
@Tag("slow")
final class BundleTest {
  private static final String VERSION = "0.0.7";

  @TempDir private Path scratch;

  @Test
  void bundleIsSignedReproducibleAndUsable() throws IOException {
    SourceCheckout checkout = new SourceCheckout(scratch);
    Path first = scratch.resolve("first");
    try (Shell shell = new Shell(checkout.sources())) {
      shell.export("GNUPGHOME='" + Files.createTempDirectory(scratch, "gpg") + "'");
      try {
        shell.run("gpg --batch --passphrase '' --quick-generate-key test@example.com ed25519");
        bundle(checkout, shell, first);
        shell.run("chmod -R go= .");
        shell.export("TZ=Asia/Tokyo");
        bundle(checkout, shell, scratch.resolve("second"));
        // A signature contains the time of signing.
        shell.run("diff -r -x '*.asc' ../first ../second");
        assertMeetsRequirements(shell, first.resolve("io/quorate"));
      } finally {
        shell.run("gpgconf --kill gpg-agent");
      }
    }
    assertExampleRuns(checkout);
  }

  private static void bundle(SourceCheckout checkout, Shell shell, Path unpacked)
      throws IOException {
    checkout.runMaven(shell, "build/bundle " + VERSION + " test@example.com");
    ReleaseArtifacts.unpack(
        shell.directory().resolve("target/quorate-" + VERSION + "-bundle.zip"), unpacked);
  }

  private static void assertMeetsRequirements(Shell shell, Path group) throws IOException {
    List<String> artifacts;
    try (Stream<Path> directories = Files.list(group)) {
      artifacts = directories.map(each -> each.getFileName().toString()).toList();
    }
    assertThat(artifacts)
        .contains("quorate", "quorate-bom", "quorate-node", "quorate-coordination", "quorate-kv")
        .doesNotContain("quorate-cli", "quorate-bench", "quorate-samples");
    for (String artifact : artifacts) {
      String base = group.resolve(artifact).resolve(VERSION) + "/" + artifact + "-" + VERSION;
      String pom = Files.readString(Path.of(base + ".pom"));
      assertThat(pom).contains("<name>", "<description>").doesNotContain("${revision}", "SNAPSHOT");
      List<String> suffixes = List.of(".pom", ".jar", "-sources.jar", "-javadoc.jar");
      if (!pom.contains("<parent>")) {
        assertThat(pom).contains("<url>", "<licenses>", "<developers>", "<scm");
        suffixes = List.of(".pom");
      }
      for (String suffix : suffixes) {
        String file = base + suffix;
        shell.run("gpg --verify '" + file + ".asc' '" + file + "'");
        assertThat(Path.of(file))
            .hasDigest("MD5", Files.readString(Path.of(file + ".md5")))
            .hasDigest("SHA1", Files.readString(Path.of(file + ".sha1")));
      }
    }
  }

  private void assertExampleRuns(SourceCheckout checkout) throws IOException {
    String page = DocumentationFiles.GETTING_STARTED;
    try (Shell shell = new Shell(Files.createDirectory(scratch.resolve("example")))) {
      shell.run("cp -R ../first/io/quorate ../repository/io");
      shell.write(
          "pom.xml",
          DocumentationFiles.codeBlock(page, "<project").replaceAll("[\\d.]+-SNAPSHOT", VERSION));
      shell.write(
          "src/main/java/Accounts.java", DocumentationFiles.codeBlock(page, "class Accounts"));
      assertThat(checkout.runMaven(shell, "mvn compile exec:java -Dexec.mainClass=Accounts"))
          .contains("ann has -200, ben 200");
    }
  }
}
