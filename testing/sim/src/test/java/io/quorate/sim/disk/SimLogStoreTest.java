// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.disk;

import static io.quorate.sim.mutant.SourceMutant.named;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.core.log.ChainHash;
import io.quorate.core.log.DurableState;
import io.quorate.core.log.DurableWrite;
import io.quorate.core.log.Entry;
import io.quorate.core.log.EntryKind;
import io.quorate.core.port.LogStore;
import io.quorate.core.port.LogStore.StorageFault;
import io.quorate.sim.contract.LogFixture;
import io.quorate.sim.contract.LogStoreContract;
import io.quorate.sim.contract.LogStoreHarness;
import io.quorate.sim.mutant.SourceMutant;
import io.quorate.sim.world.CrashSwitch;
import io.quorate.sim.world.SimRandom;
import io.quorate.sim.world.SimulatedCrash;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Runs the log store contract on the simulated store, and tests its fault injection. */
final class SimLogStoreTest extends LogStoreContract {
  private record SimDiskAdapter(SimDisk disk) implements LogStoreHarness {
    @Override
    public Optional<LogStoreHarness> crashCopy() {
      SimDisk copy = new SimDisk();
      copy.putBack(disk.copy());
      return Optional.of(new SimDiskAdapter(copy));
    }

    @Override
    public LogStore open() {
      return disk.openLog();
    }

    @Override
    public boolean corrupt(long slot, int offset) {
      return disk.rotEntry(slot, offset * 8);
    }

    @Override
    public boolean corruptHeader(long slot) {
      return disk.rotHeader(slot);
    }

    @Override
    public boolean misdirect(long slot, long other) {
      return disk.misdirect(slot, other);
    }

    @Override
    public boolean checkpointLog() {
      // There is nothing to save, because the simulated disk keeps a copy of the log from before
      // each truncation.
      return true;
    }

    @Override
    public void rollBackLog() {
      assertThat(disk.undoLastTruncation()).isTrue();
    }
  }

  @Override
  public LogStoreHarness disk() {
    return new SimDiskAdapter(new SimDisk());
  }

  private static List<DurableWrite> writes(int count) {
    List<DurableWrite> writes = new ArrayList<>();
    ChainHash before = ChainHash.ROOT;
    for (int slot = 1; slot <= count; slot++) {
      Entry entry =
          Entry.control(EntryKind.TAKEOVER, slot, 1, 1, slot, before, new byte[] {(byte) slot});
      before = entry.hash();
      writes.add(new DurableWrite(slot, null, 0, null, List.of(entry)));
    }
    return writes;
  }

  @Test
  void crashDuringWriteKeepsIntactPrefix() {
    SimDisk disk = new SimDisk();
    CrashSwitch crashSwitch = new CrashSwitch();
    LogStore store = new SimLogStore(disk, crashSwitch, new SimRandom(1), (_, _) -> {});
    store.recover(null, 1_000);
    crashSwitch.arm(3);
    assertThatThrownBy(() -> store.write(writes(5))).isInstanceOf(SimulatedCrash.class);
    assertThat(disk.lastSlot()).isEqualTo(2);
    assertThatThrownBy(() -> store.write(writes(5))).isInstanceOf(SimulatedCrash.class);
    assertThat(disk.openLog().recover(null, 1_000).epochs().lastSlot()).isEqualTo(2);
  }

  @Test
  void failedSyncLeavesOnlyPrefixAfterPowerLoss() {
    SimDisk disk = diskAfterFailedSync();
    assertThat(disk.lastSlot()).isEqualTo(50);
    disk.losePower();
    assertThat(disk.lastSlot()).isLessThan(50);
  }

  @Test
  void recoveryRewritesEntriesAfterFailedSync() {
    SimDisk disk = diskAfterFailedSync();
    DurableState found = disk.openLog().recover(null, 1_000);
    assertThat(found.epochs().lastSlot()).isEqualTo(50);
    disk.losePower();
    assertThat(disk.lastSlot()).as("last slot after power loss").isEqualTo(50);
  }

  @Test
  void entryStaysDamagedUntilItsRepairIsDurable() {
    SimDisk disk = new SimDisk();
    DurableWrite append = writes(1).getFirst();
    disk.apply(append);
    disk.rotEntry(1, 0);
    disk.markSyncFailure();
    disk.apply(new DurableWrite(2, null, append.append(), 0, null, List.of(), 0));

    assertThat(disk.damaged()).containsExactly(1L);
    assertThat(disk.isDamaged(1)).isTrue();
    disk.openLog().recover(null, 1_000);
    assertThat(disk.damaged()).isEmpty();
  }

