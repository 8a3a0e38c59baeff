// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.raft.protocol.log;

import io.quorate.api.NodeId;
import io.quorate.core.check.Check;
import io.quorate.core.entries.EntryLog;
import io.quorate.core.group.Configuration;
import io.quorate.core.log.ChainHash;
import io.quorate.core.log.DurableState;
import io.quorate.core.log.Entry;
import io.quorate.core.log.LogHead;
import io.quorate.core.log.Memory;
import io.quorate.core.log.SnapshotRef;
import io.quorate.core.protocol.Effects;
import io.quorate.core.protocol.Now;
import io.quorate.core.quorum.SnapshotInstaller;
import org.jspecify.annotations.Nullable;

/**
 * The persistent state of one replica: term, vote and log. {@link #flush} batches changes into one
 * write and delays dependent messages until that write is durable. Rule: Persist before responding.
 *
 * <p>Invariants: the term and the commit slot never decrease; a vote never changes within a term;
 * no entry at or below {@link #highestKnownCommit} is ever truncated.
 */
public final class RaftLog implements SnapshotInstaller.Log {
  private final EntryLog entries;

  private long term;
  private @Nullable NodeId votedFor;
  private Memory dataLossState = Memory.WHOLE;
  private boolean hardStateChanged;
  private long entriesSeen;
  private long entryBytesSeen;

  /**
   * Creates an empty log.
   *
   * @param initial the initial configuration, used until the log or a snapshot provides one
   * @param windowBytesMax the maximum size of the log tail kept in memory
   */
  public RaftLog(Configuration initial, long windowBytesMax) {
    this.entries = new EntryLog(initial, windowBytesMax);
  }

  /** Restores the state from disk and fixes inconsistencies left by a crash between two writes. */
  public void restore(DurableState state) {
    byte[] hardStateBytes = state.hardState();
    HardState hardState =
        hardStateBytes == null ? HardState.NONE : HardState.decode(hardStateBytes);
    term = hardState.term();
    votedFor = hardState.votedFor();
    dataLossState = hardState.dataLossState();
    entries.restore(state);
    state.tail().forEach(this::recordEntrySize);
    boolean missingCommitted = state.committed() > last();
    Memory found = missingCommitted && state.headCertain() ? Memory.END_LOST : state.memory();
    if (found.compareTo(dataLossState) > 0) {
      setDataLossState(found);
    }
    if (!dataLossState.isWhole()) {
      entries.ignoreCommitMarker(); // Rule: Ignore stored log metadata after lost writes.
    }
    if (lastTerm() > term) {
      // The replica crashed after storing a snapshot from a later term but before storing that
      // term. It cannot have voted in that term, because votes are sent only after the term is
      // durable.
      term = lastTerm();
      votedFor = null;
      hardStateChanged = true;
    }
  }

  /** Returns the current term. */
  public long term() {
    return term;
  }

  /** Returns the candidate that this replica voted for in the current term, or null. */
  public @Nullable NodeId votedFor() {
    return votedFor;
  }

  /** Advances to a later term and clears the vote. */
  public void enterTerm(long newTerm) {
    Check.that(newTerm > term, "new term %s must be greater than current term %s", newTerm, term);
    term = newTerm;
    votedFor = null;
    hardStateChanged = true;
  }

  /** Records this replica's vote in the current term. */
  public void vote(NodeId candidate) {
    NodeId before = votedFor;
    Check.that(
        before == null || before.equals(candidate),
        "already voted for %s; cannot vote for %s in the same term",
        before == null ? candidate : before,
        candidate);
    if (before == null) {
      votedFor = candidate;
      hardStateChanged = true;
    }
  }

  /**
   * Returns whether this replica is recovering from lost entries, is recovering from lost votes, or
   * has lost no data.
   */
  public Memory dataLossState() {
    return dataLossState;
  }

  /**
   * Returns true if this replica may have lost the record of a vote. It could then wrongly accept
   * entries from the leader of an earlier term. Rule: Exclude a replica from quorums while it
   * recovers from disk loss.
   */
  public boolean votesLost() {
    return dataLossState == Memory.PROMISES_LOST;
  }

  /**
   * Sets the kind of data loss that this replica is recovering from. The next flush persists the
   * value in the hard state.
   */
  public void setDataLossState(Memory newState) {
    dataLossState = newState;
    hardStateChanged = true;
  }

