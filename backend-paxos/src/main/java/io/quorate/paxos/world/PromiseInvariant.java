// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.paxos.world;

import io.quorate.api.NodeId;
import io.quorate.core.check.InvariantViolation;
import io.quorate.core.group.Configuration;
import io.quorate.core.log.Entry;
import io.quorate.core.log.EntryKind;
import io.quorate.core.protocol.Event;
import io.quorate.core.protocol.ProtocolMessage;
import io.quorate.paxos.message.PaxosMessage;
import io.quorate.paxos.message.PaxosMessage.Promise;
import io.quorate.paxos.protocol.log.HardState;
import io.quorate.sim.oracle.ProtocolInvariant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Checks that no leader's phase 1 quorum depends on a promise that the acceptor has forgotten.
 * After losing its disk, an acceptor may take part in a lower ballot than the one it promised, and
 * accept values that the new leader never learns about.
 */
final class PromiseInvariant implements ProtocolInvariant {
  private record ProposerBallot(NodeId proposer, long ballot) {}

  private record SentPromise(NodeId acceptor, NodeId proposer, Promise promise) {}

  /**
   * For each acceptor, the promises that it has sent since it last replied to the leader of its
   * current ballot.
   */
  private final Map<NodeId, List<SentPromise>> outstanding = new HashMap<>();

  private final Set<SentPromise> forgotten = new HashSet<>();
  private final Map<ProposerBallot, List<SentPromise>> received = new HashMap<>();
  private final Set<ProposerBallot> elected = new HashSet<>();
  private final int acceptQuorum;

  /** The smallest phase 1 quorum of any committed configuration, or 0 if none is committed yet. */
  private int promisesMin;

  /** Creates the check for the given phase 2 quorum size, where 0 means a majority. */
  PromiseInvariant(int acceptQuorum) {
    this.acceptQuorum = acceptQuorum;
  }

  @Override
  public void onEvent(NodeId node, Event event) {
    if (event instanceof Event.Received incoming && incoming.message() instanceof Promise promise) {
      received
          .computeIfAbsent(
              new ProposerBallot(node, promise.ballot()), proposal -> new ArrayList<>())
          .add(new SentPromise(incoming.from(), node, promise));
    }
  }

  @Override
  public void onLeave(NodeId from, NodeId to, ProtocolMessage message) {
    switch (message) {
      case Promise promise -> {
        SentPromise sent = new SentPromise(from, to, promise);
        // If the acceptor sends an identical promise again, the earlier one no longer counts as
        // forgotten.
        forgotten.remove(sent);
        outstanding.computeIfAbsent(from, acceptor -> new ArrayList<>()).add(sent);
      }
      case PaxosMessage.Prepare request ->
          elected.remove(new ProposerBallot(from, request.ballot()));
      case PaxosMessage.FromLeader leaderMessage ->
          checkQuorum(new ProposerBallot(from, leaderMessage.ballot()));
      default -> {}
    }
  }

  /**
   * Checks whether the acceptor has forgotten a promise. The check uses the persisted ballot,
   * because messages that wait for the same disk write can be reordered, so a reply for an older
   * ballot may legitimately follow a promise.
   */
  @Override
  public void onPromise(
      NodeId from, NodeId to, ProtocolMessage message, byte @Nullable [] hardState) {
    List<SentPromise> promises = outstanding.get(from);
    if (message instanceof PaxosMessage.Accepted response
        && promises != null
        && hardState != null) {
      long durable = HardState.decode(hardState).promised();
      promises.stream().filter(sent -> sent.promise().ballot() > durable).forEach(forgotten::add);
      if (response.ballot() >= durable) {
        outstanding.remove(from);
      }
    }
  }

  private void checkQuorum(ProposerBallot proposal) {
    List<SentPromise> promises = received.remove(proposal);
    // A promise that arrives after the election is not part of the quorum.
    if (!elected.add(proposal) || promises == null) {
      return;
    }
    Set<NodeId> valid = new TreeSet<>(List.of(proposal.proposer()));
    Set<NodeId> lost = new TreeSet<>();
    promises.forEach(sent -> (forgotten.contains(sent) ? lost : valid).add(sent.acceptor()));
    if (!lost.isEmpty() && valid.size() < promisesMin) {
      throw new InvariantViolation(
          "the phase 1 quorum includes a promise that the acceptor has lost: "
              + proposal.proposer()
              + " leads ballot "
              + proposal.ballot()
              + " (valid promises: "
              + valid
              + ", lost promises: "
              + lost
              + ")");
    }
  }

  @Override
  public void onCommitted(NodeId node, Entry entry) {
    if (entry.kind() == EntryKind.CONFIGURATION) {
      Configuration members = Configuration.decode(entry.body());
      int voters = (int) members.voters().stream().filter(members::staysVoter).count();
      int needed = Math.max(voters / 2 + 1, acceptQuorum == 0 ? 0 : voters - acceptQuorum + 1);
      promisesMin = promisesMin == 0 ? needed : Math.min(promisesMin, needed);
    }
  }
}
