// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.raft.world;

import io.quorate.api.NodeId;
import io.quorate.core.protocol.Event;
import io.quorate.core.protocol.ProtocolMessage;
import io.quorate.raft.message.RaftMessage;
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
      case RaftMessage.AppendEntries append ->
          leases.onHeartbeat(from, append.term(), append.round());
      case RaftMessage.AppendOk ok -> leases.onHeartbeatResponse(from, ok.term(), ok.round());
      case RaftMessage.AppendReject reject ->
          leases.onHeartbeatResponse(from, reject.term(), reject.round());
      case RaftMessage.TimeoutNow request -> leases.onRelease(from, request.term());
      case RaftMessage.RequestVote request -> {
        leases.onRelease(from, request.term() - 1);
        leases.onVote(from, request.term());
      }
      case RaftMessage.VoteReply reply -> {
        if (reply.granted()) {
          leases.onVote(from, reply.term());
        }
      }
      default -> {}
    }
  }
}
