// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.paxos.world;

import io.quorate.api.NodeId;
import io.quorate.core.check.Check;
import io.quorate.core.check.InvariantViolation;
import io.quorate.core.group.Configuration;
import io.quorate.core.log.ChainHash;
import io.quorate.core.log.Entry;
import io.quorate.core.log.EntryKind;
import io.quorate.core.protocol.Event;
import io.quorate.core.protocol.ProtocolMessage;
import io.quorate.paxos.message.PaxosMessage.Accept;
import io.quorate.paxos.message.PaxosMessage.Accepted;
import io.quorate.paxos.message.PaxosMessage.Heartbeat;
import io.quorate.paxos.message.PaxosMessage.Promise;
import io.quorate.paxos.message.PaxosMessage.Vote;
import io.quorate.paxos.protocol.log.HardState;
import io.quorate.sim.oracle.ProtocolInvariant;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Checks the Paxos invariants on the messages of all replicas, even across crashes.
 *
 * <ul>
 *   <li>A ballot has one proposer, which proposes one value per slot.
 *   <li>A promise is durable before any message that depends on it is sent.
 *   <li>An acceptor whose vote helped to decide a value reports it to every later proposer.
 * </ul>
 */
public final class BallotInvariant implements ProtocolInvariant {
  private static final long TRACKED_SLOTS = 32;

  private record BallotSlot(long ballot, long slot) {}

  private record Commit(NodeId leader, long ballot) {
    /** Returns true if a ballot between a vote and this commit may have replaced that vote. */
    boolean excuses(NodeId voter, long voteBallot) {
      return !voter.equals(leader) && voteBallot + 1 < ballot;
    }
  }

  private final Map<BallotSlot, ChainHash> proposed = new HashMap<>();
  private final Map<Long, NodeId> proposers = new HashMap<>();
  private final Map<Long, Entry> decided = new HashMap<>();
  private final Map<Long, Commit> commits = new HashMap<>();

  /** The highest ballot that each proposer was promised or has used. */
  private final Map<NodeId, Long> proposerBallots = new HashMap<>();

  private final Map<NodeId, Long> acceptedThrough = new HashMap<>();

  /** For each acceptor and slot, the highest ballot in which the slot was acknowledged. */
  private final Map<NodeId, TreeMap<Long, Long>> accepted = new HashMap<>();

  private final boolean singleAcceptorQuorum;

  /** An instance that starts during a run has not seen the votes for the slots up to this one. */
  private long announcedCommit;

  /** Creates the check for a group with majority quorums. */
  public BallotInvariant() {
    this(0);
  }

  BallotInvariant(int acceptQuorum) {
    singleAcceptorQuorum = acceptQuorum == 1;
  }

  /**
   * Records acknowledgements when they are received. Recording them on the sender is not enough,
   * because the simulator does not report the messages of a replica that was restarted from an
   * outdated copy of its disk.
   */
  @Override
  public void onEvent(NodeId node, Event event) {
    if (event instanceof Event.Received received
        && received.message() instanceof Accepted response) {
      acceptedThrough.merge(received.from(), response.through(), Math::max);
    }
  }

  @Override
  public void onLeave(NodeId from, NodeId to, ProtocolMessage message) {
    switch (message) {
      case Accept accept -> {
        checkSingleProposer(from, accept.ballot());
        announcedCommit = Math.max(announcedCommit, accept.commit());
        for (Entry entry : accept.entries()) {
          ChainHash before =
              proposed.putIfAbsent(new BallotSlot(accept.ballot(), entry.slot()), entry.hash());
          Check.that(
              before == null || before.equals(entry.hash()),
              "the leader of ballot %s proposed two different values for the same slot; the second"
                  + " value is %s",
              accept.ballot(),
              entry);
        }
      }
      case Heartbeat heartbeat -> checkSingleProposer(from, heartbeat.ballot());
      case Accepted response -> {
        acceptedThrough.merge(from, response.through(), Math::max);
        TreeMap<Long, Long> slots = accepted.computeIfAbsent(from, node -> new TreeMap<>());
        for (long slot = Math.max(1, response.through() - TRACKED_SLOTS);
            slot <= response.through();
            slot++) {
          slots.merge(slot, response.ballot(), Math::max);
        }
        response.beyond().forEach(slot -> slots.merge(slot, response.ballot(), Math::max));
      }
      case Promise promise -> {
        proposerBallots.merge(to, promise.ballot(), Math::max);
        checkVotesReported(from, promise);
      }
      default -> {}
    }
  }

