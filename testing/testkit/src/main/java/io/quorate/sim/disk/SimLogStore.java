// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.disk;

import io.quorate.core.check.InvariantViolation;
import io.quorate.core.log.CorruptEntry;
import io.quorate.core.log.DurableState;
import io.quorate.core.log.DurableWrite;
import io.quorate.core.log.Entry;
import io.quorate.core.log.EntryKind;
import io.quorate.core.log.EpochRuns;
import io.quorate.core.log.FaultySlot;
import io.quorate.core.log.LogHead;
import io.quorate.core.log.SnapshotRef;
import io.quorate.core.port.DiskRoom;
import io.quorate.core.port.LogStore;
import io.quorate.sim.world.CrashSwitch;
import io.quorate.sim.world.SimRandom;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The log store of one running replica, backed by a {@link SimDisk}.
 *
 * <p>Sync latency is simulated by a delay before the log writer runs, so a crash during that time
 * persists nothing. A crash inside {@link #write} persists a prefix of the writes, each atomically,
 * like a write-ahead log.
 */
public final class SimLogStore implements LogStore {
  /** The message of the exception that is thrown when a sync fails. */
  public static final String SYNC_FAILED = "simulated: sync failed";

  /** The message of an injected read failure. */
  public static final String READ_FAILED = "simulated: checksum mismatch while reading the log";

  /** The minimum free space needed to append an entry. */
  private static final long MIN_FREE_BYTES = 1_000;

  private final SimDisk disk;
  private final CrashSwitch crash;
  private final SimRandom random;
  private final SimDisk.WriteObserver observer;
  private boolean recovered;

  /** Opens the log for a newly started replica. */
  public SimLogStore(
      SimDisk disk, CrashSwitch crash, SimRandom random, SimDisk.WriteObserver observer) {
    this.disk = disk;
    this.crash = crash;
    this.random = random;
    this.observer = observer;
  }

  @Override
  public DurableState recover(@Nullable SnapshotRef snapshot, long tailBytesMax) {
    if (recovered) {
      throw new InvariantViolation("recover() was called twice");
    }
    recovered = true;
    synchronized (disk) {
      disk.persistCachedWrites();
      disk.applyLostTruncation();
      return verifyAndLoad(snapshot, tailBytesMax);
    }
  }

  private DurableState verifyAndLoad(@Nullable SnapshotRef snapshot, long tailBytesMax) {
    long baseSlot = disk.base().slot();
    EpochRuns epochs = new EpochRuns(disk.base());
    List<Entry> configurations = new ArrayList<>();
    ArrayDeque<Entry> tail = new ArrayDeque<>();
    long tailBytes = 0;
    List<FaultySlot> faulty = new ArrayList<>();
    LogHead head = LogHead.behind(disk.base(), snapshot);
    for (long slot = baseSlot + 1; slot <= disk.lastSlot(); slot++) {
      Entry entry = readIfIntact(slot);
      if (entry != null && !entry.parentHash().equals(head.hash())) {
        throw new StorageFault("slot " + slot + " does not chain to the previous entry");
      }
      if (entry == null) {
        Entry written = header(slot);
        head = LogHead.of(written);
        faulty.add(asFaulty(written));
        tail.clear();
        tailBytes = 0;
      } else {
        disk.repairHeader(slot);
        head = LogHead.of(entry);
        tail.addLast(entry);
        tailBytes += entry.sizeBytes();
        if (entry.kind() == EntryKind.CONFIGURATION) {
          configurations.add(entry);
        }
      }
      epochs.append(slot, head.epoch());
      while (tailBytes > tailBytesMax && tail.size() > 1) {
        tailBytes -= tail.removeFirst().sizeBytes();
      }
    }
    byte[] hardState = disk.hardState();
    return new DurableState(
        hardState == null ? null : hardState.clone(),
        disk.base(),
        head,
        epochs,
        List.copyOf(tail),
        List.copyOf(faulty),
        configurations,
        snapshot,
        disk.memory(),
        disk.committed());
  }

  @Override
  public void write(List<DurableWrite> writes) {
    if (!disk.allocateSpace(bytesOf(writes))) {
      throw new NoSpace("simulated: no space left on device");
    }
    int whole = disk.takeSyncFailure() ? random.below(writes.size() + 1) : writes.size();
    for (int i = 0; i < writes.size(); i++) {
      DurableWrite write = writes.get(i);
      crash.call("write " + write.token());
      List<Entry> discarded;
      synchronized (disk) {
        if (i == whole) {
          disk.markSyncFailure();
        }
        discarded = disk.apply(write);
      }
      observer.onDurable(write, discarded);
    }
    if (whole < writes.size() || disk.hasLostTruncation()) {
      throw new StorageFault(SYNC_FAILED);
    }
  }

  private static long bytesOf(List<DurableWrite> writes) {
    return writes.stream()
        .flatMap(write -> write.append().stream())
        .mapToLong(Entry::sizeBytes)
        .sum();
  }

  @Override
  public DiskRoom room() {
    if (!disk.isFull()) {
      return DiskRoom.ENOUGH;
    }
    return new DiskRoom(
        disk.reserveBytes() < MIN_FREE_BYTES ? DiskRoom.Level.NONE : DiskRoom.Level.SCARCE,
        "simulated: the disk is full");
  }

  @Override
  public List<Entry> read(long fromSlot, long throughSlot, int bytesMax) {
    synchronized (disk) {
      return readChecked(fromSlot, throughSlot, bytesMax);
    }
  }

  private List<Entry> readChecked(long fromSlot, long throughSlot, int bytesMax) {
    if (fromSlot <= disk.base().slot()) {
      return new ArrayList<>();
    }
    disk.readOrFail();
    List<Entry> entries = new ArrayList<>();
    long bytes = 0;
    long through = Math.min(throughSlot, disk.lastSlot());
    for (long slot = fromSlot; slot <= through; slot++) {
      int size = disk.frame(slot).length;
      if (!entries.isEmpty() && bytes + size > bytesMax) {
        break;
      }
      bytes += size;
      Entry entry = readIfIntact(slot);
      if (entry == null) {
        throw new DamagedEntries(
            "slot " + slot + " is damaged", List.copyOf(entries), damagedFrom(slot, through));
      }
      entries.add(entry);
    }
    return entries;
  }

  private List<FaultySlot> damagedFrom(long first, long through) {
    List<FaultySlot> damaged = new ArrayList<>();
    for (long slot = first; slot <= through && readIfIntact(slot) == null; slot++) {
      damaged.add(asFaulty(header(slot)));
    }
    return damaged;
  }

  @Override
  public long sizeBytes() {
    synchronized (disk) {
      return disk.logBytes();
    }
  }

  @Override
  public void close() {}

  /** Returns the entry at a slot, or null if it is corrupt. */
  private @Nullable Entry readIfIntact(long slot) {
    try {
      Entry entry = Entry.decode(disk.frame(slot));
      entry.verifyBody();
      return entry.slot() == slot ? entry : null;
    } catch (CorruptEntry e) {
      return null;
    }
  }

  /** Identifies a corrupt entry from the redundant copy of its header. */
  private Entry header(long slot) {
    Entry header = disk.header(slot);
    if (header == null) {
      throw new StorageFault("the entry at slot " + slot + " and its header copy are both damaged");
    }
    return header;
  }

  private static FaultySlot asFaulty(Entry header) {
    return new FaultySlot(
        header.slot(), header.epoch(), header.hash(), header.kind() == EntryKind.CONFIGURATION);
  }
}