  @Test
  void storeThatTrustsPageCacheIsDetected() {
    SourceMutant mutant =
        named("trust the page cache after a failed sync")
            .replace(SimLogStore.class, "disk.persistCachedWrites();", "");
    assertThat(mutant.runTest(SimLogStoreTest.class, "recoveryRewritesEntriesAfterFailedSync"))
        .contains("last slot after power loss");
  }

  private static SimDisk diskAfterFailedSync() {
    SimDisk disk = new SimDisk();
    LogStore store = disk.openLog();
    store.recover(null, 1_000);
    disk.failNextSync();
    List<DurableWrite> writes = writes(50);
    assertThatThrownBy(() -> store.write(writes)).isInstanceOf(StorageFault.class);
    return disk;
  }

  @Test
  void aLostTailUndoesTheMostRecentTruncationOnce() {
    SimDisk disk = new SimDisk();
    LogStore store = disk.openLog();
    LogFixture log = LogFixture.empty();
    store.write(List.of(log.append(log.random(1, 5, 10))));
    store.write(List.of(log.truncateFrom(3).write(null, 3, null, log.random(2, 4, 10))));
    ChainHash revived = log.lastHash();
    log.truncateFrom(5).random(3, 20, 10);
    store.write(
        List.of(new DurableWrite(3, new byte[] {3}, List.of(), 5, null, log.entries(5, 24), 24)));

    disk.loseTail(1);
    DurableState found = disk.openLog().recover(null, 1_000);
    assertThat(found.head().hash()).isEqualTo(revived);
    assertThat(found.headCertain()).isFalse();
    assertThat(found.hardState()).containsExactly(3);
    assertThat(found.committed()).isEqualTo(24);
    assertThat(disk.holds(5, log.entry(5).hash()))
        .as("the oracle still counts the lost entry")
        .isTrue();

    disk.loseTail(1);
    assertThat(disk.lastSlot()).isEqualTo(5);
  }

  @Test
  void lostTruncationFaultTriggersAfterNextTruncation() {
    SimDisk disk = new SimDisk();
    LogStore store = disk.openLog();
    LogFixture log = LogFixture.empty();
    disk.loseNextTruncation(2);
    for (int i = 0; i < 5; i++) {
      store.write(List.of(log.append(log.random(1, 1, 10))));
    }
    ChainHash revived = log.lastHash();
    store.write(List.of(log.truncateFrom(3).write(null, 3, null, log.random(2, 1, 10))));
    store.write(List.of(log.write(new byte[] {2}, 0, null, List.of())));
    List<DurableWrite> last = List.of(log.append(log.random(2, 1, 10)));
    assertThatThrownBy(() -> store.write(last)).isInstanceOf(StorageFault.class);

    DurableState found = disk.openLog().recover(null, 1_000);
    assertThat(found.head().hash()).isEqualTo(revived);
    assertThat(found.headCertain()).isFalse();
    assertThat(found.hardState()).containsExactly(2);
  }

  @Test
  void healCancelsLostTruncationFault() {
    SimDisk disk = new SimDisk();
    LogStore store = disk.openLog();
    LogFixture log = LogFixture.empty();
    store.write(List.of(log.append(log.random(1, 5, 10))));
    disk.loseNextTruncation(1);
    disk.heal();
    store.write(List.of(log.truncateFrom(3).write(null, 3, null, log.random(2, 1, 10))));
    store.write(List.of(log.append(log.random(2, 1, 10))));
    assertThat(disk.openLog().recover(null, 1_000).headCertain()).isTrue();
  }

  @Test
  void lostTailKeepsHeadUncertainUntilHardStateIsWritten() {
    SimDisk disk = new SimDisk();
    LogStore store = disk.openLog();
    store.recover(null, 1_000);
    List<DurableWrite> writes = writes(5);
    store.write(writes);
    disk.loseTail(2);
    LogStore again = disk.openLog();
    assertThat(again.recover(null, 1_000).headCertain()).isFalse();
    again.write(writes.subList(3, 5));
    assertThat(disk.openLog().recover(null, 1_000).headCertain()).isFalse();
    DurableWrite hardStateWrite = new DurableWrite(9, new byte[] {1}, 0, null, List.of());
    disk.openLog().write(List.of(hardStateWrite));
    assertThat(disk.openLog().recover(null, 1_000).headCertain()).isTrue();
  }
}
