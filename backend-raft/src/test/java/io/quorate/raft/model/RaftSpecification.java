// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.raft.model;

import io.quorate.api.NodeId;
import io.quorate.core.check.InvariantViolation;
import io.quorate.sim.refinement.ImmutableLog;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * A Java version of {@code docs/protocol/models/Raft.tla}, with one method per action. An action
 * throws {@link InvariantViolation} if its precondition does not hold.
 */
final class RaftSpecification {

  /** The state of one replica. */
  static final class Replica {
    long term;
    @Nullable NodeId vote;
    boolean isLeader;
    ImmutableLog log;
    ImmutableLog durable;
    long commit;

    Replica(ImmutableLog log) {
      this.log = log;
      this.durable = log;
    }
  }

  private record Candidacy(long term, NodeId candidate) {}

  private final Map<NodeId, Replica> replicas = new TreeMap<>();
  private final Map<Candidacy, ImmutableLog> asked = new HashMap<>();
  private final Map<Candidacy, Set<NodeId>> votes = new HashMap<>();
  private final Map<Long, ImmutableLog> ledger = new HashMap<>();
  private final Map<Long, NodeId> leaders = new HashMap<>();
  private final Map<Long, Long> announcedCommits = new HashMap<>();
  private final Map<Candidacy, Map<NodeId, Long>> acked = new HashMap<>();
  private final ImmutableLog empty;
  private ImmutableLog decided;

  RaftSpecification(ImmutableLog empty) {
    this.empty = empty;
    this.decided = empty;
  }

  Replica replica(NodeId node) {
    return replicas.computeIfAbsent(node, name -> new Replica(empty));
  }

  private static void requireEnabled(boolean guard, NodeId node, String action, Object details) {
    if (!guard) {
      throw new InvariantViolation(
          "Raft.tla does not allow " + node + " to " + action + ": " + details);
    }
  }

  // ---- elections

  void startVote(NodeId node, long term) {
    Replica self = replica(node);
    requireEnabled(
        term == self.term + 1, node, "StartVote", "term " + term + " after " + self.term);
    requireEnabled(self.log.members().isVoter(node), node, "StartVote", "not a voter");
    self.term = term;
    self.vote = node;
    self.isLeader = false;
    asked.put(new Candidacy(term, node), self.log);
  }

  void enterTerm(NodeId node, long term) {
    Replica self = replica(node);
    boolean known = asked.keySet().stream().anyMatch(ballot -> ballot.term == term);
    requireEnabled(term > self.term && known, node, "EnterTerm", term + " after " + self.term);
    self.term = term;
    self.vote = null;
    self.isLeader = false;
  }

  void onRequestVote(NodeId node, NodeId candidate) {
    Replica self = replica(node);
    ImmutableLog offered = asked.get(new Candidacy(self.term, candidate));
    requireEnabled(
        offered != null,
        node,
        "OnRequestVote",
        candidate + " requested no vote in term " + self.term);
    requireEnabled(self.vote == null, node, "OnRequestVote", "already voted for " + self.vote);
    boolean covers =
        offered.epoch() > self.log.epoch()
            || (offered.epoch() == self.log.epoch() && offered.slot() >= self.log.slot());
    requireEnabled(
        covers, node, "OnRequestVote", offered + " is less up to date than its " + self.log);
    self.vote = candidate;
  }

  /** Records a vote that the candidate has received. */
  void receiveVote(NodeId candidate, NodeId voter, long term) {
    votes.computeIfAbsent(new Candidacy(term, candidate), ballot -> new HashSet<>()).add(voter);
  }

  void lead(NodeId node) {
    Replica self = replica(node);
    Set<NodeId> granted = votes.getOrDefault(new Candidacy(self.term, node), Set.of());
    boolean elected =
        self.log.members().quorumHolds(voter -> voter.equals(node) || granted.contains(voter));
    requireEnabled(
        node.equals(self.vote) && elected,
        node,
        "Lead",
        "term " + self.term + ", votes from " + granted);
    requireEnabled(
        leaders.putIfAbsent(self.term, node) == null,
        node,
        "Lead",
        "the term already has a leader");
    self.isLeader = true;
    ledger.put(self.term, self.log);
    announcedCommits.put(self.term, self.commit);
  }

  void stepDown(NodeId node) {
    replica(node).isLeader = false;
  }

  // ---- replication

  /**
   * Appends entries of the leader's own term. Followers may receive them before they are durable.
   */
  void onSubmitted(NodeId node, ImmutableLog extendedLog) {
    Replica self = replica(node);
    requireEnabled(self.isLeader, node, "OnSubmitted", "not the leader");
    for (ImmutableLog added = extendedLog; !added.equals(self.log); added = parentOf(added)) {
      requireEnabled(added.epoch() == self.term, node, "OnSubmitted", added);
      if (!parentOf(added).members().equals(added.members())) {
        configure(node, parentOf(added), added);
      }
    }
    self.log = extendedLog;
    ledger.put(self.term, extendedLog);
  }

