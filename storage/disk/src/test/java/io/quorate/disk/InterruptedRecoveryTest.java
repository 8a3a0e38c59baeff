// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.disk;

import static io.quorate.sim.mutant.SourceMutant.named;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.core.log.Bytes;
import io.quorate.core.log.Memory;
import io.quorate.core.port.LogStore;
import io.quorate.sim.contract.LogFixture;
import io.quorate.sim.contract.LogStoreHarness;
import io.quorate.sim.mutant.MutantCase;
import io.quorate.sim.mutant.MutantSuite;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * Tests that data loss is still reported if the process crashes during the recovery that detects
 * it.
 */
final class InterruptedRecoveryTest implements MutantSuite {
  private static final int SERIAL_OFFSET = 8;

  @Test
  void reportsLostTailDespiteCrashAfterRepair() throws IOException {
    Path path = DiskFixtures.newDirectory();
    try (LogStoreHarness disk = new DiskFixtures.LogFixtureDisk(path)) {
      LogFixture log = LogFixture.empty();
      replaceFrom(disk, log, 1, 1);
      disk.checkpointLog();
      replaceFrom(disk, log, 3, 2);
      disk.rollBackLog();
      assertThat(memory(disk)).isEqualTo(Memory.END_LOST);

      tearNewestRecord(path.resolve("marker"));

      assertThat(memory(disk)).as("after the crash").isEqualTo(Memory.END_LOST);
    }
  }

  @Test
  void reportsLostMarkerDespiteCrashBeforeRecovery() throws IOException {
    Path path = DiskFixtures.newDirectory();
    try (LogStoreHarness disk = new DiskFixtures.LogFixtureDisk(path)) {
      replaceFrom(disk, LogFixture.empty(), 1, 1);
      Files.delete(path.resolve("marker"));

      disk.open().close();

      assertThat(memory(disk)).as("after the crash").isEqualTo(Memory.PROMISES_LOST);
    }
  }

  @Override
  public List<MutantCase> mutants() {
    return List.of(
        named("repair the log before the loss is recorded")
            .replace(DurableLog.class, "recordLoss(plan);", "")
            .failsTest(getClass(), "reportsLostTailDespiteCrashAfterRepair", "after the crash"),
        named("replace a lost marker with that of a new log")
            .replace(
                SyncMarker.class,
                "DurableFiles.replace(path, new byte[2 * RECORD_STRIDE]);",
                "create(path);")
            .failsTest(
                getClass(), "reportsLostMarkerDespiteCrashBeforeRecovery", "after the crash"));
  }

  private static void replaceFrom(LogStoreHarness disk, LogFixture log, long slot, long epoch)
      throws IOException {
    byte[] hardState = {(byte) epoch};
    try (LogStore store = disk.open()) {
      store.recover(null, 1);
      log.truncateFrom(slot);
      store.write(List.of(log.write(hardState, slot, null, log.random(epoch, 5, 100))));
    }
  }

  private static Memory memory(LogStoreHarness disk) throws IOException {
    try (LogStore store = disk.open()) {
      return store.recover(null, 1).memory();
    }
  }

  /** Simulates a crash during the last write to the sync marker. */
  private static void tearNewestRecord(Path marker) throws IOException {
    byte[] bytes = Files.readAllBytes(marker);
    int second = bytes.length / 2;
    boolean firstIsNewer =
        Bytes.getLong(bytes, SERIAL_OFFSET) > Bytes.getLong(bytes, second + SERIAL_OFFSET);
    DiskFixtures.flipBit(marker, (firstIsNewer ? 0 : second) + SERIAL_OFFSET);
  }
}
