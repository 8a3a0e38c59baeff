// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.disk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.core.log.DurableState;
import io.quorate.core.log.DurableWrite;
import io.quorate.core.log.LogBase;
import io.quorate.core.port.LogStore.NoSpace;
import io.quorate.sim.contract.LogFixture;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests log behavior that is specific to RocksDB. */
final class RocksFilesTest extends LogRecoveryTestBase {

  @Test
  void prefixTruncationDropsFilesWithoutRewriting() {
    use(store -> {
      appendMany(store, 500, 20_000);
      long grown = DiskFixtures.size(path.resolve("log"));
      assertThat(grown).isGreaterThan(9L << 20);
      // Files that are still in level 0 are dropped only by a later truncation.
      long base = 480;
      do {
        LogBase next = log.baseAt(base);
        log.dropThrough(base);
        store.write(List.of(log.write(null, 0, next, log.random(1, 1, 20_000))));
        base++;
      } while (DiskFixtures.size(path.resolve("log")) > grown / 4 && base < 2000);
      base--;

      assertThat(DiskFixtures.size(path.resolve("log"))).isLessThan(grown / 3);
      assertThat(store.sizeBytes()).isBetween(21L * 20_000, 21L * 20_300);
      assertThat(store.read(base, base, 1 << 20)).isEmpty();
      assertThat(store.read(base + 1, base + 1, 1 << 20)).hasSize(1);
      // RocksDB omits a level that has no files at the moment, unless a compaction wrote to it.
      assertThat(store.statistics()).containsEntry("compaction.Sum.ReadGB", "0.000000");
    });
    DurableState state = recover();
    assertThat(state.tail()).hasSize(21);
    assertThat(state.base()).isEqualTo(log.base());
  }

  /**
   * After a failed fsync, the tail of the write-ahead log or manifest may exist only in the page
   * cache, where no later sync flushes it. The reopened log must not depend on either file.
   */
  @Test
  void recoveryWritesDataToNewFiles() throws IOException {
    crashAfter(store -> appendMany(store, 10, 900));
    List<Path> found =
        DiskFixtures.listFiles(path.resolve("log"), "").stream()
            .filter(file -> file.getFileName().toString().matches("MANIFEST.*|.*\\.log"))
            .toList();
    assertThat(found).hasSizeGreaterThan(1);

    crashAfter(store -> {});
    for (Path file : found) {
      Files.deleteIfExists(file);
    }

    assertRecovers(10, true, null);
  }

  @Test
  void reportsFullDiskEarlyAndReopens() throws IOException {
    FullDiskTest.run(path, FillDisk.class);
  }

  /** Runs in a child process on a small disk. */
  static final class FillDisk {
    public static void main(String[] arguments) throws IOException {
      Path disk = Path.of(arguments[0]);
      LogFixture log = LogFixture.empty();
      try (DiskStorage storage = FullDiskTest.open(disk)) {
        storage.log().recover(null, 1);
        assertThat(FullDiskTest.writeUntilLowOnSpace(storage.log(), log)).isGreaterThan(30);
        for (int term = 1; term <= 100; term++) {
          FullDiskTest.vote(storage.log(), log, term);
        }
      }
      try (DiskStorage storage = FullDiskTest.open(disk)) {
        DurableState found = storage.log().recover(null, 1);
        assertThat(found.hardState()).containsExactly(100);
        assertThat(found.head().slot()).isEqualTo(log.lastSlot());
        FullDiskTest.vote(storage.log(), log, 101);

        FullDiskTest.fill(disk);
        DurableWrite large = log.append(List.of(log.random(1, 2 << 20)));
        for (int i = 0; i < 2; i++) {
          assertThatThrownBy(() -> storage.log().write(List.of(large)))
              .isInstanceOf(NoSpace.class)
              .hasMessageContaining("free some space on the disk and restart");
        }
        assertThat(storage.log().read(1, 1, 1)).hasSize(1);
      }
      System.out.println("done");
    }
  }
}
