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
import io.quorate.core.log.Repairs;
import io.quorate.core.log.SnapshotRef;
import io.quorate.core.log.WriteQueue;
import io.quorate.core.protocol.Effects;
import io.quorate.core.protocol.Now;
import io.quorate.core.protocol.Outgoing;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The entries of one replica, and how many of them are durable and committed. Changes are gathered
 * and become one write at {@link #flush}, with the protocol's hard state; it also holds the
 * messages back that promise something about them. When entries may go, the protocol knows.
 *
 * <p>Invariants: base ≤ commit ≤ last; durable ≤ last; commit never decreases.
 */
public final class EntryLog {
  private final LogTail tail;
  private final EpochRuns epochs = new EpochRuns(LogBase.EMPTY);
  private final ConfigurationHistory configurations;
  private final WriteQueue writes = new WriteQueue();
  private final Repairs repairs = new Repairs();

  private LogBase base = LogBase.EMPTY;
  private @Nullable SnapshotRef newestSnapshot;
  private long lastIndex;
  private long timeFloorNanos;
  private long commit;
  private long committedBefore;
  private long durable;

  // What the current step has changed so far.
  private long truncateFrom;
  private @Nullable LogBase newBase;
  private List<Entry> appended = new ArrayList<>();
  private List<Outgoing> releases = new ArrayList<>();

  /**
   * An empty log.
   *
   * @param founders members until the log or a snapshot says otherwise
   * @param windowBytesMax how much of its end to hold in memory
   */
  public EntryLog(Configuration founders, long windowBytesMax) {
    this.tail = new LogTail(LogBase.EMPTY, windowBytesMax);
    this.configurations = new ConfigurationHistory(founders);
  }

  /** Takes up what the disk holds, and mends what a crash between two writes left behind. */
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
      Check.that(snapshot.slot() >= base.slot(), "snapshot %s is before the log", snapshot.slot());
      beginBehind(snapshot);
    }
    committedBefore = state.committed();
    writes.restoreNote(everCommitted());
  }

  /**
   * Ignores the commit marker that {@link #restore} found. The protocol calls this at every start
   * until it has recovered from a lost tail: the loss may have undone a truncation, so the marker
   * may describe other entries than those in this log. See {@link DurableState#headCertain}.
   */
  public void ignoreCommitMarker() {
    committedBefore = 0;
  }

  /** The recent end of the log. */
  public LogView window() {
    return tail;
  }

  /** What stands before the first entry. */
  public LogBase base() {
    return base;
  }

  /** Last slot, or the base's when there is no entry. */
  public long last() {
    return epochs.lastSlot();
  }

  /** Epoch of the last slot. */
  public long lastEpoch() {
    return epochs.lastEpoch();
  }

  /** Index of the command that the next entry begins with. */
  public long nextIndex() {
    return lastIndex + 1;
  }

  /** Earliest consensus time of the next entry. */
  public long timeFloorNanos() {
    return timeFloorNanos;
  }

  /** Chain hash of the last slot. */
  public ChainHash lastHash() {
    return tail.lastHash();
  }

  /** Whether the log, or its base, has this slot. */
  public boolean has(long slot) {
    return epochs.has(slot);
  }

  /** Whether the log, or its base, has an entry of this epoch at this slot. */
  public boolean matches(long slot, long epochThere) {
    return epochs.has(slot) && epochs.epochAt(slot) == epochThere;
  }

  /** Epoch of a slot that {@link #has} confirms. */
  public long epochAt(long slot) {
    return epochs.epochAt(slot);
  }

  /** First slot from which on all entries up to this one are of its epoch. */
  public long firstSlotOfRun(long slot) {
    return epochs.firstSlotOfRun(slot);
  }

  /** Chain hash of a slot, or null when it is not at hand. */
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

  /** The members in this log, committed or not. */
  public ConfigurationHistory configurations() {
    return configurations;
  }

  /**
   * Last slot up to which this replica's copy counts for a commit: it is durable here, and nothing
   * up to it that is not known to be committed is damaged.
   */
  public long durable() {
    return Math.min(durable, soundThrough());
  }

  /** Slot before the first damaged entry that is not known to be committed. */
  public long soundThrough() {
    return faulty().firstFrom(everCommitted() + 1) - 1;
  }

  /** Last slot that was durably written here, damaged by now or not. */
  public long written() {
    return durable;
  }

  /** Entries that are damaged here. */
  public FaultySlots faulty() {
    return repairs.faulty();
  }

  /**
   * Whether the log names members that could not be read since the start, and are not mended yet.
   */
  public boolean membersUnread() {
    return membersUnreadThrough(last());
  }

  private boolean membersUnreadThrough(long end) {
    return !faulty().isEmpty()
        && faulty().all().stream()
            .filter(slot -> slot.changesMembers() && slot.slot() <= end)
            .anyMatch(slot -> configurations.at(slot.slot()).slot() < slot.slot());
  }

  /** Notes damage; what memory still has is put back at once. What is no longer so is ignored. */
  public void markFaulty(FaultySlot slot) {
    long at = slot.slot();
    boolean ours = at > base.slot() && at <= durable && matches(at, slot.epoch());
    if (!ours || faulty().at(at) != null) {
      return;
    }
    ChainHash known = hashAt(at);
    Check.that(
        known == null || known.equals(slot.hash()),
        "the header of slot %s is of another entry of its epoch",
        at);
    faulty().add(slot);
    Entry held = tail.get(at);
    if (held != null) {
      repair(held);
    }
  }

  /** Puts an entry back; false if it is not what was damaged. */
  public boolean repair(Entry entry) {
    boolean wasDamaged = repairs.putBack(entry);
    if (wasDamaged && entry.kind() == EntryKind.CONFIGURATION) {
      configurations.putBack(entry);
    }
    return wasDamaged;
  }

  /** Last slot known to be committed. */
  public long commit() {
    return commit;
  }

  /**
   * Last slot that is known to be committed, by what this run has heard or by what an earlier one
   * had. Rule: Remember what is committed.
   */
  public long everCommitted() {
    return Math.max(commit, committedBefore);
  }

  /** Records that everything up to {@code slot} is committed. */
  public void commitTo(long slot) {
    Check.that(slot > commit && slot <= last(), "commit %s of %s..%s", slot, commit, last());
    commit = slot;
  }

  /** Appends an entry behind the last one. */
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
   * Forgets {@code slot} and all after it; an entry for {@code slot} must follow in the same step.
   *
   * @param hashBefore chain hash of the slot before
   */
  public void truncateFrom(long slot, ChainHash hashBefore) {
    Check.that(
        truncateFrom == 0 && appended.isEmpty(), "second truncation in one step, from %s", slot);
    ChainHash known = hashAt(slot - 1);
    Check.that(
        known == null || known.equals(hashBefore), "hash before %s is not %s", slot, hashBefore);
    tail.truncateFrom(slot, hashBefore);
    epochs.truncateFrom(slot);
    configurations.truncateFrom(slot);
    repairs.truncateFrom(slot);
    durable = Math.min(durable, slot - 1);
    writes.truncateFrom(slot);
    truncateFrom = slot;
  }

  /** Forgets all behind this end. */
  public void endAt(LogHead end) {
    truncateFrom(end.slot() + 1, end.hash());
    lastIndex = end.nextIndex() - 1;
    timeFloorNanos = end.timeFloorNanos();
  }

  /**
   * Drops the entries that a snapshot covers. If one of them named the members and could not be
   * read, the snapshot tells them. Rule: Take the members from what replaces their entry.
   */
  public void compactThrough(SnapshotRef snapshot) {
    if (membersUnreadThrough(snapshot.slot())) {
      configurations.rebase(snapshot.slot(), snapshot.configuration());
    }
    compactThrough(snapshot.base());
  }

  /** Drops entries that a snapshot of this replica covers. */
  public void compactThrough(LogBase cut) {
    Check.that(!membersUnreadThrough(cut.slot()), "cut at %s drops unread members", cut.slot());
    Check.that(cut.slot() <= commit, "cut at %s is not committed, %s is", cut.slot(), commit);
    Check.that(matches(cut.slot(), cut.epoch()), "cut at %s of epoch %s", cut.slot(), cut.epoch());
    tail.dropThrough(cut.slot());
    epochs.dropThrough(cut.slot());
    repairs.dropThrough(cut.slot());
    base = cut;
    newBase = cut;
  }

  /**
   * Lets the log begin behind a complete snapshot: keeps all entries if it has the snapshot's last
   * one, else forgets them.
   *
   * @return whether they are kept
   */
  public boolean beginBehind(SnapshotRef snapshot) {
    if (matches(snapshot.slot(), snapshot.epoch())) {
      ChainHash known = hashAt(snapshot.slot());
      Check.that(
          known == null || known.equals(snapshot.hash()),
          "snapshot at %s belongs to another history than %s",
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

  /** Sends a message once everything that this step changes is durable. */
  public void release(Outgoing message) {
    releases.add(message);
  }

  /** Whether this step has changed any entry so far. */
  public boolean changed() {
    return truncateFrom != 0 || newBase != null || !appended.isEmpty() || repairs.pending();
  }

  /**
   * Writes what changed and the messages that wait for it; and else, when the disk has nothing to
   * do, what was committed since the last write.
   *
   * @param hardState what the protocol has to remember beside the log; null if that is unchanged
   */
  public void flush(byte @Nullable [] hardState, Now now, Effects out) {
    boolean note = writes.noteIsDue(commit, now.monotonicNanos());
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
   * All writes up to {@code token} are durable.
   *
   * @return whether any of them has put damaged entries back
   */
  public boolean persisted(long token) {
    long reached = writes.done(token);
    Check.that(reached <= last(), "durable %s beyond the end %s", reached, last());
    durable = Math.max(durable, reached);
    return faulty().persisted(token);
  }

  /** Whether the hard state that was written last is durable. */
  public boolean hardStateDurable() {
    return writes.hardStateDurable();
  }

  /** Whether nothing is on its way to the disk. */
  public boolean idle() {
    return writes.idle();
  }

  /** Monotonic time at which the oldest unfinished write began; {@link Long#MAX_VALUE} if none. */
  public long oldestWriteNanos() {
    return writes.oldestNanos();
  }

  /** Shrinks the window in memory; what is not durable or not committed stays. */
  public void evict() {
    tail.evict(Math.min(durable, commit));
  }

  /** Returns the newest complete snapshot of this replica, or null if there is none. */
  public @Nullable SnapshotRef snapshot() {
    return newestSnapshot;
  }

  /** Records a complete snapshot, unless a newer one is known. The entries stay as they are. */
  public void offer(SnapshotRef snapshot) {
    if (newestSnapshot == null || snapshot.slot() >= newestSnapshot.slot()) {
      newestSnapshot = snapshot;
    }
  }
}
