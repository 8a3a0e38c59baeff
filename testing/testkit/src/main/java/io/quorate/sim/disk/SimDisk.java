// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.disk;

import io.quorate.api.NodeId;
import io.quorate.core.check.Check;
import io.quorate.core.identity.Membership;
import io.quorate.core.log.ChainHash;
import io.quorate.core.log.DurableWrite;
import io.quorate.core.log.Entry;
import io.quorate.core.log.LogBase;
import io.quorate.core.log.Memory;
import io.quorate.core.log.SnapshotRef;
import io.quorate.core.port.LogStore;
import io.quorate.core.port.LogStore.NoSpace;
import io.quorate.core.port.LogStore.StorageFault;
import io.quorate.core.port.SmallFile;
import io.quorate.core.port.SnapshotStore;
import io.quorate.sim.world.CrashSwitch;
import io.quorate.sim.world.SimRandom;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The durable contents of one machine's disk, which survive crashes. A write is added only after it
 * has been synced.
 */
public final class SimDisk {
  /** The space that is reserved for the log on a full disk, in bytes. */
  private static final long RESERVE_BYTES = 20_000;

  /** Notified after each write becomes durable. */
  public interface WriteObserver {
    /** Called for a durable write, with the entries that it truncated. */
    void onDurable(DurableWrite write, List<Entry> discarded);
  }

  /**
   * A log entry on the simulated disk. It holds the entry as written, the stored bytes (which may
   * be corrupt), and whether the redundant copy of its header is intact.
   */
  private record StoredEntry(Entry entry, byte[] frame, boolean headerIntact) {
    static StoredEntry intact(Entry entry) {
      return new StoredEntry(entry, entry.frame(), true);
    }

    boolean isWhole() {
      return Arrays.equals(entry.frame(), frame);
    }
  }

  /** A small file. Unlike other writes, its replacement succeeds even if the disk is full. */
  private static final class StoredFile implements SmallFile {
    private byte @Nullable [] content;
    private long directoryId;

    @Override
    public byte @Nullable [] read() {
      return content;
    }

    @Override
    public void replace(byte[] bytes) {
      content = bytes.clone();
    }

    @Override
    public long directoryId() {
      return directoryId;
    }

