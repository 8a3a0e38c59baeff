// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.it.process;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.quorate.bench.idle.IdleGroups;
import io.quorate.sim.local.TestProcess;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/**
 * Measures 1,000 idle single-replica groups in a child JVM with the options of {@code ./quorate}.
 * Takes two minutes and needs 6,000 file descriptors.
 */
@Tag("slow")
@EnabledOnOs(OS.LINUX) // resident memory is only measured on Linux
class IdleGroupsTest {
  private static final int GROUPS = 1000;
  private static final double RESIDENT_MEBIBYTES_MAX = 2048;

  @TempDir private Path tempDir;

  @Test
  void aThousandIdleGroupsNeedLessThanTwoGibibytes() throws Exception {
    JsonNode results = new ObjectMapper().readTree(measure("raft", GROUPS, 1));
    System.out.println(results);
    assertThat(results.get("groups").asInt()).isEqualTo(GROUPS);
    assertThat(results.get("residentMiB").asDouble())
        .isPositive()
        .isLessThan(RESIDENT_MEBIBYTES_MAX);
    assertThat(results.get("threads").asInt())
        .as("thread count (one per replica, plus shared threads)")
        .isLessThan(GROUPS + 100);
  }

  private String measure(String backend, int groups, int replicas) {
    // Measure with the JVM's default compiler and garbage collector.
    return TestProcess.jdkTool(
            "java", "-cp", ChildClassPath.classPath(), IdleGroups.class.getName())
        .jvmOptions("--enable-native-access=ALL-UNNAMED")
        .arguments(tempDir.resolve("data").toString(), backend, "" + groups, "" + replicas)
        .timeout(Duration.ofMinutes(10))
        .run();
  }
}
