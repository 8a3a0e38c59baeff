// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.disk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.core.log.DurableWrite;
import io.quorate.core.log.Memory;
import io.quorate.core.port.LogStore.StorageFault;
import io.quorate.disk.files.DurableFiles;
import io.quorate.disk.segments.SegmentCorruptor;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests recovery from a torn or lost log tail or sync marker, for each log format. */
class LostTailTest extends LogRecoveryTestBase {

  /** Returns the file that the log currently appends to. */
  private Path newestFile() throws IOException {
    String ending = kind() == LogStorageType.SEGMENTS ? ".segment" : ".log";
    List<Path> logs = DiskFixtures.listFiles(path.resolve("log"), ending);
    return logs.get(logs.size() - 1);
  }

  /** Makes the last write group unreadable. */
  private void loseLastGroup() throws IOException {
    if (kind() == LogStorageType.SEGMENTS) {
      SegmentCorruptor.corruptLastBlocks(path.resolve("log"), true, true);
      return;
    }
    try (RandomAccessFile file = new RandomAccessFile(newestFile().toFile(), "rw")) {
      file.setLength(file.length() - 5);
    }
  }

  @Test
  void processKillLosesNoData() throws IOException {
    writeGroupsAndCrash(20, 200);
    assertRecovers(20, true, hardState(20));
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
        kind() == LogStorageType.SEGMENTS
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
    Path whole = DiskFixtures.copy(path);
    loseLastGroup();
    assertThat(memory()).isEqualTo(Memory.END_LOST);
    DurableFiles.delete(path);
    path = whole;
    loseLastGroup();
    Files.delete(path.resolve("marker"));
    assertThat(memory()).isEqualTo(Memory.PROMISES_LOST);
    assertThat(memory()).as("after another restart").isEqualTo(Memory.PROMISES_LOST);
  }

  private Memory memory() {
    try (DiskStorage storage = open()) {
      return storage.log().recover(null, 1).memory();
    }
  }

  @Test
  void commitSlotSurvivesKill() throws IOException {
    Path left;
    try (DiskStorage storage = open()) {
      storage.log().recover(null, 1);
      storage.log().write(List.of(log.append(log.random(1, 5, 100))));
      log.random(1, 100);
      long syncs = storage.log().metrics().syncs();
      storage.log().write(List.of(commitMarkerWrite(3)));
      storage.log().write(List.of(commitMarkerWrite(4), commitMarkerWrite(2)));
      assertThat(storage.log().metrics().syncs())
          .as("recording the commit slot needs no sync")
          .isEqualTo(syncs);
      left = DiskFixtures.copy(path);
    }
    DurableFiles.delete(path);
    path = left;
    assertThat(committed()).isEqualTo(4);
    append(6, 6);
    assertThat(committed()).as("commit slot after a later write").isEqualTo(4);
  }

  private static DurableWrite commitMarkerWrite(long committed) {
    return new DurableWrite(9, null, List.of(), 0, null, List.of(), committed);
  }

  private long committed() {
    try (DiskStorage storage = open()) {
      return storage.log().recover(null, 1).committed();
    }
  }

  @Test
  void toleratesOneCorruptMarkerRecord() throws IOException {
    writeGroupsAndCrash(20, 200);
    byte[] marker = Files.readAllBytes(path.resolve("marker"));
    for (int record = 0; record < 2; record++) {
      DiskFixtures.flipBit(path.resolve("marker"), record * marker.length / 2 + 40);
      Path copy = DiskFixtures.copy(path);
      Path original = path;
      path = copy;
      assertThat(reopen().certain()).isTrue();
      DurableFiles.delete(copy);
      path = original;
      Files.write(path.resolve("marker"), marker);
    }
    DiskFixtures.flipBit(path.resolve("marker"), 40);
    DiskFixtures.flipBit(path.resolve("marker"), marker.length / 2 + 40);
    assertThat(reopen().certain()).isFalse();
  }

  @Test
  void missingLogIsNotRecreated() throws IOException {
    writeGroupsAndCrash(5, 200);
    DurableFiles.delete(path.resolve("log"));
    assertThatThrownBy(this::reopen)
        .isInstanceOf(StorageFault.class)
        .hasMessageContaining("is missing")
        .hasMessageContaining("keep the data directory and leave this replica stopped");
  }

  @Test
  void rejectsLogFromDifferentDirectory() throws IOException {
    writeGroupsAndCrash(5, 200);
    Path other = DiskFixtures.newDirectory();
    DiskFixtures.open(other, kind()).close();
    DurableFiles.delete(other.resolve("log"));
    Files.move(path.resolve("log"), other.resolve("log"));
    Files.move(
        path.resolve("marker"), other.resolve("marker"), StandardCopyOption.REPLACE_EXISTING);
    DurableFiles.delete(path);
    path = other;
    assertThatThrownBy(this::reopen)
        .isInstanceOf(StorageFault.class)
        .hasMessageContaining("belongs to another data directory");
  }

  /** If a synced truncation is lost, the truncated entries must not reappear. */
  @Test
  void lostTruncationIsReapplied() throws IOException {
    crashAfter(storage -> {
      storage.log().write(List.of(log.append(log.random(1, 10, 200))));
      log.truncateFrom(8);
      storage.log().write(List.of(log.write(hardState(2), 8, null, List.of())));
    });
    loseLastGroup();
    assertRecovers(7, true, hardState(2));
    assertRecovers(7, true, hardState(2));
  }

  /**
   * If a write that replaced the log tail is lost, recovery must report possible data loss instead
   * of trusting the old tail.
   */
  @Test
  void lostTailOverwriteMakesHeadUncertain() throws IOException {
    crashAfter(storage -> {
      storage.log().write(List.of(log.append(log.random(1, 10, 200))));
      log.truncateFrom(8);
      storage.log().write(List.of(log.write(hardState(2), 8, null, log.random(2, 2, 200))));
    });
    loseLastGroup();
    assertRecovers(10, false, hardState(2));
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
