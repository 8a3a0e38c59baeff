// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.raft.protocol.election;

import io.quorate.api.NodeId;
import io.quorate.core.group.Configuration;
import java.util.ArrayList;
import java.util.List;

/** The vote tally of one election or pre-vote. */
final class VoteTally {
  private final Configuration configuration;
  private final long term;
  private final boolean transfer;
  private final List<NodeId> granted = new ArrayList<>();
  private final List<NodeId> denied = new ArrayList<>();

  /**
   * Creates an empty tally.
   *
   * @param term the term that the candidate wants to lead
   */
  VoteTally(Configuration configuration, long term, boolean transfer) {
    this.configuration = configuration;
    this.term = term;
    this.transfer = transfer;
  }

  long term() {
    return term;
  }

  boolean isLeadershipTransfer() {
    return transfer;
  }

  /**
   * Records a voter's response. A granted vote is final. A rejection can later be replaced by a
   * granted vote, because the voter may lose contact with the leader in the meantime.
   */
  void recordVote(NodeId voter, boolean grant) {
    denied.remove(voter);
    if (!granted.contains(voter)) {
      (grant ? granted : denied).add(voter);
    }
  }

  List<NodeId> granted() {
    return List.copyOf(granted);
  }

  boolean hasGranted(NodeId voter) {
    return granted.contains(voter);
  }

  boolean isWon() {
    return configuration.quorumHolds(granted::contains);
  }

  /**
   * Returns true if so many voters have rejected the candidate that it can no longer reach a
   * quorum.
   */
  boolean isLost() {
    return !configuration.quorumHolds(voter -> !denied.contains(voter));
  }
}
