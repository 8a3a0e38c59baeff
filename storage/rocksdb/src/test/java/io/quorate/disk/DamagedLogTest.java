// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.disk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.quorate.core.log.DurableState;
import io.quorate.core.log.DurableWrite;
import io.quorate.core.log.EntryHeader;
import io.quorate.core.log.FaultySlot;
import io.quorate.core.log.LogHead;
import io.quorate.core.port.LogStore.DamagedEntries;
import io.quorate.core.port.LogStore.StorageFault;
import io.quorate.disk.files.DurableFiles;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.rocksdb.ColumnFamilyDescriptor;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.ColumnFamilyOptions;
import org.rocksdb.DBOptions;
import org.rocksdb.Options;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

/** Tests recovery of a RocksDB log from corrupt, truncated and missing files. */
final class DamagedLogTest extends LogRecoveryTestBase {
  @Override
  LogStorageType kind() {
    return LogStorageType.ROCKSDB;
  }

  private Path writeAheadLog() throws IOException {
    List<Path> logs = DiskFixtures.listFiles(path.resolve("log"), ".log");
    return logs.get(logs.size() - 1);
  }

  @Test
  void detectsBitFlipInLastWriteGroup() throws IOException {
    writeGroupsAndCrash(20, 200);
    Path wal = writeAheadLog();
    DiskFixtures.flipBit(wal, DiskFixtures.find(wal, log.entry(20).frame()) + 130);

    assertRecovers(19, false, hardState(20));
  }

  @Test
  void markerDetectsBitFlipInMiddleOfLog() throws IOException {
    writeGroupsAndCrash(20, 200);
    Path wal = writeAheadLog();
    DiskFixtures.flipBit(wal, DiskFixtures.find(wal, log.entry(8).frame()) + 130);

    assertRecovers(7, false, hardState(20));
  }

  /**
   * A power loss may roll back the sync marker. Later records in the write-ahead log then reveal
   * the corruption.
   */
  @Test
  void detectsBitFlipDespiteStaleMarker() throws IOException {
    Path left;
    try (DiskStorage storage = DiskFixtures.open(path, LogStorageType.ROCKSDB)) {
      storage.log().recover(null, 1 << 20);
      storage.log().write(List.of(log.append(List.of(log.random(1, 100)))));
      byte[] old = Files.readAllBytes(path.resolve("marker"));
      for (int i = 0; i < 300; i++) {
        storage.log().write(List.of(log.append(List.of(log.random(1, 100)))));
      }
      left = DiskFixtures.copy(path);
      Files.write(left.resolve("marker"), old);
    }
    DurableFiles.delete(path);
    path = left;
    Path sound = DiskFixtures.copy(path);
    assertThat(reopen()).isEqualTo(new RecoveredLog(301, true, null));
    for (long slot : new long[] {2, 60, 299, 300}) {
      path = DiskFixtures.copy(sound);
      Path wal = writeAheadLog();
      DiskFixtures.flipBit(wal, DiskFixtures.find(wal, log.entry(slot).frame()) + 130);
      assertThatThrownBy(this::reopen)
          .isInstanceOf(StorageFault.class)
          .hasMessageContaining(path.toString())
          .hasMessageContaining("is damaged after sequence number")
          .hasMessageContaining("leave this replica stopped");
      DurableFiles.delete(path);
    }
    path = sound;
  }

  @Test
  void detectsLostWriteAheadLog() throws IOException {
    writeGroupsAndCrash(20, 200);
    Files.delete(writeAheadLog());
    RecoveredLog found = reopen();
    assertThat(found.entries()).isZero();
    assertThat(found.certain()).isFalse();
    assertThat(found.hardState()).isEqualTo(hardState(20));
  }

  /** Writes 300 entries of 2 KB each and flushes them all to table files. */
  private void writeTableFiles() throws IOException {
    try (DiskStorage storage = DiskFixtures.open(path, LogStorageType.ROCKSDB)) {
      storage.log().recover(null, 1 << 20);
      for (int i = 0; i < 300; i++) {
        storage.log().write(List.of(log.append(List.of(log.random(1, 2000)))));
      }
    }
    // Open the log, so that RocksDB flushes the write-ahead log to table files.
    DiskFixtures.open(path, LogStorageType.ROCKSDB).close();
  }

  private void flipInTableFile(byte[] bytes, int offset) throws IOException {
    Path table = null;
    for (Path file : DiskFixtures.listFiles(path, ".sst")) {
      try {
        table = DiskFixtures.find(file, bytes) >= 0 ? file : table;
      } catch (NoSuchFileException gone) {
        // Skip a file that was deleted by a concurrent compaction.
      }
    }
    DiskFixtures.flipBit(table, DiskFixtures.find(table, bytes) + offset);
  }

