// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.paxos.world;

import io.quorate.api.NodeId;
import io.quorate.core.protocol.Event;
import io.quorate.core.protocol.ProtocolMessage;
import io.quorate.paxos.message.PaxosMessage;
import io.quorate.sim.oracle.LeaseChecker;
import io.quorate.sim.oracle.ProtocolInvariant;

/**
 * Checks that no replica helps to elect a leader while a lease that it granted may still be valid.
 */
final class LeaseInvariant implements ProtocolInvariant {
  private final LeaseChecker leases;

  LeaseInvariant(LeaseChecker leases) {
    this.leases = leases;
  }

  @Override
  public void onEvent(NodeId node, Event event) {}

  @Override
  public void onLeave(NodeId from, NodeId to, ProtocolMessage message) {
    switch (message) {
      case PaxosMessage.Heartbeat heartbeat ->
          leases.onHeartbeat(from, heartbeat.ballot(), heartbeat.round());
      case PaxosMessage.Accepted response ->
          leases.onHeartbeatResponse(from, response.ballot(), response.round());
      case PaxosMessage.TakeOver request -> leases.onRelease(from, request.ballot());
      case PaxosMessage.Prepare request -> leases.onRelease(from, request.ballot() - 1);
      case PaxosMessage.Promise promise -> leases.onVote(from, promise.ballot());
      default -> {}
    }
  }
}
