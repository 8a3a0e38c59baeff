// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.paxos.message;

import io.quorate.core.log.Entry;
import io.quorate.core.log.SnapshotRef;
import io.quorate.core.protocol.ProtocolMessage;
import java.util.List;

/**
 * A message between Paxos replicas. Each type documents its sender, its receiver, and any state
 * that must be durable before it is sent.
 */
public sealed interface PaxosMessage extends ProtocolMessage {
  /** The ballot that the message belongs to. */
  long ballot();

  @Override
  default boolean mayOvertake() {
    return true;
  }

  /** A message that only the leader of the ballot sends. */
  sealed interface FromLeader extends PaxosMessage {}

  /** A message that only the leader of the ballot handles. */
  sealed interface ToLeader extends PaxosMessage {}

  /**
   * Sent by a proposer to ask the acceptors to reject earlier ballots and to report the values that
   * they have accepted (phase 1a). The proposer does not promise the ballot itself until enough
   * acceptors have replied.
   *
   * @param last the last slot of the proposer's log
   * @param commit the slot up to which the proposer knows the log to be decided
   * @param insists true for a leadership transfer: acceptors promise even if they are still in
   *     contact with the previous leader
   * @param attempt identifies this attempt to win the ballot, and is unique across restarts
   */
  record Prepare(long ballot, long last, long commit, boolean insists, long attempt)
      implements PaxosMessage {}

  /**
   * A vote, which identifies the entry that an acceptor has accepted for one slot.
   *
   * @param in the latest ballot in which the entry was accepted
   * @param epoch the ballot in which the entry was created; slot and epoch identify an entry
   * @param whole true if the acceptor's copy is intact, false if it is damaged on disk
   */
  record Vote(long slot, long in, long epoch, boolean whole) {}

  /**
   * An acceptor's reply to {@link Prepare} (phase 1b), which lists the entries that it has
   * accepted. It is sent only after the promise is durable.
   *
   * @param commit the slot up to which the log is decided
   * @param commitEpoch the epoch of the entry at {@code commit}
   * @param votes the votes for later slots, in ascending order
   * @param attempt copied from the {@link Prepare} that this answers
   */
  record Promise(long ballot, long commit, long commitEpoch, List<Vote> votes, long attempt)
      implements PaxosMessage {}

  /**
   * Sent by an acceptor to reject a phase 1 or phase 2 request.
   *
   * @param ballot the rejected ballot
   * @param promised the ballot that the proposer must exceed; less than {@code ballot} if the
   *     request was rejected for another, temporary reason
   */
  record Nack(long ballot, long promised) implements PaxosMessage {}

  /**
   * Sent by the leader to propose a contiguous range of entries to the acceptors (phase 2a).
   *
   * @param parentEpoch the epoch of the entry that precedes them
   * @param commit the slot up to which the log is decided
   */
  record Accept(long ballot, long parentEpoch, long commit, List<Entry> entries)
      implements FromLeader {
    @Override
    public boolean mayOvertake() {
      return false;
    }

    @Override
    public boolean bringsEntries() {
      return true;
    }

    @Override
    public String toString() {
      return "Accept(ballot " + ballot + ", " + entries + ", commit " + commit + ")";
    }
  }

  /**
   * Sent by an acceptor to report to the leader which slots it has durably accepted in this ballot
   * (phase 2b).
   *
   * @param through the slot up to which the acceptor's log matches the leader's
   * @param beyond additional slots accepted after a gap
   * @param round the heartbeat round that this message acknowledges, or 0
   * @param diskFull whether the disk is too full to store new commands
   */
  record Accepted(long ballot, long through, List<Long> beyond, long round, boolean diskFull)
      implements ToLeader {
    @Override
    public boolean isHeartbeat() {
      return true;
    }
  }