  /**
   * Corrupts the redundant copy of an entry's header. The file that contains the entry itself is
   * skipped, because the original header has the same bytes.
   */
  private void flipCopyOfHeader(long slot) throws IOException {
    byte[] copy = EntryHeader.copyOf(log.entry(slot));
    for (Path file : DiskFixtures.listFiles(path, ".sst")) {
      int at = DiskFixtures.find(file, copy);
      if (at >= 0 && DiskFixtures.find(file, log.entry(slot).frame()) < 0) {
        DiskFixtures.flipBit(file, at + 30);
        return;
      }
    }
    throw new AssertionError("no table file has the copy of the header of slot " + slot);
  }

  @Test
  void readDetectsCorruptTableFile() throws IOException {
    writeTableFiles();
    try (DiskStorage storage = DiskFixtures.open(path, LogStorageType.ROCKSDB)) {
      storage.log().recover(null, 1);
      flipInTableFile(log.entry(150).frame(), 500);
      DamagedEntries damage =
          catchThrowableOfType(
              DamagedEntries.class, () -> storage.log().read(100, 250, Integer.MAX_VALUE));
      assertThat(damage).hasMessageContaining(path.toString());
      // Corruption affects only the entries in the same block.
      assertThat(damage.slots()).contains(faulty(150)).hasSizeBetween(1, 40);
      assertThat(damage.before()).hasSize((int) (damage.slots().getFirst().slot() - 100));
      storage.log().write(List.of(DurableWrite.repairing(1, entriesOf(damage.slots()))));
      assertThat(storage.log().read(100, 250, Integer.MAX_VALUE)).hasSize(151);
    }
    assertThat(reopen().entries()).isEqualTo(300);
  }

  /** Corrupts blocks at both ends and in the middle. The rest of the log must stay usable. */
  @Test
  void corruptBlocksAreReportedAndRepaired() throws IOException {
    writeTableFiles();
    for (long slot : new long[] {1, 150, 151, 300}) {
      flipInTableFile(log.entry(slot).frame(), 500);
    }
    List<FaultySlot> found;
    try (DiskStorage storage = DiskFixtures.open(path, LogStorageType.ROCKSDB)) {
      DurableState state = storage.log().recover(null, 1 << 20);
      found = state.faulty();
      assertThat(found).contains(faulty(1), faulty(150), faulty(151), faulty(300));
      assertThat(found).hasSizeBetween(4, 120);
      assertThat(state.head()).isEqualTo(LogHead.of(log.entry(300)));
      assertThat(state.headCertain()).isTrue();
      for (FaultySlot faulty : found) {
        assertThat(faulty).isEqualTo(faulty(faulty.slot()));
      }
      // Appends succeed even before the repair.
      storage.log().write(List.of(log.append(log.random(1, 100, 2000))));
    }
    assertThat(recoveredFaulty()).isEqualTo(found);
    try (DiskStorage storage = DiskFixtures.open(path, LogStorageType.ROCKSDB)) {
      storage.log().recover(null, 1);
      storage.log().write(List.of(DurableWrite.repairing(1, entriesOf(found))));
      // Trigger flushes and compactions, which must succeed despite the damaged files.
      for (int i = 0; i < 200; i++) {
        storage.log().write(List.of(log.append(log.random(1, 1, 2000))));
      }
      assertThat(storage.log().read(1, 600, Integer.MAX_VALUE)).hasSize(600);
    }
    assertThat(reopen()).isEqualTo(new RecoveredLog(600, true, null));
    try (DiskStorage storage = DiskFixtures.open(path, LogStorageType.ROCKSDB)) {
      storage.log().recover(null, 1);
      storage.log().write(List.of(log.write(null, 0, log.baseAt(310), List.of())));
    }
    assertThat(reopen().entries()).isEqualTo(290);
  }

  @Test
  void corruptHeaderCopiesAreRewritten() throws IOException {
    writeTableFiles();
    for (long slot : new long[] {1, 150, 300}) {
      flipCopyOfHeader(slot);
    }
    List<FaultySlot> found = recoveredFaulty();
    try (DiskStorage storage = DiskFixtures.open(path, LogStorageType.ROCKSDB)) {
      storage.log().recover(null, 1);
      storage.log().write(List.of(DurableWrite.repairing(1, entriesOf(found))));
      for (int i = 0; i < 200; i++) {
        storage.log().write(List.of(log.append(log.random(1, 1, 2000))));
      }
    }
    assertThat(reopen().entries()).isEqualTo(500);
  }

