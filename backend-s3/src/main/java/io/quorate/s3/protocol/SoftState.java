// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.protocol;

import io.quorate.api.NodeId;
import io.quorate.api.Role;
import io.quorate.core.check.Check;
import io.quorate.core.protocol.Effects;
import io.quorate.core.protocol.RoleChange;
import org.jspecify.annotations.Nullable;

/** A replica's current phase, and the role, epoch and leader last reported to the runtime. */
final class SoftState {
  private final NodeId self;
  private ReplicaPhase phase = ReplicaPhase.COLD;
  private Role role = Role.RECOVERING;
  private long epoch;
  private @Nullable NodeId leader;
  private String reason = "started";

  SoftState(NodeId self) {
    this.self = self;
  }

  ReplicaPhase phase() {
    return phase;
  }

  /** Returns the role last reported to the runtime. */
  Role role() {
    return role;
  }

  long epoch() {
    return epoch;
  }

  @Nullable NodeId leader() {
    return leader;
  }

  /** Returns the reason for the last phase or role change. */
  String reason() {
    return reason;
  }

  /** Changes the phase and notifies the runtime. */
  void transitionTo(
      ReplicaPhase next,
      long nextEpoch,
      @Nullable NodeId nextLeader,
      String nextReason,
      Effects out) {
    setPhase(next, nextReason);
    reportRole(next.role(), nextEpoch, nextLeader, nextReason, out);
  }

  /** Changes the phase without notifying the runtime. */
  void setPhase(ReplicaPhase next, String nextReason) {
    phase = next;
    reason = nextReason;
  }

  /** Reports a role to the runtime without changing the phase. */
  void reportRole(
      Role nextRole, long nextEpoch, @Nullable NodeId nextLeader, String nextReason, Effects out) {
    Check.that(nextEpoch >= epoch, "epoch decreased from %s to %s", epoch, nextEpoch);
    Check.that(
        (nextRole == Role.LEADER) == self.equals(nextLeader),
        "role %s is inconsistent with leader %s",
        nextRole,
        String.valueOf(nextLeader));
    role = nextRole;
    epoch = nextEpoch;
    leader = nextLeader;
    reason = nextReason;
    out.role(new RoleChange(nextRole, nextEpoch, nextLeader, nextReason));
  }
}
