// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.contract;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.quorate.core.log.DurableState;
import io.quorate.core.log.DurableWrite;
import io.quorate.core.log.Entry;
import io.quorate.core.log.EntryKind;
import io.quorate.core.log.FaultySlot;
import io.quorate.core.log.LogHead;
import io.quorate.core.log.SnapshotRef;
import io.quorate.core.port.LogStore;
import io.quorate.core.port.LogStore.DamagedEntries;
import io.quorate.core.port.LogStore.StorageFault;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * The part of {@link LogStoreContract} that damages stored bytes. A store must never return a
 * damaged entry. It must identify the entry from the separately stored copy of its header, and
 * allow it to be repaired.
 */
public abstract class DamagedLogContract {
  final LogFixture log = LogFixture.empty();
  @AutoClose LogStoreHarness disk;

  /** Returns a new, empty disk, which the test closes. */
  protected abstract LogStoreHarness disk() throws IOException;

  @BeforeEach
  final void createDisk() throws IOException {
    disk = disk();
  }

  @Test
  public void damagedEntriesAreFaultyAndNeverReturned() throws IOException {
    int body = Entry.HEADER_BYTES + 40;
    for (int offset : new int[] {8, 16, 24, 50, 70, 90, 96, 100, body}) {
      LogFixture log = LogFixture.empty();
      try (LogStoreHarness disk = disk()) {
        write(disk, log, log.random(1, 9, 200));
        corrupt(disk, 5, offset);
        try (LogStore store = disk.open()) {
          DurableState state = store.recover(null, 1 << 20);
          assertFaulty(state, log, 5);
          LogStoreContract.assertSame(state.tail(), log.entries(6, 9));
          assertReadStopsAtDamage(store, 1, 9, log.entries(1, 4), faulty(log, 5));
          assertReadStopsAtDamage(store, 5, 5, List.of(), faulty(log, 5));
          LogStoreContract.assertSame(store.read(6, 9, 1 << 20), log.entries(6, 9));
          // A read that reaches its byte limit before the damaged entry succeeds.
          LogStoreContract.assertSame(store.read(1, 9, 1), log.entries(1, 1));
        }
        // Recovery must detect the damaged entry even if it is asked to return only the last entry.
        try (LogStore store = disk.open()) {
          DurableState state = store.recover(null, 1);
          assertFaulty(state, log, 5);
          LogStoreContract.assertSame(state.tail(), log.entries(9, 9));
        }
      }
    }
  }

  @Test
  public void aFaultyLastEntryIsStillTheHead() throws IOException {
    write(disk, log, log.random(3, 9, 200));
    corrupt(disk, 9, Entry.HEADER_BYTES + 7);
    try (LogStore store = disk.open()) {
      DurableState state = store.recover(null, 1 << 20);
      assertFaulty(state, log, 9);
      assertThat(state.tail()).isEmpty();
      // New entries can still be appended after the faulty entry.
      store.write(List.of(log.append(log.random(3, 2, 50))));
    }
    try (LogStore store = disk.open()) {
      DurableState state = store.recover(null, 1 << 20);
      assertFaulty(state, log, 9);
      LogStoreContract.assertSame(state.tail(), log.entries(10, 11));
    }
  }

  @Test
  public void severalEntriesMayBeFaulty() throws IOException {
    log.random(1, 4, 100);
    log.random(6, 8, 100);
    write(disk, log, log.entries());
    for (long slot : new long[] {1, 4, 5, 6, 10}) {
      corrupt(disk, slot, 110);
    }
    try (LogStore store = disk.open()) {
      DurableState state = store.recover(null, 1 << 20);
      assertFaulty(state, log, 1, 4, 5, 6, 10);
      LogStoreContract.assertSame(state.tail(), log.entries(11, 12));
      assertReadStopsAtDamage(store, 1, 12, List.of(), faulty(log, 1));
      assertReadStopsAtDamage(store, 2, 12, log.entries(2, 3), faulty(log, 4, 5, 6));
      assertReadStopsAtDamage(store, 7, 12, log.entries(7, 9), faulty(log, 10));
    }
  }

  @Test
  public void damagedEntryAndHeaderCopyFailRecovery() throws IOException {
    write(disk, log, log.random(1, 9, 200));
    corrupt(disk, 5, 120);
    assumeTrue(disk.corruptHeader(5), "this store cannot damage a header");
    try (LogStore store = disk.open()) {
      assertThatThrownBy(() -> store.recover(null, 1 << 20))
          .isInstanceOf(StorageFault.class)
          .hasMessageContaining("5");
      assertThatThrownBy(() -> store.read(5, 5, 1 << 20)).isInstanceOf(RuntimeException.class);
    }
  }

  @Test
  public void damagedHeaderCopyIsRewritten() throws IOException {
    write(disk, log, log.random(1, 9, 200));
    assumeTrue(disk.corruptHeader(5), "this store cannot damage a header");
    LogStoreContract.assertSame(recoverState(disk).tail(), log.entries());
    corrupt(disk, 5, 120);
    assertFaulty(recoverState(disk), log, 5);
  }

