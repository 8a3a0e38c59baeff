// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.vsr.protocol.log;

import io.quorate.core.check.Check;
import io.quorate.core.entries.EntryLog;
import io.quorate.core.group.Configuration;
import io.quorate.core.group.GroupView;
import io.quorate.core.log.ChainHash;
import io.quorate.core.log.DurableState;
import io.quorate.core.log.Entry;
import io.quorate.core.log.FaultySlot;
import io.quorate.core.log.LogBase;
import io.quorate.core.log.LogHead;
import io.quorate.core.log.Memory;
import io.quorate.core.log.SnapshotRef;
import io.quorate.core.protocol.Effects;
import io.quorate.core.protocol.Now;
import io.quorate.core.protocol.Outgoing;
import io.quorate.core.quorum.ReplicaLog;
import io.quorate.vsr.message.LogSummary;
import io.quorate.vsr.protocol.group.GroupConfiguration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The persistent state of one replica: view, last normal view and log. {@link #flush} batches
 * changes into one write and delays dependent messages until that write is durable. Rule: Persist
 * before responding.
 *
 * <p>The log of the last normal view consists of the stored entries up to {@link #last}, followed
 * by the missing ops that {@link #target} describes. The stored entries are always a prefix of that
 * log, because conflicting entries are truncated in the same write that installs the log. Entries
 * are never truncated otherwise. Rule: Keep the old log until the new one is installed. The
 * exception is a {@link #recovering} replica, whose entries may be from an earlier view until it
 * has installed its primary's log.
 *
 * <p>Invariants: last normal view ≤ view; last ≤ op; view, last normal view and commit never
 * decrease; no entry at or below {@link #highestKnownCommit} is ever truncated.
 */
public final class VsrLog implements ReplicaLog {
  private final EntryLog entries;
  private final RecoveryCountTable recoveryCounts = new RecoveryCountTable();

  private long view;
  private long lastNormalView;
  private boolean recovering;

  /** Whether the superblock records the end of the recovery, which may not be durable yet. */
  private boolean recoveryEnding;

  private @Nullable LogSummary target;
  private @Nullable GroupView reportedMembers;
  private boolean superblockChanged;

  /**
   * Creates an empty log.
   *
   * @param initialMembers the initial configuration, used until the log or another replica provides
   *     one
   * @param windowBytesMax the maximum size of the log tail kept in memory
   */
  public VsrLog(Configuration initialMembers, long windowBytesMax) {
    this.entries = new EntryLog(initialMembers, windowBytesMax);
  }

  /** Restores the state from disk and fixes inconsistencies left by a crash between two writes. */
  public void restore(DurableState state) {
    byte[] superblockBytes = state.hardState();
    Superblock found =
        superblockBytes == null ? Superblock.NONE : Superblock.decode(superblockBytes);
    view = found.view();
    lastNormalView = found.lastNormalView();
    recovering = found.recovering();
    recoveryCounts.restore(found);
    reportedMembers = found.members();
    entries.restore(state);
    if (state.memory() == Memory.PROMISES_LOST) {
      recoveryCounts.markDiskLost();
      beginRecovery();
    } else if ((!state.headCertain() || state.committed() > last()) && !recovering) {
      beginRecovery();
    }
    // If the disk has lost writes, truncated entries may have reappeared. The stored commit marker
    // and the summary of missing ops would then not match the log, so ignore them.
    // Rule: Ignore stored log metadata after lost writes.
    if (recovering) {
      entries.ignoreCommitMarker();
    } else {
      restoreTarget(found.target());
    }
  }

  private void restoreTarget(@Nullable LogSummary targetLog) {
    if (targetLog != null && targetLog.op() > last() && targetLog.base() <= last()) {
      // The replica may have crashed after storing a snapshot from a later view, but before
      // installing that view's log. Missing ops that conflict with the snapshot can be dropped,
      // because they were never committed and this replica never acknowledged them.
      boolean fits = targetLog.viewAt(last()) == viewAt(last());
      Check.that(
          fits || isSnapshotOp(last()),
          "the log of view %s conflicts with the stored log at op %s",
          lastNormalView,
          last());
      target = fits ? targetLog.suffixAfter(last()) : null;
    }
  }

  /** Returns the current view-number. */
  public long view() {
    return view;
  }

  /** Returns the latest view whose log this replica has installed (v' in VRR §4.2). */
  public long lastNormalView() {
    return lastNormalView;
  }

  /** Advances to a later view. The log of that view is installed separately. */
  public void enterView(long newView) {
    Check.that(newView > view, "new view %s must be greater than current view %s", newView, view);
    view = newView;
    superblockChanged = true;
    recoveryEnding = false; // A recovering replica needs the log of the new view.
  }

  /**
   * Returns true if this replica is excluded from all quorums because it may have lost acknowledged
   * ops.
   */
  public boolean isRecovering() {
    return recovering;
  }

  private void beginRecovery() {
    recovering = true;
    superblockChanged = true;
  }

  /** Records the end of the recovery in the superblock, and returns true once that is durable. */
  public boolean tryEndRecovery() {
    if (!recoveryEnding) {
      recoveryEnding = true;
      superblockChanged = true;
    }
    recovering = !superblockDurable();
    return !recovering;
  }

  /** Returns true if the current superblock, including view and last normal view, is durable. */
  public boolean superblockDurable() {
    return !superblockChanged && !recoveryCounts.hasChanged() && entries.hardStateDurable();
  }

  /**
   * Returns the latest configuration known to be decided, from the local log or another replica.
   */
  public GroupView members() {
    GroupView local = configurations().at(Math.min(highestKnownCommit(), last()));
    GroupView reported = reportedMembers;
    return GroupConfiguration.withViewRangeOf(
        view, reported != null && reported.slot() > local.slot() ? reported : local);
  }

  /** Records a configuration that is decided, although its op is not committed locally. */
  public void learnMembers(GroupView members) {
    reportedMembers = members;
    superblockChanged = true;
  }

  /**
   * Returns the undecided configuration at the end of the log if it changes the voters, or null
   * otherwise. The current voters must not prepare any op after such a configuration.
   */
  public @Nullable Configuration nextVoters() {
    Configuration latest = configurations().current();
    return configurations().slot() > commit()
            && latest.firstEpoch() > members().configuration().firstEpoch()
        ? latest
        : null;
  }

  /** Returns the record of members known to have lost their disks. */
  public RecoveryCountTable recoveryCounts() {
    return recoveryCounts;
  }

  @Override
  public EntryLog entries() {
    return entries;
  }

  @Override
  public long epoch() {
    return view;
  }

  /**
   * Returns a summary of the ops that this replica still has to fetch to complete the log of its
   * last normal view, or null if there are none. These ops follow {@link #last}.
   */
  public @Nullable LogSummary target() {
    return target;
  }

  /**
   * Returns the op-number as defined in VRR: the last op in the log of the last normal view, even
   * if this replica has not fetched it yet.
   */
  public long op() {
    LogSummary targetLog = target;
    return targetLog == null ? last() : targetLog.op();
  }

  /**
   * Returns the last op that may be acknowledged once the pending changes are durable. A damaged op
   * and the ops after it are excluded, unless the damaged op is known to be committed.
   */
  public long lastAcknowledgeableOp() {
    return Math.min(last(), entries.soundThrough());
  }

  /** Returns the damaged ops in ascending order. */
  public List<Long> faultyOps() {
    return faulty().all().stream().map(FaultySlot::slot).toList();
  }

  /**
   * Returns the highest op known to be committed, taking into account the commit-number that was
   * persisted before the last restart.
   */
  public long highestKnownCommit() {
    return entries.everCommitted();
  }

  /**
   * Returns true if another log lacks ops that this replica stores and knows to be committed.
   *
   * @param lastCommonOp the op up to which the logs match
   */
  public boolean losesCommittedOps(LogSummary other, long lastCommonOp) {
    long known = Math.min(highestKnownCommit(), last());
    return lastCommonOp < known && known >= other.base();
  }

  /** Returns the chain hash of the last stored op. */
  public ChainHash lastHash() {
    return entries.lastHash();
  }

  /** Returns the view in which an op was first prepared. {@link #has} must be true for the op. */
  public long viewAt(long op) {
    return entries.epochAt(op);
  }

  /** Returns the summary of the stored entries. */
  public LogSummary storedSummary() {
    return buildSummary(last(), lastHash(), List.of());
  }

  /**
   * Returns a summary of the whole log, including the ops that this replica has not fetched yet.
   */
  public LogSummary summary() {
    LogSummary targetLog = target;
    return targetLog == null
        ? storedSummary()
        : buildSummary(targetLog.op(), targetLog.hash(), targetLog.runs());
  }

  private LogSummary buildSummary(
      long op, @Nullable ChainHash hash, List<LogSummary.Run> missingRuns) {
    ArrayList<LogSummary.Run> runs = new ArrayList<>();
    for (long at = last(); at > base().slot(); ) {
      long first = entries.firstSlotOfRun(at);
      runs.add(0, new LogSummary.Run(first, entries.epochAt(at)));
      at = first - 1;
    }
    for (LogSummary.Run run : missingRuns) {
      if (runs.isEmpty() || runs.get(runs.size() - 1).view() != run.view()) {
        runs.add(run);
      }
    }
    return new LogSummary(base().slot(), base().epoch(), runs, op, hash);
  }

  /**
   * Appends an entry to the end of the log. If ops are still being fetched, the entry must match
   * the next op in {@link #target}.
   */
  public void append(Entry entry) {
    LogSummary targetLog = target;
    Check.that(
        entry.epoch() <= view, "cannot append an entry of view %s in view %s", entry.epoch(), view);
    entries.append(entry);
    target = targetLog == null ? null : targetLog.remainingAfter(entry);
  }

  /** Returns true if {@link #install} can truncate after this op without reading it from disk. */
  public boolean isInMemory(long op) {
    return op == last() || window().get(op) != null || isSnapshotOp(op) || op == 0;
  }

  private boolean isSnapshotOp(long op) {
    SnapshotRef newest = snapshot();
    return newest != null && newest.slot() == op;
  }

  /**
   * Installs the log of the current view (VRR §4.2 steps 3 and 5). One write truncates conflicting
   * entries, records the missing ops and updates the last normal view.
   *
   * @param log the log of the view
   * @param lastCommonOp the op up to which the stored entries match that log
   * @param lastCommonEntry the entry at {@code lastCommonOp} if it had to be read from disk,
   *     otherwise null
   */
  public void install(LogSummary log, long lastCommonOp, @Nullable Entry lastCommonEntry) {
    Check.that(
        !losesCommittedOps(log, lastCommonOp),
        "cannot truncate committed ops starting at op %s",
        lastCommonOp + 1);
    Check.that(
        lastCommonOp >= commit() && lastCommonOp <= last() && log.covers(lastCommonOp),
        "cannot install the new view's log: the last matching op %s is out of range (commit-number"
            + " %s, last op %s)",
        lastCommonOp,
        commit(),
        last());
    if (lastCommonOp < last()) {
      truncateAfter(lastCommonOp, lastCommonEntry);
    }
    target = log.op() > lastCommonOp ? log.suffixAfter(lastCommonOp) : null;
    lastNormalView = view;
    superblockChanged = true;
  }

  private void truncateAfter(long op, @Nullable Entry loadedEntry) {
    Entry end = loadedEntry == null ? window().get(op) : loadedEntry;
    SnapshotRef newest = snapshot();
    if (end != null) {
      Check.that(end.slot() == op, "loaded op %s, but expected op %s", end.slot(), op);
      entries.endAt(LogHead.of(end));
    } else if (isSnapshotOp(op) && newest != null) {
      entries.endAt(LogHead.behind(newest.base(), newest));
    } else {
      Check.that(
          op == 0, "cannot truncate the log after op %s because that op is not in memory", op);
      entries.endAt(LogHead.behind(LogBase.EMPTY, null));
    }
  }

  /** Returns the last op in the newest local snapshot, or 0 if there is none. */
  public long checkpoint() {
    SnapshotRef newest = snapshot();
    return newest == null ? 0 : newest.slot();
  }

  /**
   * Makes a received snapshot the base of the log. Later entries are kept only if the log contains
   * the snapshot's last entry.
   *
   * @param log the log of the current view, which is installed in the same write; null if no ops
   *     after the snapshot are known
   */
  public void resetToSnapshot(SnapshotRef received, @Nullable LogSummary log) {
    long slot = received.slot();
    Check.that(
        slot > commit(),
        "cannot install the snapshot at op %s: the log is already committed up to op %s",
        slot,
        commit());
    Check.that(
        log == null || !log.covers(slot) || log.viewAt(slot) == received.epoch(),
        "snapshot at op %s has view %s, which conflicts with the log of the current view",
        slot,
        received.epoch());
    offer(received);
    if (!entries.beginBehind(received)) {
      target = null;
    }
    if (log == null || !log.covers(slot)) {
      install(new LogSummary(slot, received.epoch(), List.of(), slot, received.hash()), slot, null);
      return;
    }
    LogSummary suffix = log.suffixAfter(slot);
    install(suffix, Math.max(slot, suffix.lastCommonOp(storedSummary().suffixAfter(slot))), null);
  }

  /**
   * Returns true if this log contains the snapshot's last entry, in which case the entries after
   * the snapshot can be kept.
   */
  public boolean containsLastEntryOf(SnapshotRef received) {
    return entries.matches(received.slot(), received.epoch());
  }

  /**
   * Sends a message immediately if the superblock is durable, and otherwise after it has been
   * synced.
   */
  public void send(Outgoing message, Effects out) {
    if (superblockDurable()) {
      out.send(message);
    } else {
      release(message);
    }
  }

  /** Returns true if any persistent state has changed since the last flush. */
  public boolean hasUnflushedChanges() {
    return superblockChanged || recoveryCounts.hasChanged() || entries.changed();
  }

  private Superblock superblock() {
    return new Superblock(
        view,
        lastNormalView,
        recovering && !recoveryEnding,
        target,
        recoveryCounts.diskLost(),
        recoveryCounts.all(),
        reportedMembers == null && members().configuration().firstEpoch() == 0 ? null : members());
  }

  @Override
  public void flush(Now now, Effects out) {
    byte[] superblockBytes =
        superblockChanged || recoveryCounts.hasChanged() ? superblock().encode() : null;
    entries.flush(superblockBytes, now, out);
    superblockChanged = false;
    recoveryCounts.markWritten();
  }

  /** Returns true if all changes are durable. */
  public boolean isFullyDurable() {
    return !hasUnflushedChanges() && entries.idle();
  }
}
