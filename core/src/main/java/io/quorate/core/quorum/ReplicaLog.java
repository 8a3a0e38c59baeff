// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.quorum;

import io.quorate.core.check.Check;
import io.quorate.core.entries.EntryLog;
import io.quorate.core.group.ConfigurationHistory;
import io.quorate.core.log.ChainHash;
import io.quorate.core.log.Entry;
import io.quorate.core.log.EntryKind;
import io.quorate.core.log.FaultySlot;
import io.quorate.core.log.FaultySlots;
import io.quorate.core.log.LogBase;
import io.quorate.core.log.LogView;
import io.quorate.core.log.SnapshotRef;
import io.quorate.core.protocol.Effects;
import io.quorate.core.protocol.Now;
import io.quorate.core.protocol.Outgoing;
import io.quorate.core.protocol.Proposal;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The log operations that are the same in every protocol. An implementation adds its hard state and
 * its rules for appending and truncating.
 */
public interface ReplicaLog {
  /** Returns the underlying entries. Only the implementation may append to or truncate them. */
  EntryLog entries();

  /** Returns the current term, view or ballot. */
  long epoch();

  /**
   * Writes the buffered changes to disk. Messages passed to {@code release()} are sent once that
   * write is synced.
   */
  void flush(Now now, Effects out);

  /** Returns the in-memory tail of the log. */
  default LogView window() {
    return entries().window();
  }

  /** Returns the log's base, which is the position just before the first retained entry. */
  default LogBase base() {
    return entries().base();
  }

  /** Returns the last slot, or the base's slot if there is no entry. */
  default long last() {
    return entries().last();
  }

  /**
   * Returns the last slot up to which every entry is durable on this replica, and is either intact
   * or known to be committed.
   */
  default long durable() {
    return entries().durable();
  }

  /** Returns the last slot that was written durably, even if it is damaged now. */
  default long written() {
    return entries().written();
  }

  /** Returns the last slot that is known to be committed. */
  default long commit() {
    return entries().commit();
  }

  /** Returns the minimum consensus time that the next entry may have. */
  default long timeFloorNanos() {
    return entries().timeFloorNanos();
  }

  /** Returns the configurations in this log, committed or not. */
  default ConfigurationHistory configurations() {
    return entries().configurations();
  }

  /** Returns the entries that are damaged on this disk. */
  default FaultySlots faulty() {
    return entries().faulty();
  }

  /** Returns true if the current membership is unknown because a configuration entry is damaged. */
  default boolean membersUnread() {
    return entries().membersUnread();
  }

  /** Returns true if the slot is in the log or is the base slot. */
  default boolean has(long slot) {
    return entries().has(slot);
  }

  /**
   * Returns true if the entry at the given slot has the given epoch. The slot may be the log's
   * base.
   */
  default boolean matches(long slot, long epoch) {
    return entries().matches(slot, epoch);
  }

  /** Returns the chain hash of a slot, or null if it is not in memory. */
  default @Nullable ChainHash hashAt(long slot) {
    return entries().hashAt(slot);
  }

  /** Returns the newest complete snapshot, or null if there is none. */
  default @Nullable SnapshotRef snapshot() {
    return entries().snapshot();
  }

  /** Records a complete snapshot, unless a newer one is known. */
  default void offer(SnapshotRef snapshot) {
    entries().offer(snapshot);
  }

  /** Records a damaged entry, and repairs it at once if it is still in memory. */
  default void markFaulty(FaultySlot slot) {
    entries().markFaulty(slot);
  }

  /**
   * Replaces a damaged entry with an intact copy. Returns false if the copy is corrupt or matches
   * no entry that is waiting for repair.
   */
  default boolean repair(Entry entry) {
    return entries().repair(entry);
  }

  /** Records that all entries up to the slot are committed. */
  default void commitTo(long slot) {
    entries().commitTo(slot);
  }

  /** Drops the entries that a snapshot covers, including unreadable ones. */
  default void compactThrough(SnapshotRef cut) {
    entries().compactThrough(cut);
  }

  /**
   * Queues a message to be sent once the currently buffered log changes have been synced to disk.
   */
  default void release(Outgoing message) {
    entries().release(message);
  }

  /**
   * Records that all writes up to and including the one with the given token are durable. Returns
   * true if any of them repaired an entry.
   */
  default boolean persisted(long token) {
    return entries().persisted(token);
  }

  /** Evicts old entries from memory. Entries stay until they are durable and committed. */
  default void evict() {
    entries().evict();
  }

  /** Returns true if a write has been in progress for at least the timeout. */
  default boolean isStalled(long timeoutNanos, Now now) {
    long oldest = entries().oldestWriteNanos();
    return oldest != Long.MAX_VALUE && now.monotonicNanos() - oldest >= timeoutNanos;
  }

  /**
   * Returns consecutive entries from the in-memory tail of the log. Only the first entry may exceed
   * the size limit.
   */
  default List<Entry> read(long from, long through, int bytesMax) {
    List<Entry> found = new ArrayList<>(1);
    long bytes = 0;
    for (long slot = from; slot <= Math.min(through, last()); slot++) {
      Entry entry = window().get(slot);
      if (entry == null || (!found.isEmpty() && bytes + entry.sizeBytes() > bytesMax)) {
        break;
      }
      found.add(entry);
      bytes += entry.sizeBytes();
    }
    return found;
  }

  /** Encodes a batch as the next entry of the current epoch, without appending it. */
  default Entry newEntry(Proposal proposal, long timeNanos) {
    Entry entry =
        proposal.seal(last() + 1, epoch(), entries().nextIndex(), timeNanos, entries().lastHash());
    Check.that(
        entry.slot() == last() + 1 && entry.epoch() == epoch(),
        "the proposed entry has the wrong log position: slot %s, epoch %s",
        entry.slot(),
        entry.epoch());
    return entry;
  }

  /**
   * Creates a control entry, which has no commands, for the next slot in the current epoch. Does
   * not append it.
   */
  default Entry newEntry(EntryKind kind, byte[] body, long timeNanos) {
    return Entry.control(
        kind, last() + 1, epoch(), entries().nextIndex(), timeNanos, entries().lastHash(), body);
  }
}
