// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.disk;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.core.log.DurableState;
import io.quorate.sim.local.TestProcess;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Repeatedly kills a writing process and checks that no acknowledged write is lost. */
@Tag("full")
@Tag("essential")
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
  private String runAndKill(Path path, int groups) {
    try (TestProcess child = writer(path, MANY, "700", "65536").start()) {
      child.awaitLines(1 + groups);
      child.kill().awaitExit();
      assertThat(child.lines()).startsWith("certain true");
      return child.lines().getLast();
    }
  }

  TestProcess.Builder writer(Path path, String groups, String payloadBytes, String memtableBytes) {
    return TestProcess.java(
        WriteUntilKilled.class,
        path.toString(),
        groups,
        payloadBytes,
        memtableBytes,
        kind().name());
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
    String[] limited = {"bash", "-c", "ulimit -f 300; exec \"$@\"", "limited"};
    // Use writes that need an oversized segment, because regular segments would never reach the
    // file size limit.
    String payloadBytes = kind() == LogStorageType.SEGMENTS ? "150000" : "30000";
    // Extract the native library now, because it exceeds the file size limit.
    recover(path);
    String acknowledged;
    try (TestProcess child =
        writer(path, MANY, payloadBytes, "67108864").wrapper(limited).start()) {
      child.awaitExit();
      assertThat(child.err()).contains("StorageFault").contains(path.toString());
      acknowledged = child.lines().getLast();
    }
    DurableState found = recover(path);
    assertThat(found.headCertain()).isTrue();
    long group = groupIn(acknowledged);
    assertThat(LogWorkload.group(found)).isBetween(group, group + 1);
    if (LogWorkload.group(found) == group) {
      assertThat(new LogWorkload(found).describe()).isEqualTo(acknowledged);
    }
  }

  /** Appends write groups to the log and prints each one as soon as it is durable. */
  static final class WriteUntilKilled {
    public static void main(String[] arguments) {
      long groups = Long.parseLong(arguments[1]);
      int payloadBytes = Integer.parseInt(arguments[2]);
      LogOptions options = DiskFixtures.SMALL.withMemtableBytes(Long.parseLong(arguments[3]));
      options = options.withKind(LogStorageType.valueOf(arguments[4]));
      DiskStorage storage =
          DiskStorage.open(
              Path.of(arguments[0]), DiskFixtures.GROUP, DiskFixtures.NODE, null, options);
      DurableState state = storage.log().recover(null, Long.MAX_VALUE);
      System.out.println("certain " + state.headCertain());
      LogWorkload log = new LogWorkload(state);
      for (long group = 1; group <= groups; group++) {
        storage.log().write(List.of(log.next(payloadBytes)));
        System.out.println(log.describe());
      }
      storage.close();
      System.out.println("closed");
    }
  }
}
