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
   * Replaces a voter with a new replica. The old voter is removed in the same step that promotes
   * the new replica.
   */
  record Replace(NodeId gone, NodeId node, String address) implements MemberChange {}

  /** Removes a replica. */
  record Remove(NodeId node) implements MemberChange {}

  /** Changes a replica's address. */
  record Move(NodeId node, String address) implements MemberChange {}
}