  @Test
  void failsIfEntryAndHeaderCopyAreBothCorrupt() throws IOException {
    writeTableFiles();
    byte[] frame = log.entry(150).frame();
    byte[] header = EntryHeader.copyOf(log.entry(150));
    for (Path table : DiskFixtures.listFiles(path, ".sst")) {
      int at = DiskFixtures.find(table, header);
      if (at >= 0) {
        DiskFixtures.flipBit(table, at + 30);
      }
    }
    assertThat(frame).startsWith(header);
    assertThatThrownBy(this::reopen)
        .isInstanceOf(StorageFault.class)
        .hasMessageContaining(path.toString())
        .hasMessageContaining("leave this replica stopped");
  }

  /** Logs from earlier releases have no header copies, so recovery adds them. */
  @Test
  void addsHeaderCopiesToLegacyLog() throws Exception {
    writeTableFiles();
    removeFamilies();
    assertThat(
            LogInspector.inspect(path, new InspectionPrinter(new PrintWriter(new StringWriter()))))
        .isEqualTo(new LogInspector.InspectionResult(true, "sound: slots 1 to 300"));
    assertThat(reopen().entries()).isEqualTo(300);
    DiskFixtures.open(path, LogStorageType.ROCKSDB).close();
    flipInTableFile(Arrays.copyOfRange(log.entry(150).frame(), 200, 2000), 500);
    assertThat(recoveredFaulty()).contains(faulty(150));
  }

  private void removeFamilies() throws RocksDBException {
    String log = path.resolve("log").toString();
    try (Options options = new Options();
        DBOptions dbOptions = new DBOptions();
        ColumnFamilyOptions familyOptions = new ColumnFamilyOptions()) {
      List<ColumnFamilyDescriptor> families = new ArrayList<>();
      for (byte[] name : RocksDB.listColumnFamilies(options, log)) {
        families.add(new ColumnFamilyDescriptor(name, familyOptions));
      }
      assertThat(families).hasSize(4);
      List<ColumnFamilyHandle> handles = new ArrayList<>();
      try (RocksDB db = RocksDB.open(dbOptions, log, families, handles)) {
        for (int i = 0; i < handles.size(); i++) {
          if (i >= 2) {
            db.dropColumnFamily(handles.get(i));
          }
        }
        handles.forEach(ColumnFamilyHandle::close);
      }
    }
  }

  /** Write-ahead log files are recycled, so stale records may follow the last write. */
  @Test
  void ignoresStaleRecordsInRecycledWal() throws IOException {
    byte[] old;
    Path left;
    try (DiskStorage storage = DiskFixtures.open(path, LogStorageType.ROCKSDB)) {
      storage.log().recover(null, 1 << 20);
      do {
        old = Files.readAllBytes(path.resolve("marker"));
        for (int i = 0; i < 4; i++) {
          storage.log().write(List.of(log.append(List.of(log.random(1, 500)))));
        }
        left = DiskFixtures.copy(path);
      } while (!hasStaleRecordsAfterEnd(left) && discard(left));
    }
    DurableFiles.delete(path);
    path = left;
    Path sound = DiskFixtures.copy(path);
    assertThat(reopen()).isEqualTo(new RecoveredLog((int) log.lastSlot(), true, null));

    DurableFiles.delete(path);
    path = DiskFixtures.copy(sound);
    damage(log.lastSlot() - 1);
    assertThat(reopen()).isEqualTo(new RecoveredLog((int) log.lastSlot() - 2, false, null));

    DurableFiles.delete(path);
    path = DiskFixtures.copy(sound);
    damage(log.lastSlot() - 1);
    Files.write(path.resolve("marker"), old);
    assertThatThrownBy(this::reopen)
        .isInstanceOf(StorageFault.class)
        .hasMessageContaining("is damaged after sequence number");
    DurableFiles.delete(sound);
  }

  private void damage(long slot) throws IOException {
    Path wal = walWith(path, slot);
    DiskFixtures.flipBit(wal, DiskFixtures.find(wal, log.entry(slot).frame()) + 130);
  }

  private boolean hasStaleRecordsAfterEnd(Path copy) throws IOException {
    Path wal = walWith(copy, log.lastSlot());
    return wal != null
        && wal.equals(walWith(copy, log.lastSlot() - 3))
        && Files.size(wal) - DiskFixtures.find(wal, log.entry(log.lastSlot()).frame()) > 20_000;
  }

  private static boolean discard(Path copy) throws IOException {
    DurableFiles.delete(copy);
    return true;
  }

  /** Returns the write-ahead log that contains the unfragmented entry, or null if there is none. */
  private Path walWith(Path copy, long slot) throws IOException {
    for (Path wal : DiskFixtures.listFiles(copy, ".log")) {
      if (DiskFixtures.find(wal, log.entry(slot).frame()) >= 0) {
        return wal;
      }
    }
    return null;
  }
}
