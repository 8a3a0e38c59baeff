// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.samples.counter;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.NodeId;
import io.quorate.sim.local.LocalCluster;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CounterTest {
  @TempDir private Path directory;

  @Test
  void counterSurvivesRestart() {
    Path config = new LocalCluster(directory, "raft", 1).configFile();

    assertThat(run(config)).endsWith("the counter is 3\n");
    assertThat(run(config)).endsWith("the counter is 6\n");
  }

  private static String run(Path config) {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    CounterMain.run(config, NodeId.of("n1"), new PrintStream(bytes, true, StandardCharsets.UTF_8));
    return bytes.toString(StandardCharsets.UTF_8);
  }
}
