// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.paxos.model;

import io.quorate.api.NodeId;
import io.quorate.core.check.InvariantViolation;
import io.quorate.paxos.message.PaxosMessage.Accepted;
import io.quorate.paxos.message.PaxosMessage.Prepare;
import io.quorate.paxos.message.PaxosMessage.Promise;
import io.quorate.paxos.message.PaxosMessage.Vote;
import io.quorate.sim.refinement.ImmutableLog;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * A Java version of {@code docs/protocol/models/Paxos.tla}, with one method per action. An action
 * throws {@link InvariantViolation} if its precondition does not hold.
 */
final class PaxosSpecification {

  /**
   * An accepted value. {@code entry} is the log that ends with the accepted entry, and {@code in}
   * is the latest ballot in which it was accepted.
   */
  record AcceptedValue(long ballot, ImmutableLog entry) {}

  /**
   * The state of one replica in the model. Votes are not needed for the slots up to {@code commit},
   * because those slots are already decided.
   */
  static final class Replica {
    long promised;
    @Nullable NodeId to;
    boolean isLeader;
    long attempt;
    ImmutableLog log;
    SortedMap<Long, AcceptedValue> accepted = new TreeMap<>();
    long commit;

    Replica(ImmutableLog log) {
      this.log = log;
    }
  }

  private record Ballot(long number, NodeId proposer) {}

  /** The acknowledgements that a leader has received from one acceptor. */
  private static final class Acks {
    private long through;
    private final Set<Long> outOfOrder = new TreeSet<>();

    boolean has(long slot) {
      return slot <= through || outOfOrder.contains(slot);
    }
  }

  private final Map<NodeId, Replica> replicas = new TreeMap<>();
  private final Map<Ballot, Map<NodeId, Promise>> promises = new HashMap<>();
  private final Map<Ballot, Map<NodeId, Acks>> acks = new HashMap<>();
  private final Map<Long, ImmutableLog> proposals = new HashMap<>();
  private final Map<Long, NodeId> leaders = new HashMap<>();
  private final ImmutableLog empty;
  private ImmutableLog decided;

  PaxosSpecification(ImmutableLog empty) {
    this.empty = empty;
    this.decided = empty;
  }

  Replica replica(NodeId node) {
    return replicas.computeIfAbsent(node, name -> new Replica(empty));
  }

  private static void requireEnabled(boolean guard, NodeId node, String action, Object details) {
    if (!guard) {
      throw new InvariantViolation(
          "Paxos.tla does not allow " + node + " to " + action + ": " + details);
    }
  }

  // ---- phase 1

  /**
   * Records that a proposer has sent Prepare. If this starts a new phase 1 attempt, the promises
   * for earlier attempts are discarded.
   */
  void prepare(NodeId proposer, Prepare request) {
    if (replica(proposer).attempt != request.attempt()) {
      replica(proposer).attempt = request.attempt();
      promises.remove(new Ballot(request.ballot(), proposer));
    }
  }

  /** Records a received Promise. Only each acceptor's first promise for this attempt counts. */
  void receivePromise(NodeId proposer, NodeId from, Promise promise) {
    if (promise.attempt() == replica(proposer).attempt) {
      promises
          .computeIfAbsent(new Ballot(promise.ballot(), proposer), ballot -> new HashMap<>())
          .putIfAbsent(from, promise);
    }
  }

  /** Records an acceptor's promise to another replica. */
  void promise(NodeId node, long ballot, @Nullable NodeId to) {
    Replica self = replica(node);
    NodeId before = self.to;
    boolean free =
        ballot > self.promised
            || before == null
            || before.equals(to)
            || (to != null && to.equals(leaders.get(ballot)));
    requireEnabled(
        free && ballot >= self.promised,
        node,
        "Promise",
        ballot + ", already promised to " + before);
    self.promised = ballot;
    self.to = to;
    self.isLeader = false;
  }