  /** Returns true if the current term and vote are durable. */
  public boolean hardStateDurable() {
    return !hardStateChanged && entries.hardStateDurable();
  }

  @Override
  public EntryLog entries() {
    return entries;
  }

  @Override
  public long epoch() {
    return term;
  }

  /** Returns the term of the last entry. */
  public long lastTerm() {
    return entries.lastEpoch();
  }

  /**
   * Returns the last slot before the first damaged entry, ignoring damaged entries that are known
   * to be committed.
   */
  public long lastIntactSlot() {
    return entries.soundThrough();
  }

  /**
   * Returns the highest slot known to be committed, taking into account the commit slot that was
   * persisted before the last restart.
   */
  public long highestKnownCommit() {
    return entries.everCommitted();
  }

  @Override
  public boolean contradicts(long slot, long otherTerm) {
    return slot > base().slot()
        && slot <= Math.min(highestKnownCommit(), last())
        && termAt(slot) != otherTerm;
  }

  /** Returns the term of the entry at {@code slot}, which must be in the log. */
  public long termAt(long slot) {
    return entries.epochAt(slot);
  }

  /**
   * Returns true if a log with the given last entry is at least as up to date as this one (§5.4.1).
   *
   * <p>Rule: Compare logs by last term before length.
   */
  public boolean isCandidateUpToDate(long otherLastSlot, long otherLastTerm) {
    return otherLastTerm > lastTerm() || (otherLastTerm == lastTerm() && otherLastSlot >= last());
  }

  /**
   * Returns the highest slot up to {@code slot} whose term is at most {@code termMax}, or the base
   * if there is none. This skips whole terms when searching for the point where two logs match
   * (§5.3).
   */
  public long lastSlotWithTermAtMost(long slot, long termMax) {
    long at = Math.min(slot, last());
    while (at > base().slot() && entries.epochAt(at) > termMax) {
      at = entries.firstSlotOfRun(at) - 1;
    }
    return Math.max(at, base().slot());
  }

  /** Appends an entry to the end of the log. */
  public void append(Entry entry) {
    Check.that(
        entry.epoch() <= term, "cannot append an entry of term %s in term %s", entry.epoch(), term);
    entries.append(entry);
    recordEntrySize(entry);
  }

  /**
   * Deletes the entries from {@code slot} on. The caller must append a new entry at {@code slot}
   * before the next flush.
   *
   * @param hashBefore the chain hash of the preceding slot
   */
  public void truncateFrom(long slot, ChainHash hashBefore) {
    checkNotCommitted(slot);
    entries.truncateFrom(slot, hashBefore);
  }

  private void checkNotCommitted(long slot) {
    Check.that(
        slot > highestKnownCommit(),
        "cannot truncate from slot %s: the log is committed up to slot %s",
        slot,
        highestKnownCommit());
  }

  /**
   * Deletes a damaged entry that was never committed, and all later entries.
   *
   * @param before the new end of the log
   */
  public void discardFrom(long slot, LogHead before) {
    Check.that(
        before.slot() == slot - 1,
        "cannot truncate the log: the new last entry %s does not directly precede slot %s",
        before,
        slot);
    checkNotCommitted(slot);
    entries.endAt(before);
  }

  @Override
  public void resetToSnapshot(SnapshotRef snapshot) {
    Check.that(
        snapshot.slot() > commit(),
        "cannot install the snapshot at slot %s: the log is already committed up to slot %s",
        snapshot.slot(),
        commit());
    entries.beginBehind(snapshot);
  }

  @Override
  public void flush(Now now, Effects out) {
    byte[] hardStateBytes =
        hardStateChanged ? new HardState(term, votedFor, dataLossState).encode() : null;
    entries.flush(hardStateBytes, now, out);
    hardStateChanged = false;
  }

  /** Estimates how many entries fit in {@code bytes}, from the average entry size so far. */
  public long estimateEntryCount(long bytes) {
    return entriesSeen == 0 ? bytes : bytes / Math.max(1, entryBytesSeen / entriesSeen);
  }

  private void recordEntrySize(Entry entry) {
    entriesSeen++;
    entryBytesSeen += entry.sizeBytes();
  }
}
