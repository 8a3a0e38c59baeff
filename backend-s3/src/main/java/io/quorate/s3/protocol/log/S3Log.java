// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.protocol.log;

import io.quorate.core.check.Check;
import io.quorate.core.log.Entry;
import io.quorate.core.log.LogTail;
import io.quorate.core.log.LogView;
import io.quorate.core.log.SnapshotRef;
import io.quorate.core.protocol.Effects;

/**
 * The in-memory tail of the log; the full log is in the bucket. Each entry is kept at least until
 * it has been applied. Recently applied entries are also retained, so that the leader can send them
 * to followers.
 *
 * <p>Invariants: applied ≤ committed ≤ head; all unapplied entries are in memory; the commit slot
 * never decreases; committed entries never change.
 */
public final class S3Log {
  private final LogTail tail;
  private LogPosition head = LogPosition.START;
  private LogPosition committed = LogPosition.START;
  private long applied;
  private long unappliedBytes;

  /**
   * Creates an empty log.
   *
   * @param windowBytes the approximate size of the applied entries to retain for followers
   */
  public S3Log(long windowBytes) {
    this.tail = new LogTail(LogPosition.START.base(), windowBytes);
  }

  /** Initializes the log from a snapshot that the state machine has already restored. */
  public void restore(SnapshotRef snapshot) {
    reset(snapshot);
    applied = snapshot.slot();
  }

  /** Discards all entries and continues after the given snapshot. */
  public void reset(SnapshotRef snapshot) {
    Check.that(
        snapshot.slot() > committed.slot(),
        "cannot install %s: it is not newer than commit slot %s",
        snapshot,
        committed.slot());
    committed = LogPosition.after(snapshot);
    head = committed;
    tail.reset(committed.base());
    unappliedBytes = 0;
  }

  /** Returns a read-only view of the entries in memory. */
  public LogView view() {
    return tail;
  }

  /** Returns the position after the last entry. */
  public LogPosition head() {
    return head;
  }

  /** Returns the position after the last committed entry. */
  public LogPosition committed() {
    return committed;
  }

  /** Returns the last slot that the state machine has applied. */
  public long applied() {
    return applied;
  }

  /** Returns the total size of the unapplied entries. */
  public long unappliedBytes() {
    return unappliedBytes;
  }

  /** Appends an uncommitted entry, which must directly follow the last entry of the log. */
  public void append(Entry entry) {
    Check.that(
        head.linksTo(entry),
        "cannot append %s: it does not follow the last entry at slot %s",
        entry,
        head.slot());
    tail.append(entry);
    unappliedBytes += entry.sizeBytes();
    head = LogPosition.after(entry);
  }

  /** Commits all entries up to and including {@code slot}. */
  public void commitTo(long slot, Effects out) {
    Check.that(
        slot >= committed.slot() && slot <= head.slot(),
        "cannot commit slot %s: commit slot is %s, last slot is %s",
        slot,
        committed.slot(),
        head.slot());
    if (slot == committed.slot()) {
      return;
    }
    Entry last = tail.get(slot);
    Check.that(last != null, "committed slot %s is not in memory", slot);
    if (last != null) {
      committed = LogPosition.after(last);
      out.commit(slot);
    }
  }

  /** Appends and commits an entry that was read from the bucket or pushed by the leader. */
  public void appendCommitted(Entry entry, Effects out) {
    Check.that(
        head.slot() == committed.slot(),
        "cannot append the committed entry %s: local slots up to %s are uncommitted",
        entry,
        head.slot());
    append(entry);
    commitTo(entry.slot(), out);
  }

  /** Discards the entries that this replica proposed but has not committed. */
  public void dropUncommitted() {
    if (head.slot() > committed.slot()) {
      unappliedBytes -= bytesOf(committed.slot() + 1, head.slot());
      tail.truncateFrom(committed.slot() + 1, committed.hash());
      head = committed;
    }
  }

  /** Records that the state machine has applied all entries up to {@code slot}. */
  public void markApplied(long slot) {
    Check.that(
        slot >= applied && slot <= committed.slot(),
        "applied slot %s is out of range (previous applied slot: %s, commit slot: %s)",
        slot,
        applied,
        committed.slot());
    unappliedBytes -= bytesOf(applied + 1, slot);
    applied = slot;
    tail.evict(applied);
  }

  private long bytesOf(long from, long through) {
    long bytes = 0;
    for (long slot = Math.max(from, tail.firstSlot()); slot <= through; slot++) {
      Entry entry = tail.get(slot);
      bytes += entry == null ? 0 : entry.sizeBytes();
    }
    return bytes;
  }
}
