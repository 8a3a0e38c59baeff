// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.raft.protocol.repair;

import io.quorate.api.NodeId;
import io.quorate.core.log.Entry;
import io.quorate.core.log.FaultySlot;
import io.quorate.core.log.LogBase;
import io.quorate.core.log.LogHead;
import io.quorate.core.log.SnapshotRef;
import io.quorate.core.protocol.Effects;
import io.quorate.core.protocol.Now;
import io.quorate.core.protocol.Trace;
import io.quorate.core.quorum.LogRepair;
import io.quorate.raft.message.RaftMessage.FetchEntries;
import io.quorate.raft.message.RaftMessage.FetchReply;
import io.quorate.raft.message.RaftMessage.SnapshotWanted;
import io.quorate.raft.protocol.election.RaftRole;
import io.quorate.raft.protocol.election.SoftState;
import io.quorate.raft.protocol.log.RaftLog;
import java.util.List;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Handles damaged entries for which {@link LogRepair} cannot get an intact copy from any member.
 *
 * <p>If another replica has compacted the entry, a snapshot replaces it. If enough replicas report
 * the entry as absent to prove that it was never committed, it is discarded with all later entries.
 * Only the leader may make this decision, because a follower cannot rule out that the leader is
 * still replicating the entry. The leader steps down before it discards anything, because a Raft
 * leader must never truncate its own log. Rule: Discard only entries that never reached a majority.
 */
public final class EntryRepair {

  private final RaftLog log;
  private final SoftState state;
  private final LogRepair repair;
  // For each damaged slot, the replicas that have reported in the current term that they do not
  // have the entry. Used only on the leader.
  private final TreeMap<Long, TreeSet<NodeId>> nacks = new TreeMap<>();
  private long nackTerm;
  private long discardLoadId;
  private long discardFrom;
  private @Nullable LogHead headAfterDiscard;

  /** Builds the Raft messages that {@link LogRepair} sends. */
  public record Messages(RaftLog log) implements LogRepair.Messages {
    @Override
    public FetchEntries fetchRequest(List<FaultySlot> slots) {
      return new FetchEntries(log.term(), slots);
    }

    @Override
    public SnapshotWanted snapshotRequest(long slot) {
      return new SnapshotWanted(log.term(), slot);
    }
  }

  /** Creates an instance that adds Raft-specific handling to the shared log repair. */
  public EntryRepair(RaftLog log, SoftState state, LogRepair repair) {
    this.log = log;
    this.state = state;
    this.repair = repair;
  }

  /**
   * Returns true if uncommitted damaged entries are about to be truncated. A leader must step down
   * first, because it may not truncate its own log.
   */
  public boolean mustDiscard() {
    return headAfterDiscard != null;
  }

  /**
   * Requests the damaged entries from the next member. Call this only when {@link
   * LogRepair#deadlineNanos} has passed.
   */
  public void tick(long loadId, Now now, Effects out) {
    if (repair.tick(now, out)) {
      prepareDiscardIfUncommitted(loadId, out);
    } else if (log.faulty().isEmpty()) {
      nacks.clear();
    }
  }

  /**
   * Repairs the entries that a peer sent, and handles those it reports as absent or compacted.
   *
   * @param lastUnneededSlot the last slot that neither the state machine nor a follower needs from
   *     this log
   */
  public void onReply(NodeId from, FetchReply reply, long lastUnneededSlot, Now now, Effects out) {
    repair.onEntries(reply.entries(), now, out).forEach(entry -> nacks.remove(entry.slot()));
    // Discard nacks from earlier terms. A peer's report that it lacks an entry is valid only for
    // the term in which it was sent.
    if (nackTerm != log.term()) {
      nackTerm = log.term();
      nacks.clear();
    }
    for (FaultySlot absent : reply.absent()) {
      boolean counts =
          state.phase() == RaftRole.LEADER && !log.faulty().isBeingRepaired(absent.slot());
      if (counts && log.faulty().has(absent)) {
        nacks.computeIfAbsent(absent.slot(), slot -> new TreeSet<>()).add(from);
      }
    }
    for (FaultySlot compacted : reply.compacted()) {
      if (log.faulty().has(compacted)) {
        onCompacted(from, compacted, lastUnneededSlot, out);
      }
    }
  }

  /**
   * Handles a damaged entry that a peer cannot supply because it has compacted it. Compacts the
   * local log if a local snapshot covers the entry, and otherwise requests a snapshot if the entry
   * is still needed.
   */
  private void onCompacted(NodeId from, FaultySlot slot, long lastUnneededSlot, Effects out) {
    SnapshotRef localSnapshot = log.snapshot();
    if (localSnapshot != null && localSnapshot.slot() >= slot.slot()) {
      log.entries().compactThrough(new LogBase(slot.slot(), slot.epoch(), slot.hash()));
    } else if (slot.slot() > lastUnneededSlot) {
      repair.requestSnapshot(from, slot.slot(), out);
    }
    // Otherwise the entry is no longer needed, and the next local snapshot will cover it.
  }

  /**
   * Prepares to discard the first damaged entry after the commit slot, if the peers' replies prove
   * that it was never committed.
   */
  private void prepareDiscardIfUncommitted(long loadId, Effects out) {
    long slot = log.faulty().firstFrom(log.highestKnownCommit() + 1);
    if (slot == Long.MAX_VALUE || !wasNeverCommitted(slot) || discardLoadId != 0) {
      return;
    }
    Entry before = log.window().get(slot - 1);
    discardFrom = slot;
    if (slot - 1 == log.base().slot()) {
      headAfterDiscard = LogHead.behind(log.base(), log.snapshot());
    } else if (before != null) {
      headAfterDiscard = LogHead.of(before);
    } else if (log.faulty().at(slot - 1) == null) {
      discardLoadId = loadId;
      out.load(loadId, slot - 1, slot - 1, 1);
    }
  }

  /**
   * Handles the disk read of the entry just before the damaged one, which becomes the last entry
   * after truncation. Returns false if the read was started by another component.
   */
  public boolean onLoaded(long loadId, List<Entry> entries) {
    if (loadId != discardLoadId) {
      return false;
    }
    discardLoadId = 0;
    boolean stillDiscardable =
        log.faulty().firstFrom(log.highestKnownCommit() + 1) == discardFrom
            && wasNeverCommitted(discardFrom);
    if (stillDiscardable && !entries.isEmpty() && entries.getFirst().slot() == discardFrom - 1) {
      headAfterDiscard = LogHead.of(entries.getFirst());
    }
    return true;
  }

  /**
   * Returns true if the entry cannot have been committed, because fewer than a quorum of replicas
   * can have stored it. With n voters and a quorum of q, n − q + 1 other replicas must confirm that
   * they lack the entry and will never accept it in an earlier term.
   */
  private boolean wasNeverCommitted(long slot) {
    TreeSet<NodeId> nackers = nacks.get(slot);
    return nackers != null
        && state.phase() == RaftRole.LEADER
        && nackTerm == log.term()
        && !log.faulty().isBeingRepaired(slot)
        && !log.configurations().current().quorumHolds(voter -> !nackers.contains(voter));
  }

  /**
   * Truncates the entries that are known never to have been committed. Call this after stepping
   * down.
   */
  public void discard(Effects out) {
    LogHead end = headAfterDiscard;
    headAfterDiscard = null;
    nacks.clear();
    if (end != null) {
      out.trace(
          new Trace.Noted(
              "raft repair discard",
              "discarding slots "
                  + discardFrom
                  + ".."
                  + log.last()
                  + ", which were never committed"));
      log.discardFrom(discardFrom, end);
    }
  }
}
