// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.raft.message;

import io.quorate.core.log.ChainHash;
import io.quorate.core.log.Entry;
import io.quorate.core.log.FaultySlot;
import io.quorate.core.log.SnapshotRef;
import io.quorate.core.protocol.ProtocolMessage;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A message between Raft replicas. Messages may be lost, duplicated, delayed or reordered, so each
 * reflects only the sender's state at the time it was sent.
 */
public sealed interface RaftMessage extends ProtocolMessage {
  /** The sender's current term. */
  long term();

  @Override
  default boolean mayOvertake() {
    return true;
  }

  /** A message that only the leader of the term handles. */
  sealed interface ToLeader extends RaftMessage {}

  /**
   * Asks whether the receiver would vote for the sender in {@code term + 1} (dissertation §9.6). A
   * pre-vote changes no persistent state, so neither side waits for a disk write.
   */
  record PreVote(long term, long lastSlot, long lastTerm) implements RaftMessage {}

  /**
   * The reply to {@link PreVote}. Granting a pre-vote does not oblige the sender to grant the real
   * vote.
   *
   * @param forTerm the term for which the pre-vote was requested
   */
  record PreVoteReply(long term, long forTerm, boolean granted) implements RaftMessage {}

  /**
   * Requests a vote (§5.2). Sent after the candidate's term and its own vote are durable.
   *
   * @param transfer true if the previous leader requested this election, so voters need not wait
   *     for their election timeout (dissertation §3.10)
   * @param nonce a random value generated at each start of the candidate
   */
  record RequestVote(long term, long lastSlot, long lastTerm, boolean transfer, long nonce)
      implements RaftMessage {}

  /**
   * The reply to {@link RequestVote}. A vote is sent only after the term and the vote are durable.
   *
   * @param nonce the request's nonce
   */
  record VoteReply(long term, boolean granted, long nonce) implements RaftMessage {}

  /**
   * The AppendEntries request, which is a heartbeat if it has no entries (§5.3). Only the leader's
   * term must be durable before it is sent: the leader writes the entries in parallel.
   *
   * @param prevSlot the slot before the first entry (prevLogIndex)
   * @param prevTerm the term of the entry in that slot (prevLogTerm)
   * @param prevHash the chain hash of that entry, or null if the leader does not have it in memory
   * @param commit the leader's commit slot (leaderCommit)
   * @param round the leader's latest heartbeat round, which followers echo to confirm leadership
   *     for reads
   * @param quorumAgeNanos an upper bound on the time since a majority last confirmed the leader, or
   *     {@link Long#MAX_VALUE} if unknown
   * @param echoedRound the highest round that the leader has seen this follower echo, or 0 if
   *     omitted. This message must have been sent after that echo, so the follower can compute the
   *     message's maximum age with its own clock
   * @param pauseNanos the extra delay before the next heartbeat, or 0 for none; see {@link
   *     io.quorate.core.quorum.QuiescenceTracker}
   * @param entries contiguous entries starting at {@code prevSlot + 1}
   */
  record AppendEntries(
      long term,
      long prevSlot,
      long prevTerm,
      @Nullable ChainHash prevHash,
      long commit,
      long round,
      long quorumAgeNanos,
      long echoedRound,
      long pauseNanos,
      List<Entry> entries)
      implements RaftMessage {

    @Override
    public String name() {
      return entries.isEmpty() ? "Heartbeat" : "AppendEntries";
    }

    @Override
    public boolean isHeartbeat() {
      return entries.isEmpty();
    }

    @Override
    public boolean bringsEntries() {
      return !entries.isEmpty();
    }

    /**
     * Returns true if this message may be sent ahead of queued entries, which holds only for a
     * heartbeat with {@code prevSlot} 0. Any other request could fail the follower's log
     * consistency check if it arrived early.
     */
    @Override
    public boolean mayOvertake() {
      return prevSlot == 0 && entries.isEmpty();
    }

    /** Returns the slot of the last entry, or {@code prevSlot} for a heartbeat. */
    public long throughSlot() {
      return prevSlot + entries.size();
    }

    @Override
    public String toString() {
      return name()
          + "(term "
          + term
          + ", prev "
          + prevSlot
          + "@"
          + prevTerm
          + ", through "
          + throughSlot()
          + ", commit "
          + commit
          + ", round "
          + round
          + ")";
    }

    @Override
    public long committedSlot() {
      return commit;
    }
  }

  /**
   * A successful AppendEntries reply: the sender's log is durable and matches the leader's up to
   * {@code match}. Acknowledgements are cumulative.
   *
   * @param diskFull whether the sender's disk is too full to store new commands
   * @param votesLost whether the sender may have lost a vote in a later term; if so, the leader
   *     uses {@code match} only to send further entries, not to commit
   */
  record AppendOk(long term, long match, long round, boolean diskFull, boolean votesLost)
      implements ToLeader {

    @Override
    public boolean isHeartbeat() {
      return true;
    }
  }