  @Test
  public void misdirectedWriteIsDetected() throws IOException {
    write(disk, log, log.random(1, 9, 200));
    assumeTrue(disk.misdirect(4, 7), "this store does not support injecting misdirected writes");
    try (LogStore store = disk.open()) {
      assertFaulty(store.recover(null, 1 << 20), log, 4);
      assertReadStopsAtDamage(store, 2, 9, log.entries(2, 3), faulty(log, 4));
    }
  }

  @Test
  public void repairedEntryIsReadable() throws IOException {
    write(disk, log, log.random(1, 9, 200));
    corrupt(disk, 5, 120);
    corrupt(disk, 9, 60);
    try (LogStore store = disk.open()) {
      assertFaulty(store.recover(null, 1 << 20), log, 5, 9);
      store.write(List.of(DurableWrite.repairing(1, log.entries(5, 5))));
      LogStoreContract.assertSame(store.read(1, 8, 1 << 20), log.entries(1, 8));
      assertReadStopsAtDamage(store, 5, 9, log.entries(5, 8), faulty(log, 9));
      Optional<LogStoreHarness> crashed = disk.crashCopy();
      if (crashed.isPresent()) {
        try (LogStoreHarness copy = crashed.get()) {
          assertFaulty(recoverState(copy), log, 9);
        }
      }
      store.write(List.of(DurableWrite.repairing(2, log.entries(9, 9))));
      LogStoreContract.assertSame(store.read(1, 9, 1 << 20), log.entries());
    }
    DurableState state = recoverState(disk);
    assertFaulty(state, log);
    LogStoreContract.assertSame(state.tail(), log.entries());
  }

  @Test
  public void repairIsAppliedFirstWithinWrite() throws IOException {
    write(disk, log, log.random(1, 9, 200));
    corrupt(disk, 3, 120);
    corrupt(disk, 7, 120);
    try (LogStore store = openAndRecover(disk)) {
      List<Entry> repair = List.of(log.entry(3), log.entry(7));
      log.truncateFrom(7);
      store.write(
          List.of(new DurableWrite(1, null, repair, 7, log.baseAt(2), log.random(2, 2, 50), 0)));
      log.dropThrough(2);
      LogStoreContract.assertSame(store.read(3, 8, 1 << 20), log.entries());
    }
    assertFaulty(recoverState(disk), log);
  }

  /**
   * Checks that an old repair never applies to a different entry written later to the same slot.
   */
  @Test
  public void staleRepairIsNotAppliedToNewEntry() throws IOException {
    write(disk, log, log.random(1, 9, 200));
    corrupt(disk, 7, 120);
    try (LogStore store = openAndRecover(disk)) {
      store.write(List.of(DurableWrite.repairing(1, log.entries(7, 7))));
      log.truncateFrom(6);
      store.write(List.of(log.write(null, 6, null, log.random(2, 4, 50))));
      LogStoreContract.assertSame(store.read(1, 9, 1 << 20), log.entries());
    }
    assertFaulty(recoverState(disk), log);
    disk.corrupt(7, 120);
    assertFaulty(recoverState(disk), log, 7);
  }

  @Test
  public void faultyEntriesCanBeTruncatedAndDropped() throws IOException {
    write(disk, log, log.random(1, 9, 200));
    for (long slot : new long[] {3, 4, 6, 7}) {
      corrupt(disk, slot, 120);
    }
    try (LogStore store = openAndRecover(disk)) {
      store.write(List.of(log.write(null, 0, log.baseAt(3), List.of())));
      log.dropThrough(3);
      log.truncateFrom(7);
      store.write(List.of(log.write(null, 7, null, log.random(4, 2, 50))));
    }
    assertFaulty(recoverState(disk), log, 4, 6);
  }

  @Test
  public void repairWithDifferentEntryIsRejected() throws IOException {
    LogFixture other = LogFixture.empty();
    other.random(2, 5, 30);
    write(disk, log, log.random(1, 9, 200));
    corrupt(disk, 5, 120);
    try (LogStore store = openAndRecover(disk)) {
      assertThatThrownBy(() -> store.write(List.of(DurableWrite.repairing(1, other.entries(5, 5)))))
          .isInstanceOf(RuntimeException.class);
    }
    assertFaulty(recoverState(disk), log, 5);
  }

  @Test
  public void aDamagedHardStateStopsRecovery() throws IOException {
    try (LogStore store = openAndRecover(disk)) {
      byte[] hardState = {5, 2, 3, 4, 5, 6, 7, 8};
      store.write(List.of(log.write(hardState, 0, null, log.random(1, 2, 10))));
    }
    assumeTrue(
        disk.corruptHardState(), "this store does not support injecting hard state corruption");
    assertThatThrownBy(() -> recoverState(disk)).isInstanceOf(StorageFault.class);
  }

  private static void corrupt(LogStoreHarness disk, long slot, int offset) throws IOException {
    assumeTrue(disk.corrupt(slot, offset), "this store cannot damage an entry");
  }

