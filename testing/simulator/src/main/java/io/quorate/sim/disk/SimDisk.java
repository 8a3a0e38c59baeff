// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.disk;

import io.quorate.core.check.Check;
import io.quorate.core.log.ChainHash;
import io.quorate.core.log.DurableWrite;
import io.quorate.core.log.Entry;
import io.quorate.core.log.LogBase;
import io.quorate.core.log.Memory;
import io.quorate.core.log.SnapshotRef;
import io.quorate.core.port.LogStore.StorageFault;
import io.quorate.core.port.SmallFile;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What one machine's disk holds durably; survives every crash of the replica. What is written but
 * not synced does not exist here: a store adds a write when its sync is over.
 */
public final class SimDisk {
  /** Bytes of log that still fit on a full disk. */
  private static final long RESERVE_BYTES = 20_000;

  /** Told of every change that became durable, after it did. */
  public interface Observer {
    /** A write is durable; {@code discarded} are the entries that it truncated. */
    void onDurable(DurableWrite write, List<Entry> discarded);
  }

  /**
   * One stored entry: the bytes as the platter has them, what they ought to be, and whether the
   * copy of its header elsewhere on the platter is whole.
   */
  private record Stored(Entry entry, byte[] frame, boolean headerWhole) {
    static Stored whole(Entry entry) {
      return new Stored(entry, entry.frame(), true);
    }

    boolean isWhole() {
      return Arrays.equals(entry.frame(), frame);
    }
  }

  /** A complete snapshot. */
  static final class StoredSnapshot {
    final SnapshotRef ref;
    final byte[] content;
    boolean damaged;

    StoredSnapshot(SnapshotRef ref, byte[] content) {
      this.ref = ref;
      this.content = content;
    }
  }

  /** The log just before a truncation. */
  private record BeforeTruncation(LogBase base, List<Stored> log) {}

  private final List<Stored> log = new ArrayList<>();
  private final List<StoredSnapshot> snapshots = new ArrayList<>();
  private byte @Nullable [] hardState;
  private byte @Nullable [] hardStateBefore;
  private byte @Nullable [] members;
  private byte @Nullable [] results;
  private LogBase base = LogBase.EMPTY;
  private final HashSet<ChainHash> lost = new HashSet<>();
  private @Nullable BeforeTruncation beforeTruncation;
  private final PendingLoss pendingLoss = new PendingLoss();
  private Memory memory = Memory.WHOLE;
  private long committed;
  private @Nullable SnapshotRef receiving;
  private byte[] received = {};
  private @Nullable Runnable platter;
  private boolean syncFails;
  private boolean readFails;
  private boolean full;
  private long reserveBytes;
  private long stalledUntilNanos;
  private long writes;

  /** Slot, epoch and hash before the first entry. */
  public LogBase base() {
    return base;
  }

  /** Last slot in the log; the base's when it is empty. */
  public long lastSlot() {
    return base.slot() + log.size();
  }

  /** The protocol's own record; null if none was written. */
  public byte @Nullable [] hardState() {
    return hardState;
  }

  /** The entry as it was written, damaged or not; null if the log does not have it. */
  public @Nullable Entry entry(long slot) {
    return slot <= base.slot() || slot > lastSlot() ? null : at(slot).entry();
  }

  /** H(slot); null if neither log nor base can tell. */
  public @Nullable ChainHash hashAt(long slot) {
    Entry entry = entry(slot);
    if (entry != null) {
      return entry.hash();
    }
    return slot == base.slot() ? base.hash() : null;
  }

  /**
   * Whether it durably holds the entry at {@code slot} with this hash, or a snapshot beyond it;
   * what it lost by {@link #loseTail} counts as held.
   */
  public boolean holds(long slot, ChainHash hash) {
    if (snapshots.stream().anyMatch(stored -> !stored.damaged && stored.ref.slot() >= slot)) {
      return true;
    }
    return hash.equals(hashAt(slot)) || lost.contains(hash);
  }

  /** Where the complete snapshots were taken, ascending. */
  public List<Long> snapshotSlots() {
    return snapshots.stream().map(stored -> stored.ref.slot()).toList();
  }

  /** What the replica remembers of its group; survives what the log survives. */
  public SmallFile members() {
    return new SmallFile() {
      @Override
      public byte @Nullable [] read() {
        return members;
      }

      @Override
      public void replace(byte[] bytes) {
        members = bytes.clone(); // finds room on a full disk, too
      }
    };
  }

