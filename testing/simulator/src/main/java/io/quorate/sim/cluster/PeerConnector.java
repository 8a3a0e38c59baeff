// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.cluster;

import io.quorate.sim.net.SimTransport;
import org.jspecify.annotations.Nullable;

/** Connects a {@link SimNode} to the peers that it can reach. */
record PeerConnector(SimCluster cluster, SimNode node) {
  private static final long CONNECT_EVERY_NANOS = 200_000_000;

  /**
   * Retries handshakes until all peers are connected. In runs with membership changes or switches,
   * retries continue indefinitely because the set of peers can change.
   */
  void connect(@Nullable SimTransport own) {
    if (own == null || !own.equals(node.backend().transport()) || !node.isUp()) {
      return;
    }
    // A replica that missed a switch looks for the new backend once it has lost its leader.
    boolean switchable = cluster.isSwitchable();
    if (switchable && !node.isPaused()) {
      own.expireConnections();
    }
    boolean all = true;
    for (SimNode other : cluster.nodes()) {
      SimTransport peerTransport = other.backend().transport();
      if (other != node && !other.isGone()) {
        all &=
            peerTransport != null && node.canReach(other) && own.connect(other.id(), peerTransport);
      }
    }
    if ((!all || switchable || cluster.expectsChanges()) && !node.isAside()) {
      cluster.world().after(CONNECT_EVERY_NANOS, () -> connect(own));
    }
  }
}
