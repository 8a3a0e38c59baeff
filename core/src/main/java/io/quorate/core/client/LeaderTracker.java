// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.client;

import io.quorate.api.NodeId;
import io.quorate.core.port.Gateway;
import io.quorate.core.protocol.Refusal;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the replica that the client believes to be the leader, and the one that it reads from.
 * Thread-safe.
 */
final class LeaderTracker {
  private final GatewayDirectory directory;
  private NodeId current;
  private @Nullable NodeId lastFailed;
  private int readReplicaIndex;

  LeaderTracker(GatewayDirectory directory, int readReplicaIndex) {
    this.readReplicaIndex = readReplicaIndex;
    this.directory = directory;
    this.current = directory.nodes().get(0);
  }

  synchronized NodeId current() {
    return current;
  }

  /** Returns the preferred replica for reads that do not have to go to the leader. */
  synchronized NodeId readReplica() {
    List<NodeId> nodes = directory.nodes();
    return nodes.get(readReplicaIndex % nodes.size());
  }

  synchronized void rotateReadReplica(NodeId contacted) {
    if (contacted.equals(readReplica())) {
      readReplicaIndex++;
    }
  }

  /** Returns all known replicas. */
  List<NodeId> nodes() {
    return directory.nodes();
  }

  /**
   * Switches from an unresponsive replica to the reported leader. Returns true if the presumed
   * leader changed.
   */
  synchronized boolean switchLeader(NodeId unresponsive, NodeId leader) {
    if (!current.equals(unresponsive) || !directory.nodes().contains(leader)) {
      return false;
    }
    current = leader;
    return true;
  }

  String address(NodeId node) {
    return directory.address(node);
  }

  Gateway gateway(NodeId node) {
    return directory.gateway(node);
  }

  /**
   * Switches to another replica like {@link #failOver(NodeId, NodeId)}, taking the leader hint from
   * an error response.
   */
  boolean failOver(NodeId contacted, Refusal refusal) {
    if (refusal.code().isNotReady()) {
      directory.unreachable(contacted);
    }
    return failOver(contacted, refusal.leader());
  }

  /**
   * Switches from the {@code contacted} replica to the leader that it suggested, or to the next
   * replica if there is no usable hint. A hint that points to the most recently failed replica is
   * ignored, because a partitioned follower may keep reporting a dead leader.
   *
   * @return true if the caller can retry without a backoff
   */
  synchronized boolean failOver(NodeId contacted, @Nullable NodeId hint) {
    if (!contacted.equals(current)) {
      return true; // Another call has already switched to a different replica.
    }
    List<NodeId> nodes = directory.nodes();
    if (hint == null) {
      lastFailed = contacted;
    } else if (!hint.equals(contacted) && !hint.equals(lastFailed)) {
      if (nodes.contains(hint)) {
        current = hint;
        return true;
      }
      // The suggested leader is unknown to this client, so refresh the list of replicas.
      directory.unreachable(hint);
    }
    current = nodes.get((nodes.indexOf(contacted) + 1) % nodes.size());
    return false;
  }
}
