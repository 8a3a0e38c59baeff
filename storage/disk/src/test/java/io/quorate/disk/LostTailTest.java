// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.disk;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.core.log.DurableWrite;
import io.quorate.core.log.Memory;
import io.quorate.disk.files.DurableFiles;
import io.quorate.disk.segments.SegmentCorruptor;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests recovery from a torn or lost log tail or sync marker, for each log format. */
class LostTailTest extends LogRecoveryTestBase {

  /** Returns the file that the log currently appends to. */
  private Path newestFile() throws IOException {
    String ending = DiskFixtures.KIND == LogStorageType.SEGMENTS ? ".segment" : ".log";
    List<Path> logs = DiskFixtures.listFiles(path.resolve("log"), ending);
    return logs.get(logs.size() - 1);
  }

  /** Makes the last write group unreadable. */
  private void loseLastGroup() throws IOException {
    if (DiskFixtures.KIND == LogStorageType.SEGMENTS) {
      SegmentCorruptor.corruptLastBlocks(path.resolve("log"));
      return;
    }
    try (RandomAccessFile file = new RandomAccessFile(newestFile().toFile(), "rw")) {
      file.setLength(file.length() - 5);
    }
  }

  @Test
  void unsyncedTornWriteLeavesHeadCertain() throws IOException {
    writeGroupsAndCrash(20, 200);
    Path wal = newestFile();
    byte[] bytes = Files.readAllBytes(wal);
    int frame = DiskFixtures.find(wal, log.entry(20).frame());
    int next = DiskFixtures.find(wal, log.entry(19).frame());
    // Simulate a torn write of group 21: a partial record followed by zeros or garbage.
    int end =
        DiskFixtures.KIND == LogStorageType.SEGMENTS
            ? (int) SegmentCorruptor.endOf(path.resolve("log"), 20)
            : bytes.length;
    byte[] torn = Arrays.copyOf(bytes, Math.max(bytes.length, end + 150));
    System.arraycopy(bytes, next, torn, end, 90);
    Files.write(wal, torn);
    assertThat(frame).isGreaterThan(next);

    RecoveredLog found = reopen();
    assertThat(found.entries()).isEqualTo(20);
    assertThat(found.certain()).isTrue();
  }

  @Test
  void lostTailIsUncertainUntilHardStateIsWritten() throws IOException {
    writeGroupsAndCrash(20, 200);
    cutBefore(16);

    // The vote is not lost, because the sync marker has a copy of the hard state.
    assertRecovers(15, false, hardState(20));

    // The possible loss of the log tail is still reported after a restart.
    assertThat(reopen().certain()).isFalse();
    // The possible data loss is still reported after the log grows back to its old length, because
    // the sync marker may predate the lost writes.
    append(16, 20);
    RecoveredLog found = reopen();
    assertThat(found.entries()).isEqualTo(20);
    assertThat(found.certain()).isFalse();
    writeHardState(21);
    assertRecovers(20, true, hardState(21));
  }

  /** Truncates the newest file in the middle of the given slot. */
  private void cutBefore(long slot) throws IOException {
    Path wal = newestFile();
    int at = DiskFixtures.find(wal, log.entry(slot).frame());
    assertThat(at).isPositive();
    try (RandomAccessFile file = new RandomAccessFile(wal.toFile(), "rw")) {
      file.setLength(at + 10);
    }
  }

  @Test
  void lostMarkerMakesHeadUncertain() throws IOException {
    writeGroupsAndCrash(20, 200);
    Files.delete(path.resolve("marker"));
    assertRecovers(20, false, hardState(20));
    assertThat(reopen().certain()).isFalse();
    log.random(2, 10);
    append(21, 21);
    assertThat(reopen().certain()).isFalse();
    writeHardState(21);
    assertThat(reopen().certain()).isTrue();
  }

