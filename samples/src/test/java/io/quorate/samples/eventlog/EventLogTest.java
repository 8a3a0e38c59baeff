// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.samples.eventlog;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.sim.contract.FreePorts;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(120)
class EventLogTest {
  @Test
  void consumerResumesInTheNextRun(@TempDir Path directory) throws Exception {
    String address = FreePorts.address();
    List<String> consumed = new ArrayList<>();

    EventLogMain.run(directory, address, consumed::add);
    EventLogMain.run(directory, address, consumed::add);

    assertThat(consumed).containsExactly("ordered", "paid", "shipped", "ordered");
  }

  @Test
  void printsUsageWithoutArguments() throws Exception {
    String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
    Process process =
        new ProcessBuilder(
                java, "-cp", System.getProperty("java.class.path"), EventLogMain.class.getName())
            .start();

    assertThat(new String(process.getErrorStream().readAllBytes(), StandardCharsets.UTF_8))
        .contains("usage: EventLogMain DIRECTORY HOST:PORT")
        .doesNotContain("Exception");
    assertThat(process.waitFor()).isEqualTo(2);
  }
}
