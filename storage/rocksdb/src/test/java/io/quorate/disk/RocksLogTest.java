// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.disk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.core.port.LogStore.StorageFault;
import io.quorate.disk.files.DurableFiles;
import io.quorate.sim.contract.LogStoreContract;
import io.quorate.sim.contract.LogStoreHarness;
import io.quorate.sim.local.TestProcess;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

/** Runs the log tests of {@code storage/disk} on a log in RocksDB. */
final class RocksLogTest {
  @Nested
  final class Contract extends LogStoreContract {
    @Override
    public LogStoreHarness disk() throws IOException {
      return new DiskFixtures.LogFixtureDisk(DiskFixtures.newDirectory(), LogStorageType.ROCKSDB);
    }
  }

  @Nested
  final class Durability extends DurableLogTest {
    @Override
    LogStorageType kind() {
      return LogStorageType.ROCKSDB;
    }
  }

  @Nested
  final class Replacement extends LogReplacementTest {
    @Override
    LogStorageType kind() {
      return LogStorageType.ROCKSDB;
    }
  }

  @Nested
  @EnabledOnOs(OS.LINUX)
  final class ExhaustedDescriptors extends ExhaustedDescriptorsTest {
    @Override
    LogStorageType kind() {
      return LogStorageType.ROCKSDB;
    }
  }

  @Nested
  final class LostTail extends LostTailTest {
    @Override
    LogStorageType kind() {
      return LogStorageType.ROCKSDB;
    }
  }

  @Nested
  final class KilledProcess extends KilledProcessTest {
    @Override
    LogStorageType kind() {
      return LogStorageType.ROCKSDB;
    }

    @Test
    void producesNoConsoleOutput() throws IOException {
      Path path = tempDir.resolve("n1");
      try (TestProcess child = writer(path, "20", "100", "65536").start()) {
        List<String> lines = child.awaitSuccess().lines().toList();
        assertThat(lines).hasSize(22).startsWith("certain true").endsWith("closed");
        for (int i = 1; i <= 20; i++) {
          assertThat(lines.get(i)).startsWith(i + " ");
        }
        assertThat(child.err()).isEmpty();
      }
    }
  }

  @Nested
  final class Inspection extends LogInspectorTest {
    @Override
    LogStorageType kind() {
      return LogStorageType.ROCKSDB;
    }

    @Test
    void inspectionContinuesPastCorruptBlock() throws IOException {
      // Open the log, so that RocksDB flushes the write-ahead log to table files.
      DiskFixtures.open(path, kind()).close();
      byte[] frame = log.entry(30).frame();
      for (Path table : DiskFixtures.listFiles(path, ".sst")) {
        int at = DiskFixtures.find(table, frame);
        if (at >= 0) {
          DiskFixtures.flipBit(table, at + 200);
        }
      }
      InspectionOutput found = inspect();
      assertThat(found.verdict().intact()).isFalse();
      assertThat(found.text()).contains("DAMAGED").containsPattern("slot 45 .* ok");
    }
  }

  @Nested
  final class FormatSelection extends LogRecoveryTestBase {
    @Test
    void rejectsMismatchedLogFormat() throws IOException {
      writeGroupsAndCrash(3, 10);
      assertThatThrownBy(() -> DiskFixtures.open(path, LogStorageType.ROCKSDB))
          .isInstanceOf(StorageFault.class)
          .hasMessageContaining(
              "was created with 'disk.log = segments', but the configuration has 'disk.log ="
                  + " rocksdb'. Set 'disk.log = segments'");
      assertThat(reopen().entries()).isEqualTo(3);
      Path other = DiskFixtures.newDirectory();
      DiskFixtures.open(other, LogStorageType.ROCKSDB).close();
      assertThatThrownBy(() -> DiskFixtures.open(other, LogStorageType.SEGMENTS))
          .isInstanceOf(StorageFault.class)
          .hasMessageContaining("was created with 'disk.log = rocksdb'");
      DurableFiles.delete(other);
    }

    @Test
    void defaultsToExistingFormatOrSegments() throws IOException {
      for (LogStorageType kind : LogStorageType.values()) {
        Path existing = DiskFixtures.newDirectory();
        DiskFixtures.open(existing, kind).close();
        DiskStorage.open(existing, DiskFixtures.GROUP, DiskFixtures.NODE, null, DiskFixtures.SMALL)
            .close();
        assertThat(LogDirectory.detectFormat(existing.resolve("log"))).isEqualTo(kind);
        DurableFiles.delete(existing);
      }
      Path fresh = DiskFixtures.newDirectory();
      DiskStorage.open(fresh, DiskFixtures.GROUP, DiskFixtures.NODE, null, DiskFixtures.SMALL)
          .close();
      assertThat(LogDirectory.detectFormat(fresh.resolve("log")))
          .isEqualTo(LogStorageType.SEGMENTS);
      DurableFiles.delete(fresh);
    }
  }
}