  @Override
  public void onCommitted(NodeId node, Entry entry) {
    commits.putIfAbsent(entry.slot(), new Commit(node, proposerBallots.getOrDefault(node, 0L)));
    boolean first =
        decided.putIfAbsent(entry.slot(), entry) == null && entry.slot() > announcedCommit;
    if (first && !singleAcceptorQuorum && entry.kind() == EntryKind.CONFIGURATION) {
      checkPrefixReplicated(node, entry);
    }
  }

  /**
   * Checks that if other voters accepted a membership change, at least one of them has every entry
   * up to that change. This holds for any quorum size. Rule: Commit a membership change only after
   * a quorum has all preceding entries.
   */
  private void checkPrefixReplicated(NodeId leader, Entry change) {
    boolean voted = false;
    boolean hasFullPrefix = false;
    for (NodeId voter : Configuration.decode(change.body()).voters()) {
      if (!voter.equals(leader)) {
        voted |= accepted.getOrDefault(voter, new TreeMap<>()).containsKey(change.slot());
      }
      hasFullPrefix |= acceptedThrough.getOrDefault(voter, 0L) >= change.slot();
    }
    Check.that(
        hasFullPrefix || !voted,
        "membership change %s was committed, but only voter %s has all the preceding entries",
        change,
        leader);
  }

  @Override
  public String describe(byte[] hardState) {
    HardState state = HardState.decode(hardState);
    return "ballot "
        + state.promised()
        + (state.promisedTo() == null ? "" : ", promised to " + state.promisedTo())
        + (state.outOfOrderEntries().isEmpty()
            ? ""
            : ", " + state.outOfOrderEntries().size() + " entries accepted out of order")
        + (state.dataLossState().isWhole() ? "" : ", recovering");
  }

  /**
   * Checks that a promise reports each vote that helped to decide a value. Rule: Propose the value
   * with the highest ballot.
   */
  private void checkVotesReported(NodeId from, Promise promise) {
    TreeMap<Long, Long> slots = accepted.getOrDefault(from, new TreeMap<>());
    slots
        .tailMap(promise.commit(), false)
        .forEach((slot, ballot) -> {
          Entry entry = decided.get(slot);
          Commit commit = commits.get(slot);
          boolean voted =
              entry != null
                  && commit != null
                  && !commit.excuses(from, ballot)
                  && ballot < promise.ballot()
                  && entry.hash().equals(proposed.get(new BallotSlot(ballot, slot)));
          boolean reported =
              entry == null
                  || promise.votes().stream()
                      .anyMatch(vote -> vote.slot() == slot && covers(vote, entry, ballot));
          Check.that(
              !voted || reported,
              "%s voted for the decided entry %s but omitted the vote from its promise",
              from,
              "" + entry);
        });
  }

  /**
   * Returns true if a reported vote is consistent with the decided entry: it is either for that
   * entry, or was cast in a ballot later than {@code ballot}. In the second case, the acceptor's
   * earlier vote was not part of the quorum that decided the slot.
   */
  private static boolean covers(Vote vote, Entry decided, long ballot) {
    return vote.epoch() == decided.epoch() || vote.in() > ballot;
  }

  private void checkSingleProposer(NodeId node, long ballot) {
    proposerBallots.merge(node, ballot, Math::max);
    NodeId other = proposers.putIfAbsent(ballot, node);
    Check.that(
        other == null || other.equals(node),
        "%s proposed a value in ballot %s, but that ballot belongs to another proposer",
        node,
        ballot);
  }

  @Override
  public void onPromise(
      NodeId from, NodeId to, ProtocolMessage message, byte @Nullable [] hardState) {
    HardState durable = hardState == null ? HardState.NONE : HardState.decode(hardState);
    switch (message) {
      case Promise promise -> checkDurable(from, durable, promise.ballot());
      case Accepted accepted -> checkDurable(from, durable, accepted.ballot());
      case Accept accept -> checkDurable(from, durable, accept.ballot());
      default -> {}
    }
  }

  private static void checkDurable(NodeId node, HardState durable, long ballot) {
    if (durable.promised() < ballot) {
      throw new InvariantViolation(
          node
              + " sent a message in ballot "
              + ballot
              + " before persisting that ballot; the durable ballot is "
              + durable.promised());
    }
  }
}
