// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.disk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.core.log.DurableWrite;
import io.quorate.core.port.LogStore.StorageFault;
import io.quorate.sim.contract.LogStoreContract;
import io.quorate.sim.contract.LogStoreHarness;
import io.quorate.sim.local.TestProcess;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs the log tests of {@code storage/disk} on a log in RocksDB. */
final class RocksLogTest {
  @Nested
  final class Contract extends LogStoreContract {
    @Override
    public LogStoreHarness disk() throws IOException {
      return new DiskFixtures.LogFixtureDisk(DiskFixtures.newDirectory());
    }
  }

  @Nested
  final class Durability extends DurableLogTest {}

  @Nested
  final class Replacement extends LogReplacementTest {}

  @Nested
  @EnabledOnOs(OS.LINUX)
  final class ExhaustedDescriptors extends ExhaustedDescriptorsTest {}

  @Nested
  final class LostTail extends LostTailTest {}

  @Nested
  final class KilledProcess extends KilledProcessTest {

    @Test
    void producesNoConsoleOutput() throws IOException {
      try (TestProcess child = writer(20, 100, 64 << 10).start()) {
        List<String> lines = child.awaitSuccess().lines().toList();
        assertThat(lines).hasSize(22).startsWith("certain true").endsWith("closed");
        for (int i = 1; i <= 20; i++) {
          assertThat(lines.get(i)).isEqualTo("" + i);
        }
        assertThat(child.err()).isEmpty();
      }
    }
  }

  @Nested
  final class Inspection extends LogInspectorTest {

    @Test
    void inspectionContinuesPastCorruptBlock() throws IOException {
      // Open the log, so that RocksDB flushes the write-ahead log to table files.
      open().close();
      byte[] frame = log.entry(30).frame();
      for (Path table : DiskFixtures.listFiles(path, ".sst")) {
        int at = DiskFixtures.find(table, frame);
        if (at >= 0) {
          DiskFixtures.flipBit(table, at + 200);
        }
      }
      assertThat(inspect()).contains("DAMAGED", "\ndamaged: ").containsPattern("slot 45 .* ok");
    }
  }

  @ParameterizedTest
  @CsvSource({"SEGMENTS, ROCKSDB", "ROCKSDB, SEGMENTS"})
  void logKeepsItsFormat(LogStorageType kind, LogStorageType other, @TempDir Path path) {
    byte[] hardState = {7};
    try (DiskStorage storage = DiskFixtures.open(path, kind)) {
      storage.log().recover(null, 1);
      storage.log().write(List.of(new DurableWrite(1, hardState, 0, null, List.of())));
    }

    assertThatThrownBy(() -> DiskFixtures.open(path, other))
        .isInstanceOf(StorageFault.class)
        .hasMessageContaining(
            "was created with 'disk.log = %1$s', but the configuration has 'disk.log = %2$s'. Set 'disk.log = %1$s'"
                .formatted(
                    kind.name().toLowerCase(Locale.ROOT), other.name().toLowerCase(Locale.ROOT)));
    try (DiskStorage storage = openWithoutFormat(path)) {
      assertThat(storage.log().recover(null, 1).hardState()).isEqualTo(hardState);
    }
    assertThat(LogDirectory.detectFormat(path.resolve("log"))).isEqualTo(kind);
  }

  @Test
  void newLogDefaultsToSegments(@TempDir Path path) {
    openWithoutFormat(path).close();

    assertThat(LogDirectory.detectFormat(path.resolve("log"))).isEqualTo(LogStorageType.SEGMENTS);
  }

  @Test
  void reportsLostTailDespiteCrashAfterRepair() throws IOException {
    assertThat(DiskFixtures.KIND).isEqualTo(LogStorageType.ROCKSDB);
    new InterruptedRecoveryTest().reportsLostTailDespiteCrashAfterRepair();
  }

  private static DiskStorage openWithoutFormat(Path path) {
    return DiskStorage.open(path, DiskFixtures.GROUP, DiskFixtures.NODE, null, DiskFixtures.SMALL);
  }
}
