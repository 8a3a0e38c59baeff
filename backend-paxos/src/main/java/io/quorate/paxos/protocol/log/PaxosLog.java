// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.paxos.protocol.log;

import io.quorate.api.NodeId;
import io.quorate.core.check.Check;
import io.quorate.core.entries.EntryLog;
import io.quorate.core.group.Configuration;
import io.quorate.core.log.ChainHash;
import io.quorate.core.log.DurableState;
import io.quorate.core.log.Entry;
import io.quorate.core.log.EntryKind;
import io.quorate.core.log.LogHead;
import io.quorate.core.log.Memory;
import io.quorate.core.log.SnapshotRef;
import io.quorate.core.protocol.Effects;
import io.quorate.core.protocol.Now;
import io.quorate.core.protocol.Proposal;
import io.quorate.core.quorum.SnapshotInstaller;
import io.quorate.paxos.message.PaxosMessage.Vote;
import io.quorate.paxos.protocol.log.HardState.AcceptedPrefix;
import io.quorate.paxos.protocol.log.HardState.OutOfOrderEntry;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The persistent state of one acceptor: its promise and accepted entries. {@link #flush} batches
 * changes into one write and delays dependent messages until that write is durable. Rule: Persist
 * before responding.
 *
 * <p>Entries form a hash chain, so accepting an entry that extends the log's chain also accepts all
 * earlier entries in the same ballot. Entries whose predecessor is still missing are buffered in
 * the hard state until it arrives.
 *
 * <p>Invariants: the promised ballot and the commit slot never decrease; no entry is accepted in a
 * ballot below the promised one; no committed entry is ever truncated.
 */
public final class PaxosLog implements SnapshotInstaller.Log {
  private final EntryLog entries;
  private final ActiveConfigurations activeConfigurations;
  private final int outOfOrderBytesMax;

  /**
   * Records which entries were accepted again in a later ballot. Each key is the last slot of a log
   * prefix, and its value is the ballot in which that prefix was accepted. Longer prefixes have
   * lower ballots.
   */
  private final TreeMap<Long, Long> acceptedPrefixes = new TreeMap<>();

  private final TreeMap<Long, OutOfOrderEntry> outOfOrderEntries = new TreeMap<>();
  private long promised;
  private @Nullable NodeId promisedTo;
  private Memory dataLossState = Memory.WHOLE;
  private boolean hardStateChanged;

  /**
   * The log position of the last decided entry. It is stored separately because the entry itself
   * may be evicted from memory.
   */
  private @Nullable LogHead decidedHead;

  /**
   * The position of an entry that was loaded from disk because the next proposal needs its hash.
   */
  private @Nullable LogHead loadedHead;

  /** The snapshot up to which the log was last compacted, or null if there is none. */
  private @Nullable SnapshotRef baseSnapshot;

  /**
   * Creates an empty log.
   *
   * @param initial the initial configuration, used until the log or a snapshot provides one
   * @param windowBytesMax the maximum size of the log tail kept in memory
   * @param outOfOrderBytesMax the maximum size of the entries accepted after a gap
   */
  public PaxosLog(Configuration initial, long windowBytesMax, int outOfOrderBytesMax) {
    this.entries = new EntryLog(initial, windowBytesMax);
    this.activeConfigurations = new ActiveConfigurations(entries);
    this.outOfOrderBytesMax = outOfOrderBytesMax;
  }

  /** Restores the state from disk and fixes inconsistencies left by a crash between two writes. */
  public void restore(DurableState state) {
    byte[] bytes = state.hardState();
    HardState hard = bytes == null ? HardState.NONE : HardState.decode(bytes);
    promised = hard.promised();
    promisedTo = hard.promisedTo();
    dataLossState = hard.dataLossState();
    entries.restore(state);
    baseSnapshot = state.snapshot();
    boolean missingCommitted = state.committed() > last();
    Memory found = missingCommitted && state.headCertain() ? Memory.END_LOST : state.memory();
    if (found.compareTo(dataLossState) > 0) {
      setDataLossState(found);
    }
    // If the disk has lost writes, ignore the stored record of the ballots in which entries were
    // accepted. It identifies entries only by slot, and those slots may now hold different entries.
    // Rule: Ignore stored log metadata after lost writes.
    for (AcceptedPrefix each :
        dataLossState.isWhole() ? hard.acceptedPrefixes() : List.<AcceptedPrefix>of()) {
      acceptedPrefixes.merge(Math.min(each.through(), last()), each.ballot(), Math::max);
    }
    // Keep an out-of-order entry even if the log has an entry at the same slot. The out-of-order
    // entry was accepted more recently, so promises must still report it.
    hard.outOfOrderEntries().forEach(each -> outOfOrderEntries.put(each.entry().slot(), each));
    if (entries.lastEpoch() > promised) {
      // The replica crashed after storing a snapshot from a later ballot but before storing that
      // ballot. It cannot have sent a promise in that ballot.
      promised = entries.lastEpoch();
      promisedTo = null;
      hardStateChanged = true;
    }
    if (dataLossState.isWhole() && state.committed() > commit()) {
      // The disk has not lost any writes, so the stored commit slot can be trusted.
      commitTo(state.committed());
    }
  }

  /** Returns the promised ballot. Proposals in earlier ballots are rejected. */
  public long promised() {
    return promised;
  }

  /** Returns the proposer that received the promise, or null if there is none. */
  public @Nullable NodeId promisedTo() {
    return promisedTo;
  }

  /** Promises a higher ballot, or records the leader of the ballot that is already promised. */
  public void promise(long ballot, @Nullable NodeId to) {
    Check.that(
        ballot >= promised, "cannot promise ballot %s after promising ballot %s", ballot, promised);
    promised = ballot;
    promisedTo = to;
    hardStateChanged = true;
  }

  /**
   * Returns whether this replica is recovering from lost entries, is recovering from lost promises,
   * or has lost no data.
   */
  public Memory dataLossState() {
    return dataLossState;
  }

  /**
   * Sets the kind of data loss that this replica is recovering from. The next flush persists the
   * value in the hard state.
   */
  public void setDataLossState(Memory newState) {
    dataLossState = newState;
    hardStateChanged = true;
  }

  /** Returns true if the current hard state is durable. */
  public boolean hardStateDurable() {
    return !hardStateChanged && entries.hardStateDurable();
  }

  /** Returns true if the hard state and all accepted entries are durable. */
  public boolean isFullyDurable() {
    return hardStateDurable() && !entries.changed() && entries.durable() == last();
  }

  @Override
  public EntryLog entries() {
    return entries;
  }

  @Override
  public long epoch() {
    return promised;
  }

  /** Returns true if the log has an intact copy of this entry. */
  public boolean hasIntact(long slot, long epoch) {
    return matches(slot, epoch) && faulty().at(slot) == null;
  }

  /** Returns the configurations whose voters form the quorums for this log's undecided slots. */
  public ActiveConfigurations activeConfigurations() {
    return activeConfigurations;
  }

  /** Returns the ballot in which the entry at {@code slot} was created. */
  public long epochAt(long slot) {
    return entries.epochAt(slot);
  }

  @Override
  public boolean contradicts(long slot, long epoch) {
    return slot > base().slot()
        && slot <= Math.min(knownCommitted(), last())
        && epochAt(slot) != epoch;
  }

  /**
   * Returns the last slot whose entry in this log is known to be committed. The commit slot stored
   * on disk is ignored after lost writes, because the log may then contain entries that were never
   * committed. Rule: Ignore stored log metadata after lost writes.
   */
  private long knownCommitted() {
    return dataLossState.isWhole() ? entries.everCommitted() : commit();
  }

  /**
   * Returns the latest ballot in which the entry at {@code slot} was accepted. This is at least the
   * ballot of the last entry, because the leader that created that entry also proposed all earlier
   * entries, and {@link #acceptedThrough} acknowledges them in that leader's ballot. Rule: Report
   * the latest ballot in which each value was accepted.
   */
  private long acceptedBallot(long slot) {
    Map.Entry<Long, Long> prefix = acceptedPrefixes.ceilingEntry(slot);
    return Math.max(entries.lastEpoch(), prefix == null ? 0 : prefix.getValue());
  }

  /** Returns the slot up to which every entry is either decided or accepted in this ballot. */
  public long acceptedThrough(long ballot) {
    Map.Entry<Long, Long> first = acceptedPrefixes.firstEntry();
    long accepted =
        entries.lastEpoch() == ballot
            ? last()
            : first != null && first.getValue() == ballot ? first.getKey() : 0;
    return Math.max(commit(), Math.min(accepted, entries.soundThrough()));
  }

  /** Returns the slots after {@link #acceptedThrough} that were accepted in this ballot. */
  public List<Long> outOfOrderSlots(long ballot) {
    if (outOfOrderEntries.isEmpty()) {
      return new ArrayList<>();
    }
    List<Long> slots = new ArrayList<>();
    for (OutOfOrderEntry each :
        outOfOrderEntries.tailMap(acceptedThrough(ballot), false).values()) {
      if (each.ballot() == ballot) {
        slots.add(each.entry().slot());
      }
    }
    return slots;
  }

  /** Returns the latest vote for each slot not known to be decided, in ascending order. */
  public List<Vote> votes() {
    TreeMap<Long, Vote> votes = new TreeMap<>();
    for (long slot = commit() + 1; slot <= last(); slot++) {
      votes.put(
          slot, new Vote(slot, acceptedBallot(slot), epochAt(slot), faulty().at(slot) == null));
    }
    for (OutOfOrderEntry each : outOfOrderEntries.tailMap(commit(), false).values()) {
      Entry entry = each.entry();
      Vote vote = new Vote(entry.slot(), each.ballot(), entry.epoch(), true);
      votes.merge(vote.slot(), vote, (one, other) -> one.in() > other.in() ? one : other);
    }
    return List.copyOf(votes.values());
  }

  /** Returns the accepted entry with this slot and epoch, or null if it is not in memory. */
  public @Nullable Entry entry(long slot, long epoch) {
    OutOfOrderEntry buffered = outOfOrderEntries.get(slot);
    Entry entry = buffered == null ? null : buffered.entry();
    Entry held = entry != null && entry.epoch() == epoch ? entry : window().get(slot);
    return held != null && held.epoch() == epoch ? held : null;
  }

  /**
   * Returns the accepted entries in this range that are in memory, in order and up to the size
   * limit.
   */
  public List<Entry> acceptedEntries(long from, long through, int bytesMax) {
    List<Entry> found = new ArrayList<>();
    long bytes = 0;
    for (Vote vote : votes()) {
      Entry entry =
          vote.slot() < from || vote.slot() > through ? null : entry(vote.slot(), vote.epoch());
      if (entry != null) {
        bytes += entry.sizeBytes();
        if (!found.isEmpty() && bytes > bytesMax) {
          break;
        }
        found.add(entry);
      }
    }
    return found;
  }

  /**
   * Accepts an entry in the promised ballot. Rule: Reject proposals below the promised ballot.
   *
   * @param parentEpoch the epoch of the preceding entry in the proposer's log
   * @return false if the entry follows a gap and the buffer for such entries is full
   */
  public boolean accept(long ballot, Entry entry, long parentEpoch, Now now, Effects out) {
    Check.that(
        ballot >= promised,
        "cannot accept an entry in ballot %s after promising ballot %s",
        ballot,
        promised);
    long slot = entry.slot();
    if (faulty().at(slot) != null) {
      repair(entry);
    }
    if (slot <= commit()) {
      return true;
    }
    long previouslyAccepted = acceptedThrough(ballot);
    if (!matches(slot, entry.epoch())) {
      if (!matches(slot - 1, parentEpoch)) {
        return bufferOutOfOrder(ballot, entry);
      }
      if (slot <= last()) {
        startTruncation(slot, now, out);
        entries.truncateFrom(slot, entry.parentHash());
      }
      entries.append(entry);
    }
    outOfOrderEntries.remove(slot);
    extendAcceptedPrefix(previouslyAccepted, slot, ballot);
    appendBuffered();
    return true;
  }

  /** Stores and commits a decided entry that directly follows the commit slot. */
  public void learn(Entry entry, Now now, Effects out) {
    if (entry.epoch() > promised) {
      // Advance to the entry's ballot, because the entry proves that a leader was elected in it.
      promise(entry.epoch(), null);
    }
    accept(promised, entry, epochAt(commit()), now, out);
    commitTo(entry.slot());
  }

  /**
   * Prepares to truncate the entries at and after {@code slot}, which must not be committed.
   * Flushes pending changes, and removes those slots from {@link #acceptedPrefixes}.
   */
  private void startTruncation(long slot, Now now, Effects out) {
    Check.that(
        slot > knownCommitted(),
        "cannot truncate from slot %s: the log is committed up to slot %s",
        slot,
        knownCommitted());
    if (entries.changed()) {
      // Flush pending changes first, because a truncation requires a separate write.
      flush(now, out);
    }
    Map.Entry<Long, Long> overlapping = acceptedPrefixes.ceilingEntry(slot);
    if (overlapping != null) {
      acceptedPrefixes.tailMap(slot, true).clear();
      acceptedPrefixes.putIfAbsent(slot - 1, overlapping.getValue());
      hardStateChanged = true;
    }
  }

  /**
   * Records that all entries up to {@code slot} are accepted in the given ballot. Entries up to
   * {@code previouslyAccepted} were accepted in that ballot before this call.
   */
  private void extendAcceptedPrefix(long previouslyAccepted, long slot, long ballot) {
    boolean known =
        previouslyAccepted >= slot || (previouslyAccepted == slot - 1 && epochAt(slot) == ballot);
    if (!known) {
      acceptedPrefixes.headMap(slot, true).clear();
      acceptedPrefixes.put(slot, ballot);
      hardStateChanged = true;
    }
  }

  /** Moves out-of-order entries from the buffer to the log once their predecessors have arrived. */
  private void appendBuffered() {
    for (OutOfOrderEntry next = outOfOrderEntries.get(last() + 1);
        next != null && next.entry().parentHash().equals(entries.lastHash());
        next = outOfOrderEntries.get(last() + 1)) {
      Entry entry = next.entry();
      entries.append(entry);
      outOfOrderEntries.remove(entry.slot());
      long acceptedBallot = next.ballot();
      if (acceptedBallot != entry.epoch()) {
        acceptedPrefixes
            .headMap(entry.slot())
            .values()
            .removeIf(ballot -> ballot <= acceptedBallot);
        acceptedPrefixes.put(entry.slot(), acceptedBallot);
        hardStateChanged = true;
      }
    }
  }

  private boolean bufferOutOfOrder(long ballot, Entry entry) {
    OutOfOrderEntry known = outOfOrderEntries.get(entry.slot());
    if (known != null && known.ballot() == ballot) {
      return true;
    }
    long bytes = entry.sizeBytes();
    for (OutOfOrderEntry each : outOfOrderEntries.values()) {
      bytes += each.entry().slot() == entry.slot() ? 0 : each.entry().sizeBytes();
    }
    if (bytes > outOfOrderBytesMax) {
      return false;
    }
    outOfOrderEntries.put(entry.slot(), new OutOfOrderEntry(ballot, entry));
    hardStateChanged = true;
    return true;
  }

  /**
   * Proposes a value in this replica's own ballot, which it must have promised. The slot may be at
   * most {@code last() + 1}.
   *
   * <p>Rule: Fill gaps with no-ops.
   *
   * @param value the value to propose again, or null for a no-op
   * @return false if the proposal does not continue the hash chain
   */
  public boolean propose(long slot, @Nullable Entry value, Now now, Effects out) {
    if (value != null) {
      boolean links = matches(slot, value.epoch()) || value.parentHash().equals(hashAt(slot - 1));
      return links && accept(promised, value, epochAt(slot - 1), now, out);
    }
    LogHead end = headAt(slot - 1);
    if (end == null) {
      return false;
    }
    if (slot <= last()) {
      startTruncation(slot, now, out);
      entries.endAt(end);
    }
    appendControl(EntryKind.TAKEOVER, new byte[0], now);
    return true;
  }

  /**
   * Records the position and hash of an entry that was read from disk, so that {@link #propose} can
   * append the next entry after it.
   */
  public void recordLoadedEntry(Entry entry) {
    loadedHead = LogHead.of(entry);
  }

  @Override
  public @Nullable ChainHash hashAt(long slot) {
    ChainHash known = entries.hashAt(slot);
    LogHead end = known == null ? headAt(slot) : null;
    return end == null ? known : end.hash();
  }

  /**
   * Returns the log position (slot, epoch and hash) at {@code slot}, or null if it is not available
   * in memory.
   */
  private @Nullable LogHead headAt(long slot) {
    Entry entry = window().get(slot);
    if (entry != null) {
      return LogHead.of(entry);
    }
    if (slot == last()) {
      return new LogHead(
          slot,
          entries.lastEpoch(),
          entries.lastHash(),
          entries.nextIndex(),
          entries.timeFloorNanos());
    }
    LogHead end = decidedHead;
    if (end != null && end.slot() == slot) {
      return end;
    }
    LogHead read = loadedHead;
    if (read != null && read.slot() == slot && matches(slot, read.epoch())) {
      return read;
    }
    SnapshotRef snapshot = baseSnapshot;
    return slot != base().slot() || (slot > 0 && (snapshot == null || snapshot.slot() != slot))
        ? null
        : LogHead.behind(base(), snapshot);
  }

  /**
   * Marks every entry in the log as accepted in the promised ballot. A new leader calls this
   * because it proposes all existing entries again in its own ballot.
   */
  public void acceptEntireLog() {
    extendAcceptedPrefix(acceptedThrough(promised), last(), promised);
  }

  /**
   * Appends a control entry, such as a no-op or a configuration, in the ballot that this replica
   * leads.
   */
  public Entry appendControl(EntryKind kind, byte[] body, Now now) {
    Entry entry = newEntry(kind, body, timeNanos(now));
    append(entry);
    return entry;
  }

  /** Appends a batch of commands as one entry in the ballot that this replica leads. */
  public Entry append(Proposal proposal, Now now) {
    Entry entry = newEntry(proposal, timeNanos(now));
    append(entry);
    return entry;
  }

  private long timeNanos(Now now) {
    return Math.max(entries.timeFloorNanos(), now.wallNanos());
  }

  private void append(Entry entry) {
    Check.that(
        entry.epoch() == promised, "%s does not belong to the promised ballot %s", entry, promised);
    long previouslyAccepted = acceptedThrough(promised);
    entries.append(entry);
    outOfOrderEntries.remove(entry.slot());
    extendAcceptedPrefix(previouslyAccepted, entry.slot(), promised);
  }

  @Override
  public void commitTo(long slot) {
    Entry last = window().get(slot);
    decidedHead = last == null ? decidedHead : LogHead.of(last);
    entries.commitTo(slot);
    // Remove the committed slots from the out-of-order buffer. Keep acceptedPrefixes unchanged: if
    // a crash loses the new commit slot, this acceptor must again report the ballots in which it
    // accepted these slots.
    outOfOrderEntries.headMap(slot, true).clear();
  }

  @Override
  public void compactThrough(SnapshotRef snapshot) {
    entries.compactThrough(snapshot);
    baseSnapshot = snapshot;
  }

  @Override
  public void resetToSnapshot(SnapshotRef received) {
    if (!entries.beginBehind(received)) {
      // The entries that these prefixes refer to are no longer in the log.
      acceptedPrefixes.clear();
    }
    baseSnapshot = received;
    outOfOrderEntries.headMap(received.slot(), true).clear();
    hardStateChanged = true;
  }

  @Override
  public void flush(Now now, Effects out) {
    byte[] hard =
        hardStateChanged
            ? new HardState(
                    promised,
                    promisedTo,
                    dataLossState,
                    acceptedPrefixes.entrySet().stream()
                        .map(each -> new AcceptedPrefix(each.getKey(), each.getValue()))
                        .toList(),
                    List.copyOf(outOfOrderEntries.values()))
                .encode()
            : null;
    entries.flush(hard, now, out);
    hardStateChanged = false;
  }
}
