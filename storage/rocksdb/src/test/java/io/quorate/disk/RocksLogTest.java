// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.disk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.core.port.LogStore.StorageFault;
import io.quorate.disk.files.DurableFiles;
import io.quorate.sim.contract.LogDisk;
import io.quorate.sim.contract.LogStoreContract;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;

/** Runs the log tests of {@code storage/disk} on a log in RocksDB. */
final class RocksLogTest {
  @Nested
  final class Contract extends LogStoreContract {
    @Override
    public LogDisk disk() throws IOException {
      return new Disks.Log(Disks.fresh(), LogKind.ROCKSDB);
    }
  }

  @Nested
  final class Durability extends DurableLogTest {
    @Override
    LogKind kind() {
      return LogKind.ROCKSDB;
    }
  }

  @Nested
  final class LostEnd extends LostEndTest {
    @Override
    LogKind kind() {
      return LogKind.ROCKSDB;
    }
  }

  @Nested
  final class KilledProcess extends KilledProcessTest {
    @Override
    LogKind kind() {
      return LogKind.ROCKSDB;
    }

    @Test
    void neitherRocksNorTheJvmWritesToTheTerminal() throws IOException {
      Path path = temporary.resolve("n1");
      try (Child child =
          Child.start(
              Child.WriteUntilKilled.class, path.toString(), "20", "100", "65536", kind().name())) {
        assertThat(child.line()).isEqualTo("certain true");
        for (int i = 1; i <= 20; i++) {
          assertThat(child.line()).startsWith(i + " ");
        }
        assertThat(child.line()).isEqualTo("closed");
        assertThat(child.line()).isNull();
        assertThat(child.errors()).isEmpty();
      }
    }
  }

  @Nested
  final class Inspection extends LogInspectorTest {
    @Override
    LogKind kind() {
      return LogKind.ROCKSDB;
    }

    @Test
    void aDamagedTableFileIsReadBeyondTheDamage() throws IOException {
      // Opening moves everything into table files.
      Disks.open(path, kind()).close();
      byte[] frame = log.entry(30).frame();
      for (Path table : Disks.files(path, ".sst")) {
        int at = Disks.find(table, frame);
        if (at >= 0) {
          Disks.flip(table, at + 200);
        }
      }
      Inspected found = inspect();
      assertThat(found.verdict().sound()).isFalse();
      assertThat(found.text()).contains("DAMAGED").containsPattern("slot 45 .* ok");
    }
  }

  @Nested
  final class BothKinds extends LogScene {
    @Test
    void theOtherKindOfLogIsRefused() throws IOException {
      writeGroupsAndDie(3, 10);
      assertThatThrownBy(() -> Disks.open(path, LogKind.ROCKSDB))
          .isInstanceOf(StorageFault.class)
          .hasMessageContaining(
              "was created with disk.log = segments, but the configuration has disk.log "
                  + "= rocksdb; set disk.log = segments");
      assertThat(reopen().entries()).isEqualTo(3);
      Path other = Disks.fresh();
      Disks.open(other, LogKind.ROCKSDB).close();
      assertThatThrownBy(() -> Disks.open(other, LogKind.SEGMENTS))
          .isInstanceOf(StorageFault.class)
          .hasMessageContaining("was created with disk.log = rocksdb");
      DurableFiles.delete(other);
    }

    @Test
    void unlessItIsSaidALogStaysWhatItIsAndANewOneIsOfSegments() throws IOException {
      for (LogKind kind : LogKind.values()) {
        Path there = Disks.fresh();
        Disks.open(there, kind).close();
        DiskStorage.open(there, Disks.GROUP, Disks.NODE, Disks.SMALL).close();
        assertThat(LogFolder.kindOf(there.resolve("log"))).isEqualTo(kind);
        DurableFiles.delete(there);
      }
      Path fresh = Disks.fresh();
      DiskStorage.open(fresh, Disks.GROUP, Disks.NODE, Disks.SMALL).close();
      assertThat(LogFolder.kindOf(fresh.resolve("log"))).isEqualTo(LogKind.SEGMENTS);
      DurableFiles.delete(fresh);
    }
  }
}
