// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.disk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.core.log.DurableState;
import io.quorate.core.log.DurableWrite;
import io.quorate.core.log.Entry;
import io.quorate.core.log.FaultySlot;
import io.quorate.core.port.LogStore.StorageFault;
import io.quorate.disk.files.DurableFiles;
import io.quorate.sim.contract.LogFixture;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.assertj.core.api.ThrowingConsumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.io.TempDir;

/** Base class for tests that write, crash or damage a log, and check the recovered state. */
abstract class LogRecoveryTestBase {
  final LogFixture log = LogFixture.empty();
  private final List<Path> saved = new ArrayList<>();
  @TempDir Path path;

  record RecoveredLog(int entries, boolean certain, byte[] hardState) {}

  @AfterEach
  void removeCopies() throws IOException {
    for (Path copy : saved) {
      DurableFiles.delete(copy);
    }
  }

  /** Returns a copy of the data directory as a process crash would leave it. */
  Path save() throws IOException {
    saved.add(DiskFixtures.copy(path));
    return saved.getLast();
  }

  /** Replaces the data directory with a copy. */
  void restore(Path copy) throws IOException {
    DurableFiles.delete(path);
    DiskFixtures.copyAll(copy, path);
  }

  DiskStorage open() {
    return DiskFixtures.open(path);
  }

  /** Recovers, uses and closes the log. */
  void use(ThrowingConsumer<DurableLog> action) {
    try (DiskStorage storage = open()) {
      storage.log().recover(null, 1);
      action.accept(storage.log());
    }
  }

  /** Recovers and uses the log, and then simulates a process crash. */
  void crashAfter(ThrowingConsumer<DurableLog> writes) throws IOException {
    use(store -> {
      writes.accept(store);
      save();
    });
    restore(saved.getLast());
  }

  /** Performs writes with one entry and a numbered hard state each, and simulates a crash. */
  void writeGroupsAndCrash(int groups, int payloadBytes) throws IOException {
    crashAfter(store -> {
      for (int i = 1; i <= groups; i++) {
        store.write(List.of(log.write(hardState(i), 0, null, log.random(1, 1, payloadBytes))));
      }
    });
  }

  /** Writes 301 entries, and simulates a power loss that rolls the marker back to the first. */
  void writeAndRollBackMarker() throws IOException {
    use(store -> {
      appendMany(store, 1, 100);
      byte[] old = Files.readAllBytes(path.resolve("marker"));
      appendMany(store, 300, 100);
      Files.write(save().resolve("marker"), old);
    });
    restore(saved.getLast());
  }

  /** Appends new entries, each with its own write. */
  void appendMany(DurableLog store, int count, int payloadBytes) {
    for (int i = 0; i < count; i++) {
      store.write(List.of(log.append(log.random(1, 1, payloadBytes))));
    }
  }

  void dropThrough(DurableLog store, long slot) {
    store.write(List.of(log.write(null, 0, log.baseAt(slot), List.of())));
    log.dropThrough(slot);
  }

  void repair(DurableLog store, List<FaultySlot> slots) {
    List<Entry> entries = slots.stream().map(faulty -> log.entry(faulty.slot())).toList();
    store.write(List.of(DurableWrite.repairing(1, entries)));
  }

  void append(long from, long through) {
    use(store -> store.write(List.of(log.append(log.entries(from, through)))));
  }

  /**
   * Writes a hard state, as a protocol does when it learns that the tail of its log may be lost.
   */
  void writeHardState(int group) {
    use(store -> store.write(List.of(log.write(hardState(group), 0, null, List.of()))));
  }

  static byte[] hardState(int group) {
    return new byte[] {9, 9, (byte) group};
  }

  DurableState recover() {
    try (DiskStorage storage = open()) {
      return storage.log().recover(null, Long.MAX_VALUE);
    }
  }

  /** Recovers a log that has no faulty entries, and reads all of it. */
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

  void assertRecoveryFails(String... messageParts) {
    assertThatThrownBy(this::reopen)
        .isInstanceOf(StorageFault.class)
        .hasMessageContainingAll(messageParts);
  }

  FaultySlot faulty(long slot) {
    return new FaultySlot(slot, log.entry(slot).epoch(), log.entry(slot).hash());
  }

  /** Returns the findings of an inspection, followed by its summary. */
  String inspect() {
    var text = new StringWriter();
    var verdict = LogInspector.inspect(path, new InspectionPrinter(new PrintWriter(text)));
    assertThat(verdict.intact()).isEqualTo(verdict.text().startsWith("sound"));
    return text + verdict.text();
  }
}
