// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.disk;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.core.log.DurableState;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Repeatedly kills a writing process and checks that no acknowledged write is lost. */
class KilledProcessTest {
  private static final String MANY = "1000000";

  @TempDir Path tempDir;

  /** Returns the kind of log under test. The tests of the RocksDB module override it. */
  LogStorageType kind() {
    return LogStorageType.SEGMENTS;
  }

  @Test
  void acknowledgedWritesSurviveKill() throws IOException {
    Path path = tempDir.resolve("n1");
    int[] groupsBeforeKill = {1, 40, 200};
    long reached = 0;
    for (int groups : groupsBeforeKill) {
      String acknowledged = runAndKill(path, groups);
      DurableState found = recover(path);

      assertThat(found.headCertain()).isTrue();
      long group = groupIn(acknowledged);
      assertThat(group).isGreaterThanOrEqualTo(reached + groups);
      assertThat(LogWorkload.group(found)).isBetween(group, Long.MAX_VALUE);
      if (LogWorkload.group(found) == group) {
        assertThat(new LogWorkload(found).describe()).isEqualTo(acknowledged);
      }
      reached = LogWorkload.group(found);
    }
    assertThat(reached).isGreaterThan(240);
  }

  /** Returns the last line that the child had printed when it was killed. */
  private String runAndKill(Path path, int groups) throws IOException {
    try (ChildProcess child =
        ChildProcess.start(
            ChildProcess.WriteUntilKilled.class,
            path.toString(),
            MANY,
            "700",
            "65536",
            kind().name())) {
      assertThat(child.readLine()).isEqualTo("certain true");
      String last = "";
      for (int i = 0; i < groups; i++) {
        last = child.readLine();
      }
      child.kill();
      // Read the remaining output, because every line that the child printed before it was killed
      // represents an acknowledged write.
      for (String line = child.readLine(); line != null; line = child.readLine()) {
        last = line.matches("\\d+ \\d+ \\d+ [0-9a-f]{32}") ? line : last;
      }
      return last;
    }
  }

  private static long groupIn(String acknowledged) {
    return Long.parseLong(acknowledged.substring(0, acknowledged.indexOf(' ')));
  }

  private DurableState recover(Path path) {
    try (DiskStorage storage = DiskFixtures.open(path, kind())) {
      return storage.log().recover(null, Long.MAX_VALUE);
    }
  }

  /** Simulates a full disk with a file size limit. */
  @Test
  void fullDiskStopsStoreWithoutDataLoss() throws IOException {
    Path path = tempDir.resolve("n1");
    List<String> limited = List.of("bash", "-c", "ulimit -f 300; exec \"$@\"", "limited");
    // Use writes that need an oversized segment, because regular segments would never reach the
    // file size limit.
    String payloadBytes = kind() == LogStorageType.SEGMENTS ? "150000" : "30000";
    // Extract the native library now, because it exceeds the file size limit.
    recover(path);
    String acknowledged = "";
    try (ChildProcess child =
        ChildProcess.start(
            limited,
            ChildProcess.WriteUntilKilled.class,
            path.toString(),
            MANY,
            payloadBytes,
            "67108864",
            kind().name())) {
      for (String line = child.readLine(); line != null; line = child.readLine()) {
        acknowledged = line;
      }
      assertThat(child.readStandardError()).contains("StorageFault").contains(path.toString());
    }
    DurableState found = recover(path);
    assertThat(found.headCertain()).isTrue();
    long group = groupIn(acknowledged);
    assertThat(LogWorkload.group(found)).isBetween(group, group + 1);
    if (LogWorkload.group(found) == group) {
      assertThat(new LogWorkload(found).describe()).isEqualTo(acknowledged);
    }
  }
}
