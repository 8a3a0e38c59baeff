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
 * {@code ahead}.
 *
 * <p>Invariants: the promised ballot and the commit slot never decrease; no entry is accepted in a
 * ballot below the promised one; no committed entry is ever truncated.
 */
public final class PaxosLog implements SnapshotInstaller.Log {
  private final EntryLog entries;
  private final ActiveConfigurations activeConfigurations;
  private final int aheadBytesMax;

  /**
   * Maps the last slot of each re-accepted prefix to its ballot. Longer prefixes have lower
   * ballots.
   */
  private final TreeMap<Long, Long> renewals = new TreeMap<>();

  private final TreeMap<Long, OutOfOrderEntry> ahead = new TreeMap<>();
  private long promised;
  private @Nullable NodeId promisedTo;
  private Memory memory = Memory.WHOLE;
  private boolean hardStateChanged;

  /**
   * The log position of the last decided entry. It is stored separately because the entry itself
   * may be evicted from memory.
   */
  private @Nullable LogHead decided;

  /**
   * The position of an entry that was loaded from disk so that the next proposal can be chained to
   * it.
   */
  private @Nullable LogHead readBack;

  /** The snapshot that most recently became the base of the log. */
  private @Nullable SnapshotRef baseSnapshot;

  /**
   * Creates an empty log.
   *
   * @param initial the initial configuration, used until the log or a snapshot provides one
   * @param windowBytesMax the maximum size of the log tail kept in memory
   * @param aheadBytesMax the maximum size of the entries accepted after a gap
   */
  public PaxosLog(Configuration initial, long windowBytesMax, int aheadBytesMax) {
    this.entries = new EntryLog(initial, windowBytesMax);
    this.activeConfigurations = new ActiveConfigurations(entries);
    this.aheadBytesMax = aheadBytesMax;
  }