  private void configure(NodeId node, ImmutableLog before, ImmutableLog added) {
    Replica self = replica(node);
    ImmutableLog committed = self.log.upTo(self.commit);
    // The first leader writes the initial configuration to the log.
    boolean first = before.slot() == 0;
    requireEnabled(
        first || committed.epoch() == self.term,
        node,
        "Configure",
        "no entry of this term is committed");
    requireEnabled(
        first || committed.members().equals(before.members()),
        node,
        "Configure",
        "the last change is not committed");
    boolean overlap =
        // Only one membership change may be in progress.
        !before.members().isJoint() || !added.members().isJoint() || first;
    requireEnabled(overlap, node, "Configure", "another membership change is in progress");
  }

  private ImmutableLog parentOf(ImmutableLog added) {
    ImmutableLog before = added.parent();
    return before == null ? empty : before;
  }

  /** Appends the leader's entries on a follower, which may truncate only conflicting entries. */
  void onAppend(NodeId node, ImmutableLog merged) {
    Replica self = replica(node);
    ImmutableLog leaders = ledger.get(self.term);
    requireEnabled(
        !self.isLeader && leaders != null && merged.isPrefixOf(leaders),
        node,
        "OnAppend",
        merged + " is not a prefix of the leader's log in term " + self.term);
    requireEnabled(
        !merged.isPrefixOf(self.log), node, "OnAppend", "truncates entries that do not conflict");
    self.log = merged;
  }

  /** Records the log that is now durable. */
  void onPersisted(NodeId node, ImmutableLog log) {
    replica(node).durable = log;
  }

  /** Checks that an outgoing AppendOk covers only durable entries of the leader's log. */
  void acknowledge(NodeId node, long match, ImmutableLog onDisk) {
    Replica self = replica(node);
    ImmutableLog leaders = ledger.get(self.term);
    boolean agrees =
        leaders != null && match <= onDisk.slot() && onDisk.upTo(match).isPrefixOf(leaders);
    requireEnabled(agrees, node, "acknowledge slot " + match, "only this is durable: " + onDisk);
  }

  /** Records an AppendOk that the leader has received. */
  void receiveAck(NodeId leader, NodeId follower, long term, long match) {
    acked
        .computeIfAbsent(new Candidacy(term, leader), ballot -> new HashMap<>())
        .merge(follower, match, Math::max);
  }

  void advanceCommit(NodeId node, long slot) {
    Replica self = replica(node);
    Map<NodeId, Long> matches = acked.getOrDefault(new Candidacy(self.term, node), Map.of());
    ImmutableLog reached = self.log.upTo(slot);
    requireEnabled(reached.slot() == slot, node, "AdvanceCommit", "the log has no slot " + slot);
    requireEnabled(
        reached.epoch() == self.term,
        node,
        "AdvanceCommit",
        "slot " + slot + " is from an earlier term: " + reached);
    boolean durable =
        self.log
            .members()
            .quorumHolds(voter ->
                voter.equals(node)
                    ? self.durable.slot() >= slot
                    : matches.getOrDefault(voter, 0L) >= slot);
    requireEnabled(durable, node, "AdvanceCommit", "slot " + slot + ", match indexes " + matches);
    self.commit = slot;
    announcedCommits.put(self.term, slot);
    if (slot > decided.slot()) {
      requireEnabled(
          decided.isPrefixOf(reached), node, "AdvanceCommit", "conflicts with the committed log");
      decided = reached;
    }
  }

  /**
   * Advances a follower's commit slot, which must stay within the prefix of its log that matches
   * the leader's.
   */
  void learnCommit(NodeId node, long slot) {
    Replica self = replica(node);
    ImmutableLog leaders = ledger.get(self.term);
    boolean proven =
        leaders != null
            && self.log.slot() >= slot
            && self.log.upTo(slot).isPrefixOf(leaders)
            && announcedCommits.getOrDefault(self.term, 0L) >= slot;
    requireEnabled(
        proven,
        node,
        "commit slot " + slot,
        "the leader's commit slot is " + announcedCommits.get(self.term));
    self.commit = slot;
  }

  // ---- snapshots and restarts

  /** Installs a snapshot of a committed prefix. Later entries are kept if the log matches it. */
  void installSnapshot(NodeId node, ImmutableLog snapshot) {
    Replica self = replica(node);
    requireEnabled(
        snapshot.isPrefixOf(decided), node, "install a snapshot", snapshot + " is not decided");
    if (!snapshot.isPrefixOf(self.log)) {
      self.log = snapshot;
    }
    self.commit = Math.max(self.commit, snapshot.slot());
  }

  /** Resets a replica to its durable state. */
  void restart(NodeId node, long term, @Nullable NodeId vote, ImmutableLog durable) {
    Replica self = replica(node);
    self.term = term;
    self.vote = vote;
    self.isLeader = false;
    self.log = durable;
    self.durable = durable;
    self.commit = 0;
  }
}
