// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.paxos.message;

import io.quorate.core.log.Entry;
import io.quorate.core.log.SnapshotRef;
import io.quorate.core.protocol.ProtocolMessage;
import java.util.List;

/**
 * What Paxos replicas say to each other. Each comment says who sends it to whom, and what is
 * durable by then.
 */
public sealed interface PaxosMessage extends ProtocolMessage {
  /** The attempt in a {@link Prepare} or {@link Promise} of a release that does not send one. */
  long NO_ATTEMPT = 0;

  /** The ballot that the message belongs to. */
  long ballot();

  @Override
  default String name() {
    return getClass().getSimpleName();
  }

  @Override
  default boolean mayOvertake() {
    return true;
  }

  /** Only the leader of the ballot says so. */
  sealed interface OfLeader extends PaxosMessage {}

  /** Only the leader of the ballot can do something about it. */
  sealed interface ToLeader extends PaxosMessage {}

  /**
   * Phase 1a, proposer to acceptors: asks for a promise to accept nothing in earlier ballots, and
   * for all that was accepted. Promises nothing itself.
   *
   * @param last slot of the proposer's log
   * @param commit everything up to this slot is decided, as far as the proposer knows
   * @param insists the last leader wants it so: acceptors that still hear that one answer, too
   * @param attempt identifies this attempt to win the ballot, also across restarts
   */
  record Prepare(long ballot, long last, long commit, boolean insists, long attempt)
      implements PaxosMessage {
    /** Creates the message as an older release sends it. */
    public Prepare(long ballot, long last, long commit, boolean insists) {
      this(ballot, last, commit, insists, NO_ATTEMPT);
    }
  }

  /**
   * What an acceptor has accepted for one slot.
   *
   * @param in ballot in which it was accepted last
   * @param epoch ballot in which the entry was sealed: with the slot it names the entry
   * @param whole whether the acceptor still has the entry; if not, its disk has damaged it
   */
  record Vote(long slot, long in, long epoch, boolean whole) {}

  /**
   * Phase 1b, acceptor to proposer: the promise, durable, and what was accepted.
   *
   * @param commit everything up to this slot is decided
   * @param commitEpoch of the entry there
   * @param votes for slots after that, ascending
   * @param attempt copied from the {@link Prepare} that this answers
   */
  record Promise(long ballot, long commit, long commitEpoch, List<Vote> votes, long attempt)
      implements PaxosMessage {
    /** Creates the message as an older release sends it. */
    public Promise(long ballot, long commit, long commitEpoch, List<Vote> votes) {
      this(ballot, commit, commitEpoch, votes, NO_ATTEMPT);
    }
  }

  /**
   * Acceptor to a proposer, of whatever phase: no.
   *
   * @param ballot that is refused
   * @param promised the ballot that it must exceed; less than {@code ballot} if another reason
   *     stands against it for now
   */
  record Outbid(long ballot, long promised) implements PaxosMessage {}

  /**
   * Phase 2a, leader to acceptors: entries to be accepted in its ballot. Dense.
   *
   * @param parentEpoch of the entry before the first of them
   * @param commit everything up to this slot is decided
   */
  record Accept(long ballot, long parentEpoch, long commit, List<Entry> entries)
      implements OfLeader {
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
   * Phase 2b, acceptor to leader: what is accepted in this ballot, durable.
   *
   * @param through everything up to here, as the leader has it
   * @param beyond further slots, behind a gap
   * @param round last sign of life that it answers
   * @param diskFull whether there is room for hardly more than promises
   */
  record Accepted(long ballot, long through, List<Long> beyond, long round, boolean diskFull)
      implements ToLeader {}

  /**
   * Leader to all: it lives, and this is decided.
   *
   * @param last slot of the leader's log
   * @param commit everything up to this slot is decided
   * @param round number of this sign of life
   * @param quorumAgeNanos how long ago a quorum confirmed that the leader led; {@link
   *     Long#MAX_VALUE}: not yet
   * @param echoedRound last round that the receiver is known to have answered
   */
  record Alive(
      long ballot, long last, long commit, long round, long quorumAgeNanos, long echoedRound)
      implements OfLeader {}

  /**
   * A follower to its leader, or a proposer to an acceptor that has promised it the ballot: wants
   * entries.
   */
  record Fetch(long ballot, long from, long through) implements PaxosMessage {}

  /**
   * Acceptor to proposer: accepted entries that were asked for, ascending, not always dense.
   *
   * @param commit the sender's commit slot when it read the entries; later ones are only votes.
   *     {@link Long#MAX_VALUE} from an older release, which does not send it
   */
  record Fetched(long ballot, List<Entry> entries, long commit) implements PaxosMessage {
    /** Creates the message as an older release sends it. */
    public Fetched(long ballot, List<Entry> entries) {
      this(ballot, entries, Long.MAX_VALUE);
    }

    @Override
    public boolean mayOvertake() {
      return false;
    }

    @Override
    public boolean bringsEntries() {
      return true;
    }
  }

  /** Leader to follower: part of a snapshot, since the entries are no longer there. */
  record SnapshotChunk(long ballot, SnapshotRef snapshot, long offset, byte[] bytes)
      implements OfLeader {
    @Override
    public boolean mayOvertake() {
      return false;
    }

    @Override
    public String toString() {
      return "SnapshotChunk(" + snapshot + " at " + offset + ", " + bytes.length + " bytes)";
    }
  }

  /** Follower to leader: what lies before {@code nextOffset} is written. */
  record SnapshotAck(long ballot, String snapshotId, long nextOffset) implements ToLeader {}

  /**
   * Follower to leader: an entry of mine is damaged that I have yet to apply, and others have only
   * a snapshot in its place.
   */
  record SnapshotWanted(long ballot, long slot) implements ToLeader {}

  /** Leader to the one that is to lead after it, which has the whole log. */
  record TakeOver(long ballot) implements OfLeader {}

  /** Follower to leader: up to which slot must a read have applied? */
  record ReadIndex(long ballot, long requestId) implements ToLeader {}

  /** The answer. */
  record ReadIndexReply(long ballot, long requestId, long slot) implements OfLeader {}

  /** The entry of a slot, by the ballot in which it was sealed. */
  record Place(long slot, long epoch) {}

  /** A replica whose disk has damaged entries, to any other: do you have them? */
  record Mend(long ballot, List<Place> wanted) implements PaxosMessage {}

  /**
   * The answer.
   *
   * @param base up to here the sender has a snapshot instead
   * @param entries those of them that the sender has, as many as fit
   */
  record Mended(long ballot, long base, List<Entry> entries) implements PaxosMessage {
    @Override
    public boolean mayOvertake() {
      return false;
    }

    @Override
    public boolean bringsEntries() {
      return !entries.isEmpty();
    }
  }

  /** A replica that has forgotten what it promised or accepted, to all others: what do you know? */
  record Recall(long ballot, long nonce) implements PaxosMessage {}

  /**
   * The answer.
   *
   * @param ballot the highest that it knows of
   * @param last slot of the leader's log; −1 from anybody else
   */
  record Recollection(long ballot, long nonce, long last) implements PaxosMessage {}
}