  /** Records that a proposer promises its own ballot and accepts the values it will propose. */
  void take(NodeId node, long ballot, ImmutableLog log, long commit) {
    Replica self = replica(node);
    Map<NodeId, Promise> receivedPromises =
        promises.getOrDefault(new Ballot(ballot, node), Map.of());
    boolean enough =
        empty
            .members()
            .quorumHolds(voter -> voter.equals(node) || receivedPromises.containsKey(voter));
    requireEnabled(
        ballot > self.promised && enough,
        node,
        "Take",
        ballot + " promised by " + receivedPromises.keySet());
    for (ImmutableLog entry = log; entry.slot() > commit; entry = parentOf(entry)) {
      AcceptedValue latest = highestAcceptedValue(self, receivedPromises.values(), entry.slot());
      boolean fits =
          entry.epoch() == ballot
              ? latest == null || !parentOf(latest.entry).equals(parentOf(entry))
              : latest != null && latest.entry.equals(entry);
      requireEnabled(fits, node, "Take", entry + ", but the latest vote is " + latest);
    }
    self.promised = ballot;
    self.to = node;
    proposals.put(ballot, log);
  }

  private @Nullable AcceptedValue highestAcceptedValue(
      Replica self, Iterable<Promise> receivedPromises, long slot) {
    AcceptedValue latest = self.accepted.get(slot);
    for (Promise promise : receivedPromises) {
      for (Vote vote : promise.votes()) {
        if (vote.slot() == slot && (latest == null || vote.in() > latest.ballot)) {
          latest = new AcceptedValue(vote.in(), proposedEntry(slot, vote.epoch()));
        }
      }
    }
    return latest;
  }

  private ImmutableLog proposedEntry(long slot, long epoch) {
    ImmutableLog entry = proposals.getOrDefault(epoch, empty).upTo(slot);
    if (entry.slot() != slot || entry.epoch() != epoch) {
      throw new InvariantViolation(
          "no value was proposed for slot " + slot + " in ballot " + epoch);
    }
    return entry;
  }

  /** Makes the proposer the leader once its selected values are durable. */
  void lead(NodeId node) {
    Replica self = replica(node);
    requireEnabled(
        node.equals(self.to),
        node,
        "lead",
        "ballot " + self.promised + " is promised to " + self.to);
    NodeId other = leaders.putIfAbsent(self.promised, node);
    requireEnabled(other == null, node, "lead", "ballot " + self.promised + " was led by " + other);
    self.isLeader = true;
  }

  void stepDown(NodeId node) {
    replica(node).isLeader = false;
  }

  // ---- phase 2

  /** Appends the leader's new entries. Other replicas may receive them before they are durable. */
  void onSubmitted(NodeId node, ImmutableLog extendedLog) {
    Replica self = replica(node);
    requireEnabled(
        self.isLeader && self.log.isPrefixOf(extendedLog), node, "OnSubmitted", extendedLog);
    for (ImmutableLog added = extendedLog; !added.equals(self.log); added = parentOf(added)) {
      requireEnabled(added.epoch() == self.promised, node, "OnSubmitted", added);
    }
    proposals.put(self.promised, extendedLog);
  }

  /**
   * Updates an acceptor's votes. Each new vote must be for a value that the ballot's leader
   * proposed, and a vote may be dropped only if it conflicts with the new log.
   */
  void accept(NodeId node, ImmutableLog log, SortedMap<Long, AcceptedValue> accepted, long commit) {
    Replica self = replica(node);
    ImmutableLog proposed = proposals.getOrDefault(self.promised, empty);
    accepted.forEach((slot, value) -> {
      AcceptedValue before = self.accepted.get(slot);
      boolean same =
          before != null && before.ballot == value.ballot && before.entry.equals(value.entry);
      boolean isProposed = value.ballot == self.promised && value.entry.isPrefixOf(proposed);
      // Appending an out-of-order entry to the log implicitly accepts all earlier entries in the
      // same ballot.
      boolean isImplied =
          self.accepted.tailMap(slot + 1).values().stream()
              .anyMatch(
                  later -> later.ballot == value.ballot && value.entry.isPrefixOf(later.entry));
      requireEnabled(
          same || isProposed || isImplied, node, "Accept", value + " in ballot " + self.promised);
    });
    self.accepted
        .tailMap(commit + 1)
        .forEach((slot, value) ->
            requireEnabled(
                accepted.containsKey(slot) || !log.isPrefixOf(value.entry),
                node,
                "forget",
                value + ", which extends its " + log));
    self.log = log;
    self.accepted = accepted;
  }

