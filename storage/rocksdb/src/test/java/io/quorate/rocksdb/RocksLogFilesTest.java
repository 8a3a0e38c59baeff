// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.rocksdb;

import static io.quorate.sim.mutant.SourceMutant.named;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.disk.files.DurableFiles;
import io.quorate.sim.mutant.MutantCase;
import io.quorate.sim.mutant.MutantSuite;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.rocksdb.ColumnFamilyDescriptor;
import org.rocksdb.FlushOptions;
import org.rocksdb.LiveFileMetaData;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

/** Tests reads of damaged table files that RocksDB has not moved out of level 0 yet. */
final class RocksLogFilesTest implements MutantSuite {
  @Override
  public List<MutantCase> mutants() {
    return List.of(
        named("load blocks that a read does not need")
            .replace(RocksLogFiles.class, "kBinarySearchWithFirstKey", "kBinarySearch")
            .failsTest(
                RocksLogFilesTest.class, "onlyTheDamagedSlotIsUnreadable", "unreadable slots"));
  }

  @Test
  void onlyTheDamagedSlotIsUnreadable() throws IOException, RocksDBException {
    // RocksDB searches up to three files without comparing their key ranges.
    damageEachOf(2);
    damageEachOf(4);
  }

  private static void damageEachOf(int slots) throws IOException, RocksDBException {
    for (long damaged = 1; damaged <= slots; damaged++) {
      Path path = Files.createTempDirectory("log");
      try {
        writeOneFilePerSlot(path, slots, damaged);
        try (RocksLogFiles log = RocksLogFiles.openReadOnly(path)) {
          for (long from = 1; from <= slots; from++) {
            for (long through = from; through <= slots; through++) {
              checkRead(log, from, through, damaged);
            }
          }
        }
      } finally {
        DurableFiles.delete(path);
      }
    }
  }

  private static void checkRead(RocksLogFiles log, long from, long through, long damaged) {
    List<Long> visited = new ArrayList<>();
    List<Long> unreadable = new ArrayList<>();
    log.visitSlots(
        from,
        through,
        /* readAhead= */ false,
        (slot, frame, damage) -> {
          if (!Arrays.equals(frame, RocksKeys.key(slot))) {
            unreadable.add(slot);
          }
          return visited.add(slot);
        });
    assertThat(unreadable)
        .as("unreadable slots from %d to %d", from, through)
        .isEqualTo(from <= damaged && damaged <= through ? List.of(damaged) : List.of());
    assertThat(visited).isEqualTo(LongStream.rangeClosed(from, through).boxed().toList());
  }

  private static void writeOneFilePerSlot(Path path, int slots, long damaged)
      throws IOException, RocksDBException {
    NativeLibraryLoader.load(path);
    try (var options = RocksLogFiles.tableOptions(1 << 20).setDisableAutoCompactions(true);
        var flush = new FlushOptions();
        var db = RocksDB.open(path.toString());
        var entries =
            db.createColumnFamily(new ColumnFamilyDescriptor(RocksKeys.ENTRIES, options))) {
      for (long slot = 1; slot <= slots; slot++) {
        db.put(entries, RocksKeys.key(slot), RocksKeys.key(slot));
        db.flush(flush, entries);
      }
      for (LiveFileMetaData table : db.getLiveFilesMetaData()) {
        if (RocksKeys.slotOf(table.smallestKey()) == damaged) {
          Path file = Path.of(table.path(), table.fileName());
          byte[] bytes = Files.readAllBytes(file);
          bytes[0] ^= 1;
          Files.write(file, bytes);
        }
      }
    }
  }
}
