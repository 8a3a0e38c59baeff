// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.disk;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.core.log.DurableState;
import io.quorate.core.log.Entry;
import io.quorate.core.log.FaultySlot;
import io.quorate.core.log.LogBase;
import io.quorate.core.log.LogHead;
import io.quorate.core.port.LogStore.StorageFault;
import io.quorate.disk.segments.SegmentCorruptor;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.SortedMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests corruption, loss and recycling of segment files. */
@Tag("full")
final class DamagedSegmentsTest extends LogRecoveryTestBase {

  private Path logDirectory() {
    return path.resolve("log");
  }

  private List<Path> segments() {
    return DiskFixtures.listFiles(logDirectory(), ".segment");
  }

  /**
   * An invalid entry must be treated as corrupt rather than torn if a later write group or the sync
   * marker shows that it was synced.
   */
  @ParameterizedTest
  @ValueSource(longs = {1, 8, 20})
  void bitFlipMarksEntryFaulty(long slot) throws IOException {
    writeGroupsAndCrash(20, 200);
    SegmentCorruptor.flipFrame(logDirectory(), DiskFixtures.markerSequence(path), slot, 130);
    assertThat(inspect()).contains("damaged: slot " + slot);
    assertThat(recover().faulty()).containsExactly(faulty(slot));

    use(store -> repair(store, List.of(faulty(slot))));

    assertThat(inspect()).contains("sound: slots 1 to 20");
    assertRecovers(20, true, hardState(20));
  }

  @ParameterizedTest
  @CsvSource({"1, true", "1, false", "8, true", "8, false", "20, true", "20, false"})
  void recoversWithEitherMetadataBlock(long slot, boolean leading) throws IOException {
    writeGroupsAndCrash(20, 200);
    SegmentCorruptor.corruptBlocks(logDirectory(), slot, leading, !leading);

    assertRecovers(20, true, hardState(20));
  }

  /**
   * Earlier releases used the default locale's digits in file names, while newer files use ASCII.
   */
  @Test
  void parsesFileNamesWithNonAsciiDigits() throws IOException {
    writeGroupsAndCrash(300, 200);
    List<Path> files = segments();
    assertThat(files).hasSizeGreaterThan(1);
    Path first = files.getFirst();
    Files.move(
        first,
        first.resolveSibling(first.getFileName().toString().replace("0000000001-", "٠٠٠٠٠٠٠٠٠١-")));
    assertRecovers(300, true, hardState(300));
  }

  /** Without a locale in the environment, Java cannot decode non-ASCII file names. */
  @Test
  void rejectsUndecodableFileName() throws IOException {
    writeGroupsAndCrash(20, 200);
    Path first = segments().getFirst();
    Files.move(first, first.resolveSibling("\ufffd\ufffd-0a0b0c0d.segment"));
    assertRecoveryFails("invalid file name", "set the environment variable LC_ALL=C.UTF-8");
  }

  @Test
  void failsOnLostWriteGroupInTheMiddle() throws IOException {
    writeGroupsAndCrash(20, 200);
    SegmentCorruptor.corruptBlocks(logDirectory(), 8, true, true);
    assertThat(inspect()).contains("damaged");
    for (int i = 0; i < 2; i++) {
      assertRecoveryFails(
          path.toString(), "after write group 8 is lost", "leave this replica stopped");
    }
  }

  @Test
  void lostLastWriteGroupMakesHeadUncertain() throws IOException {
    writeGroupsAndCrash(20, 200);
    SegmentCorruptor.corruptLastBlocks(logDirectory());
    assertRecovers(19, false, hardState(20));
    assertThat(reopen().certain()).isFalse();
    append(20, 20);
    assertRecovers(20, false, hardState(20));
    writeHardState(20);
    assertRecovers(20, true, hardState(20));
  }

  /**
   * A power loss may roll back the sync marker. Corruption must still be detected, because the
   * presence of later write groups shows that earlier ones were synced.
   */
  @Test
  void detectsCorruptionDespiteStaleMarker() throws IOException {
    writeAndRollBackMarker();
    assertThat(segments().size()).isGreaterThan(2);
    Path sound = save();
    assertThat(reopen()).isEqualTo(new RecoveredLog(301, true, null));
    for (long slot : new long[] {1, 2, 60, 299, 300}) {
      restore(sound);
      SegmentCorruptor.flipFrame(logDirectory(), Long.MAX_VALUE, slot, 130);
      assertThat(recover().faulty()).containsExactly(faulty(slot));
    }
    // There is no evidence that the last write group was acknowledged, so it is treated as a torn
    // write.
    restore(sound);
    SegmentCorruptor.flipFrame(logDirectory(), Long.MAX_VALUE, 301, 130);
    assertThat(reopen()).isEqualTo(new RecoveredLog(300, true, null));
  }

