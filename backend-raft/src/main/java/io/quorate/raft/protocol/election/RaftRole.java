// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.raft.protocol.election;

import io.quorate.api.Role;

/**
 * The Raft state of a replica in its current term.
 *
 * <pre>
 * from           to             when
 * FOLLOWER       PRE_CANDIDATE  the election timeout expires
 * FOLLOWER       CANDIDATE      the leader transfers leadership to it
 * PRE_CANDIDATE  CANDIDATE      a majority would vote for it
 * PRE_CANDIDATE  FOLLOWER       it sees a leader or a later term, loses the pre-vote, or
 *                               another pre-candidate takes priority
 * CANDIDATE      LEADER         a majority voted for it
 * CANDIDATE      FOLLOWER       it sees a leader or a later term, or a majority rejects it
 * CANDIDATE      PRE_CANDIDATE  the election timeout expires without a winner
 * LEADER         FOLLOWER       it sees a later term, loses its quorum, or its disk fails
 * </pre>
 *
 * <p>Without pre-votes ({@code raft.pre-vote = false}) a follower becomes a candidate at once.
 */
public enum RaftRole {
  /** Receives entries from a leader, or waits for one. */
  FOLLOWER("follower", Role.FOLLOWER),
  /** Requests pre-votes, without incrementing its term. */
  PRE_CANDIDATE("pre-candidate", Role.CANDIDATE),
  /** Requests votes in a term that it started. */
  CANDIDATE("candidate", Role.CANDIDATE),
  /** The replica has won the election for the current term. */
  LEADER("leader", Role.LEADER);

  private final String label;
  private final Role role;

  RaftRole(String label, Role role) {
    this.label = label;
    this.role = role;
  }

  /** Returns the Raft name of this role, for display. */
  public String label() {
    return label;
  }

  /** Returns the corresponding backend-independent role. */
  public Role role() {
    return role;
  }
}
