// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.raft.protocol;

import io.quorate.api.NodeId;
import io.quorate.core.group.ConfigurationHistory;
import io.quorate.core.log.Memory;
import io.quorate.core.protocol.Effects;
import io.quorate.core.protocol.Now;
import io.quorate.core.protocol.Outgoing;
import io.quorate.core.protocol.Trace;
import io.quorate.raft.message.RaftMessage.RepairGoal;
import io.quorate.raft.message.RaftMessage.RepairQuery;
import io.quorate.raft.message.RaftMessage.TermQuery;
import io.quorate.raft.message.RaftMessage.TermReply;
import io.quorate.raft.protocol.election.SoftState;
import io.quorate.raft.protocol.log.RaftLog;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;

/**
 * Makes a replica trustworthy again that has forgotten what it told the others: it asks the leader
 * where its log ends, and counts as a voter again once it durably has all of that. Whatever was
 * committed with the help of its lost entries is among them, since the leader of a term has
 * everything committed, and everything it may yet commit on the strength of an old acknowledgement
 * was in its log when it answered.
 *
 * <p>If its promises were lost, it does not know whom it voted for. Whoever else had a vote was in
 * the term of that vote already, and a campaign of its own has ended with its memory, unless
 * somebody had joined it, who is then in its term. So once every other member has told its term, no
 * vote of this replica can matter in a later one; and in the current one, which has its leader, it
 * votes no more.
 *
 * <p>A candidate that loses its own disk no longer reports its term, and those who elected it may
 * have answered before they voted. So every voter is asked again after the last first answer.
 *
 * <p>Only the voters are asked. A joining or removed member may be a candidate according to its own
 * log, but cannot win once the others have committed an entry of the leader's term and the latest
 * configuration. The replica waits for that commit, in which it does not count itself.
 *
 * <p>What is forgotten stands in the hard state until then: a restart changes nothing.
 *
 * <p>Rule: Vote only with a whole log. Rule: Hear all terms before voting again. Rule: Ask the
 * voters of a committed configuration. Rule: Ask twice after a lost disk.
 */
final class HeadRepair {
  /** For how many signs of life a leader may be wrong about the end of this log. */
  private static final int PATIENCE = 10;

  private final RaftLog log;
  private final SoftState state;
  private final long nonce;
  private final long repeatNanos;

  /** Voters that have reported their term at least once. */
  private final TreeSet<NodeId> answered = new TreeSet<>();

  /** Voters that have answered a query sent after the last addition to {@code answered}. */
  private final TreeSet<NodeId> confirmed = new TreeSet<>();

  private long askTermsAtNanos = Long.MIN_VALUE;
  private long agreedNanos;
  private long goalTerm;
  private long goal;
  private long agreed;

  /**
   * Nothing is known yet.
   *
   * @param nonce random, so that answers from before this start do not fit
   */
  HeadRepair(RaftLog log, SoftState state, long nonce, long repeatNanos) {
    this.log = log;
    this.state = state;
    this.nonce = nonce;
    this.repeatNanos = repeatNanos;
  }

  /**
   * The leader spoke, and the log agrees with its log up to {@code through}, −1: not where the
   * leader believes. That is cleared up within a few messages, unless an acknowledgement from
   * before the loss came to the leader after the question: then it is asked again.
   */
  void onLeader(NodeId leader, long through, Now now, Effects out) {
    if (state.headCertain()) {
      return;
    }
    askTerms(now, out);
    boolean stuck = through < 0 && now.monotonicNanos() - agreedNanos >= PATIENCE * repeatNanos;
    if (through >= 0 || stuck) {
      agreedNanos = now.monotonicNanos();
    }
    if (goalTerm != log.term() || stuck) {
      agreed = 0;
      out.send(new Outgoing(leader, new RepairQuery(log.term(), nonce)));
      return;
    }
    agreed = Math.max(agreed, through);
  }

