// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.raft.protocol.election;

import io.quorate.api.NodeId;
import io.quorate.api.Role;
import io.quorate.core.quorum.VolatileState;
import org.jspecify.annotations.Nullable;

/** The phase of a replica in its term. At most one leader is ever recorded for a term. */
public final class SoftState extends VolatileState {

  private RaftRole phase = RaftRole.FOLLOWER;
  private boolean headCertain = true;

  /** Creates the state of a follower with no known leader. */
  public SoftState(NodeId self) {
    super(self);
  }

  /** Returns the current phase. */
  public RaftRole phase() {
    return phase;
  }

  @Override
  public Role role() {
    return headCertain ? phase.role() : Role.RECOVERING;
  }

  /** Returns the name of the phase for status reports. */
  public String phaseLabel() {
    return headCertain ? phase.label() : "recovering";
  }

  /** Changes the phase. */
  public void become(RaftRole next, @Nullable NodeId nextLeader, String why) {
    changePhase(next == RaftRole.LEADER, nextLeader, why);
    phase = next;
  }

  /**
   * Returns true if the log is known to contain every entry that this replica acknowledged.
   * Otherwise the replica neither votes nor campaigns.
   */
  public boolean headCertain() {
    return headCertain;
  }

  /** Sets whether the end of the log can be trusted. */
  public void headCertain(boolean certain) {
    headCertain = certain;
  }
}
