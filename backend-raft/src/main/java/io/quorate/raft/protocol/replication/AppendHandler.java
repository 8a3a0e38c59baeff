// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.raft.protocol.replication;

import io.quorate.api.NodeId;
import io.quorate.core.check.Check;
import io.quorate.core.log.ChainHash;
import io.quorate.core.log.Entry;
import io.quorate.core.protocol.DataLossErrorFormatter;
import io.quorate.core.protocol.Effects;
import io.quorate.core.protocol.Now;
import io.quorate.core.protocol.Outgoing;
import io.quorate.core.protocol.Trace;
import io.quorate.raft.message.RaftMessage;
import io.quorate.raft.message.RaftMessage.AppendEntries;
import io.quorate.raft.message.RaftMessage.AppendOk;
import io.quorate.raft.message.RaftMessage.AppendReject;
import io.quorate.raft.protocol.election.SoftState;
import io.quorate.raft.protocol.log.RaftLog;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The follower's side of AppendEntries (§5.3). It makes the local log match the leader's and
 * acknowledges durable entries. Rule: Truncate the log only at a conflicting entry.
 */
public final class AppendHandler {
  private final RaftLog log;
  private final SoftState state;

  /** Creates a handler that appends to the given log. */
  public AppendHandler(RaftLog log, SoftState state) {
    this.log = log;
    this.state = state;
  }

  /**
   * Handles entries or a heartbeat from the current term's leader.
   *
   * @return the slot up to which the log is now known to match the leader's, or −1 if the message
   *     was rejected
   */
  public long onAppend(NodeId from, AppendEntries message, Now now, Effects out) {
    long prev = message.prevSlot();
    if (conflictsWithCommitted(from, message, out)) {
      return -1;
    }
    if (prev > log.base().slot() && !log.matches(prev, message.prevTerm())) {
      reject(from, message, out);
      return -1;
    }
    checkHash(prev, message.prevHash());
    long through = message.throughSlot();
    if (appendEntries(message.entries(), out)) {
      long lastIntactSlot = Math.min(through, log.lastIntactSlot());
      log.release(new Outgoing(from, newAppendOk(lastIntactSlot, message)));
      log.flush(now, out);
    } else {
      // Nothing was appended. Reply with the current durable slot without waiting for pending
      // writes, so that a slow disk does not delay reads.
      long match = Math.min(through, log.durable());
      send(from, newAppendOk(match, message), out);
    }
    // Commit only up to the last slot that this message has verified. Later slots may hold another
    // leader's entries.
    long commit = Math.min(message.commit(), through);
    if (commit > log.commit()) {
      log.commitTo(commit);
      out.commit(commit);
    }
    return through;
  }

  private AppendOk newAppendOk(long match, AppendEntries message) {
    return new AppendOk(
        log.term(), match, roundToAcknowledge(message), state.diskFull(), log.votesLost());
  }

  /**
   * Returns the heartbeat round to acknowledge, or 0 if this replica may have lost the record of
   * its votes. The leader treats an acknowledged round as proof that this replica has not voted in
   * a later term.
   */
  private long roundToAcknowledge(AppendEntries message) {
    return log.votesLost() ? 0 : message.round();
  }

  /**
   * Returns true if the leader's log conflicts with an entry that this replica knows is committed.
   * By Leader Completeness (§5.4.3), this means that other members have lost data, including
   * acknowledged writes. This replica must then keep its log, which may hold the only copy of those
   * writes.
   */
  private boolean conflictsWithCommitted(NodeId leader, AppendEntries message, Effects out) {
    long slot = message.prevSlot();
    long term = message.prevTerm();
    for (int i = 0; slot <= log.highestKnownCommit(); i++) {
      if (log.contradicts(slot, term)) {
        out.standAside(
            DataLossErrorFormatter.at(slot, log.termAt(slot), leader, "an entry of epoch " + term));
        return true;
      }
      if (i == message.entries().size()) {
        return false;
      }
      slot = message.entries().get(i).slot();
      term = message.entries().get(i).epoch();
    }
    return false;
  }

  private boolean appendEntries(List<Entry> entries, Effects out) {
    boolean appended = false;
    for (int i = 0; i < entries.size(); i++) {
      Entry entry = entries.get(i);
      long slot = entry.slot();
      if (slot <= log.base().slot()) {
        continue;
      }
      if (log.has(slot)) {
        if (log.termAt(slot) == entry.epoch()) {
          checkHash(slot, entry.hash());
          continue;
        }
        out.trace(
            new Trace.Noted(
                "raft §5.3 conflict",
                "slots "
                    + slot
                    + ".."
                    + log.last()
                    + " of term "
                    + log.termAt(slot)
                    + " are overwritten by term "
                    + entry.epoch()));
        log.truncateFrom(slot, entry.parentHash());
      }
      log.append(entry);
      appended = true;
    }
    return appended;
  }

  /**
   * Checks the Log Matching property (§5.3): logs with the same term at a slot must be identical up
   * to that slot.
   */
  private void checkHash(long slot, @Nullable ChainHash expected) {
    ChainHash known = expected == null || !log.has(slot) ? null : log.hashAt(slot);
    Check.that(
        known == null || known.equals(expected),
        "the entry at slot %s has the same term as the leader's but a different hash",
        slot);
  }

  private void reject(NodeId from, AppendEntries message, Effects out) {
    long prev = message.prevSlot();
    // The leader has every committed entry (§5.4.3), so a mismatch can occur only after the commit
    // slot.
    Check.that(
        prev > log.commit(),
        "the leader's log conflicts with the committed entry at slot %s (the commit slot is %s)",
        prev,
        log.commit());
    long hint = log.lastSlotWithTermAtMost(prev, message.prevTerm());
    send(
        from,
        new AppendReject(
            log.term(), prev, hint, log.termAt(hint), log.last(), roundToAcknowledge(message)),
        out);
  }

  /** Sends a message as soon as the current term is durable. */
  private void send(NodeId to, RaftMessage message, Effects out) {
    if (log.hardStateDurable()) {
      out.send(new Outgoing(to, message));
    } else {
      log.release(new Outgoing(to, message));
    }
  }
}
