// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.it.samples;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.it.process.ChildClassPath;
import io.quorate.sim.local.TestProcess;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks that each sample exits with status 0 and leaves no temporary files. */
@Timeout(600)
@Tag("full")
class SampleRunsTest {
  private static final Path SAMPLES = Path.of(System.getProperty("quorate.root"), "samples");
  private static final Pattern MAIN = Pattern.compile("QUORATE_MAIN=(\\S+)");
  private static final int TIMEOUT_SECONDS = 500;

  @TempDir private Path tempDir;

  /** Runs each sample on one backend. The slow tests cover more combinations. */
  @ParameterizedTest
  @CsvSource({"order-desk, raft", "queue, vsr", "locks, s3", "config-service, raft"})
  void samplePassesWithoutFaults(String sample, String backend) throws Exception {
    run(sample, "--backend", backend, "--seconds", "1");
  }

  @Tag("slow")
  @ParameterizedTest
  @CsvSource({
    "order-desk, raft",
    "order-desk, vsr",
    "order-desk, s3",
    "queue, raft",
    "queue, vsr",
    "queue, s3",
    "locks, raft",
    "locks, vsr",
    "locks, s3",
    "shards, raft",
    "shards, s3",
    "config-service, raft",
    "config-service, vsr",
    "config-service, s3"
  })
  void samplePassesWithCrashes(String sample, String backend) throws Exception {
    run(sample, "--backend", backend, "--chaos");
  }

  /** On a busy machine, a process can still run after {@code kill -STOP} has returned. */
  @Test
  void locksSamplePassesIfPauseIsLate() throws Exception {
    Path kill = Files.createDirectory(tempDir.resolve("bin")).resolve("kill");
    Files.writeString(
        kill,
        """
        #!/bin/sh
        if [ "$1" = -STOP ]; then (sleep 1; kill "$@") & else kill "$@"; fi
        """);
    assertThat(kill.toFile().setExecutable(true)).isTrue();

    run("locks", "--backend", "raft", "--seconds", "1");
  }

  private void run(String sample, String... options) throws IOException {
    Matcher main = MAIN.matcher(Files.readString(SAMPLES.resolve(sample).resolve("run.sh")));
    assertThat(main.find()).isTrue();
    Path temporary = Files.createDirectory(tempDir.resolve("temporary"));
    String output =
        TestProcess.java(ChildClassPath.classPath(), main.group(1))
            .jvmOptions("-Djava.io.tmpdir=" + temporary)
            .arguments(SAMPLES.resolve(sample).toString())
            .arguments(options)
            .set("PATH", tempDir.resolve("bin") + File.pathSeparator + System.getenv("PATH"))
            .set("CLASSPATH", ChildClassPath.classPath())
            .set("JDK_JAVA_OPTIONS", "-Xlog:disable " + String.join(" ", ChildClassPath.options()))
            .mergeOutput()
            .timeout(Duration.ofSeconds(TIMEOUT_SECONDS))
            .run();
    assertThat(output).endsWith("all checks passed\n");
    assertThat(temporary).isEmptyDirectory();
  }
}