  private void askTerms(Now now, Effects out) {
    List<NodeId> silent = silent();
    if (silent.isEmpty() || now.monotonicNanos() < askTermsAtNanos) {
      return;
    }
    askTermsAtNanos = now.monotonicNanos() + repeatNanos;
    for (NodeId other : silent) {
      out.send(new Outgoing(other, new TermQuery(log.term(), nonce + answered.size())));
    }
  }

  /** Who has not told its term, though it must. */
  private List<NodeId> silent() {
    if (log.memory() != Memory.PROMISES_LOST) {
      return List.of();
    }
    List<NodeId> silent = new ArrayList<>(log.configurations().current().voters());
    silent.remove(state.self());
    silent.removeAll(confirmed);
    return silent;
  }

  /**
   * Returns true while a member that is not asked for its term could still be elected with a lost
   * vote. If nothing can be committed without this replica, as when a group shrinks to two voters,
   * waiting would never end. Every election then needs the other voter, which has the leader's log.
   *
   * <p>A joint configuration need not be committed, because it includes all voters of the committed
   * one before it. Its commit may need another recovering replica that waits for this one.
   */
  private boolean awaitsCommit() {
    ConfigurationHistory configurations = log.configurations();
    boolean committed =
        (log.commit() >= configurations.slot() || configurations.current().isJoint())
            && log.matches(log.commit(), log.term());
    return log.votesLost()
        && !committed
        && configurations.current().quorumHolds(voter -> !voter.equals(state.self()));
  }

  /** The leader answered. */
  void onGoal(NodeId from, RepairGoal answer, Effects out) {
    if (state.headCertain() || answer.nonce() != nonce || goalTerm == log.term()) {
      out.trace(new Trace.Ignored(from, answer.name(), "nothing was asked, or it was answered"));
      return;
    }
    goalTerm = log.term();
    goal = answer.lastSlot();
    agreed = 0;
  }

  /** Another member told its term; if that is later, this replica has entered it by now. */
  void onTerm(NodeId from, TermReply answer, Effects out) {
    long round = answer.nonce() - nonce; // how many had answered when the query was sent
    if (state.headCertain() || round < 0 || round > answered.size()) {
      out.trace(new Trace.Ignored(from, answer.name(), "nothing was asked"));
      return;
    }
    if (answered.add(from)) {
      // It may have won an election after the others answered, and then lost its own disk.
      confirmed.clear();
    } else if (round == answered.size()) {
      confirmed.add(from);
    }
  }

  /**
   * Whether the replica has just become certain of its log.
   *
   * <p>Looks only at what is durable: what is in memory alone could be lost again.
   */
  boolean completes(Effects out) {
    NodeId leader = state.leader();
    if (state.headCertain()
        || leader == null
        || goalTerm != log.term()
        || Math.min(agreed, log.durable()) < goal
        || !silent().isEmpty()
        || awaitsCommit()) {
      return false;
    }
    if (log.memory() == Memory.PROMISES_LOST && log.votedFor() == null) {
      log.vote(leader); // whoever had the vote of this term, nobody else gets it
    }
    log.remember(Memory.WHOLE);
    state.headCertain(true);
    out.trace(new Trace.Noted("raft repair", "has the leader's log up to slot " + goal + " again"));
    return true;
  }

  /** What it waits for, for people. */
  String reason() {
    String lost =
        log.memory() == Memory.PROMISES_LOST
            ? "its disk was lost, or the end of what was on it"
            : "its disk has lost entries that it had acknowledged";
    List<NodeId> silent = silent();
    if (goalTerm != log.term() || state.leader() == null) {
      return lost + ": it does not vote until a leader has sent it its log";
    }
    if (Math.min(agreed, log.durable()) < goal) {
      return lost + ": it does not vote until it has the leader's log up to slot " + goal;
    }
    if (silent.isEmpty() && awaitsCommit()) {
      return lost + ": it does not vote until the others have committed the leader's log";
    }
    if (!answered.containsAll(silent)) {
      // The others only wait for these.
      silent = silent.stream().filter(voter -> !answered.contains(voter)).toList();
    }
    return lost
        + ": it does not vote until all others have told their terms; silent so far: "
        + String.join(", ", silent.stream().map(NodeId::value).toList());
  }
}
