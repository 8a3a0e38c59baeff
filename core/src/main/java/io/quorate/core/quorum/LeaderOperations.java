// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.quorum;

import io.quorate.api.NodeId;
import io.quorate.core.group.ChangeRequest;
import io.quorate.core.group.Configuration;
import io.quorate.core.protocol.Effects;
import io.quorate.core.protocol.Now;
import io.quorate.core.protocol.Proposal;
import io.quorate.core.protocol.Refusal;
import java.util.List;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * The protocol-specific operations of a leader. {@link LeaderCoordinator} decides when they run.
 */
public interface LeaderOperations {
  /**
   * Returns the highest value that a commit quorum of voters has reached or exceeded, such as the
   * highest slot that a quorum has stored.
   */
  long quorumReached(ToLongFunction<NodeId> valueOf);

  /**
   * Returns false if a pending membership change needs a quorum that {@link #quorumReached} does
   * not include, and the given voters do not form it.
   */
  default boolean isProposedQuorum(Predicate<NodeId> voters) {
    return true;
  }

  /** Appends a batch, reports it with {@link Effects#proposed}, and sends it to the followers. */
  void propose(Proposal proposal, Now now, Effects out);

  /** Appends a configuration and sends it to the followers. */
  void configure(Configuration next, Now now, Effects out);

  /**
   * Sends a heartbeat with {@link HeartbeatScheduler#round} to every follower.
   *
   * @param pauseNanos how much later than usual the next heartbeat will come
   */
  void sendHeartbeats(long pauseNanos, Now now, Effects out);

  /**
   * Replies to a follower's forwarded read with the slot that the follower must apply before
   * serving it.
   */
  void answerRead(NodeId follower, long requestId, long slot, Effects out);

  /**
   * Returns the followers that are eligible for leadership transfer. Ties are broken by list order.
   */
  List<NodeId> successors();

  /** Asks a follower whose log is fully caught up to become the leader. */
  void transferTo(NodeId successor, Effects out);

  /** Returns true if the protocol currently allows the leader to append new entries. */
  default boolean mayAppend() {
    return true;
  }

  /**
   * Returns an error if this protocol cannot perform an otherwise valid membership change, or null
   * if it can.
   */
  default @Nullable Refusal checkChange(ChangeRequest request) {
    return null;
  }
}
