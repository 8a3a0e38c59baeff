// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.it.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.it.released.ReleaseArtifacts;
import io.quorate.sim.local.TestProcess;
import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Runs the programs in {@code testing/integration/released} with the current code, on the data that
 * they stored with each release.
 */
@Timeout(300)
@Tag("full")
@Tag("essential")
class ReleasedProgramTest {
  @TempDir private static Path classes;
  @TempDir private Path tempDir;

  @BeforeAll
  static void compile() throws IOException {
    ReleaseArtifacts.compile("program", classes);
  }

  static Stream<Arguments> storedData() throws IOException {
    return Stream.of(
            dataOf("released.Reminders", "reminders.zip", "timers and effects were resumed"),
            dataOf("released.Payouts", "payouts.zip", "failed commands were replayed"),
            dataOf("released.Jobs", "coordination.zip", "locks, counters and maps were kept"),
            dataOf("released.Workers", "workers.zip", "guarded writes were kept"))
        .flatMap(List::stream);
  }

  private static List<Arguments> dataOf(String main, String archive, String success)
      throws IOException {
    return ReleaseArtifacts.files(archive).stream()
        .map(file -> Arguments.of(file, main, success))
        .toList();
  }

  @ParameterizedTest
  @MethodSource("storedData")
  void resumesStoredData(Path archive, String main, String success) throws IOException {
    ReleaseArtifacts.unpack(archive, tempDir);

    assertThat(run(main, "resume")).contains(success);
  }

  @Test
  @Tag("slow")
  void completesABurstThatFitsInTheTimeout() throws IOException {
    ReleaseArtifacts.compile("witness", classes);

    assertThat(run("witness.Burst")).contains("completed 1000 of 1000");
  }

  private String run(String main, String... arguments) {
    String classPath = ChildClassPath.classPath() + File.pathSeparator + classes;
    return TestProcess.java(classPath, main).arguments(arguments).directory(tempDir).run();
  }
}
