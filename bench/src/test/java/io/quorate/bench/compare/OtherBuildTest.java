// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.bench.compare;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.spi.ToolProvider;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class OtherBuildTest {
  @TempDir private Path directory;

  @Test
  void refusesBuildThatCanOnlySubmitInSessions() throws IOException {
    Path source =
        Files.writeString(
            directory.resolve("ReplicatedLog.java"),
            "package io.quorate.api; public interface ReplicatedLog { Object openSession(); }");
    String classes = directory.resolve("classes").toString();
    run("javac", "-proc:none", "-d", classes, source.toString());
    run("jar", "cf", directory.resolve("quorate-node.jar").toString(), "-C", classes, ".");

    assertThatIllegalArgumentException()
        .isThrownBy(() -> new OtherBuild(directory.toString()))
        .withMessageContainingAll("lacks ReplicatedLog.submit", "93c39806 or later");
  }

  private static void run(String tool, String... arguments) {
    assertThat(ToolProvider.findFirst(tool).orElseThrow().run(System.out, System.err, arguments))
        .isZero();
  }
}