  @Test
  void lostMarkerMakesHardStateUncertain() throws IOException {
    writeGroupsAndCrash(20, 200);
    Path whole = save();
    loseLastGroup();
    assertThat(recover().memory()).isEqualTo(Memory.END_LOST);
    restore(whole);
    loseLastGroup();
    Files.delete(path.resolve("marker"));
    assertThat(recover().memory()).isEqualTo(Memory.PROMISES_LOST);
    assertThat(recover().memory()).as("after another restart").isEqualTo(Memory.PROMISES_LOST);
  }

  @Test
  void commitSlotSurvivesKill() throws IOException {
    crashAfter(store -> {
      store.write(List.of(log.append(log.random(1, 5, 100))));
      log.random(1, 100);
      long syncs = store.metrics().syncs();
      store.write(List.of(commitMarkerWrite(3)));
      store.write(List.of(commitMarkerWrite(4), commitMarkerWrite(2)));
      assertThat(store.metrics().syncs())
          .as("recording the commit slot needs no sync")
          .isEqualTo(syncs);
    });
    assertThat(recover().committed()).isEqualTo(4);
    append(6, 6);
    assertThat(recover().committed()).as("commit slot after a later write").isEqualTo(4);
  }

  private static DurableWrite commitMarkerWrite(long committed) {
    return new DurableWrite(9, null, List.of(), 0, null, List.of(), committed);
  }

  @ParameterizedTest
  @CsvSource({"0, 0", "1, 1", "0, 1"})
  void toleratesOneCorruptMarkerRecord(int firstDamaged, int lastDamaged) throws IOException {
    writeGroupsAndCrash(20, 200);
    Path marker = path.resolve("marker");
    for (int record = firstDamaged; record <= lastDamaged; record++) {
      DiskFixtures.flipBit(marker, record * Files.size(marker) / 2 + 40);
    }

    assertThat(reopen().certain()).isEqualTo(firstDamaged == lastDamaged);
  }

  @Test
  void missingLogIsNotRecreated() throws IOException {
    writeGroupsAndCrash(5, 200);
    DurableFiles.delete(path.resolve("log"));
    assertRecoveryFails("is missing", "keep the data directory and leave this replica stopped");
  }

  @Test
  void rejectsLogFromDifferentDirectory(@TempDir Path other) throws IOException {
    writeGroupsAndCrash(5, 200);
    DiskFixtures.open(other).close();
    Files.write(path.resolve("identity"), Files.readAllBytes(other.resolve("identity")));

    assertRecoveryFails("belongs to another data directory");
  }

  /**
   * If a synced truncation is lost, the truncated entries must not reappear. If the lost write also
   * replaced them, recovery must report possible data loss instead of trusting the old tail.
   */
  @ParameterizedTest
  @CsvSource({"0, 7, true", "2, 10, false"})
  void lostTruncationIsReappliedOrReported(int replacements, int entries, boolean certain)
      throws IOException {
    crashAfter(store -> {
      store.write(List.of(log.append(log.random(1, 10, 200))));
      log.truncateFrom(8);
      store.write(List.of(log.write(hardState(2), 8, null, log.random(2, replacements, 200))));
    });
    loseLastGroup();

    assertRecovers(entries, certain, hardState(2));
    assertRecovers(entries, certain, hardState(2));
  }

  /**
   * After a failed fsync, the sync marker may exist only in the page cache. Opening the log
   * therefore writes it again.
   */
  @Test
  void openRewritesMarker() throws IOException {
    writeGroupsAndCrash(20, 200);
    byte[] found = Files.readAllBytes(path.resolve("marker"));
    assertThat(reopen().certain()).isTrue();
    byte[] now = Files.readAllBytes(path.resolve("marker"));
    int half = found.length / 2;
    int unchanged = Arrays.equals(found, 0, half, now, 0, half) ? 0 : half;
    Arrays.fill(now, unchanged, unchanged + half, (byte) 0);
    Files.write(path.resolve("marker"), now);
    SyncMarker.SyncedState claim = SyncMarker.read(path.resolve("marker"));
    assertThat(claim).isNotNull();
    assertThat(claim.group()).isEqualTo(20);
    assertThat(claim.slot()).isEqualTo(20);
    assertThat(claim.hardState()).isEqualTo(hardState(20));
  }
}
