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
 * Term, vote and log of one replica. Changes are gathered and become one write at {@link #flush},
 * which also holds the messages back that promise something about them. Rule: Promise only what is
 * durable.
 *
 * <p>Invariants: term and commit never decrease; the vote changes only from nobody to somebody
 * within a term; nothing at or below {@link #everCommitted} is ever truncated.
 */
public final class RaftLog implements SnapshotInstaller.Log {
  private final EntryLog entries;

  private long term;
  private @Nullable NodeId votedFor;
  private Memory memory = Memory.WHOLE;
  private boolean hardStateChanged;
  private long entriesSeen;
  private long entryBytesSeen;

  /**
   * An empty log.
   *
   * @param seat configuration until the log or a snapshot says otherwise
   * @param windowBytesMax how much of its end to hold in memory
   */
  public RaftLog(Configuration seat, long windowBytesMax) {
    this.entries = new EntryLog(seat, windowBytesMax);
  }

  /** Takes up what the disk holds, and mends what a crash between two writes left behind. */
  public void restore(DurableState state) {
    byte[] hard = state.hardState();
    HardState hardState = hard == null ? HardState.NONE : HardState.decode(hard);
    term = hardState.term();
    votedFor = hardState.votedFor();
    memory = hardState.memory();
    entries.restore(state);
    state.tail().forEach(this::countBytes);
    boolean shorter = state.committed() > last();
    Memory found = shorter && state.headCertain() ? Memory.END_LOST : state.memory();
    if (found.compareTo(memory) > 0) {
      remember(found);
    }
    if (!memory.isWhole()) {
      entries.ignoreCommitMarker(); // Rule: Trust no description of a log that lost its tail.
    }
    if (lastTerm() > term) {
      // The snapshot of a later term was stored before the term was. No vote of that term can have
      // left, since votes leave after the term is durable.
      term = lastTerm();
      votedFor = null;
      hardStateChanged = true;
    }
  }

  /** Current term. */
  public long term() {
    return term;
  }

  /** Who has this replica's vote in the current term. */
  public @Nullable NodeId votedFor() {
    return votedFor;
  }

  /** Enters a later term, in which nobody has the vote yet. */
  public void enterTerm(long later) {
    Check.that(later > term, "term %s is not after %s", later, term);
    term = later;
    votedFor = null;
    hardStateChanged = true;
  }

  /** Gives the vote of the current term away. */
  public void vote(NodeId candidate) {
    NodeId before = votedFor;
    Check.that(
        before == null || before.equals(candidate),
        "vote already given to %s, asked for %s",
        before == null ? candidate : before,
        candidate);
    if (before == null) {
      votedFor = candidate;
      hardStateChanged = true;
    }
  }

  /** What this replica still knows of what it told the others. */
  public Memory memory() {
    return memory;
  }

  /**
   * Returns true if this replica may have forgotten a vote, and with it the promise to reject
   * leaders of earlier terms. Rule: Count no replica that may have lost its votes.
   */
  public boolean votesLost() {
    return memory == Memory.PROMISES_LOST;
  }

  /** Sets what this replica knows of what it told the others; durable with the next write. */
  public void remember(Memory now) {
    memory = now;
    hardStateChanged = true;
  }

  /** Whether term and vote, as they are now, are durable. */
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

  /** Term of the last slot. */
  public long lastTerm() {
    return entries.lastEpoch();
  }

  /** Slot before the first damaged entry that is not known to be committed. */
  public long soundThrough() {
    return entries.soundThrough();
  }

  /** Last slot that is known to be committed, in this run or an earlier one. */
  public long everCommitted() {
    return entries.everCommitted();
  }

  /** Chain hash of the last slot. */
  public ChainHash lastHash() {
    return entries.lastHash();
  }

  @Override
  public boolean contradicts(long slot, long termThere) {
    return slot > base().slot()
        && slot <= Math.min(everCommitted(), last())
        && termAt(slot) != termThere;
  }

  /** Term of a slot that {@link #has} confirms. */
  public long termAt(long slot) {
    return entries.epochAt(slot);
  }

  /**
   * Whether a log that ends so is at least as up to date as this one (§5.4.1).
   *
   * <p>Rule: Prefer the later term to the longer log.
   */
  public boolean isCoveredBy(long otherLastSlot, long otherLastTerm) {
    return otherLastTerm > lastTerm() || (otherLastTerm == lastTerm() && otherLastSlot >= last());
  }

  /**
   * The last slot up to {@code slot}, not before the base, whose term is at most {@code termMax}:
   * where two logs may still agree (§5.3, backing up by terms).
   */
  public long lastSlotWithTermAtMost(long slot, long termMax) {
    long at = Math.min(slot, last());
    while (at > base().slot() && entries.epochAt(at) > termMax) {
      at = entries.firstSlotOfRun(at) - 1;
    }
    return Math.max(at, base().slot());
  }

  /** Appends an entry behind the last one. */
  public void append(Entry entry) {
    Check.that(entry.epoch() <= term, "entry of term %s in term %s", entry.epoch(), term);
    entries.append(entry);
    countBytes(entry);
  }

  /**
   * Forgets {@code slot} and all after it; an entry for {@code slot} must follow in the same step.
   *
   * @param hashBefore chain hash of the slot before
   */
  public void truncateFrom(long slot, ChainHash hashBefore) {
    checkNotCommitted(slot);
    entries.truncateFrom(slot, hashBefore);
  }

  private void checkNotCommitted(long slot) {
    Check.that(
        slot > everCommitted(),
        "truncation from %s reaches into what is committed, %s",
        slot,
        everCommitted());
  }

  /**
   * Forgets a damaged entry that was never committed, and all after it.
   *
   * @param before the log as it ends then
   */
  public void discardFrom(long slot, LogHead before) {
    Check.that(before.slot() == slot - 1, "%s does not end before %s", before, slot);
    checkNotCommitted(slot);
    entries.endAt(before);
  }

  @Override
  public void beginBehind(SnapshotRef snapshot) {
    Check.that(
        snapshot.slot() > commit(),
        "snapshot %s is not news, commit is %s",
        snapshot.slot(),
        commit());
    entries.beginBehind(snapshot);
  }

  @Override
  public void flush(Now now, Effects out) {
    byte[] hard = hardStateChanged ? new HardState(term, votedFor, memory).encode() : null;
    entries.flush(hard, now, out);
    hardStateChanged = false;
  }

  /** About how many entries fit into so many bytes, going by those seen. */
  public long entriesIn(long bytes) {
    return entriesSeen == 0 ? bytes : bytes / Math.max(1, entryBytesSeen / entriesSeen);
  }

  private void countBytes(Entry entry) {
    entriesSeen++;
    entryBytesSeen += entry.sizeBytes();
  }
}