  @Test
  void detectsMissingSegment() throws IOException {
    writeGroupsAndCrash(300, 200);
    Path sound = save();
    List<Path> all = segments();
    assertThat(all.size()).isGreaterThan(3);
    for (int i = 0; i < all.size(); i++) {
      restore(sound);
      Files.delete(segments().get(i));
      if (i < all.size() - 1) {
        assertRecoveryFails("the entry is missing");
      } else {
        RecoveredLog found = reopen();
        assertThat(found.certain()).isFalse();
        assertThat(found.hardState()).isEqualTo(hardState(300));
        assertThat(found.entries()).isBetween(100, 299);
      }
    }
  }

  /** A crash can undo the rename of a recycled segment, so that an obsolete file reappears. */
  @Test
  void ignoresReappearingObsoleteSegment() throws IOException {
    use(store -> appendMany(store, 300, 800));
    Path old = save();
    crashAfter(store -> {
      dropThrough(store, 250);
      appendMany(store, 20, 800);
    });
    List<Path> kept = segments();
    List<Path> before = DiskFixtures.listFiles(old.resolve("log"), ".segment");
    assertThat(before.size()).isGreaterThan(kept.size());
    Files.copy(before.getFirst(), logDirectory().resolve(before.getFirst().getFileName()));
    assertThat(reopen()).isEqualTo(new RecoveredLog(70, true, null));
  }

  @Test
  void recycledSegmentsExposeNoOldEntries() throws IOException {
    byte[] hardState = {7, 7};
    use(store -> {
      store.write(List.of(log.write(hardState, 0, null, log.random(1, 1, 10))));
      for (int round = 0; round < 12; round++) {
        appendMany(store, 100, 800);
        dropThrough(store, log.lastSlot() - 50);
      }
      SortedMap<String, String> counts = store.statistics();
      assertThat(Integer.parseInt(counts.get("segments.recycled"))).isGreaterThan(12);
      assertThat(Integer.parseInt(counts.get("segments"))).isLessThan(5);
      assertThat(segments()).hasSize(Integer.parseInt(counts.get("segments")));
      assertThat(DiskFixtures.listFiles(logDirectory(), ".spare").size()).isLessThanOrEqualTo(3);
    });
    assertRecovers(50, true, hardState);
    assertThat(inspect()).contains("sound: slots 1152 to 1201");
  }

  /** Truncates the last write group at various offsets. Only a complete group may be recovered. */
  @Test
  void discardsTruncatedWriteGroup() throws IOException {
    use(store -> store.write(List.of(log.write(hardState(1), 0, null, log.random(1, 6, 100)))));
    Path before = save();
    log.truncateFrom(5);
    use(store -> store.write(List.of(log.write(hardState(2), 5, null, log.random(2, 4, 700)))));
    byte[] old = Files.readAllBytes(DiskFixtures.listFiles(before, ".segment").getFirst());
    byte[] whole = Files.readAllBytes(segments().getFirst());
    int first = Arrays.mismatch(old, whole);
    int end = whole.length;
    while (whole[end - 1] == 0) {
      end--;
    }
    Random random = new Random(3);
    for (int i = 0; i < 25; i++) {
      int cut = i < 8 ? end - 1 - i : first + random.nextInt(end - first);
      restore(before);
      byte[] torn = Arrays.copyOf(Arrays.copyOf(whole, cut), whole.length);
      if (Arrays.equals(torn, whole)) {
        continue;
      }
      Files.write(segments().getFirst(), torn);
      assertRecovers(6, true, hardState(1));
    }
  }

  /** The remains of a torn write must not reappear after a shorter write at the same offset. */
  @Test
  void erasesRemainsOfTornWrite() throws IOException {
    writeGroupsAndCrash(5, 100);
    for (int i = 0; i < 40; i++) {
      SegmentCorruptor.appendTornWrite(logDirectory(), i);
      try (DiskStorage storage = open()) {
        DurableState state = storage.log().recover(null, 1 << 20);
        assertThat(state.head()).isEqualTo(LogHead.of(log.entry(log.lastSlot())));
        assertThat(state.headCertain()).isTrue();
        storage.log().write(List.of(log.append(log.random(1, 1, 10))));
      }
    }
    assertThat(reopen().entries()).isEqualTo(45);
  }

  @Test
  void tornFirstWriteFallsBackToPreviousSegment() throws IOException {
    writeGroupsAndCrash(300, 200);
    List<Path> all = segments();
    Path last = all.getLast();
    byte[] bytes = Files.readAllBytes(last);
    Arrays.fill(bytes, 100, bytes.length, (byte) 0);
    Files.write(last, bytes);
    // The last segment's write groups are lost, but the sync marker records that they were synced.
    RecoveredLog found = reopen();
    assertThat(found.certain()).isFalse();
    assertThat(found.hardState()).isEqualTo(hardState(300));
    int entries = found.entries();
    Entry next = log.entry(entries + 1);
    append(next.slot(), 300);
    writeHardState(300);
    assertRecovers(300, true, hardState(300));
  }

