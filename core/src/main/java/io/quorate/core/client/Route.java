// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.client;

import io.quorate.api.NodeId;
import io.quorate.core.port.Gateway;
import io.quorate.core.protocol.Refusal;
import io.quorate.core.protocol.RefusalCode;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Tracks the replica that the client believes to be the leader. Thread-safe. */
final class Route {
  private final GatewayDirectory directory;
  private NodeId current;
  private @Nullable NodeId useless;

  Route(GatewayDirectory directory) {
    this.directory = directory;
    this.current = directory.nodes().get(0);
  }

  synchronized NodeId current() {
    return current;
  }

  /** Returns all known replicas. */
  List<NodeId> nodes() {
    return directory.nodes();
  }

  /**
   * Switches from an unresponsive replica to the reported leader. Returns true if the route
   * changed.
   */
  synchronized boolean turn(NodeId silent, NodeId leader) {
    if (!current.equals(silent) || !directory.nodes().contains(leader)) {
      return false;
    }
    current = leader;
    return true;
  }

  Gateway gateway(NodeId node) {
    return directory.gateway(node);
  }

  /** Like {@link #leave(NodeId, NodeId)}, given a refusal from the replica or its connection. */
  boolean leave(NodeId asked, Refusal refusal) {
    if (refusal.code() == RefusalCode.NOT_READY) {
      directory.unreachable(asked);
    }
    return leave(asked, refusal.leader());
  }

  /**
   * Switches from {@code asked} to the hinted leader, or else to the next replica. A hint is
   * ignored if it points to the last replica that failed without giving one, because a partitioned
   * replica keeps reporting a dead leader.
   *
   * @return true if the caller can retry without a backoff
   */
  synchronized boolean leave(NodeId asked, @Nullable NodeId hint) {
    if (!asked.equals(current)) {
      return true; // Another call has already switched.
    }
    List<NodeId> nodes = directory.nodes();
    if (hint == null) {
      useless = asked;
    } else if (!hint.equals(asked) && !hint.equals(useless)) {
      if (nodes.contains(hint)) {
        current = hint;
        return true;
      }
      directory.unreachable(hint); // The hinted replica joined after this client started.
    }
    current = nodes.get((nodes.indexOf(asked) + 1) % nodes.size());
    return false;
  }
}
