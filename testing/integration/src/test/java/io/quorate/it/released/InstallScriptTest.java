// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.it.released;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.sim.local.TestProcess;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs {@code build/install} with a stub for Maven. The documented commands use the real one. */
@DisabledOnOs(OS.WINDOWS)
class InstallScriptTest {
  private static final Path ROOT = Path.of(System.getProperty("quorate.root"));

  /** Prints its arguments. */
  private static final String MAVEN =
      """
      #!/bin/sh
      printf '[%s]' "$@"
      """;

  @TempDir private Path bin;
  @TempDir private Path scratch;

  @Test
  void buildsAFixedVersionInATemporaryCopy() throws Exception {
    String output = install(0, "1.2-acme.3", "-Dname=two words");

    assertThat(output).contains("[-f][" + scratch, "[-Drevision=1.2-acme.3][-Dname=two words]");
    assertThat(scratch).isEmptyDirectory();
  }

  @ParameterizedTest
  @ValueSource(strings = {"-T1", "deploy", "dependency:tree"})
  void passesOtherArgumentsToMaven(String argument) throws Exception {
    assertThat(install(0, argument)).contains("[-Pfast,release]").endsWith("[" + argument + "]");
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "1 0", "1/0", "1..0", "1:0", "[1,2)", "LATEST", "--version=1.0"})
  void rejectsAnInvalidVersion(String version) throws Exception {
    assertThat(install(2, version)).hasLineCount(1).contains("version", "0.1.0-acme.1");
  }

  private String install(int expectedStatus, String... arguments) throws Exception {
    assertThat(Files.writeString(bin.resolve("mvn"), MAVEN).toFile().setExecutable(true)).isTrue();
    try (TestProcess process =
        TestProcess.command(ROOT.resolve("build/install").toString())
            .arguments(arguments)
            .set("PATH", bin + ":" + System.getenv("PATH"))
            .set("TMPDIR", scratch.toString())
            .set("LC_ALL", "C")
            .mergeOutput()
            .start()) {
      assertThat(process.awaitExit()).as(process::output).isEqualTo(expectedStatus);
      return process.out();
    }
  }
}
