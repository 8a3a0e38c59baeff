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
import java.util.function.Predicate;

/**
 * Recovers a replica that has lost acknowledged entries or votes. The replica asks the leader for
 * its last slot, and votes again once its own log is durable up to that slot. It then has every
 * entry that it may have helped to commit before the loss. This holds because the leader's log
 * contains all committed entries, as well as any entry that the leader could still commit by
 * counting an acknowledgement from before the loss.
 *
 * <p>A replica that has lost its hard state does not know how it voted. It therefore asks every
 * other voter for its term. If it voted for another candidate, that candidate has reached the term
 * of the vote. A vote for itself matters only if a peer also voted for it, in which case that peer
 * has reached the term. No lost vote can therefore affect a term above the highest one reported.
 * The current term already has a leader, and the replica does not vote in it again.
 *
 * <p>One round of queries can miss a term if the candidate also loses its disk, and its voters
 * replied before they voted. After all voters have replied once, each is therefore queried again.
 *
 * <p>Only voters are queried. A joining or removed member may be a candidate according to its own
 * log, but cannot win once the others have committed an entry of the leader's term and the latest
 * configuration. The recovering replica waits for that commit, and does not count toward its
 * quorum.
 *
 * <p>The hard state records the loss until recovery completes, so a restart cannot skip recovery.
 *
 * <p>Rule: Do not vote until log recovery completes. Rule: Learn the highest term before voting
 * after disk loss. Rule: Recover from disk loss using a committed configuration. Rule: Query peers
 * twice when recovering from disk loss.
 */
final class DataLossRecovery {
  /**
   * The number of heartbeat intervals for which this replica keeps rejecting appends before it
   * resends its {@code RepairQuery} to the leader.
   */
  private static final int REQUERY_HEARTBEATS = 10;

  private final RaftLog log;
  private final SoftState state;
  private final long nonce;
  private final long retryNanos;

  /** Voters that have reported their term at least once. */
  private final TreeSet<NodeId> respondedVoters = new TreeSet<>();

  /**
   * The voters that have replied in the current round of term queries. A new round starts whenever
   * a voter replies for the first time.
   */
  private final TreeSet<NodeId> confirmedVoters = new TreeSet<>();

  private long nextTermQueryNanos = Long.MIN_VALUE;
  private long lastProgressNanos;
  private long targetTerm;
  private long targetSlot;
  private long matchedSlot;

  /**
   * Creates the recovery state when the replica starts.
   *
   * @param nonce a random value, so that replies to requests sent before a restart are ignored
   */
  DataLossRecovery(RaftLog log, SoftState state, long nonce, long retryNanos) {
    this.log = log;
    this.state = state;
    this.nonce = nonce;
    this.retryNanos = retryNanos;
  }

  /**
   * Updates the recovery progress after a message from the leader. If this replica keeps rejecting
   * appends, it resends its {@code RepairQuery}, because a delayed acknowledgement from before the
   * data loss may have raised the leader's match index again.
   *
   * @param through the slot up to which the logs match, or −1 if the message was rejected
   */
  void onLeaderMessage(NodeId leader, long through, Now now, Effects out) {
    if (state.logIntact()) {
      return;
    }
    queryTerms(now, out);
    boolean stuck =
        through < 0 && now.monotonicNanos() - lastProgressNanos >= REQUERY_HEARTBEATS * retryNanos;
    // A heartbeat for slot 0 matches any log, and accompanies the probes to a congested follower.
    if (through > 0 || stuck) {
      lastProgressNanos = now.monotonicNanos();
    }
    if (targetTerm != log.term() || stuck) {
      matchedSlot = 0;
      out.send(new Outgoing(leader, new RepairQuery(log.term(), nonce)));
      return;
    }
    matchedSlot = Math.max(matchedSlot, through);
  }

  private void queryTerms(Now now, Effects out) {
    List<NodeId> pendingPeers = pendingPeers();
    if (pendingPeers.isEmpty() || now.monotonicNanos() < nextTermQueryNanos) {
      return;
    }
    nextTermQueryNanos = now.monotonicNanos() + retryNanos;
    for (NodeId other : pendingPeers) {
      out.send(new Outgoing(other, new TermQuery(log.term(), nonce + respondedVoters.size())));
    }
  }

  /** Returns the voters that have not yet replied to the current round of term queries. */
  private List<NodeId> pendingPeers() {
    if (log.dataLossState() != Memory.PROMISES_LOST) {
      return new ArrayList<>();
    }
    List<NodeId> pendingPeers = new ArrayList<>(log.configurations().current().voters());
    pendingPeers.remove(state.self());
    pendingPeers.removeAll(confirmedVoters);
    return pendingPeers;
  }

