// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.samples.eventlog;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.sim.contract.FreePorts;
import io.quorate.sim.local.TestProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Timeout(120)
final class EventLogMainTest {
  @TempDir private Path directory;

  @ParameterizedTest
  @ValueSource(strings = {"raft", "vsr", "paxos", "s3"})
  void secondRunFindsTheUntrimmedRecord(String backend) throws InterruptedException {
    String address = FreePorts.address();
    List<String> first = new ArrayList<>();
    List<String> second = new ArrayList<>();

    EventLogMain.run(backend, directory, address, first::add);
    EventLogMain.run(backend, directory, address, second::add);

    assertThat(first).containsExactly("0 ordered", "1 paid", "2 shipped");
    assertThat(second).containsExactly("2 shipped", "3 ordered", "4 paid", "5 shipped");
  }

  @Tag("full")
  @Test
  void printsOneErrorForBadArguments() throws IOException {
    String address = FreePorts.address();
    Files.createDirectories(directory.resolve("state/other"));

    assertFails(2, "usage: EventLogMain raft|vsr|paxos|s3 DIRECTORY HOST:PORT");
    assertFails(1, "zab", "zab", directory.toString(), address);
    assertFails(1, "is not a state directory", "raft", directory.toString(), address);
  }

  private static void assertFails(int status, String error, String... arguments) {
    try (TestProcess process = TestProcess.java(EventLogMain.class, arguments).start()) {
      assertThat(process.awaitExit()).isEqualTo(status);
      assertThat(process.err()).contains(error).doesNotContain("Exception");
    }
  }
}
