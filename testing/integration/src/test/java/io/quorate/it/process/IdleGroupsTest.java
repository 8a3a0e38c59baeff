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
import org.junit.jupiter.api.parallel.ResourceLock;

/** Runs the benchmark of idle groups at a small scale, including its crash and restart. */
@Tag("slow")
@EnabledOnOs(OS.LINUX) // resident memory is only measured on Linux
@ResourceLock(MultiProcessCluster.CPU)
class IdleGroupsTest {
  private static final int GROUPS = 1000;

  @TempDir private Path tempDir;

  @Test
  void idleGroupsShareThreadsAndSurviveACrash() throws Exception {
    JsonNode results =
        new ObjectMapper()
            .readTree(
                TestProcess.jdkTool(
                        "java", "-cp", ChildClassPath.classPath(), IdleGroups.class.getName())
                    .jvmOptions("-Dquorate.idle.seconds=20")
                    .arguments(tempDir.toString(), "raft", "" + GROUPS)
                    .timeout(Duration.ofMinutes(20))
                    .run());
    assertThat(results.get("verifiedGroups"))
        .extracting(JsonNode::asInt)
        .containsExactly(GROUPS, GROUPS, GROUPS);
    assertThat(results.get("idle"))
        .hasSize(3)
        .allSatisfy(process -> {
          assertThat(process.get("residentMiB").asInt()).isBetween(1, 2047);
          assertThat(process.get("threads").asInt()).isLessThan(100);
        });
  }
}