  /** Returns the file with the hashes of the replica's results. */
  public SmallFile results() {
    return new SmallFile() {
      @Override
      public byte @Nullable [] read() {
        return results;
      }

      @Override
      public void replace(byte[] bytes) {
        results = bytes.clone();
      }
    };
  }

  /** What was on a disk at one time. */
  public static final class Copy {
    private final SimDisk held = new SimDisk();
  }

  /** A copy of what is on it, as a backup or a snapshot of the volume. */
  public Copy copy() {
    Copy copy = new Copy();
    copy.held.take(this);
    return copy;
  }

  /**
   * Puts a copy in the place of what is there; for the oracle, entries that are only newer still
   * count as held, as they were when the protocol counted them.
   */
  public void putBack(Copy copy) {
    wipeButCountAsHeld();
    take(copy.held);
  }

  private void wipeButCountAsHeld() {
    countLogAsLost();
    List<ChainHash> held = new ArrayList<>(lost);
    wipe();
    lost.addAll(held);
  }

  private void countLogAsLost() {
    log.forEach(stored -> lost.add(stored.entry().hash()));
  }

  private void take(SimDisk other) {
    log.addAll(other.log);
    snapshots.addAll(other.snapshots);
    hardState = other.hardState;
    members = other.members;
    results = other.results;
    base = other.base;
    hardStateBefore = other.hardStateBefore;
    memory = other.memory;
    committed = other.committed;
  }

  /** Number of durable writes so far. */
  public long writes() {
    return writes;
  }

  // Faults.

  /**
   * The next sync fails: an unknown beginning of its writes is durable. The others stay readable in
   * memory, until the power fails or the next process writes them again.
   */
  public void failNextSync() {
    syncFails = true;
  }

  /** Memory is gone: what a failed sync left there alone is, too, and all that was built on it. */
  public void losePower() {
    Runnable back = platter;
    platter = null;
    if (back != null) {
      back.run();
    }
  }

  /** The next read finds a checksum that does not match, though the platter is fine. */
  public void failNextRead() {
    readFails = true;
  }

  /** Nothing but a small reserve of the log is left until there is room again. */
  public void setFull(boolean full) {
    this.full = full;
    reserveBytes = RESERVE_BYTES;
  }

  /** Nothing is written before this time. */
  public void stallUntil(long nanos) {
    stalledUntilNanos = Math.max(stalledUntilNanos, nanos);
  }

  /** Time before which nothing is written. */
  public long stalledUntilNanos() {
    return stalledUntilNanos;
  }

  /** Ends stalls, fullness and errors to come; what is damaged stays damaged. */
  public void heal() {
    syncFails = false;
    readFails = false;
    pendingLoss.disarm();
    full = false;
    stalledUntilNanos = 0;
  }

  /**
   * Flips a bit of the entry at a slot and of the copy of its header, so that nothing tells what
   * stood there; false if it is not there.
   */
  public boolean rot(long slot, int bit) {
    return rotEntry(slot, bit) && rotHeader(slot);
  }

  /** Flips a bit of the entry at a slot, the copy of its header stays; false if it is not there. */
  public boolean rotEntry(long slot, int bit) {
    if (entry(slot) == null) {
      return false;
    }
    Stored stored = at(slot);
    byte[] frame = stored.frame().clone();
    int at = Math.floorMod(bit >> 3, frame.length);
    frame[at] ^= (byte) (1 << (bit & 7));
    set(slot, new Stored(stored.entry(), frame, stored.headerWhole()));
    return true;
  }

  /** Damages the copy of an entry's header; false if it is not there. */
  public boolean rotHeader(long slot) {
    if (entry(slot) == null) {
      return false;
    }
    set(slot, new Stored(at(slot).entry(), at(slot).frame(), false));
    return true;
  }

  /**
   * Puts the bytes of another entry in the place of one, as a write to a wrong sector does; false
   * if either is not there.
   */
  public boolean misdirect(long slot, long other) {
    if (entry(slot) == null || entry(other) == null) {
      return false;
    }
    set(slot, new Stored(at(slot).entry(), at(other).frame(), at(slot).headerWhole()));
    return true;
  }

  /**
   * Whether the entry at a slot is in the log, as it was written, and so the copy of its header.
   */
  public boolean isWhole(long slot) {
    return entry(slot) != null && at(slot).isWhole() && at(slot).headerWhole();
  }

  /** Slots in the log whose entries are not as they were written. */
  public List<Long> damaged() {
    List<Long> damaged = new ArrayList<>();
    for (Stored stored : log) {
      if (!stored.isWhole()) {
        damaged.add(stored.entry().slot());
      }
    }
    return damaged;
  }

