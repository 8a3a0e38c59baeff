// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.paxos.protocol;

import io.quorate.api.NodeId;
import io.quorate.core.log.Entry;
import io.quorate.core.log.FaultySlot;
import io.quorate.core.log.SnapshotRef;
import io.quorate.core.protocol.Effects;
import io.quorate.core.protocol.Now;
import io.quorate.core.protocol.Outgoing;
import io.quorate.core.protocol.Trace;
import io.quorate.paxos.message.PaxosMessage.Mend;
import io.quorate.paxos.message.PaxosMessage.Mended;
import io.quorate.paxos.message.PaxosMessage.Place;
import io.quorate.paxos.message.PaxosMessage.SnapshotWanted;
import io.quorate.paxos.protocol.log.PaxosLog;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Puts entries back that are damaged on this disk, in any role: asks one member after the other. An
 * entry that nobody has whole, and no quorum has had, a new leader passes over.
 */
final class Mender {
  private static final int SLOTS_AT_ONCE_MAX = 64;

  private final PaxosLog log;
  private final Standing standing;
  private final Compaction compaction;
  private final long patienceNanos;
  private int turn;
  private long deadlineNanos = Long.MAX_VALUE;
  private @Nullable NodeId successor;

  /**
   * Mends the given log.
   *
   * @param patienceNanos how long to wait for one member's answer
   */
  Mender(PaxosLog log, Standing standing, Compaction compaction, long patienceNanos) {
    this.log = log;
    this.standing = standing;
    this.compaction = compaction;
    this.patienceNanos = patienceNanos;
  }

  long deadlineNanos() {
    return deadlineNanos;
  }

  /** Something may be damaged that was not before. */
  void wake(Now now) {
    if (!log.faulty().isEmpty()) {
      deadlineNanos = Math.min(deadlineNanos, now.monotonicNanos());
    }
  }

  /** To whom a leader had better hand over, because only a snapshot can help it; asked once. */
  @Nullable NodeId takeSuccessor() {
    NodeId next = successor;
    successor = null;
    return next;
  }

  /** Asks the next member, if anything is damaged. */
  void tick(Now now, Effects out) {
    if (now.monotonicNanos() < deadlineNanos) {
      return;
    }
    if (log.faulty().isEmpty()) {
      deadlineNanos = Long.MAX_VALUE;
      return;
    }
    deadlineNanos = now.monotonicNanos() + patienceNanos;
    List<Place> wanted = new ArrayList<>();
    for (FaultySlot slot : log.faulty().toMend(SLOTS_AT_ONCE_MAX)) {
      wanted.add(new Place(slot.slot(), slot.epoch()));
    }
    List<NodeId> others = new ArrayList<>(log.configurations().current().voters());
    others.remove(standing.self());
    if (!wanted.isEmpty() && !others.isEmpty()) {
      NodeId other = others.get(Math.floorMod(turn, others.size()));
      turn++;
      out.send(new Outgoing(other, new Mend(log.promised(), wanted)));
    }
  }

  /**
   * Takes what another member has.
   *
   * @param unneeded last slot that neither the state machine nor another acceptor needs from this
   *     log
   */
  void onMended(NodeId from, Mended answer, long unneeded, Now now, Effects out) {
    int mended = 0;
    for (Entry entry : answer.entries()) {
      mended += log.repair(entry) ? 1 : 0;
    }
    if (mended > 0) {
      out.trace(new Trace.Noted("paxos repair", mended + " damaged entries are put back"));
      turn--; // it may have more of them
      deadlineNanos = now.monotonicNanos();
    }
    long first = log.faulty().firstFrom(0);
    if (first > answer.base()) {
      return;
    }
    // There is only a snapshot in its place. What nobody waits for, the next one of our own covers.
    SnapshotRef own = compaction.newest();
    NodeId leader = standing.leader();
    long needed = log.faulty().firstFrom(unneeded + 1);
    if (own != null && own.slot() >= first) {
      log.compactThrough(own);
    } else if (needed <= answer.base() && standing.leads()) {
      successor = from; // Rule: Let another lead who has what is needed.
    } else if (needed <= answer.base() && leader != null) {
      out.send(new Outgoing(leader, new SnapshotWanted(log.promised(), needed)));
    }
  }
}
