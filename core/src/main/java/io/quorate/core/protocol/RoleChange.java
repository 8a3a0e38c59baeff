// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.protocol;

import io.quorate.api.NodeId;
import io.quorate.api.Role;
import org.jspecify.annotations.Nullable;

/**
 * A change of a replica's role, epoch or leader.
 *
 * @param epoch the Raft term, VR view, Paxos ballot or S3 epoch
 * @param leader the leader, or null if it is unknown
 * @param reason the cause of the change, for operators
 */
public record RoleChange(Role role, long epoch, @Nullable NodeId leader, String reason) {

  /** Returns a description such as {@code FOLLOWER of n2, epoch 7: received a heartbeat}. */
  @Override
  public String toString() {
    boolean follows = leader != null && role != Role.LEADER;
    return "%s%s, epoch %s: %s".formatted(role, follows ? " of " + leader : "", epoch, reason);
  }
}