  /**
   * The leader's periodic heartbeat, which also tells the other replicas which slots are decided.
   *
   * @param last the last slot of the leader's log
   * @param commit the slot up to which the log is decided
   * @param round the sequence number of this heartbeat
   * @param quorumAgeNanos the time since a quorum last confirmed the leader, or {@link
   *     Long#MAX_VALUE} if none has yet
   * @param echoedRound the last round that the receiver is known to have acknowledged
   */
  record Heartbeat(
      long ballot, long last, long commit, long round, long quorumAgeNanos, long echoedRound)
      implements FromLeader {
    @Override
    public boolean isHeartbeat() {
      return true;
    }

    @Override
    public long committedSlot() {
      return commit;
    }
  }

  /**
   * Requests a range of entries. Sent by a follower to its leader, or by a proposer to an acceptor
   * that has promised its ballot.
   */
  record Fetch(long ballot, long from, long through) implements PaxosMessage {}

  /**
   * An acceptor's reply to a proposer's {@link Fetch}. It contains the requested entries, in
   * ascending order and possibly with gaps.
   *
   * @param commit the sender's commit slot when it read the entries; entries after it are accepted
   *     but may be undecided
   */
  record FetchResponse(long ballot, List<Entry> entries, long commit) implements PaxosMessage {
    @Override
    public boolean mayOvertake() {
      return false;
    }

    @Override
    public boolean bringsEntries() {
      return true;
    }
  }

  /**
   * One chunk of a snapshot. The leader sends a snapshot to a follower that needs entries that have
   * been compacted.
   */
  record SnapshotChunk(long ballot, SnapshotRef snapshot, long offset, byte[] bytes)
      implements FromLeader {
    @Override
    public boolean mayOvertake() {
      return false;
    }

    @Override
    public String toString() {
      return "SnapshotChunk(" + snapshot + " at " + offset + ", " + bytes.length + " bytes)";
    }
  }

  /** Sent by a follower to acknowledge the snapshot bytes before {@code nextOffset}. */
  record SnapshotAck(long ballot, String snapshotId, long nextOffset) implements ToLeader {}

  /**
   * Asks the leader for a snapshot to replace a damaged entry that the follower has not applied
   * yet. Sent when a peer cannot supply a copy of the entry because it has compacted its log.
   */
  record SnapshotWanted(long ballot, long slot) implements ToLeader {}

  /**
   * Asks the target of a leadership transfer to start phase 1. The leader sends this message once
   * the target has its entire log.
   */
  record TakeOver(long ballot) implements FromLeader {}

  /**
   * Asks the leader for the read index, which is the slot that the follower must apply before it
   * serves a read.
   */
  record ReadIndex(long ballot, long requestId) implements ToLeader {}

  /** The reply to {@link ReadIndex}. */
  record ReadIndexReply(long ballot, long requestId, long slot) implements FromLeader {}

  /** Identifies an entry by its slot and the ballot in which it was created. */
  record EntryId(long slot, long epoch) {}

  /**
   * Requests copies of entries that are damaged on the sender's disk. Any replica may send this
   * message, regardless of its role.
   */
  record RepairRequest(long ballot, List<EntryId> wanted) implements PaxosMessage {}

  /**
   * The reply to {@link RepairRequest}.
   *
   * @param base the slot up to which the sender has compacted its log
   * @param entries the requested entries that the sender has, up to the message size limit
   */
  record RepairResponse(long ballot, long base, List<Entry> entries) implements PaxosMessage {
    @Override
    public boolean mayOvertake() {
      return false;
    }

    @Override
    public boolean bringsEntries() {
      return !entries.isEmpty();
    }
  }

  /**
   * Sent by a replica that has lost promises or accepted entries. Every receiver replies with its
   * highest ballot, and the leader also reports the last slot of its log.
   */
  record RecoveryRequest(long ballot, long nonce) implements PaxosMessage {}

  /**
   * The reply to {@link RecoveryRequest}.
   *
   * @param ballot the highest ballot that the sender has promised or requested
   * @param last the last slot of the leader's log, or −1 if the sender is not the leader
   */
  record RecoveryResponse(long ballot, long nonce, long last) implements PaxosMessage {}
}
