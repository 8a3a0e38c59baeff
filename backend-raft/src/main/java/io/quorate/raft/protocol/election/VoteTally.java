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

  boolean transfer() {
    return transfer;
  }

  /**
   * Counts a vote. A grant is final, but a rejection is not: the voter may lose contact with the
   * leader and then grant its vote.
   */
  void count(NodeId voter, boolean grant) {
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

  boolean won() {
    return configuration.quorumHolds(granted::contains);
  }

  /** Returns true if the voters that have not rejected the candidate are too few for a quorum. */
  boolean lost() {
    return !configuration.quorumHolds(voter -> !denied.contains(voter));
  }
}
