// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.raft.world;

import io.quorate.api.NodeId;
import io.quorate.core.check.Check;
import io.quorate.core.check.InvariantViolation;
import io.quorate.core.log.Memory;
import io.quorate.core.protocol.Event;
import io.quorate.core.protocol.ProtocolMessage;
import io.quorate.raft.message.RaftMessage;
import io.quorate.raft.protocol.log.HardState;
import io.quorate.sim.oracle.ProtocolInvariant;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Checks that no replica votes for two candidates in a term (§5.2), even across crashes, and that
 * term and vote are durable before any message that depends on them is sent.
 */
public final class VoteInvariant implements ProtocolInvariant {
  private record Vote(NodeId voter, long term) {}

  private final Map<Vote, NodeId> votes = new HashMap<>();

  @Override
  public void onEvent(NodeId node, Event event) {}

  @Override
  public void onLeave(NodeId from, NodeId to, ProtocolMessage message) {
    switch (message) {
      case RaftMessage.VoteReply reply -> {
        if (reply.granted()) {
          recordVote(from, reply.term(), to);
        }
      }
      case RaftMessage.RequestVote request -> recordVote(from, request.term(), from);
      default -> {}
    }
  }

  @Override
  public void onPromise(
      NodeId from, NodeId to, ProtocolMessage message, byte @Nullable [] hardState) {
    HardState durable = hardState == null ? HardState.NONE : HardState.decode(hardState);
    if (durable.dataLossState() == Memory.PROMISES_LOST) {
      // Forget the votes that this replica cast for itself, because it may vote again in those
      // terms after losing its disk. This is safe: if a peer took part in one of those elections,
      // the replica learns the term during recovery and does not vote in it again.
      votes.entrySet().removeIf(vote -> isSelfVote(from, vote.getKey(), vote.getValue()));
    }
    switch (message) {
      case RaftMessage.VoteReply reply -> {
        if (reply.granted()) {
          checkDurable(from, durable, reply.term(), to);
        }
      }
      case RaftMessage.RequestVote request -> checkDurable(from, durable, request.term(), from);
      case RaftMessage.AppendOk ok -> checkDurable(from, durable, ok.term(), null);
      default -> {}
    }
  }

  @Override
  public String describe(byte[] hardState) {
    HardState state = HardState.decode(hardState);
    String vote = state.votedFor() == null ? ", no vote" : ", vote for " + state.votedFor();
    return "term " + state.term() + vote + (state.dataLossState().isWhole() ? "" : ", recovering");
  }

  private static void checkDurable(
      NodeId node, HardState durable, long term, @Nullable NodeId votedFor) {
    boolean same = votedFor == null || votedFor.equals(durable.votedFor());
    if (durable.term() < term || (durable.term() == term && !same)) {
      String vote = votedFor == null ? "" : " with a vote for " + votedFor;
      throw new InvariantViolation(
          node
              + " sent a message in term "
              + term
              + vote
              + " before persisting that state; the durable state is "
              + durable);
    }
  }

  private static boolean isSelfVote(NodeId node, Vote vote, NodeId candidate) {
    return vote.voter.equals(node) && candidate.equals(node);
  }

  private void recordVote(NodeId voter, long term, NodeId candidate) {
    NodeId other = votes.putIfAbsent(new Vote(voter, term), candidate);
    Check.that(
        other == null || other.equals(candidate),
        "%s voted twice in term " + term + "; its first vote was for %s",
        voter,
        "" + other);
  }
}
