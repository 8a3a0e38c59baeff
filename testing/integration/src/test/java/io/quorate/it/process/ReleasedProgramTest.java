// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.it.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.it.released.ReleaseArtifacts;
import io.quorate.sim.contract.FreePorts;
import io.quorate.sim.local.TestProcess;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Runs programs compiled against earlier releases on the current jars. Their sources are in {@code
 * testing/integration/released/program}.
 */
@Timeout(300)
@Tag("full")
class ReleasedProgramTest {
  @TempDir private Path tempDir;

  static List<Path> timersAndEffects() throws IOException {
    return ReleaseArtifacts.files("reminders.zip");
  }

  static List<Path> coordination() throws IOException {
    return ReleaseArtifacts.files("coordination.zip");
  }

  @ParameterizedTest
  @MethodSource("io.quorate.it.released.ReleaseArtifacts#names")
  void runsWithCurrentJars(String release) throws IOException {
    List<Integer> ports = FreePorts.nextPorts(3);
    Files.writeString(
        tempDir.resolve("quorate.conf"),
        """
        quorate {
          group = ledger, backend = own-raft, storage = own-files, transport = own-wire
          members { n1 = "127.0.0.1:%s", n2 = "127.0.0.1:%s", n3 = "127.0.0.1:%s" }
          data-dir = data
        }
        """
            .formatted(ports.get(0), ports.get(1), ports.get(2)));

    String output = run(ReleaseArtifacts.directory(release), "released.Ledger", "quorate.conf");

    assertThat(output).contains("the program is content");
  }

  @ParameterizedTest
  @MethodSource("timersAndEffects")
  void resumesTheTimersAndEffectsOfASnapshot(Path archive) throws IOException {
    ReleaseArtifacts.unpack(archive, tempDir);

    String output = run(archive.getParent(), "released.Reminders", "resume");

    assertThat(output).contains("timers and effects were resumed");
  }

  @ParameterizedTest
  @MethodSource("coordination")
  void keepsLocksCountersAndMaps(Path archive) throws IOException {
    ReleaseArtifacts.unpack(archive, tempDir);

    String output = run(archive.getParent(), "released.Jobs", "resume");

    assertThat(output).contains("locks, counters and maps were kept");
  }

  @Test
  @Tag("slow")
  void completesABurstThatFitsInTheTimeout() {
    Path jar = ReleaseArtifacts.directory("d022432b").resolve("witness.jar");
    String classPath = jar + File.pathSeparator + ChildClassPath.classPath();

    String output = TestProcess.java(classPath, "witness.Burst").directory(tempDir).run();

    assertThat(output).contains("completed 1000 of 1000");
  }

  private String run(Path release, String main, String argument) {
    String classPath =
        release.resolve("program.jar") + File.pathSeparator + ChildClassPath.classPath();
    return TestProcess.java(classPath, main).arguments(argument).directory(tempDir).run();
  }
}