  @Test
  void segmentsStartSmallAndDouble() throws IOException {
    int first = 128 << 10;
    int mebibyte = 1 << 20;
    LogOptions options = LogOptions.DEFAULT.withSegmentBytes(4L * mebibyte);
    try (DiskStorage storage =
        DiskStorage.open(path, DiskFixtures.GROUP, DiskFixtures.NODE, null, options)) {
      storage.log().recover(null, 1);
      appendMany(storage.log(), 1, 800);
      assertThat(segmentSizes()).containsExactly(first);
      appendMany(storage.log(), 120, 100_000);
      assertThat(segmentSizes())
          .containsExactly(first, mebibyte, 2 * mebibyte, 4 * mebibyte, 4 * mebibyte, 4 * mebibyte);
    }
    assertThat(DiskFixtures.listFiles(logDirectory(), ".allocating")).isEmpty();
    assertThat(reopen().entries()).isEqualTo(121);
  }

  private List<Integer> segmentSizes() throws IOException {
    List<Integer> sizes = new ArrayList<>();
    for (Path segment : segments()) {
      sizes.add((int) Files.size(segment));
    }
    return sizes;
  }

  @Test
  void largeWritesAndRepairsSurviveSegmentRecycling() throws IOException {
    writeGroupsAndCrash(200, 300);
    List<Long> slots = List.of(3L, 150L, 199L);
    for (long slot : slots) {
      SegmentCorruptor.flipFrame(logDirectory(), DiskFixtures.markerSequence(path), slot, 200);
    }

    use(store -> {
      repair(store, slots.stream().map(this::faulty).toList());
      appendMany(store, 1, 300_000);
      appendMany(store, 100, 800);
      dropThrough(store, 140);
      appendMany(store, 100, 800);
    });
    assertRecovers(261, true, hardState(200));
  }

  /**
   * After random corruption, recovery must fail, report that the log's tail may be lost, or return
   * the original entries except those marked faulty. It must never return a wrong hard state.
   */
  @Test
  void randomCorruptionNeverYieldsWrongData() throws IOException {
    runRandomCorruption(40);
  }

  @Tag("slow")
  @Test
  void randomCorruptionNeverYieldsWrongDataForManySeeds() throws IOException {
    runRandomCorruption(2000);
  }

  private void runRandomCorruption(int times) throws IOException {
    crashAfter(store -> {
      for (int i = 1; i <= 120; i++) {
        long truncateFrom = i % 9 == 0 ? log.lastSlot() - 1 : 0;
        if (truncateFrom > 0) {
          log.truncateFrom(truncateFrom);
        }
        LogBase base = i % 50 == 0 ? log.baseAt(log.lastSlot() - 60) : null;
        if (base != null) {
          log.dropThrough(base.slot());
        }
        byte[] hard = i % 5 == 0 ? hardState(i) : null;
        List<Entry> added = log.random(1 + i / 9, 1 + i % 3, 10 + i % 7 * 200);
        store.write(List.of(log.write(hard, truncateFrom, base, added)));
      }
    });
    Path left = save();
    int refused = 0;
    int faulty = 0;
    for (int seed = 0; seed < times; seed++) {
      restore(left);
      damage(new Random(seed));
      try {
        DurableState state = recover();
        assertThat(state.hardState()).as("seed %d", seed).isEqualTo(hardState(120));
        if (state.headCertain()) {
          assertThat(state.head().hash()).as("seed %d", seed).isEqualTo(log.lastHash());
          assertThat(state.base()).isEqualTo(log.base());
          for (FaultySlot slot : state.faulty()) {
            assertThat(slot).as("seed %d", seed).isEqualTo(faulty(slot.slot()));
          }
          for (Entry entry : state.tail()) {
            assertThat(entry.frame()).isEqualTo(log.entry(entry.slot()).frame());
          }
          faulty += state.faulty().isEmpty() ? 0 : 1;
        }
      } catch (StorageFault e) {
        refused++;
      }
    }
    assertThat(faulty).isPositive();
    assertThat(refused).isLessThan(times / 2);
  }

  /** Flips a few bits, or overwrites 512 bytes to simulate a bad sector. */
  private void damage(Random random) throws IOException {
    List<Path> files = segments();
    for (int i = random.nextInt(3); i >= 0; i--) {
      Path file = files.get(random.nextInt(files.size()));
      byte[] bytes = Files.readAllBytes(file);
      int at = random.nextInt(bytes.length);
      int run = random.nextInt(3) == 0 ? 512 : 1;
      for (int j = at; j < Math.min(bytes.length, at + run); j++) {
        bytes[j] ^= (byte) (run == 1 ? 1 << random.nextInt(8) : random.nextInt());
      }
      Files.write(file, bytes);
    }
  }
}
