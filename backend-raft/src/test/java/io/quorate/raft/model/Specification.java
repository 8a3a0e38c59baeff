// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.raft.model;

import io.quorate.api.NodeId;
import io.quorate.core.check.InvariantViolation;
import io.quorate.sim.refinement.Chain;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * {@code docs/protocol/models/Raft.tla}: its variables, and its actions as methods. An action that
 * is not allowed is thrown as a violation.
 */
final class Specification {

  /** One replica. */
  static final class Replica {
    long term;
    @Nullable NodeId vote;
    boolean leads;
    Chain log;
    Chain durable;
    long commit;

    Replica(Chain log) {
      this.log = log;
      this.durable = log;
    }
  }

  private record Ballot(long term, NodeId candidate) {}

  private final Map<NodeId, Replica> replicas = new TreeMap<>();
  private final Map<Ballot, Chain> asked = new HashMap<>();
  private final Map<Ballot, Set<NodeId>> votes = new HashMap<>();
  private final Map<Long, Chain> ledger = new HashMap<>();
  private final Map<Long, NodeId> leaders = new HashMap<>();
  private final Map<Long, Long> told = new HashMap<>();
  private final Map<Ballot, Map<NodeId, Long>> acked = new HashMap<>();
  private final Chain empty;
  private Chain decided;

  Specification(Chain empty) {
    this.empty = empty;
    this.decided = empty;
  }

  Replica replica(NodeId node) {
    return replicas.computeIfAbsent(node, name -> new Replica(empty));
  }

  private static void allow(boolean guard, NodeId node, String action, Object about) {
    if (!guard) {
      throw new InvariantViolation(
          "Raft.tla does not allow " + node + " to " + action + ": " + about);
    }
  }

  // ---- elections

  void startVote(NodeId node, long term) {
    Replica self = replica(node);
    allow(term == self.term + 1, node, "StartVote", "term " + term + " after " + self.term);
    allow(self.log.members().isVoter(node), node, "StartVote", "it is no voter");
    self.term = term;
    self.vote = node;
    self.leads = false;
    asked.put(new Ballot(term, node), self.log);
  }

  void enterTerm(NodeId node, long term) {
    Replica self = replica(node);
    boolean known = asked.keySet().stream().anyMatch(ballot -> ballot.term == term);
    allow(term > self.term && known, node, "EnterTerm", term + " after " + self.term);
    self.term = term;
    self.vote = null;
    self.leads = false;
  }

  void onRequestVote(NodeId node, NodeId candidate) {
    Replica self = replica(node);
    Chain offered = asked.get(new Ballot(self.term, candidate));
    allow(offered != null, node, "OnRequestVote", candidate + " did not ask in " + self.term);
    allow(self.vote == null, node, "OnRequestVote", "its vote belongs to " + self.vote);
    boolean covers =
        offered.epoch() > self.log.epoch()
            || (offered.epoch() == self.log.epoch() && offered.slot() >= self.log.slot());
    allow(covers, node, "OnRequestVote", offered + " does not cover its " + self.log);
    self.vote = candidate;
  }

  /** A VoteReply arrives: the candidate counts it from now on. */
  void hearVote(NodeId candidate, NodeId voter, long term) {
    votes.computeIfAbsent(new Ballot(term, candidate), ballot -> new HashSet<>()).add(voter);
  }

  void lead(NodeId node) {
    Replica self = replica(node);
    Set<NodeId> given = votes.getOrDefault(new Ballot(self.term, node), Set.of());
    boolean elected =
        self.log.members().quorumHolds(voter -> voter.equals(node) || given.contains(voter));
    allow(node.equals(self.vote) && elected, node, "Lead", "term " + self.term + ", has " + given);
    allow(leaders.putIfAbsent(self.term, node) == null, node, "Lead", "a term that was led");
    self.leads = true;
    ledger.put(self.term, self.log);
    told.put(self.term, self.commit);
  }

  void stepDown(NodeId node) {
    replica(node).leads = false;
  }

  // ---- replication

  /** A leader appends entries of its own term, and nothing else; others may have them at once. */
  void onSubmitted(NodeId node, Chain longer) {
    Replica self = replica(node);
    allow(self.leads, node, "OnSubmitted", "it does not lead");
    for (Chain added = longer; !added.equals(self.log); added = before(added)) {
      allow(added.epoch() == self.term, node, "OnSubmitted", added);
      if (!before(added).members().equals(added.members())) {
        configure(node, before(added), added);
      }
    }
    self.log = longer;
    ledger.put(self.term, longer);
  }

