// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.client;

import io.quorate.api.NodeId;
import io.quorate.core.log.CommandKind;
import io.quorate.core.port.Gateway;
import io.quorate.core.port.Gateway.ReplySink;
import io.quorate.core.protocol.Refusal;
import io.quorate.core.session.KeepAliveCommand;
import java.util.function.Consumer;

/**
 * Looks for a new leader when the presumed leader stops responding, because that replica's machine
 * may have failed without closing the connection. It sends a session keep-alive to each of the
 * other replicas. A follower rejects the keep-alive and names the leader, and a leader accepts it
 * with no harmful effect.
 */
final class LeaderProbe {
  private final LeaderTracker leaderTracker;
  private final Consumer<NodeId> onLeaderChanged;

  /**
   * Creates a probe that updates the given leader tracker.
   *
   * @param onLeaderChanged called with the unresponsive replica when another leader is found, on
   *     the thread that delivers the response
   */
  LeaderProbe(LeaderTracker leaderTracker, Consumer<NodeId> onLeaderChanged) {
    this.leaderTracker = leaderTracker;
    this.onLeaderChanged = onLeaderChanged;
  }

  /** Probes all replicas except the unresponsive one, without blocking. */
  void start(NodeId unresponsive, long session) {
    byte[] payload = KeepAliveCommand.encode(new long[] {session}, 1);
    for (NodeId node : leaderTracker.nodes()) {
      if (!node.equals(unresponsive)) {
        probe(node, payload, new ProbeCallback(unresponsive, node));
      }
    }
  }

  private void probe(NodeId node, byte[] payload, ProbeCallback callback) {
    try {
      Gateway gateway = leaderTracker.gateway(node);
      gateway.submit(CommandKind.KEEP_ALIVE, 0, 0, 0, payload, 0, payload.length, callback, 0);
      gateway.flush();
    } catch (RuntimeException e) {
      // Ignore the failure, so that the remaining replicas are still probed.
      callback.refused(0, Refusal.notLeader(null));
    }
  }

  private final class ProbeCallback implements ReplySink {
    private final NodeId unresponsive;
    private final NodeId target;

    ProbeCallback(NodeId unresponsive, NodeId target) {
      this.unresponsive = unresponsive;
      this.target = target;
    }

    @Override
    public void done(long tag, long index, long epoch, byte[] result) {
      onLeaderFound(target);
    }

    @Override
    public void refused(long tag, Refusal refusal) {
      NodeId leader = refusal.leader();
      if (leader != null && !leader.equals(unresponsive)) {
        onLeaderFound(leader);
      }
    }

    private void onLeaderFound(NodeId leader) {
      if (leaderTracker.switchLeader(unresponsive, leader)) {
        onLeaderChanged.accept(unresponsive);
      }
    }

    @Override
    public void flush() {}
  }
}