    void copyFrom(StoredFile other) {
      content = other.content;
      directoryId = other.directoryId;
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

  /**
   * The contents of the log just before a truncation, saved so that a fault can undo the
   * truncation.
   */
  private record PreTruncationState(LogBase base, List<StoredEntry> log) {}

  private final List<StoredEntry> log = new ArrayList<>();
  private final List<StoredSnapshot> snapshots = new ArrayList<>();
  private byte @Nullable [] hardState;
  private byte @Nullable [] previousHardState;
  private final StoredFile members = new StoredFile();
  private final StoredFile results = new StoredFile();
  private final StoredFile backend = new StoredFile();
  private int configuredGeneration = -1;
  private @Nullable String logBackend;
  private LogBase base = LogBase.EMPTY;
  private final HashSet<ChainHash> lost = new HashSet<>();
  private @Nullable PreTruncationState beforeTruncation;
  private final LostTruncationFault pendingLoss = new LostTruncationFault();
  private Memory memory = Memory.WHOLE;
  private long committed;
  private @Nullable SnapshotRef receiving;
  private byte[] received = {};
  private @Nullable Runnable undoUnsyncedWrites;
  private List<Long> damagedAtFailedSync = List.of();
  private boolean syncFails;
  private boolean readFails;
  private boolean outOfDescriptors;
  private boolean full;
  private boolean snapshotsFail;
  private boolean snapshotWritesFail;
  private long snapshotsAdded;
  private long reserveBytes;
  private long stalledUntilNanos;

  /** Opens the log outside a simulated process, for a tool, a unit test or a benchmark. */
  public LogStore openLog() {
    return new SimLogStore(this, new CrashSwitch(), new SimRandom(1), (_, _) -> {});
  }

  /** Opens the snapshots outside a simulated process. */
  public SnapshotStore openSnapshots() {
    return new SimSnapshotStore(this, new CrashSwitch());
  }

  /** Returns the slot, epoch and hash that precede the first entry. */
  public LogBase base() {
    return base;
  }

  /** Returns the last slot, or the base slot if the log is empty. */
  public long lastSlot() {
    return base.slot() + log.size();
  }

  /** Returns the protocol's hard state, or null if none was written. */
  public byte @Nullable [] hardState() {
    return hardState;
  }

  /** Returns the entry as originally written, ignoring damage, or null if it is not in the log. */
  public @Nullable Entry entry(long slot) {
    return slot <= base.slot() || slot > lastSlot() ? null : storedEntryAt(slot).entry();
  }

  /** Returns the chain hash at a slot, or null if neither the log nor its base has it. */
  public @Nullable ChainHash hashAt(long slot) {
    Entry entry = entry(slot);
    if (entry != null) {
      return entry.hash();
    }
    return slot == base.slot() ? base.hash() : null;
  }

  /**
   * Returns true if the disk holds this entry or a snapshot that covers it. Entries lost through
   * {@link #loseTail} count as held.
   */
  public boolean holds(long slot, ChainHash hash) {
    if (snapshots.stream().anyMatch(stored -> !stored.damaged && stored.ref.slot() >= slot)) {
      return true;
    }
    return hash.equals(hashAt(slot)) || lost.contains(hash);
  }

  /** Returns the slots of the complete snapshots in ascending order. */
  public List<Long> snapshotSlots() {
    return snapshots.stream().map(stored -> stored.ref.slot()).toList();
  }

  /** Returns the membership file, which is as durable as the log. */
  public SmallFile members() {
    return members;
  }

  /**
   * Returns the file in which the replica stores the hashes of command results for divergence
   * detection.
   */
  public SmallFile results() {
    return results;
  }

  /** Returns the file that records the last backend switch. */
  public SmallFile backend() {
    return backend;
  }

  /**
   * Returns the generation of the backend in the machine's configuration file, or -1 if the disk is
   * empty.
   */
  public int configuredGeneration() {
    return configuredGeneration;
  }

  /** Sets the backend in the machine's configuration file to that of the given generation. */
  public void configure(int generation) {
    configuredGeneration = generation;
  }

  /** Returns the name of the backend that created the log, or null if it was not recorded. */
  public @Nullable String logBackend() {
    return logBackend;
  }

  /** Records the name of the backend that created the log. */
  public void setLogBackend(String name) {
    logBackend = name;
  }

  /**
   * Deletes the log and the hard state for a backend switch. The oracle still treats the entries as
   * durable, because the old protocol may have counted them toward a quorum.
   */
  public void deleteLog() {
    countLogAsLost();
    clearLog();
  }

  private void clearLog() {
    undoUnsyncedWrites = null;
    log.clear();
    hardState = null;
    previousHardState = null;
    base = LogBase.EMPTY;
    pendingLoss.clear();
    beforeTruncation = null;
    memory = Memory.WHOLE;
    committed = 0;
  }

  /** A point-in-time copy of a disk. */
  public static final class Copy {
    private final SimDisk held = new SimDisk();
  }

  /** Copies the disk, like a backup or a volume snapshot. */
  public Copy copy() {
    Copy copy = new Copy();
    copy.held.copyFrom(this);
    return copy;
  }

  /**
   * Restores the disk from a copy. The oracle still treats the newer entries as durable, because
   * they were on disk when the protocol counted them toward a quorum.
   */
  public void putBack(Copy copy) {
    wipeAndRecordLostEntries();
    copyFrom(copy.held);
  }

  /** Empties the disk. The oracle still treats the old entries as durable. */
  public void wipeAndRecordLostEntries() {
    countLogAsLost();
    List<ChainHash> held = new ArrayList<>(lost);
    wipe();
    lost.addAll(held);
  }

  private void countLogAsLost() {
    log.forEach(stored -> lost.add(stored.entry().hash()));
  }

  private void copyFrom(SimDisk other) {
    log.addAll(other.log);
    snapshots.addAll(other.snapshots);
    hardState = other.hardState;
    members.copyFrom(other.members);
    results.copyFrom(other.results);
    backend.copyFrom(other.backend);
    configuredGeneration = other.configuredGeneration;
    base = other.base;
    previousHardState = other.previousHardState;
    memory = other.memory;
    committed = other.committed;
  }

  // Fault injection.

  /**
   * Makes the next sync fail after persisting an unknown prefix of its writes. The other writes
   * stay readable in the page cache until the power fails or the next process rewrites them.
   */
  public void failNextSync() {
    syncFails = true;
  }

  /**
   * Simulates a power failure. Discards the writes that a failed sync left in the page cache, and
   * all later writes.
   */
  public void losePower() {
    Runnable back = undoUnsyncedWrites;
    undoUnsyncedWrites = null;
    if (back != null) {
      back.run();
    }
  }

  /** Makes the next read fail its checksum, although the stored data is intact. */
  public void failNextRead() {
    readFails = true;
  }

  /** Makes log reads fail for lack of file descriptors until the disk is healed. */
  public void exhaustDescriptors() {
    outOfDescriptors = true;
  }

  /** Makes snapshot writes fail until the disk is healed. Log writes are not affected. */
  public void failSnapshots() {
    snapshotsFail = true;
  }

  /** Sets whether the writes of a snapshot that has already begun fail. */
  public void setSnapshotWritesFail(boolean fail) {
    snapshotWritesFail = fail;
  }

  boolean snapshotWritesFail() {
    return snapshotWritesFail;
  }

  /** Returns how many snapshots were ever saved or received. */
  public long snapshotsAdded() {
    return snapshotsAdded;
  }

  boolean snapshotsFail() {
    return snapshotsFail;
  }

  /** Sets whether the disk is full. A full disk has only a small reserve for the log. */
  public void setFull(boolean full) {
    this.full = full;
    reserveBytes = RESERVE_BYTES;
  }

  /** Blocks writes until the given time. */
  public void stallUntil(long nanos) {
    stalledUntilNanos = Math.max(stalledUntilNanos, nanos);
  }

  /** Returns the time until which writes are blocked. */
  public long stalledUntilNanos() {
    return stalledUntilNanos;
  }

  /** Ends stalls, frees space and cancels pending errors. Existing damage remains. */
  public void heal() {
    snapshotsFail = false;
    syncFails = false;
    readFails = false;
    outOfDescriptors = false;
    pendingLoss.disarm();
    full = false;
    stalledUntilNanos = 0;
  }

  /**
   * Corrupts both an entry and its header copy, so that the entry cannot be identified. Returns
   * false if the slot is not in the log.
   */
  public boolean rot(long slot, int bit) {
    return rotEntry(slot, bit) && rotHeader(slot);
  }

  /** Flips a bit in an entry, but not in its header copy. Returns false if the entry is missing. */
  public boolean rotEntry(long slot, int bit) {
    if (entry(slot) == null) {
      return false;
    }
    StoredEntry stored = storedEntryAt(slot);
    byte[] frame = stored.frame().clone();
    int at = Math.floorMod(bit >> 3, frame.length);
    frame[at] ^= (byte) (1 << (bit & 7));
    set(slot, new StoredEntry(stored.entry(), frame, stored.headerIntact()));
    return true;
  }

  /** Corrupts an entry's header copy. Returns false if the entry is missing. */
  public boolean rotHeader(long slot) {
    if (entry(slot) == null) {
      return false;
    }
    set(slot, new StoredEntry(storedEntryAt(slot).entry(), storedEntryAt(slot).frame(), false));
    return true;
  }

  /**
   * Overwrites an entry with another one, like a misdirected write. Returns false if either is
   * missing.
   */
  public boolean misdirect(long slot, long other) {
    if (entry(slot) == null || entry(other) == null) {
      return false;
    }
    set(
        slot,
        new StoredEntry(
            storedEntryAt(slot).entry(),
            storedEntryAt(other).frame(),
            storedEntryAt(slot).headerIntact()));
    return true;
  }

  /** Returns true if the entry is in the log, and both it and its header copy are intact. */
  public boolean isWhole(long slot) {
    return entry(slot) != null
        && storedEntryAt(slot).isWhole()
        && storedEntryAt(slot).headerIntact();
  }

  /** Returns the slots of the entries that are {@linkplain #isDamaged damaged}. */
  public List<Long> damaged() {
    List<Long> damaged = new ArrayList<>();
    for (StoredEntry stored : log) {
      if (isDamaged(stored.entry().slot())) {
        damaged.add(stored.entry().slot());
      }
    }
    return damaged;
  }

  /**
   * Returns true if the entry is in the log but corrupt, or a power failure would undo its repair.
   */
  public boolean isDamaged(long slot) {
    return entry(slot) != null
        && (!storedEntryAt(slot).isWhole()
            || (undoUnsyncedWrites != null && damagedAtFailedSync.contains(slot)));
  }

  /** Corrupts the newest snapshot. Returns false if there is none. */
  public boolean rotSnapshot() {
    if (snapshots.isEmpty()) {
      return false;
    }
    snapshots.getLast().damaged = true;
    return true;
  }

  /**
   * Drops the last entries although they were synced, like a corrupt write-ahead log. The next
   * recovery detects the loss, and reports the end of the log as uncertain until the protocol has
   * persisted that fact.
   *
   * <p>If the log has been truncated, all writes since the most recent truncation are lost instead,
   * because that case is rare and harder to recover from (see {@link #undoLastTruncation}).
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
   * Discards the most recent log truncation and all later log writes, so that the truncated entries
   * reappear. The hard state, the commit marker and the snapshots are not rolled back, as in the
   * real stores, and the end of the log is reported as uncertain.
   *
   * @return false if there is no truncation to undo
   */
  public boolean undoLastTruncation() {
    PreTruncationState before = beforeTruncation;
    if (before == null) {
      return false;
    }
    beforeTruncation = null;
    undoUnsyncedWrites = null;
    countLogAsLost();
    log.clear();
    log.addAll(before.log());
    base = before.base();
    markEndLost();
    return true;
  }

  /**
   * Makes the disk lose the next truncation of conflicting entries. The disk accepts {@code writes}
   * more writes and fails the last of them, so the replica halts. On restart, the log is in the
   * state described in {@link #undoLastTruncation}.
   *
   * <p>The loss must occur soon after the truncation to expose a bug. Later, a snapshot on this
   * replica or on the leader would usually cover the entries that reappear.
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
   * Simulates the loss of the latest hard state and of the marker that the store uses to detect
   * lost writes. Recovery finds the previous hard state and cannot determine how much data is
   * missing.
   */
  public void loseMarker() {
    hardState = previousHardState;
    memory = Memory.PROMISES_LOST;
    committed = 0;
  }

  /** Deletes the members file, as an operator does after restoring a copy. */
  public void deleteMembers() {
    // A real directory keeps its id in the identity file.
    members.directoryId = Membership.read(members, NodeId.of("any"), List.of(), 0).directoryId();
    members.content = null;
  }

  /** Erases the disk. Pending I/O errors and stalls remain. */
  public void wipe() {
    clearLog();
    snapshots.clear();
    List.of(members, results, backend).forEach(file -> file.copyFrom(new StoredFile()));
    configuredGeneration = -1;
    lost.clear();
    receiving = null;
    received = new byte[0];
  }

  /**
   * Replaces the disk with a new one. The oracle still treats the old entries as durable, because
   * they were on disk when the protocol counted them toward a quorum.
   *
   * @param record the hard state that the operator writes to the new disk
   */
  public void lose(byte[] record) {
    wipeAndRecordLostEntries();
    hardState = record.clone();
  }

  /** Returns the kind of data loss that the disk has detected, if any. */
  Memory memory() {
    return memory;
  }

  /** Returns the last slot recorded as committed. */
  long committed() {
    return committed;
  }

  // Methods used by SimLogStore and SimSnapshotStore.

  /** Marks the point at which a sync fails. Later writes exist only in the page cache. */
  void markSyncFailure() {
    damagedAtFailedSync = damaged();
    List<StoredEntry> logThen = List.copyOf(log);
    LogBase baseThen = base;
    byte @Nullable [] hardStateThen = hardState;
    Memory memoryThen = memory;
    long committedThen = committed;
    PreTruncationState beforeTruncationThen = beforeTruncation;
    undoUnsyncedWrites =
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

  /**
   * Makes the writes in the page cache durable, simulating a store that rewrites them during
   * recovery.
   */
  void persistCachedWrites() {
    undoUnsyncedWrites = null;
  }

  /**
   * Returns true if the lost-truncation fault has triggered, in which case the current write must
   * fail.
   */
  boolean hasLostTruncation() {
    return pendingLoss.hasTriggered();
  }

  /**
   * Undoes the last truncation if the lost-truncation fault triggered before the restart. Called
   * during log recovery.
   */
  void applyLostTruncation() {
    if (pendingLoss.takeTriggered()) {
      undoLastTruncation();
    }
  }

  /** Returns true if the current sync must fail. Called once per sync. */
  boolean takeSyncFailure() {
    boolean fails = syncFails;
    syncFails = false;
    return fails;
  }

  /** Returns true if the disk has no free space. */
  public boolean isFull() {
    return full;
  }

  /** Returns the number of bytes that the log can still write while the disk is full. */
  long reserveBytes() {
    return reserveBytes;
  }

  /**
   * Returns true if there is enough space for a write. If the disk is full, the write uses up space
   * reserved for the log.
   */
  boolean allocateSpace(long bytes) {
    if (full && bytes > reserveBytes) {
      return false;
    }
    reserveBytes -= full ? bytes : 0;
    return true;
  }

  void readOrFail() {
    if (outOfDescriptors) {
      throw new NoSpace("simulated: too many open files");
    }
    if (readFails) {
      readFails = false;
      throw new StorageFault(SimLogStore.READ_FAILED);
    }
  }

  byte[] frame(long slot) {
    return storedEntryAt(slot).frame();
  }

  /**
   * Identifies an entry from the redundant copy of its header. Returns null if that copy is
   * corrupt.
   */
  @Nullable Entry header(long slot) {
    StoredEntry stored = storedEntryAt(slot);
    return stored.headerIntact() ? stored.entry() : null;
  }

  /** Restores the redundant copy of an entry's header from the intact entry. */
  void repairHeader(long slot) {
    set(slot, StoredEntry.intact(storedEntryAt(slot).entry()));
  }

  private void set(long slot, StoredEntry stored) {
    log.set((int) (slot - base.slot() - 1), stored);
  }

  /** Applies one write atomically and returns the entries that it truncated. */
  List<Entry> apply(DurableWrite write) {

    pendingLoss.onWrite();
    byte[] state = write.hardState();
    if (state != null) {
      previousHardState = hardState;
      hardState = state.clone();
      // The protocol records any data loss in its hard state, so the disk can stop reporting the
      // loss.
      memory = Memory.WHOLE;
    }
    committed = Math.max(committed, write.committed());
    for (Entry entry : write.repair()) {
      Check.that(
          entry.hash().equals(hashAt(entry.slot())) && entry.slot() > base.slot(),
          "the repaired entry at slot %s does not match the original entry",
          entry.slot());
      set(entry.slot(), StoredEntry.intact(entry));
    }
    List<Entry> discarded = new ArrayList<>();
    long truncateFrom = write.truncateFrom();
    if (truncateFrom > 0) {
      Check.that(
          truncateFrom > base.slot(),
          "cannot truncate from slot %s: the log base is slot %s",
          truncateFrom,
          base.slot());
      if (truncateFrom <= lastSlot()) {
        beforeTruncation = new PreTruncationState(base, List.copyOf(log));
        if (write.base() == null) { // Ignore truncations that are part of installing a snapshot.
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
          "appending slot %s after slot %s would leave a hole in the log on disk",
          entry.slot(),
          lastSlot());
      ChainHash before =
          lastSlot() == base.slot() ? base.hash() : storedEntryAt(lastSlot()).entry().hash();
      Check.that(
          entry.parentHash().equals(before),
          "broken hash chain on disk: %s does not follow %s",
          entry,
          before);
      log.add(StoredEntry.intact(entry));
    }
    return discarded;
  }

  private void moveBase(LogBase newBase) {
    Check.that(
        newBase.slot() >= base.slot(),
        "the log base moved backwards to slot %s from slot %s",
        newBase.slot(),
        base.slot());
    if (newBase.slot() >= lastSlot()) {
      log.clear();
    } else {
      ChainHash existingHash = hashAt(newBase.slot());
      Check.that(
          newBase.hash().equals(existingHash),
          "the new log base %s does not match the entry at that slot, whose hash is %s",
          newBase,
          "" + existingHash);
      log.subList(0, (int) (newBase.slot() - base.slot())).clear();
    }
    base = newBase;
  }

  private StoredEntry storedEntryAt(long slot) {
    return log.get((int) (slot - base.slot() - 1));
  }

  long logBytes() {
    long bytes = 0;
    for (var stored : log) {
      bytes += stored.frame().length;
    }
    return bytes;
  }

  List<StoredSnapshot> snapshots() {
    return snapshots;
  }

  void addSnapshot(StoredSnapshot snapshot) {
    snapshotsAdded++;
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
