// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.quorum;

import io.quorate.api.NodeId;
import io.quorate.core.protocol.ProtocolMessage;

/**
 * Tests whether a follower can reach a replica that the leader does not hear.
 *
 * @param target the replica that the leader does not hear
 */
public record IndirectPing(Hop hop, NodeId target) implements ProtocolMessage {
  /** The route, in order. The ordinals are part of the wire format. */
  public enum Hop {
    LEADER_TO_RELAY,
    RELAY_TO_TARGET,
    TARGET_TO_RELAY,
    RELAY_TO_LEADER
  }

  IndirectPing next() {
    return new IndirectPing(Hop.values()[hop.ordinal() + 1], target);
  }

  @Override
  public boolean mayOvertake() {
    return true;
  }
}
