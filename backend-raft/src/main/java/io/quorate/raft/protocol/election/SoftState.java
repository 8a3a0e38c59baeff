// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.raft.protocol.election;

import io.quorate.api.NodeId;
import io.quorate.api.Role;
import io.quorate.core.quorum.VolatileState;
import org.jspecify.annotations.Nullable;

/**
 * The volatile state of a replica in its current term, including its Raft role. At most one leader
 * is ever recorded for a term.
 */
public final class SoftState extends VolatileState {

  private RaftRole phase = RaftRole.FOLLOWER;
  private boolean logIntact = true;

  /** Creates the state of a follower with no known leader. */
  public SoftState(NodeId self) {
    super(self);
  }

  /** Returns the current Raft role. */
  public RaftRole phase() {
    return phase;
  }

  @Override
  public Role role() {
    return logIntact ? phase.role() : Role.RECOVERING;
  }

  /** Returns the name of the Raft role for status reports. */
  public String phaseLabel() {
    return logIntact ? phase.label() : "recovering";
  }

  /** Changes the Raft role. */
  public void transitionTo(RaftRole next, @Nullable NodeId nextLeader, String reason) {
    changePhase(next == RaftRole.LEADER, nextLeader, reason);
    phase = next;
  }

  /**
   * Returns true if the log is known to contain every entry that this replica acknowledged.
   * Otherwise the replica neither votes nor campaigns.
   */
  public boolean logIntact() {
    return logIntact;
  }

  /** Sets whether the log is known to contain every entry that this replica acknowledged. */
  public void logIntact(boolean intact) {
    logIntact = intact;
  }
}
