// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.quorum;

import io.quorate.api.NodeId;
import io.quorate.core.log.Entry;
import io.quorate.core.log.FaultySlot;
import io.quorate.core.protocol.Effects;
import io.quorate.core.protocol.Now;
import io.quorate.core.protocol.Outgoing;
import io.quorate.core.protocol.ProtocolMessage;
import io.quorate.core.protocol.Trace;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Repairs entries that are damaged on this replica's disk by requesting intact copies from the
 * other members, one at a time. Repair runs regardless of the replica's role. If no replica has a
 * copy of an entry, the protocol decides whether the entry can be discarded.
 */
public final class LogRepair {
  private static final int SLOTS_PER_REQUEST_MAX = 64;

  /** Builds the protocol's repair messages. */
  public interface Messages {
    /** Creates a message that requests intact copies of the damaged entries. */
    ProtocolMessage fetchRequest(List<FaultySlot> slots);

    /** Returns a request for a snapshot that covers the slot. */
    ProtocolMessage snapshotRequest(long slot);
  }

  private final String rule;
  private final ReplicaLog log;
  private final VolatileState state;
  private final Messages messages;
  private final long timeoutNanos;
  private int nextPeerIndex;
  private long deadlineNanos = Long.MAX_VALUE;
  private @Nullable NodeId successor;

  /**
   * Creates an instance with no repair in progress.
   *
   * @param rule the protocol's name for repair in traces
   * @param timeoutNanos how long to wait for one member's reply
   */
  public LogRepair(
      String rule, ReplicaLog log, VolatileState state, Messages messages, long timeoutNanos) {
    this.rule = rule;
    this.log = log;
    this.state = state;
    this.messages = messages;
    this.timeoutNanos = timeoutNanos;
  }

  /**
   * Returns the time at which {@link #tick} is due, or {@link Long#MAX_VALUE} if nothing is
   * damaged.
   */
  public long deadlineNanos() {
    return deadlineNanos;
  }

  /**
   * Starts repairing the damaged slots. If this replica is the only voter, there is no peer to
   * repair from, so this halts the replica and returns false.
   */
  public boolean start(List<FaultySlot> slots, Now now, Effects out) {
    boolean alone = log.configurations().current().quorumHolds(state.self()::equals);
    if (FatalLogErrorDetector.haltIfUnrepairable(slots, alone, out)) {
      return false;
    }
    slots.forEach(log::markFaulty);
    if (!log.faulty().isEmpty()) {
      deadlineNanos = Math.min(deadlineNanos, now.monotonicNanos());
    }
    return true;
  }

  /**
   * Requests the damaged entries from the next member if a request is due. Returns true if a
   * request was sent.
   */
  public boolean tick(Now now, Effects out) {
    if (now.monotonicNanos() < deadlineNanos) {
      return false;
    }
    if (log.faulty().isEmpty()) {
      deadlineNanos = Long.MAX_VALUE;
      return false;
    }
    deadlineNanos = now.monotonicNanos() + timeoutNanos;
    List<FaultySlot> wanted = log.faulty().toRepair(SLOTS_PER_REQUEST_MAX);
    // A learner may have the only intact copy that is reachable.
    List<NodeId> others = new ArrayList<>();
    log.configurations().current().members().forEach(member -> others.add(member.node()));
    others.remove(state.self());
    if (wanted.isEmpty() || others.isEmpty()) {
      return false;
    }
    out.send(
        new Outgoing(
            others.get(Math.floorMod(nextPeerIndex, others.size())),
            messages.fetchRequest(wanted)));
    nextPeerIndex++;
    return true;
  }

  /** Handles a repair response, and returns the entries that replaced damaged ones. */
  public List<Entry> onEntries(List<Entry> entries, Now now, Effects out) {
    List<Entry> repaired = new ArrayList<>();
    for (Entry entry : entries) {
      if (log.repair(entry)) {
        repaired.add(entry);
      }
    }
    if (!repaired.isEmpty()) {
      out.trace(
          new Trace.Noted(
              rule,
              "repaired "
                  + repaired.size()
                  + (repaired.size() == 1 ? " damaged entry" : " damaged entries")));
      // Ask the same member again immediately, because it may have more of the damaged entries.
      nextPeerIndex--;
      deadlineNanos = now.monotonicNanos();
    }
    return repaired;
  }

  /**
   * Requests a snapshot because the peer {@code holder} has already compacted an entry that this
   * replica needs. Only followers can receive snapshots, so a leader first transfers leadership to
   * that peer. Rule: Transfer leadership if an entry cannot be repaired.
   */
  public void requestSnapshot(NodeId holder, long slot, Effects out) {
    NodeId leader = state.leader();
    if (state.isLeader()) {
      successor = log.configurations().current().isVoter(holder) ? holder : successor;
    } else if (leader != null) {
      out.send(new Outgoing(leader, messages.snapshotRequest(slot)));
    }
  }

  /**
   * Returns the replica to which {@link #requestSnapshot} decided to transfer leadership, or null
   * if there is none. Each decision is returned only once.
   */
  public @Nullable NodeId takeSuccessor() {
    NodeId next = successor;
    successor = null;
    return next;
  }
}
