// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.paxos.world;

import io.quorate.api.NodeId;
import io.quorate.core.protocol.Event;
import io.quorate.core.protocol.ProtocolMessage;
import io.quorate.paxos.message.PaxosMessage;
import io.quorate.sim.oracle.LeaseGrants;
import io.quorate.sim.oracle.ProtocolInvariant;

/** Checks that no replica helps to elect a leader while a lease that it granted may hold. */
final class LeaseRules implements ProtocolInvariant {
  private final LeaseGrants leases;

  LeaseRules(LeaseGrants leases) {
    this.leases = leases;
  }

  @Override
  public void onEvent(NodeId node, Event event) {}

  @Override
  public void onLeave(NodeId from, NodeId to, ProtocolMessage message) {
    switch (message) {
      case PaxosMessage.Alive alive -> leases.onHeartbeat(from, alive.ballot(), alive.round());
      case PaxosMessage.Accepted answer -> leases.onAnswer(from, answer.ballot(), answer.round());
      case PaxosMessage.TakeOver order -> leases.onRelease(from, order.ballot());
      case PaxosMessage.Prepare request -> leases.onRelease(from, request.ballot() - 1);
      case PaxosMessage.Promise promise -> leases.onVote(from, promise.ballot());
      default -> {}
    }
  }
}
