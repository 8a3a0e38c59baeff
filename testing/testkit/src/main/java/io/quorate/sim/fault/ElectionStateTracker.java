// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.fault;

import io.quorate.api.NodeId;
import io.quorate.core.protocol.ReplicaStatus;
import io.quorate.core.protocol.RoleChange;
import io.quorate.sim.cluster.SimCluster;
import io.quorate.sim.cluster.SimNode;
import java.util.HashMap;
import java.util.Map;

/**
 * Tracks the epoch of each replica and whether it knows of a leader. This is used to identify
 * election messages in a protocol-independent way.
 */
final class ElectionStateTracker {
  private record ElectionState(long epoch, boolean hasLeader) {}

  private static final ElectionState UNKNOWN = new ElectionState(0, false);

  private final Map<NodeId, ElectionState> views = new HashMap<>();

  ElectionStateTracker(SimCluster cluster) {
    for (SimNode node : cluster.nodes()) {
      ReplicaStatus status = node.status();
      if (status != null) {
        views.put(node.machine(), new ElectionState(status.epoch(), status.leader() != null));
      }
    }
  }

  void onRole(NodeId node, RoleChange change) {
    views.put(node, new ElectionState(change.epoch(), change.leader() != null));
  }

  /** Returns true if neither replica knows a leader. */
  boolean areElecting(NodeId one, NodeId other) {
    return !of(one).hasLeader() && !of(other).hasLeader();
  }

  /** Returns true if the first replica is in a later epoch than the second. */
  boolean isAhead(NodeId one, NodeId other) {
    return of(one).epoch() > of(other).epoch();
  }

  private ElectionState of(NodeId node) {
    return views.getOrDefault(node, UNKNOWN);
  }
}
