// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.samples.eventlog;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.sim.contract.FreePorts;
import io.quorate.sim.local.TestProcess;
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
  void printsUsageWithoutArguments() {
    try (TestProcess process = TestProcess.java(EventLogMain.class).start()) {
      assertThat(process.awaitExit()).isEqualTo(2);
      assertThat(process.err())
          .contains("usage: EventLogMain DIRECTORY HOST:PORT")
          .doesNotContain("Exception");
    }
  }
}