  /**
   * Returns true if recovery must wait until the other voters have committed the latest
   * configuration and an entry of the current term. Until then, a member that is not queried for
   * its term could still be elected with a vote that this replica has forgotten.
   *
   * <p>If nothing can be committed without this replica, as when a group shrinks to two voters,
   * recovery does not wait. This is safe because every election then needs the other voter, which
   * has the leader's log.
   *
   * <p>A joint configuration need not be committed, because it includes all voters of the committed
   * one before it. Waiting for it could deadlock, because the commit may need another recovering
   * replica that is itself waiting for this one.
   */
  private boolean isWaitingForCommit() {
    ConfigurationHistory configurations = log.configurations();
    boolean committed =
        (log.commit() >= configurations.slot() || configurations.current().isJoint())
            && log.matches(log.commit(), log.term());
    return log.votesLost()
        && !committed
        && configurations.current().quorumHolds(voter -> !voter.equals(state.self()));
  }

  /**
   * Records the leader's last slot. This replica must catch up to that slot before it votes again.
   */
  void onRepairGoal(NodeId from, RepairGoal response, Effects out) {
    if (state.logIntact() || response.nonce() != nonce || targetTerm == log.term()) {
      out.trace(
          new Trace.Ignored(
              from, response.name(), "the response does not match any pending request"));
      return;
    }
    targetTerm = log.term();
    targetSlot = response.lastSlot();
    matchedSlot = 0;
  }

  /**
   * Handles a peer's reply to a term query. If the peer's term was higher, this replica has already
   * adopted it.
   */
  void onTermReply(NodeId from, TermReply response, Effects out) {
    // Derive the request round from the nonce. The round is the number of peers that had already
    // replied when the request was sent.
    long round = response.nonce() - nonce;
    if (state.logIntact() || round < 0 || round > respondedVoters.size()) {
      out.trace(
          new Trace.Ignored(
              from, response.name(), "the response does not match any pending request"));
      return;
    }
    if (respondedVoters.add(from)) {
      // Query all voters again. This peer may have won an election after the others replied, and
      // then lost its own disk, in which case only the others can report that term.
      confirmedVoters.clear();
    } else if (round == respondedVoters.size()) {
      confirmedVoters.add(from);
    }
  }

  /**
   * Completes recovery if possible, and returns true if this call completed it.
   *
   * <p>The hard state must be durable first. An operator who sees the replica recovered may remove
   * another voter, and the group could then not elect the leader that a second recovery needs.
   */
  boolean tryComplete(Effects out) {
    if (state.logIntact()) {
      return false;
    }
    if (!log.dataLossState().isWhole()) {
      clearDataLossIfRecovered();
      return false;
    }
    if (!log.hardStateDurable()) {
      return false;
    }
    state.logIntact(true);
    out.trace(
        new Trace.Noted("raft repair", "recovered the leader's log up to slot " + targetSlot));
    return true;
  }

  /** Returns true if recovery can advance only when an unreachable voter returns or is removed. */
  boolean isBlocked(Predicate<NodeId> reachable) {
    List<NodeId> pendingPeers = pendingPeers();
    return hasLeaderLog() && !pendingPeers.isEmpty() && pendingPeers.stream().noneMatch(reachable);
  }

  /** Only durable entries count, because entries in memory could be lost again. */
  private boolean hasLeaderLog() {
    return targetTerm == log.term() && Math.min(matchedSlot, log.durable()) >= targetSlot;
  }

  private void clearDataLossIfRecovered() {
    NodeId leader = state.leader();
    if (leader == null || !hasLeaderLog() || !pendingPeers().isEmpty() || isWaitingForCommit()) {
      return;
    }
    if (log.dataLossState() == Memory.PROMISES_LOST && log.votedFor() == null) {
      // Record a vote for the leader, so that this replica cannot vote again in this term.
      log.vote(leader);
    }
    log.setDataLossState(Memory.WHOLE);
  }

  /** Describes what recovery is waiting for, for status reports. */
  String reason() {
    if (log.dataLossState().isWhole()) {
      return "this replica cannot vote until the end of its recovery is durable";
    }
    String lost =
        log.dataLossState() == Memory.PROMISES_LOST
            ? "the disk was lost or is missing its latest writes"
            : "acknowledged entries were lost";
    List<NodeId> pendingPeers = pendingPeers();
    if (targetTerm != log.term() || state.leader() == null) {
      return lost + "; this replica cannot vote until it has caught up with a leader";
    }
    if (Math.min(matchedSlot, log.durable()) < targetSlot) {
      return lost
          + "; this replica cannot vote until it has replicated the leader's log up to slot "
          + targetSlot;
    }
    if (pendingPeers.isEmpty() && isWaitingForCommit()) {
      return lost
          + "; this replica cannot vote until the other voters have committed the leader's log";
    }
    if (!respondedVoters.containsAll(pendingPeers)) {
      // Report only the voters that have never replied, because they are the ones that block
      // recovery.
      pendingPeers =
          pendingPeers.stream().filter(voter -> !respondedVoters.contains(voter)).toList();
    }
    return lost
        + "; this replica cannot vote until all other voters report their terms; waiting for: "
        + String.join(", ", pendingPeers.stream().map(NodeId::value).toList());
  }
}