  /** Restores the state from disk and fixes inconsistencies left by a crash between two writes. */
  public void restore(DurableState state) {
    byte[] bytes = state.hardState();
    HardState hard = bytes == null ? HardState.NONE : HardState.decode(bytes);
    promised = hard.promised();
    promisedTo = hard.to();
    memory = hard.memory();
    entries.restore(state);
    baseSnapshot = state.snapshot();
    boolean shorter = state.committed() > last();
    Memory found = shorter && state.headCertain() ? Memory.END_LOST : state.memory();
    if (found.compareTo(memory) > 0) {
      remember(found);
    }
    // An accepted prefix refers to slots rather than to specific entries, and lost writes may have
    // replaced the entries there.
    // Rule: Distrust the log after lost writes.
    for (AcceptedPrefix each : memory.isWhole() ? hard.renewals() : List.<AcceptedPrefix>of()) {
      renewals.merge(Math.min(each.through(), last()), each.ballot(), Math::max);
    }
    // Keep an out-of-order entry even if the log already has an entry at its slot. It was accepted
    // later, so it must still be reported as a vote.
    hard.ahead().forEach(each -> ahead.put(each.entry().slot(), each));
    if (entries.lastEpoch() > promised) {
      // The replica crashed after storing a snapshot from a later ballot but before storing that
      // ballot. It cannot have sent a promise in that ballot.
      promised = entries.lastEpoch();
      promisedTo = null;
      hardStateChanged = true;
    }
    if (memory.isWhole() && state.committed() > commit()) {
      // No writes were lost, so the stored commit marker is valid for this log.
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

  /** Returns whether this replica has lost accepted entries or promises. */
  public Memory memory() {
    return memory;
  }

  /** Records which state this replica has lost, if any. The next write persists it. */
  public void remember(Memory now) {
    memory = now;
    hardStateChanged = true;
  }

  /** Returns true if the current hard state is durable. */
  public boolean hardStateDurable() {
    return !hardStateChanged && entries.hardStateDurable();
  }

  /** Returns true if the hard state and all accepted entries are durable. */
  public boolean settled() {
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

  /** Returns the configurations that decide this log's slots. */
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
   * Returns the last slot whose entry in this log is known to be committed. After lost writes, the
   * stored commit marker may describe other entries. Rule: Distrust the log after lost writes.
   */
  private long knownCommitted() {
    return memory.isWhole() ? entries.everCommitted() : commit();
  }

  /**
   * Returns the latest ballot in which the entry at {@code slot} was accepted. The leader that
   * created the last entry also proposed all earlier entries, and {@link #through} acknowledges
   * them in that leader's ballot. Rule: Report every vote in the ballot that counted it.
   */
  private long acceptedIn(long slot) {
    Map.Entry<Long, Long> renewal = renewals.ceilingEntry(slot);
    return Math.max(entries.lastEpoch(), renewal == null ? 0 : renewal.getValue());
  }

  /** Returns the slot up to which every entry is either decided or accepted in this ballot. */
  public long through(long ballot) {
    Map.Entry<Long, Long> first = renewals.firstEntry();
    long accepted =
        entries.lastEpoch() == ballot
            ? last()
            : first != null && first.getValue() == ballot ? first.getKey() : 0;
    return Math.max(commit(), Math.min(accepted, entries.soundThrough()));
  }

  /** Returns the slots after {@link #through} that were accepted in this ballot. */
  public List<Long> beyond(long ballot) {
    if (ahead.isEmpty()) {
      return List.of();
    }
    List<Long> slots = new ArrayList<>();
    for (OutOfOrderEntry each : ahead.tailMap(through(ballot), false).values()) {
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
      votes.put(slot, new Vote(slot, acceptedIn(slot), epochAt(slot), faulty().at(slot) == null));
    }
    for (OutOfOrderEntry each : ahead.tailMap(commit(), false).values()) {
      Entry entry = each.entry();
      Vote vote = new Vote(entry.slot(), each.ballot(), entry.epoch(), true);
      votes.merge(vote.slot(), vote, (one, other) -> one.in() > other.in() ? one : other);
    }
    return List.copyOf(votes.values());
  }

  /** Returns the accepted entry with this slot and epoch, or null if it is not in memory. */
  public @Nullable Entry entry(long slot, long epoch) {
    OutOfOrderEntry beyond = ahead.get(slot);
    Entry entry = beyond == null ? null : beyond.entry();
    Entry held = entry != null && entry.epoch() == epoch ? entry : window().get(slot);
    return held != null && held.epoch() == epoch ? held : null;
  }

  /**
   * Returns the accepted entries in this range that are in memory, in order and up to the size
   * limit.
   */
  public List<Entry> accepted(long from, long through, int bytesMax) {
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
   * Accepts an entry in the promised ballot. Rule: Accept nothing below the promise.
   *
   * @param parentEpoch the epoch of the preceding entry in the proposer's log
   * @return false if the entry follows a gap and the buffer for such entries is full
   */
  public boolean accept(long ballot, Entry entry, long parentEpoch, Now now, Effects out) {
    Check.that(
        ballot >= promised, "cannot accept in ballot %s after promising %s", ballot, promised);
    long slot = entry.slot();
    if (faulty().at(slot) != null) {
      repair(entry);
    }
    if (slot <= commit()) {
      return true;
    }
    long had = through(ballot);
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
    ahead.remove(slot);
    renew(had, slot, ballot);
    appendBuffered();
    return true;
  }

  /** Stores and commits a decided entry that directly follows the commit slot. */
  public void learn(Entry entry, Now now, Effects out) {
    if (entry.epoch() > promised) {
      promise(entry.epoch(), null); // The entry proves that a leader was elected in that ballot.
    }
    accept(promised, entry, epochAt(commit()), now, out);
    commitTo(entry.slot());
  }

  /**
   * Prepares to replace the entry at {@code slot}. That entry was not decided, and later entries
   * can never be committed because they link to it.
   */
  private void startTruncation(long slot, Now now, Effects out) {
    Check.that(
        slot > knownCommitted(),
        "cannot truncate from slot %s: the log is committed up to slot %s",
        slot,
        knownCommitted());
    if (entries.changed()) {
      flush(now, out); // a truncation needs a separate write
    }
    Map.Entry<Long, Long> over = renewals.ceilingEntry(slot);
    if (over != null) {
      renewals.tailMap(slot, true).clear();
      renewals.putIfAbsent(slot - 1, over.getValue());
      hardStateChanged = true;
    }
  }

  /** Extends the prefix accepted in this ballot from {@code had} to {@code slot}. */
  private void renew(long had, long slot, long ballot) {
    boolean known = had >= slot || (had == slot - 1 && epochAt(slot) == ballot);
    if (!known) {
      renewals.headMap(slot, true).clear();
      renewals.put(slot, ballot);
      hardStateChanged = true;
    }
  }

  /** Moves out-of-order entries from the buffer to the log once their predecessors have arrived. */
  private void appendBuffered() {
    for (OutOfOrderEntry next = ahead.get(last() + 1);
        next != null && next.entry().parentHash().equals(entries.lastHash());
        next = ahead.get(last() + 1)) {
      Entry entry = next.entry();
      entries.append(entry);
      ahead.remove(entry.slot());
      long in = next.ballot();
      if (in != entry.epoch()) {
        renewals.headMap(entry.slot()).values().removeIf(ballot -> ballot <= in);
        renewals.put(entry.slot(), in);
        hardStateChanged = true;
      }
    }
  }

  private boolean bufferOutOfOrder(long ballot, Entry entry) {
    OutOfOrderEntry known = ahead.get(entry.slot());
    if (known != null && known.ballot() == ballot) {
      return true;
    }
    long bytes = entry.sizeBytes();
    for (OutOfOrderEntry each : ahead.values()) {
      bytes += each.entry().slot() == entry.slot() ? 0 : each.entry().sizeBytes();
    }
    if (bytes > aheadBytesMax) {
      return false;
    }
    ahead.put(entry.slot(), new OutOfOrderEntry(ballot, entry));
    hardStateChanged = true;
    return true;
  }

  /**
   * Proposes a value in this replica's own ballot, which it must have promised. The slot may be at
   * most {@code last() + 1}.
   *
   * <p>Rule: Fill gaps with no-ops.
   *
   * @param found the value to propose again, or null for a no-op
   * @return false if the proposal cannot be linked to the preceding slot
   */
  public boolean propose(long slot, @Nullable Entry found, Now now, Effects out) {
    if (found != null) {
      boolean links = matches(slot, found.epoch()) || found.parentHash().equals(hashAt(slot - 1));
      return links && accept(promised, found, epochAt(slot - 1), now, out);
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
   * Records the position of an entry read from disk, so that {@link #propose} can chain the next
   * entry to it.
   */
  public void readBack(Entry entry) {
    readBack = LogHead.of(entry);
  }

  @Override
  public @Nullable ChainHash hashAt(long slot) {
    ChainHash known = entries.hashAt(slot);
    LogHead end = known == null ? headAt(slot) : null;
    return end == null ? known : end.hash();
  }

  /**
   * Returns the head of the log prefix that ends at {@code slot}, or null if it is not in memory.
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
    LogHead end = decided;
    if (end != null && end.slot() == slot) {
      return end;
    }
    LogHead read = readBack;
    if (read != null && read.slot() == slot && matches(slot, read.epoch())) {
      return read;
    }
    SnapshotRef behind = baseSnapshot;
    return slot != base().slot() || (slot > 0 && (behind == null || behind.slot() != slot))
        ? null
        : LogHead.behind(base(), behind);
  }

  /**
   * Marks the entire log as accepted in this replica's own ballot, because it proposes the log
   * again in that ballot.
   */
  public void renewAll() {
    renew(through(promised), last(), promised);
  }

  /** Appends an entry without commands in this replica's own ballot. */
  public Entry appendControl(EntryKind kind, byte[] body, Now now) {
    Entry entry = seal(kind, body, timeNanos(now));
    append(entry);
    return entry;
  }

  /** Appends a batch in this replica's own ballot. */
  public Entry append(Proposal proposal, Now now) {
    Entry entry = seal(proposal, timeNanos(now));
    append(entry);
    return entry;
  }

  private long timeNanos(Now now) {
    return Math.max(entries.timeFloorNanos(), now.wallNanos());
  }

  private void append(Entry entry) {
    Check.that(
        entry.epoch() == promised, "%s does not belong to the promised ballot %s", entry, promised);
    long had = through(promised);
    entries.append(entry);
    ahead.remove(entry.slot());
    renew(had, entry.slot(), promised);
  }

  @Override
  public void commitTo(long slot) {
    Entry last = window().get(slot);
    decided = last == null ? decided : LogHead.of(last);
    entries.commitTo(slot);
    // Keep the accepted prefixes, because after a crash the commit marker may be older than the
    // hard state.
    ahead.headMap(slot, true).clear();
  }

  @Override
  public void compactThrough(SnapshotRef cut) {
    entries.compactThrough(cut);
    baseSnapshot = cut;
  }

  @Override
  public void resetToSnapshot(SnapshotRef received) {
    if (!entries.beginBehind(received)) {
      renewals.clear(); // The entries in the accepted prefixes have been discarded.
    }
    baseSnapshot = received;
    ahead.headMap(received.slot(), true).clear();
    hardStateChanged = true;
  }

  @Override
  public void flush(Now now, Effects out) {
    byte[] hard =
        hardStateChanged
            ? new HardState(
                    promised,
                    promisedTo,
                    memory,
                    renewals.entrySet().stream()
                        .map(each -> new AcceptedPrefix(each.getKey(), each.getValue()))
                        .toList(),
                    List.copyOf(ahead.values()))
                .encode()
            : null;
    entries.flush(hard, now, out);
    hardStateChanged = false;
  }
}
