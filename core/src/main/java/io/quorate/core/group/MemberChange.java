// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.group;

import io.quorate.api.NodeId;

/** A membership change requested by an operator. */
public sealed interface MemberChange {
  /** Returns the replica that is added, removed or moved. */
  NodeId node();

  /**
   * Adds a replica, which becomes a voter once it has caught up.
   *
   * @param learner whether it remains a non-voting member instead
   */
  record Add(NodeId node, String address, boolean learner) implements MemberChange {}

  /**
   * Adds a replica, and removes another voter in the same step in which the new one is promoted.
   */
  record Replace(NodeId gone, NodeId node, String address) implements MemberChange {}

  /** Removes a replica. */
  record Remove(NodeId node) implements MemberChange {}

  /** Changes a replica's address. */
  record Move(NodeId node, String address) implements MemberChange {}
}