  private void configure(NodeId node, Chain before, Chain added) {
    Replica self = replica(node);
    Chain committed = self.log.upTo(self.commit);
    boolean first = before.slot() == 0; // the founders, as the first leader writes them down
    allow(
        first || committed.epoch() == self.term,
        node,
        "Configure",
        "nothing of its term committed");
    allow(
        first || committed.members().equals(before.members()),
        node,
        "Configure",
        "the last change is not committed");
    boolean overlap =
        !before.members().isJoint() || !added.members().isJoint() || first; // one after the other
    allow(overlap, node, "Configure", "a second change within one");
  }

  private Chain before(Chain added) {
    Chain before = added.before();
    return before == null ? empty : before;
  }

  /** Entries of the leader's log are taken; only what conflicts with them gives way. */
  void onAppend(NodeId node, Chain merged) {
    Replica self = replica(node);
    Chain leaders = ledger.get(self.term);
    allow(
        !self.leads && leaders != null && merged.begins(leaders),
        node,
        "OnAppend",
        merged + " is not of the leader of term " + self.term);
    allow(!merged.begins(self.log), node, "OnAppend", "it forgets what does not conflict");
    self.log = merged;
  }

  /** So much is on the disk. */
  void onPersisted(NodeId node, Chain log) {
    replica(node).durable = log;
  }

  /** What an AppendOk says when it leaves. */
  void acknowledge(NodeId node, long match, Chain onDisk) {
    Replica self = replica(node);
    Chain leaders = ledger.get(self.term);
    boolean agrees =
        leaders != null && match <= onDisk.slot() && onDisk.upTo(match).begins(leaders);
    allow(agrees, node, "acknowledge slot " + match, "its disk has the " + onDisk);
  }

  /** An AppendOk arrives: the leader counts it from now on. */
  void hearMatch(NodeId leader, NodeId follower, long term, long match) {
    acked
        .computeIfAbsent(new Ballot(term, leader), ballot -> new HashMap<>())
        .merge(follower, match, Math::max);
  }

  void advanceCommit(NodeId node, long slot) {
    Replica self = replica(node);
    Map<NodeId, Long> matches = acked.getOrDefault(new Ballot(self.term, node), Map.of());
    Chain reached = self.log.upTo(slot);
    allow(reached.slot() == slot, node, "AdvanceCommit", "it has no slot " + slot);
    allow(
        reached.epoch() == self.term, node, "AdvanceCommit", "slot " + slot + " is of " + reached);
    boolean durable =
        self.log
            .members()
            .quorumHolds(voter ->
                voter.equals(node)
                    ? self.durable.slot() >= slot
                    : matches.getOrDefault(voter, 0L) >= slot);
    allow(durable, node, "AdvanceCommit", "slot " + slot + ", acknowledged are " + matches);
    self.commit = slot;
    told.put(self.term, slot);
    if (slot > decided.slot()) {
      allow(decided.begins(reached), node, "AdvanceCommit", "something else was decided");
      decided = reached;
    }
  }

  /** A follower learns of a commit, of a part of its log that is its leader's. */
  void learnCommit(NodeId node, long slot) {
    Replica self = replica(node);
    Chain leaders = ledger.get(self.term);
    boolean proven =
        leaders != null
            && self.log.slot() >= slot
            && self.log.upTo(slot).begins(leaders)
            && told.getOrDefault(self.term, 0L) >= slot;
    allow(proven, node, "commit slot " + slot, "told was " + told.get(self.term));
    self.commit = slot;
  }

  // ---- snapshots and restarts

  /** A snapshot is a part of the committed log; what follows it here stays if it matches. */
  void beginBehind(NodeId node, Chain snapshot) {
    Replica self = replica(node);
    allow(snapshot.begins(decided), node, "begin behind a snapshot", snapshot + " is not decided");
    if (!snapshot.begins(self.log)) {
      self.log = snapshot;
    }
    self.commit = Math.max(self.commit, snapshot.slot());
  }

  /** What was durable is what is left. */
  void restart(NodeId node, long term, @Nullable NodeId vote, Chain durable) {
    Replica self = replica(node);
    self.term = term;
    self.vote = vote;
    self.leads = false;
    self.log = durable;
    self.durable = durable;
    self.commit = 0;
  }
}
