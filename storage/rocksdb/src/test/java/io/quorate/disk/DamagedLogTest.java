// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.disk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.quorate.core.log.DurableState;
import io.quorate.core.log.EntryHeader;
import io.quorate.core.log.FaultySlot;
import io.quorate.core.log.LogHead;
import io.quorate.core.port.LogStore.DamagedEntries;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.rocksdb.ColumnFamilyDescriptor;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.ColumnFamilyOptions;
import org.rocksdb.DBOptions;
import org.rocksdb.Options;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

/** Tests recovery of a RocksDB log from corrupt, truncated and missing files. */
final class DamagedLogTest extends LogRecoveryTestBase {

  @ParameterizedTest
  @ValueSource(ints = {8, 20})
  void markerDetectsBitFlip(int slot) throws IOException {
    writeGroupsAndCrash(20, 200);
    damage(slot);

    assertRecovers(slot - 1, false, hardState(20));
  }

  /**
   * A power loss may roll back the sync marker. Later records in the write-ahead log then reveal
   * the corruption.
   */
  @Test
  void detectsBitFlipDespiteStaleMarker() throws IOException {
    writeAndRollBackMarker();
    Path sound = save();
    assertThat(reopen()).isEqualTo(new RecoveredLog(301, true, null));
    for (long slot : new long[] {2, 60, 299, 300}) {
      restore(sound);
      // If the entry has already been flushed, this damages the first record of the current file.
      Path wal = writeAheadLog();
      DiskFixtures.flipBit(wal, DiskFixtures.find(wal, log.entry(slot).frame()) + 130);
      assertRecoveryFails(
          path.toString(), "is damaged after sequence number", "leave this replica stopped");
    }
  }

  @Test
  void detectsLostWriteAheadLog() throws IOException {
    writeGroupsAndCrash(20, 200);
    Files.delete(writeAheadLog());
    assertRecovers(0, false, hardState(20));
  }

  /** Writes 300 entries of 2 KB each and flushes them all to table files. */
  private void writeTableFiles() throws IOException {
    use(store -> appendMany(store, 300, 2000));
    // Open the log, so that RocksDB flushes the write-ahead log to table files.
    open().close();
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
    use(store -> {
      flipInTableFile(log.entry(150).frame(), 500);
      DamagedEntries damage =
          catchThrowableOfType(DamagedEntries.class, () -> store.read(100, 250, Integer.MAX_VALUE));
      assertThat(damage).hasMessageContaining(path.toString());
      // Corruption affects only the entries in the same block.
      assertThat(damage.slots()).contains(faulty(150)).hasSizeBetween(1, 40);
      assertThat(damage.before()).hasSize((int) (damage.slots().getFirst().slot() - 100));
      repair(store, damage.slots());
      assertThat(store.read(100, 250, Integer.MAX_VALUE)).hasSize(151);
    });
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
    try (DiskStorage storage = open()) {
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
    assertThat(recover().faulty()).isEqualTo(found);
    use(store -> {
      repair(store, found);
      // Trigger flushes and compactions, which must succeed despite the damaged files.
      appendMany(store, 200, 2000);
      assertThat(store.read(1, 600, Integer.MAX_VALUE)).hasSize(600);
    });
    assertThat(reopen()).isEqualTo(new RecoveredLog(600, true, null));
    use(store -> dropThrough(store, 310));
    assertThat(reopen().entries()).isEqualTo(290);
  }

  @Test
  void corruptHeaderCopiesAreRewritten() throws IOException {
    writeTableFiles();
    for (long slot : new long[] {1, 150, 300}) {
      flipCopyOfHeader(slot);
    }
    List<FaultySlot> found = recover().faulty();
    use(store -> {
      repair(store, found);
      appendMany(store, 200, 2000);
    });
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
    assertRecoveryFails(path.toString(), "leave this replica stopped");
  }

  /** Logs from earlier releases have no header copies, so recovery adds them. */
  @Test
  void addsHeaderCopiesToLegacyLog() throws Exception {
    writeTableFiles();
    removeFamilies();
    assertThat(inspect()).endsWith("sound: slots 1 to 300");
    assertThat(reopen().entries()).isEqualTo(300);
    open().close();
    flipInTableFile(Arrays.copyOfRange(log.entry(150).frame(), 200, 2000), 500);
    assertThat(recover().faulty()).contains(faulty(150));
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
        db.dropColumnFamilies(handles.subList(2, 4));
        handles.forEach(ColumnFamilyHandle::close);
      }
    }
  }

  /** Write-ahead log files are recycled, so stale records may follow the last write. */
  @Test
  void ignoresStaleRecordsInRecycledWal() throws IOException {
    byte[] old;
    Path sound;
    try (DiskStorage storage = open()) {
      storage.log().recover(null, 1 << 20);
      do {
        old = Files.readAllBytes(path.resolve("marker"));
        appendMany(storage.log(), 4, 500);
        sound = save();
      } while (!hasStaleRecordsAfterEnd(sound));
    }
    restore(sound);
    assertThat(reopen()).isEqualTo(new RecoveredLog((int) log.lastSlot(), true, null));

    restore(sound);
    damage(log.lastSlot() - 1);
    assertThat(reopen()).isEqualTo(new RecoveredLog((int) log.lastSlot() - 2, false, null));

    restore(sound);
    damage(log.lastSlot() - 1);
    Files.write(path.resolve("marker"), old);
    assertRecoveryFails("is damaged after sequence number");
  }

  private Path writeAheadLog() {
    return DiskFixtures.listFiles(path.resolve("log"), ".log").getLast();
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
