// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.disk;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.core.log.DurableState;
import io.quorate.core.log.Entry;
import io.quorate.core.log.FaultySlot;
import io.quorate.disk.files.DurableFiles;
import io.quorate.sim.contract.LogFixture;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.assertj.core.api.ThrowingConsumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;

/** Base class for tests that crash a log and check the recovered state. */
abstract class LogRecoveryTestBase {
  final LogFixture log = LogFixture.empty();
  Path path;

  /** Returns the kind of log under test. The tests of the RocksDB module override it. */
  LogStorageType kind() {
    return LogStorageType.SEGMENTS;
  }

  @BeforeEach
  void makeDirectory() throws IOException {
    path = DiskFixtures.newDirectory();
  }

  @AfterEach
  void removeDirectory() throws IOException {
    DurableFiles.delete(path);
  }

  /**
   * Performs the given number of writes, each with one entry and a numbered hard state, and then
   * simulates a process crash.
   */
  void writeGroupsAndCrash(int groups, int payloadBytes) throws IOException {
    crashAfter(storage -> {
      for (int i = 1; i <= groups; i++) {
        List<Entry> entries = List.of(log.random(1, payloadBytes));
        storage.log().write(List.of(log.write(hardState(i), 0, null, entries)));
      }
    });
  }

  /**
   * Recovers and uses the log, and replaces {@link #path} with what a process crash would leave.
   */
  void crashAfter(ThrowingConsumer<DiskStorage> writes) throws IOException {
    Path left;
    try (DiskStorage storage = open()) {
      storage.log().recover(null, 1 << 20);
      writes.accept(storage);
      left = DiskFixtures.copy(path);
    }
    DurableFiles.delete(path);
    path = left;
  }

  static byte[] hardState(int group) {
    return new byte[] {9, 9, (byte) group};
  }

  DiskStorage open() {
    return DiskFixtures.open(path, kind());
  }

  RecoveredLog reopen() {
    try (DiskStorage storage = open()) {
      DurableState state = storage.log().recover(null, Long.MAX_VALUE);
      List<Entry> read =
          storage.log().read(state.base().slot() + 1, state.epochs().lastSlot(), Integer.MAX_VALUE);
      assertThat(read).hasSameSizeAs(state.tail());
      assertThat(state.faulty()).isEmpty();
      return new RecoveredLog(state.tail().size(), state.headCertain(), state.hardState());
    }
  }

  void assertRecovers(int entries, boolean certain, byte[] hardState) {
    assertThat(reopen())
        .usingRecursiveComparison()
        .isEqualTo(new RecoveredLog(entries, certain, hardState));
  }

  record RecoveredLog(int entries, boolean certain, byte[] hardState) {}

  void append(long from, long through) {
    try (DiskStorage storage = open()) {
      storage.log().recover(null, 1);
      storage.log().write(List.of(log.append(log.entries(from, through))));
    }
  }

  /**
   * Writes a hard state, as a protocol does when it learns that the tail of its log may be lost.
   */
  void writeHardState(int group) {
    try (DiskStorage storage = open()) {
      storage.log().recover(null, 1);
      storage.log().write(List.of(log.write(hardState(group), 0, null, List.of())));
    }
  }

  List<FaultySlot> recoveredFaulty() {
    try (DiskStorage storage = open()) {
      return storage.log().recover(null, 1).faulty();
    }
  }

  FaultySlot faulty(long slot) {
    return new FaultySlot(slot, log.entry(slot).epoch(), log.entry(slot).hash());
  }

  List<Entry> entriesOf(List<FaultySlot> slots) {
    return slots.stream().map(faulty -> log.entry(faulty.slot())).toList();
  }
}