  static void write(LogStoreHarness disk, LogFixture log, List<Entry> entries) throws IOException {
    try (LogStore store = openAndRecover(disk)) {
      store.write(List.of(log.append(entries)));
    }
  }

  /**
   * Checks that the store detects when the disk loses a truncation, so that the truncated entries
   * reappear. The test replaces them with fewer, equally many and more entries.
   */
  @Test
  public void lostTruncationIsDetectedForAnyLogLength() throws IOException {
    for (int replacements : new int[] {1, 4, 7}) {
      LogFixture old = LogFixture.empty();
      try (LogStoreHarness disk = disk()) {
        write(disk, old, old.random(1, 9, 200));
        assumeTrue(disk.checkpointLog(), "this store does not support injecting lost writes");
        LogFixture log = old.fork().truncateFrom(6);
        try (LogStore store = openAndRecover(disk)) {
          store.write(
              List.of(log.write(new byte[] {2}, 6, null, log.random(2, replacements, 200))));
          store.write(List.of(log.write(new byte[] {3}, 0, null, List.of())));
        }
        disk.rollBackLog();
        assertRecoversOldLog(disk, null, old, new byte[] {3});
      }
    }
  }

  /**
   * Checks that the store detects a lost truncation when there is a newer snapshot. The disk keeps
   * the snapshot, but loses both the earlier truncation and the later log compaction.
   */
  @Test
  public void lostTruncationMakesHeadUncertainWithNewerSnapshot() throws IOException {
    for (long snapshotSlot : new long[] {7, 12}) {
      LogFixture old = LogFixture.empty();
      try (LogStoreHarness disk = disk()) {
        write(disk, old, old.random(1, 9, 200));
        assumeTrue(disk.checkpointLog(), "this store does not support injecting lost writes");
        LogFixture log = old.fork().truncateFrom(6);
        List<Entry> replacements = log.random(2, 7, 200);
        SnapshotRef snapshot = log.snapshotDraft(snapshotSlot);
        try (LogStore store = openAndRecover(disk)) {
          store.write(List.of(log.write(new byte[] {2}, 6, null, replacements)));
          store.write(List.of(log.write(null, 0, snapshot.base(), List.of())));
        }
        disk.rollBackLog();
        assertRecoversOldLog(disk, snapshot, old, new byte[] {2});
      }
    }
  }

  /**
   * Restarts the store twice. Asserts each time that it recovers the old log and the latest hard
   * state, and reports that entries may be missing from the end of the log.
   */
  private static void assertRecoversOldLog(
      LogStoreHarness disk, @Nullable SnapshotRef snapshot, LogFixture old, byte[] hardState)
      throws IOException {
    for (int start = 1; start <= 2; start++) {
      try (LogStore store = disk.open()) {
        DurableState state = store.recover(snapshot, 1 << 20);
        assertThat(state.headCertain()).as("headCertain() at startup %s", start).isFalse();
        assertThat(state.hardState()).isEqualTo(hardState);
        assertThat(state.base()).isEqualTo(old.base());
        LogStoreContract.assertSame(state.tail(), old.entries());
      }
    }
  }

  private static DurableState recoverState(LogStoreHarness disk) throws IOException {
    try (LogStore store = disk.open()) {
      return store.recover(null, 1 << 20);
    }
  }

  /** Returns the faulty slots that a store must report if the given entries are damaged. */
  public static List<FaultySlot> faulty(LogFixture log, long... slots) {
    List<FaultySlot> faulty = new ArrayList<>();
    for (long slot : slots) {
      Entry entry = log.entry(slot);
      boolean members = entry.kind() == EntryKind.CONFIGURATION;
      faulty.add(new FaultySlot(slot, entry.epoch(), entry.hash(), members));
    }
    return faulty;
  }

  /** Asserts that the recovered state matches the log, and that exactly these slots are faulty. */
  private static void assertFaulty(DurableState state, LogFixture log, long... slots) {
    assertThat(state.faulty()).isEqualTo(faulty(log, slots));
    assertThat(state.head()).isEqualTo(LogHead.of(log.entry(log.lastSlot())));
    assertThat(state.base()).isEqualTo(log.base());
    assertThat(state.headCertain()).isTrue();
    assertThat(state.epochs().lastSlot()).isEqualTo(log.lastSlot());
    for (Entry entry : log.entries()) {
      assertThat(state.epochs().epochAt(entry.slot())).isEqualTo(entry.epoch());
    }
  }

  private static void assertReadStopsAtDamage(
      LogStore store, long from, long through, List<Entry> before, List<FaultySlot> slots) {
    DamagedEntries damage =
        catchThrowableOfType(
            DamagedEntries.class, () -> store.read(from, through, Integer.MAX_VALUE));
    assertThat(damage).isNotNull();
    LogStoreContract.assertSame(damage.before(), before);
    assertThat(damage.slots()).isEqualTo(slots);
  }

  static LogStore openAndRecover(LogStoreHarness disk) throws IOException {
    LogStore store = disk.open();
    store.recover(null, 1 << 20);
    return store;
  }
}