  /** Checks that an outgoing Promise reports the acceptor's ballot and votes. */
  void sendPromise(NodeId node, Promise promise) {
    Replica self = replica(node);
    List<Vote> votes = new ArrayList<>();
    self.accepted
        .tailMap(promise.commit() + 1)
        .forEach(
            (slot, value) -> votes.add(new Vote(slot, value.ballot, value.entry.epoch(), true)));
    requireEnabled(
        promise.ballot() == self.promised, node, "promise", promise + " after " + self.promised);
    requireEnabled(
        votes.equals(promise.votes()), node, "promise", promise + ", but its votes are " + votes);
  }

  /** Checks that an outgoing Accepted message is consistent with the sender's durable log. */
  void acknowledge(NodeId node, Accepted message, ImmutableLog durable) {
    Replica self = replica(node);
    ImmutableLog proposed = proposals.getOrDefault(message.ballot(), empty);
    boolean has =
        message.ballot() == self.promised
            && message.through() <= Math.max(durable.slot(), self.commit)
            && (message.through() <= self.commit
                || durable.upTo(message.through()).isPrefixOf(proposed));
    for (long slot : message.beyond()) {
      AcceptedValue value = self.accepted.get(slot);
      has &= value != null && value.ballot == message.ballot();
    }
    requireEnabled(has, node, "acknowledge", message + ", but only this is durable: " + durable);
  }

  /** Records an Accepted message that the leader has received. */
  void receiveAccepted(NodeId leader, NodeId from, Accepted response) {
    Acks received =
        acks.computeIfAbsent(new Ballot(response.ballot(), leader), ballot -> new HashMap<>())
            .computeIfAbsent(from, node -> new Acks());
    received.through = Math.max(received.through, response.through());
    received.outOfOrder.addAll(response.beyond());
  }

  /** Advances the leader's commit slot, checking that each slot has a quorum. */
  void count(NodeId node, long slot, ImmutableLog durable) {
    Replica self = replica(node);
    Map<NodeId, Acks> received = acks.getOrDefault(new Ballot(self.promised, node), Map.of());
    for (long each = self.commit + 1; each <= slot; each++) {
      long wanted = each;
      boolean enough =
          empty
              .members()
              .quorumHolds(voter ->
                  voter.equals(node)
                      ? durable.slot() >= wanted
                      : received.containsKey(voter) && received.get(voter).has(wanted));
      requireEnabled(
          enough, node, "Count", "slot " + each + ", acknowledged by " + received.keySet());
    }
    ImmutableLog reached = self.log.upTo(slot);
    if (slot > decided.slot()) {
      requireEnabled(
          decided.isPrefixOf(reached), node, "Count", "conflicts with the committed log");
      decided = reached;
    }
    self.commit = slot;
  }

  /** Advances a learner's commit slot, checking that a leader has decided that prefix. */
  void learn(NodeId node, ImmutableLog reached) {
    requireEnabled(
        reached.isPrefixOf(decided),
        node,
        "learn",
        reached + ", which is not a prefix of the decided " + decided);
    replica(node).commit = reached.slot();
  }

  /** Resets a replica to its durable state. */
  void restart(
      NodeId node,
      long promised,
      @Nullable NodeId to,
      ImmutableLog log,
      SortedMap<Long, AcceptedValue> accepted) {
    Replica self = replica(node);
    self.promised = promised;
    self.to = to;
    self.isLeader = false;
    self.log = log;
    self.accepted = accepted;
    self.commit = 0;
  }

  private ImmutableLog parentOf(ImmutableLog added) {
    ImmutableLog before = added.parent();
    return before == null ? empty : before;
  }
}
