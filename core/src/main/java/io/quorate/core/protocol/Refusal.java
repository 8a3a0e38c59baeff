// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.protocol;

import io.quorate.api.NodeId;
import org.jspecify.annotations.Nullable;

/**
 * An error response.
 *
 * @param leader the leader known to the replica, or null if it is unknown or irrelevant
 * @param text one sentence with the problem and the fix
 */
public record Refusal(RefusalCode code, @Nullable NodeId leader, String text) {

  /** Returns a refusal without a leader hint. */
  public static Refusal of(RefusalCode code, String text) {
    return new Refusal(code, null, text);
  }

  /** Returns the error response that a replica sends if it is not the leader. */
  public static Refusal notLeader(@Nullable NodeId leader) {
    return new Refusal(
        RefusalCode.NOT_LEADER,
        leader,
        leader == null ? "no leader is known at the moment" : "the leader is " + leader);
  }
}
