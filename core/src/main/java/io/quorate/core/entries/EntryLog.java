// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.entries;

import io.quorate.core.check.Check;
import io.quorate.core.group.Configuration;
import io.quorate.core.group.ConfigurationHistory;
import io.quorate.core.log.ChainHash;
import io.quorate.core.log.DurableState;
import io.quorate.core.log.DurableWrite;
import io.quorate.core.log.Entry;
import io.quorate.core.log.EntryKind;
import io.quorate.core.log.EpochRuns;
import io.quorate.core.log.FaultySlot;
import io.quorate.core.log.FaultySlots;
import io.quorate.core.log.LogBase;
import io.quorate.core.log.LogHead;
import io.quorate.core.log.LogTail;
import io.quorate.core.log.LogView;
import io.quorate.core.log.PendingRepairs;
import io.quorate.core.log.SnapshotRef;
import io.quorate.core.log.WriteQueue;
import io.quorate.core.protocol.Effects;
import io.quorate.core.protocol.Now;
import io.quorate.core.protocol.Outgoing;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The log of one replica, with its durable and commit positions. {@link #flush} combines the
 * buffered changes and the protocol's hard state into one write, and holds back dependent messages
 * until that write is durable. The protocol decides when to truncate or compact.
 *
 * <p>Invariants: base ≤ commit ≤ last; durable ≤ last; commit never decreases.
 */
public final class EntryLog {
  private final LogTail tail;
  private final EpochRuns epochs = new EpochRuns(LogBase.EMPTY);
  private final ConfigurationHistory configurations;
  private final WriteQueue writes = new WriteQueue();
  private final PendingRepairs repairs = new PendingRepairs();

  private LogBase base = LogBase.EMPTY;
  private @Nullable SnapshotRef newestSnapshot;
  private long lastIndex;
  private long timeFloorNanos;
  private long commit;
  private long committedBefore;
  private long durable;

  // Changes made while handling the current event, which the next flush writes to disk.
  private long truncateFrom;
  private @Nullable LogBase newBase;
  private List<Entry> appended = new ArrayList<>();
  private List<Outgoing> releases = new ArrayList<>();

  /**
   * Creates an empty log.
   *
   * @param initialMembers the initial members, used until the log or a snapshot has a configuration
   * @param windowBytesMax how many bytes of the tail to keep in memory
   */
  public EntryLog(Configuration initialMembers, long windowBytesMax) {
    this.tail = new LogTail(LogBase.EMPTY, windowBytesMax);
    this.configurations = new ConfigurationHistory(initialMembers);
  }

  /**
   * Restores the state from disk. The log and the snapshot are written separately, so this also
   * reconciles them in case the replica crashed between the two writes.
   */
  public void restore(DurableState state) {
    base = state.base();
    epochs.restore(state);
    tail.restore(state);
    lastIndex = state.head().nextIndex() - 1;
    timeFloorNanos = state.head().timeFloorNanos();
    state.faulty().forEach(repairs.faulty()::add);
    state.configurations().forEach(configurations::append);
    durable = last();
    commit = base.slot();
    SnapshotRef snapshot = state.snapshot();
    newestSnapshot = snapshot;
    if (snapshot != null) {
      Check.that(
          snapshot.slot() >= base.slot(),
          "snapshot at slot %s is older than the start of the log",
          snapshot.slot());
      beginBehind(snapshot);
    }
    committedBefore = state.committed();
    writes.restoreCommitMarker(everCommitted());
  }

  /**
   * Ignores the persisted commit position that {@link #restore} found. After losing synced writes,
   * the protocol must call this at every startup until it has recovered. The lost writes may
   * include a truncation, so the log may contain stale entries below the commit position. See
   * {@link DurableState#headCertain}.
   */
  public void ignoreCommitMarker() {
    committedBefore = 0;
  }

  /** Returns the in-memory tail of the log. */
  public LogView window() {
    return tail;
  }

  /** Returns the log's base, which is the position just before the first retained entry. */
  public LogBase base() {
    return base;
  }

  /** Returns the last slot, or the base's slot if there is no entry. */
  public long last() {
    return epochs.lastSlot();
  }

  /** Returns the epoch of the last slot. */
  public long lastEpoch() {
    return epochs.lastEpoch();
  }

  /** Returns the index of the next entry's first command. */
  public long nextIndex() {
    return lastIndex + 1;
  }

  /** Returns the minimum consensus time that the next entry may have. */
  public long timeFloorNanos() {
    return timeFloorNanos;
  }

  /** Returns the chain hash of the last slot. */
  public ChainHash lastHash() {
    return tail.lastHash();
  }

  /** Returns true if the slot is in the log or is the base slot. */
  public boolean has(long slot) {
    return epochs.has(slot);
  }

  /**
   * Returns true if the entry at the given slot has the given epoch. The slot may be the log's
   * base.
   */
  public boolean matches(long slot, long expectedEpoch) {
    return epochs.has(slot) && epochs.epochAt(slot) == expectedEpoch;
  }

  /** Returns the epoch of a slot for which {@link #has} is true. */
  public long epochAt(long slot) {
    return epochs.epochAt(slot);
  }

  /** Returns the first slot in the log that has the same epoch as the given slot. */
  public long firstSlotOfRun(long slot) {
    return epochs.firstSlotOfRun(slot);
  }

  /** Returns the chain hash of a slot, or null if it is not in memory. */
  public @Nullable ChainHash hashAt(long slot) {
    if (slot == base.slot()) {
      return base.hash();
    }
    if (slot == tail.lastSlot()) {
      return tail.lastHash();
    }
    Entry entry = tail.get(slot);
    if (entry != null) {
      return entry.hash();
    }
    Entry next = tail.get(slot + 1);
    if (next != null) {
      return next.parentHash();
    }
    FaultySlot damaged = faulty().at(slot);
    return damaged == null ? null : damaged.hash();
  }

  /** Returns the configurations in this log, committed or not. */
  public ConfigurationHistory configurations() {
    return configurations;
  }

  /**
   * Returns the last slot up to which this replica counts towards a commit quorum. Every entry up
   * to it is durable, and is either intact or known to be committed.
   */
  public long durable() {
    return Math.min(durable, soundThrough());
  }

  /** Returns the last slot up to which every entry is either intact or known to be committed. */
  public long soundThrough() {
    return faulty().firstFrom(everCommitted() + 1) - 1;
  }

  /** Returns the last slot that was written durably, even if it is damaged now. */
  public long written() {
    return durable;
  }

  /** Returns the entries that are damaged on this disk. */
  public FaultySlots faulty() {
    return repairs.faulty();
  }

  /** Returns true if a configuration entry was unreadable at startup and is not yet repaired. */
  public boolean membersUnread() {
    return membersUnreadThrough(last());
  }

  private boolean membersUnreadThrough(long end) {
    return !faulty().isEmpty()
        && faulty().all().stream()
            .filter(slot -> slot.changesMembers() && slot.slot() <= end)
            .anyMatch(slot -> configurations.at(slot.slot()).slot() < slot.slot());
  }

  /**
   * Marks an entry as damaged on disk, and repairs it immediately if a copy is still in memory.
   * Does nothing if the entry has since been truncated or compacted.
   */
  public void markFaulty(FaultySlot slot) {
    long at = slot.slot();
    boolean ours = at > base.slot() && at <= durable && matches(at, slot.epoch());
    if (!ours || faulty().at(at) != null) {
      return;
    }
    ChainHash known = hashAt(at);
    Check.that(
        known == null || known.equals(slot.hash()),
        "found two different entries with the same epoch at slot %s",
        at);
    faulty().add(slot);
    Entry held = tail.get(at);
    if (held != null) {
      repair(held);
    }
  }

  /**
   * Replaces a damaged entry with an intact copy. Returns false if the copy is corrupt or matches
   * no entry that is waiting for repair.
   */
  public boolean repair(Entry entry) {
    boolean wasDamaged = repairs.enqueue(entry);
    if (wasDamaged && entry.kind() == EntryKind.CONFIGURATION) {
      configurations.putBack(entry);
    }
    return wasDamaged;
  }

  /** Returns the last slot known to be committed. */
  public long commit() {
    return commit;
  }

  /**
   * Returns the last slot known to be committed, including commits recorded before a restart.
   *
   * <p>Rule: Persist the commit index.
   */
  public long everCommitted() {
    return Math.max(commit, committedBefore);
  }

  /** Records that everything up to {@code slot} is committed. */
  public void commitTo(long slot) {
    Check.that(
        slot > commit && slot <= last(),
        "cannot commit slot %s: commit slot is %s, last slot is %s",
        slot,
        commit,
        last());
    commit = slot;
  }

  /** Appends an entry. */
  public void append(Entry entry) {
    tail.append(entry);
    epochs.append(entry.slot(), entry.epoch());
    lastIndex = entry.lastIndex();
    timeFloorNanos = entry.timeFloorNanos();
    if (entry.kind() == EntryKind.CONFIGURATION) {
      configurations.append(entry);
    }
    appended.add(entry);
  }

  /**
   * Removes {@code slot} and all later entries. The caller must append an entry at {@code slot} in
   * the same step.
   *
   * @param hashBefore the chain hash of the previous slot
   */
  public void truncateFrom(long slot, ChainHash hashBefore) {
    Check.that(
        truncateFrom == 0 && appended.isEmpty(),
        "cannot truncate from slot %s: the log has unflushed changes",
        slot);
    ChainHash known = hashAt(slot - 1);
    Check.that(
        known == null || known.equals(hashBefore),
        "cannot truncate from slot %s: the previous entry does not have the expected hash %s",
        slot,
        hashBefore);
    tail.truncateFrom(slot, hashBefore);
    epochs.truncateFrom(slot);
    configurations.truncateFrom(slot);
    repairs.truncateFrom(slot);
    durable = Math.min(durable, slot - 1);
    writes.truncateFrom(slot);
    truncateFrom = slot;
  }

  /** Truncates the log so that it ends at the given position. */
  public void endAt(LogHead end) {
    truncateFrom(end.slot() + 1, end.hash());
    lastIndex = end.nextIndex() - 1;
    timeFloorNanos = end.timeFloorNanos();
  }

  /**
   * Drops the entries that a snapshot covers. If they include an unreadable configuration entry,
   * the snapshot's configuration replaces it. Rule: Reload the membership when its entry is
   * replaced.
   */
  public void compactThrough(SnapshotRef snapshot) {
    if (membersUnreadThrough(snapshot.slot())) {
      configurations.rebase(snapshot.slot(), snapshot.configuration());
    }
    compactThrough(snapshot.base());
  }

  /**
   * Compacts the log up to and including the given position, which must be covered by a local
   * snapshot.
   */
  public void compactThrough(LogBase cut) {
    Check.that(
        !membersUnreadThrough(cut.slot()),
        "cannot compact through slot %s: a damaged configuration entry has not been repaired yet",
        cut.slot());
    Check.that(
        cut.slot() <= commit,
        "cannot compact through slot %s: commit slot is %s",
        cut.slot(),
        commit);
    Check.that(
        matches(cut.slot(), cut.epoch()),
        "cannot compact: the log has no entry at slot %s with epoch %s",
        cut.slot(),
        cut.epoch());
    tail.dropThrough(cut.slot());
    epochs.dropThrough(cut.slot());
    repairs.dropThrough(cut.slot());
    base = cut;
    newBase = cut;
  }

  /**
   * Reconciles the log with a complete snapshot. If the log contains the snapshot's last entry, all
   * entries are kept. Otherwise the log is cleared and restarts after the snapshot.
   *
   * @return true if the entries were kept
   */
  public boolean beginBehind(SnapshotRef snapshot) {
    if (matches(snapshot.slot(), snapshot.epoch())) {
      ChainHash known = hashAt(snapshot.slot());
      Check.that(
          known == null || known.equals(snapshot.hash()),
          "snapshot at slot %s does not match the log's chain hash %s",
          snapshot.slot(),
          known == null ? ChainHash.ROOT : known);
      commit = Math.max(commit, snapshot.slot());
      configurations.rebase(snapshot.slot(), snapshot.configuration());
      return true;
    }
    if (last() > base.slot()) {
      truncateFrom = base.slot() + 1;
      durable = base.slot();
      writes.truncateFrom(truncateFrom);
      configurations.truncateFrom(truncateFrom);
    }
    repairs.truncateFrom(0);
    base = snapshot.base();
    newBase = base;
    tail.reset(base);
    epochs.reset(base);
    lastIndex = snapshot.lastIndex();
    timeFloorNanos = snapshot.timeFloorNanos();
    commit = snapshot.slot();
    configurations.rebase(snapshot.slot(), snapshot.configuration());
    return false;
  }

  /**
   * Queues a message to be sent once the currently buffered log changes have been synced to disk.
   */
  public void release(Outgoing message) {
    releases.add(message);
  }

  /** Returns true if there are buffered log changes that have not been flushed yet. */
  public boolean changed() {
    return truncateFrom != 0 || newBase != null || !appended.isEmpty() || repairs.pending();
  }

  /**
   * Writes the buffered changes to disk. Messages passed to {@code release()} are sent once that
   * write is synced. If nothing is buffered and the disk is idle, this may write just the latest
   * commit position.
   *
   * @param hardState the protocol's hard state, or null if it is unchanged
   */
  public void flush(byte @Nullable [] hardState, Now now, Effects out) {
    boolean note = writes.isCommitMarkerDue(commit, now.monotonicNanos());
    if (hardState == null && !changed() && releases.isEmpty() && !note) {
      return;
    }
    List<Outgoing> released = releases.isEmpty() ? List.of() : releases;
    List<Entry> entries = appended.isEmpty() ? List.of() : appended;
    DurableWrite write =
        writes.next(
            hardState,
            repairs.take(),
            truncateFrom,
            newBase,
            entries,
            last(),
            commit,
            now.monotonicNanos());
    faulty().written(write.token());
    out.persist(write, released);
    truncateFrom = 0;
    newBase = null;
    if (!appended.isEmpty()) {
      appended = new ArrayList<>(4);
    }
    if (!releases.isEmpty()) {
      releases = new ArrayList<>(4);
    }
  }

  /**
   * Records that all writes up to {@code token} are durable.
   *
   * @return true if one of them repaired an entry
   */
  public boolean persisted(long token) {
    long reached = writes.done(token);
    Check.that(reached <= last(), "durable slot %s is beyond the last slot %s", reached, last());
    durable = Math.max(durable, reached);
    return faulty().persisted(token);
  }

  /** Returns true if the most recently written hard state is durable. */
  public boolean hardStateDurable() {
    return writes.hardStateDurable();
  }

  /** Returns true if no write is in flight. */
  public boolean idle() {
    return writes.idle();
  }

  /**
   * Returns the monotonic start time of the oldest write in flight, or {@link Long#MAX_VALUE} if
   * there is none.
   */
  public long oldestWriteNanos() {
    return writes.oldestNanos();
  }

  /**
   * Evicts old entries from the in-memory cache. An entry is never evicted before it is both
   * durable and committed.
   */
  public void evict() {
    tail.evict(Math.min(durable, commit));
  }

  /** Returns the newest complete snapshot of this replica, or null if there is none. */
  public @Nullable SnapshotRef snapshot() {
    return newestSnapshot;
  }

  /** Records a complete snapshot, unless a newer one is known. Does not compact the log. */
  public void offer(SnapshotRef snapshot) {
    if (newestSnapshot == null || snapshot.slot() >= newestSnapshot.slot()) {
      newestSnapshot = snapshot;
    }
  }
}
