// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.paxos.protocol;

import io.quorate.api.NodeId;
import io.quorate.api.Role;
import io.quorate.core.protocol.Effects;
import io.quorate.core.protocol.RoleChange;
import io.quorate.core.quorum.VolatileState;
import org.jspecify.annotations.Nullable;

/** The volatile state of a Paxos replica, including its role in the current ballot. */
final class SoftState extends VolatileState {

  private Role role = Role.FOLLOWER;
  private boolean intact = true;

  SoftState(NodeId self) {
    super(self);
  }

  @Override
  public Role role() {
    return intact ? role : Role.RECOVERING;
  }

  /** Returns the name that the Paxos paper uses for this replica's current role. */
  String phase() {
    return switch (role()) {
      case LEADER -> "leader";
      case CANDIDATE -> "proposer";
      case RECOVERING -> "recovering";
      default -> "acceptor";
    };
  }

  /** Changes the role and notifies the runtime. */
  void transitionTo(
      Role next, @Nullable NodeId nextLeader, long ballot, String reason, Effects out) {
    changePhase(next == Role.LEADER, nextLeader, reason);
    role = next;
    out.role(new RoleChange(role(), ballot, nextLeader, reason));
  }

  /**
   * Returns true if this replica has not lost any promises or accepted entries. A replica that has
   * lost either rejects every Prepare until it has recovered.
   */
  boolean isIntact() {
    return intact;
  }

  void setIntact(boolean value) {
    intact = value;
  }
}
