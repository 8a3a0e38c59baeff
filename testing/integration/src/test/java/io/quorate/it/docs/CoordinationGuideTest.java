// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.it.docs;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.it.process.ChildClassPath;
import io.quorate.sim.contract.FreePorts;
import io.quorate.sim.local.TestProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Compiles and runs the guide's program with both of its configurations. */
@Tag("full")
final class CoordinationGuideTest {
  private static final String PAGE = "docs/using/coordination.md";

  @ParameterizedTest
  @ValueSource(strings = {"raft", "s3"})
  void electsALeader(String backend, @TempDir Path directory) throws IOException {
    Files.writeString(
        directory.resolve("Elect.java"), DocumentationFiles.codeBlock(PAGE, "class Elect"));
    String config = DocumentationFiles.codeBlock(PAGE, "backend = " + backend);
    Files.writeString(
        directory.resolve("jobs.conf"), config.replace("127.0.0.1:7101", FreePorts.address()));
    try (TestProcess program =
        TestProcess.java(ChildClassPath.classPath(), "Elect.java")
            .arguments("jobs.conf", "n1")
            .directory(directory)
            .start()) {
      assertThat(program.awaitLine("leading")).matches("leading with token \\d+");
    }
  }
}