  /** Whether the entry at a slot is in the log, but not as it was written. */
  public boolean isDamaged(long slot) {
    return entry(slot) != null && !at(slot).isWhole();
  }

  /** Damages the newest snapshot; false if there is none. */
  public boolean rotSnapshot() {
    if (snapshots.isEmpty()) {
      return false;
    }
    snapshots.getLast().damaged = true;
    return true;
  }

  /**
   * Loses the last entries though they were synced, as a broken write-ahead log does. The loss is
   * known when the log is next read: its head is uncertain until the protocol has written that
   * down.
   *
   * <p>Truncations are rare, and undoing one is the harder case. So if the log was truncated, the
   * loss reaches back to the most recent truncation instead, see {@link #undoLastTruncation}.
   */
  public void loseTail(int entries) {
    if (entries > 0 && undoLastTruncation()) {
      return;
    }
    for (int i = 0; i < entries && !log.isEmpty(); i++) {
      lost.add(log.removeLast().entry().hash());
      markEndLost();
    }
  }

  /**
   * Loses all writes to the log from its most recent truncation on, so that the truncated entries
   * are back. The hard state, the commit marker and the snapshots stay the newest, as in the real
   * stores, and the head is uncertain.
   *
   * @return false if there is no truncation to undo
   */
  public boolean undoLastTruncation() {
    BeforeTruncation before = beforeTruncation;
    if (before == null) {
      return false;
    }
    beforeTruncation = null;
    platter = null;
    countLogAsLost();
    log.clear();
    log.addAll(before.log());
    base = before.base();
    markEndLost();
    return true;
  }

  /**
   * Makes the disk lose the next truncation of conflicting entries. It takes {@code writes} more
   * writes and fails the last of them, so the replica halts. The next start finds the log as after
   * {@link #undoLastTruncation}.
   *
   * <p>A loss at a random time rarely shows anything, because by then a snapshot has replaced the
   * revived entries, on this disk or on the leader's.
   */
  public void loseNextTruncation(int writes) {
    pendingLoss.arm(writes);
  }

  private void markEndLost() {
    if (memory.isWhole()) {
      memory = Memory.END_LOST;
    }
  }

  /**
   * Loses what stands beside the log, and the last hard state with it: the one before is found, and
   * nothing tells what is missing.
   */
  public void loseMarker() {
    hardState = hardStateBefore;
    memory = Memory.PROMISES_LOST;
    committed = 0;
  }

  /** Forgets everything, as a new disk does; faults to come stay. */
  public void wipe() {
    platter = null;
    log.clear();
    snapshots.clear();
    hardState = null;
    hardStateBefore = null;
    members = null;
    results = null;
    base = LogBase.EMPTY;
    lost.clear();
    pendingLoss.clear();
    beforeTruncation = null;
    memory = Memory.WHOLE;
    committed = 0;
    receiving = null;
    received = new byte[0];
  }

  /**
   * Forgets everything but that it was there: for the oracle its entries still count as held, as
   * they were when the protocol counted them.
   *
   * @param record the protocol's own, put there by an operator
   */
  public void lose(byte[] record) {
    wipeButCountAsHeld();
    hardState = record.clone();
  }

  /** Whether all that was ever synced is there, for all that the disk can tell. */
  Memory memory() {
    return memory;
  }

  /** Last slot that was noted as committed. */
  long committed() {
    return committed;
  }

  // What the stores do.

  /** A sync ends here without having written the rest: from now on memory is ahead. */
  void leaveInMemory() {
    List<Stored> logThen = List.copyOf(log);
    LogBase baseThen = base;
    byte @Nullable [] hardStateThen = hardState;
    Memory memoryThen = memory;
    long committedThen = committed;
    BeforeTruncation beforeTruncationThen = beforeTruncation;
    platter =
        () -> {
          log.clear();
          log.addAll(logThen);
          base = baseThen;
          hardState = hardStateThen;
          memory = memoryThen;
          committed = committedThen;
          beforeTruncation = beforeTruncationThen;
        };
  }

  /** All that can be read is written again, and synced. */
  void writeAgain() {
    platter = null;
  }

  /** Returns true if the disk has lost a truncation, and so must fail the current write. */
  boolean hasLostTruncation() {
    return pendingLoss.hasStruck();
  }

  /** Rolls the log back if a truncation was lost while the last replica ran. */
  void revealLostTruncation() {
    if (pendingLoss.takeStruck()) {
      undoLastTruncation();
    }
  }