  /**
   * A failed AppendEntries reply: the sender has no entry of {@code prevTerm} at {@code prevSlot}.
   * It acknowledges no entries.
   *
   * @param prevSlot the value from the rejected {@link AppendEntries}
   * @param hintSlot the last slot at which the logs may still match: the highest slot up to {@code
   *     prevSlot} whose term is at most {@code prevTerm}
   * @param hintTerm the term of the sender's entry at {@code hintSlot}
   * @param lastSlot the last slot of the sender's log
   */
  record AppendReject(
      long term, long prevSlot, long hintSlot, long hintTerm, long lastSlot, long round)
      implements ToLeader {}

  /** Notifies the receiver that its term is out of date. */
  record StaleTerm(long term) implements RaftMessage {}

  /** The InstallSnapshot request: one chunk of a snapshot that replaces compacted entries (§7). */
  record InstallSnapshot(long term, SnapshotRef snapshot, long offset, byte[] bytes)
      implements RaftMessage {
    @Override
    public boolean mayOvertake() {
      return false;
    }

    @Override
    public String toString() {
      return "InstallSnapshot(" + snapshot + " at " + offset + ", " + bytes.length + " bytes)";
    }
  }

  /**
   * Acknowledges the snapshot bytes before {@code nextOffset}. A complete snapshot is acknowledged
   * with {@link AppendOk} once it is durably installed.
   */
  record SnapshotAck(long term, String snapshotId, long nextOffset) implements ToLeader {}

  /**
   * Asks the receiver to start an election immediately. The leader has stopped proposing, and the
   * receiver's log is up to date (dissertation §3.10).
   */
  record TimeoutNow(long term) implements RaftMessage {}

  /**
   * Asks the leader for the read index: the slot that the follower must apply before it serves its
   * pending reads (§8, dissertation §6.4).
   */
  record ReadIndex(long term, long requestId) implements ToLeader {}

  /**
   * The reply to {@link ReadIndex}, sent once the leader has confirmed its leadership with a
   * heartbeat round that started after the request arrived.
   */
  record ReadIndexReply(long term, long requestId, long slot) implements RaftMessage {}

  /**
   * Reports that the sender may have lost acknowledged entries. The leader resets the sender's
   * matchIndex and replies with the slot that the sender must reach before it votes again.
   *
   * @param nonce a random value generated at each start of the sender, to detect stale replies
   */
  record RepairQuery(long term, long nonce) implements ToLeader {}

  /** The reply to {@link RepairQuery}, with the last slot of the leader's log. */
  record RepairGoal(long term, long nonce, long lastSlot) implements RaftMessage {}

  /**
   * Requests the receiver's term after the sender has lost its disk, including the record of its
   * votes. The query does not change the receiver's state, so it is answered regardless of the
   * sender's term.
   *
   * @param nonce derived from a random value for each start of the sender, to detect stale replies
   */
  record TermQuery(long term, long nonce) implements RaftMessage {}

  /** The reply to {@link TermQuery}, with the sender's current term. */
  record TermReply(long term, long nonce) implements RaftMessage {}

  /**
   * Requests copies of entries that are damaged on the sender's disk. Any member may send it to any
   * other.
   *
   * @param slots the damaged slots, in ascending order
   */
  record FetchEntries(long term, List<FaultySlot> slots) implements RaftMessage {}

  /**
   * A full or partial reply to {@link FetchEntries}. If a requested slot is in none of the lists,
   * it is either sent in a later reply or must be requested again.
   *
   * @param entries the requested entries that the sender has
   * @param absent entries that the sender definitely lacks, and will not acknowledge in this or an
   *     earlier term
   * @param damaged entries that are also damaged on the sender, or that it may have lost; the
   *     receiver can conclude nothing from these
   * @param compacted entries that the sender has replaced with a snapshot
   */
  record FetchReply(
      long term,
      List<Entry> entries,
      List<FaultySlot> absent,
      List<FaultySlot> damaged,
      List<FaultySlot> compacted)
      implements RaftMessage {
    @Override
    public boolean mayOvertake() {
      return false;
    }

    /** Returns true if all lists are empty. */
    public boolean isEmpty() {
      return entries.isEmpty() && absent.isEmpty() && damaged.isEmpty() && compacted.isEmpty();
    }
  }

  /**
   * Asks the leader for a snapshot to replace a damaged entry. Sent when a peer cannot supply a
   * copy of the entry because it has compacted its log.
   */
  record SnapshotWanted(long term, long slot) implements ToLeader {}
}