  /** Whether this sync fails; asked once for each. */
  boolean takeSyncFailure() {
    boolean fails = syncFails;
    syncFails = false;
    return fails;
  }

  boolean isFull() {
    return full;
  }

  /** What is left of the reserve of a full disk. */
  long reserveBytes() {
    return reserveBytes;
  }

  /** Whether a write fits; it then takes its part of the reserve. */
  boolean takeRoom(long bytes) {
    if (full && bytes > reserveBytes) {
      return false;
    }
    reserveBytes -= full ? bytes : 0;
    return true;
  }

  void readOrFail() {
    if (readFails) {
      readFails = false;
      throw new StorageFault("simulated: a block read from the log fails its checksum");
    }
  }

  byte[] frame(long slot) {
    return at(slot).frame();
  }

  /** What the copy of the header tells; null if it is damaged. */
  @Nullable Entry header(long slot) {
    Stored stored = at(slot);
    return stored.headerWhole() ? stored.entry() : null;
  }

  /** Writes the copy of a header anew. */
  void completeHeader(long slot) {
    set(slot, Stored.whole(at(slot).entry()));
  }

  private void set(long slot, Stored stored) {
    log.set((int) (slot - base.slot() - 1), stored);
  }

  /** Applies one write, wholly; returns the entries that it truncated. */
  List<Entry> apply(DurableWrite write) {
    writes++;
    pendingLoss.onWrite();
    byte[] state = write.hardState();
    if (state != null) {
      hardStateBefore = hardState;
      hardState = state.clone();
      memory = Memory.WHOLE; // for the protocol knows, and has written that down
    }
    committed = Math.max(committed, write.committed());
    for (Entry entry : write.repair()) {
      Check.that(
          entry.hash().equals(hashAt(entry.slot())) && entry.slot() > base.slot(),
          "repairs slot %s with what never stood there",
          entry.slot());
      set(entry.slot(), Stored.whole(entry));
    }
    List<Entry> discarded = new ArrayList<>();
    long truncateFrom = write.truncateFrom();
    if (truncateFrom > 0) {
      Check.that(
          truncateFrom > base.slot(), "truncates from %s, base %s", truncateFrom, base.slot());
      if (truncateFrom <= lastSlot()) {
        beforeTruncation = new BeforeTruncation(base, List.copyOf(log));
        if (write.base() == null) { // otherwise a snapshot replaces the log
          pendingLoss.onTruncation();
        }
      }
      while (lastSlot() >= truncateFrom) {
        discarded.add(log.removeLast().entry());
      }
    }
    LogBase newBase = write.base();
    if (newBase != null) {
      moveBase(newBase);
    }
    for (Entry entry : write.append()) {
      Check.that(
          entry.slot() == lastSlot() + 1,
          "writes slot %s behind slot %s: a hole in the log on disk",
          entry.slot(),
          lastSlot());
      ChainHash before = lastSlot() == base.slot() ? base.hash() : at(lastSlot()).entry().hash();
      Check.that(
          entry.parentHash().equals(before),
          "log on disk would not chain: %s after %s",
          entry,
          before);
      log.add(Stored.whole(entry));
    }
    return discarded;
  }

  private void moveBase(LogBase newBase) {
    Check.that(
        newBase.slot() >= base.slot(), "base goes back to %s from %s", newBase.slot(), base.slot());
    if (newBase.slot() >= lastSlot()) {
      log.clear();
    } else {
      ChainHash there = hashAt(newBase.slot());
      Check.that(
          newBase.hash().equals(there),
          "base %s is not our log, which has %s",
          newBase,
          "" + there);
      log.subList(0, (int) (newBase.slot() - base.slot())).clear();
    }
    base = newBase;
  }

  private Stored at(long slot) {
    return log.get((int) (slot - base.slot() - 1));
  }

  long logBytes() {
    return log.stream().mapToLong(stored -> stored.frame().length).sum();
  }

  List<StoredSnapshot> snapshots() {
    return snapshots;
  }

  void addSnapshot(StoredSnapshot snapshot) {
    snapshots.removeIf(stored -> stored.ref.id().equals(snapshot.ref.id()));
    snapshots.add(snapshot);
    snapshots.sort(
        Comparator.<StoredSnapshot>comparingLong(stored -> stored.ref.slot())
            .thenComparing(stored -> stored.ref.id()));
  }

  @Nullable SnapshotRef receiving() {
    return receiving;
  }

  byte[] received() {
    return received;
  }

  void receive(@Nullable SnapshotRef snapshot, byte[] bytes) {
    receiving = snapshot;
    received = bytes;
  }
}
