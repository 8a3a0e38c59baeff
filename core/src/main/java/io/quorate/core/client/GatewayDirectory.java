// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.client;

import io.quorate.api.GroupId;
import io.quorate.api.NodeId;
import io.quorate.core.group.GroupHistory;
import io.quorate.core.port.Gateway;
import java.util.List;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** Locates the replicas of one group. Implementations must be thread-safe. */
public interface GatewayDirectory extends AutoCloseable {

  /** Returns the group, or null if it is unknown. */
  default @Nullable GroupId group() {
    return null;
  }

  /**
   * Returns the history that calls currently expect, whose id may be unknown. It changes when the
   * client moves to a restored group. Never blocks.
   */
  default GroupHistory history() {
    return GroupHistory.UNKNOWN;
  }

  /** Reports an index that the group has shown to the client. Never blocks. */
  default void onSeen(long index) {}

  /** Returns why the group is lost to this client, which must then close, or null. */
  default @Nullable String lossReason() {
    return null;
  }

  /** Returns the known replicas. The list is never empty, and may grow as more are discovered. */
  List<NodeId> nodes();

  /**
   * Chooses the replica for a new client's watches and its local and bounded reads. The client
   * keeps that replica until it fails, so that successive reads do not return older state.
   *
   * @return an index into {@link #nodes}
   */
  default int chooseReadReplica(RandomGenerator random) {
    return 0;
  }

  /**
   * Returns a replica's gateway, which connects on first use. The instance stays the same until the
   * replica's address changes. Never blocks.
   */
  Gateway gateway(NodeId node);

  /** Returns a replica's address for error messages, or its name if it has none. Never blocks. */
  default String address(NodeId node) {
    return node.value();
  }

  /**
   * Reports that a replica failed a call without naming a usable leader, or that an unknown one
   * leads. The implementation may refresh the replica's address in the background.
   */
  default void unreachable(NodeId node) {}

  /** Called once before the first {@link #turn}, with an action that schedules another turn. */
  default void start(Runnable wakeClient) {}

  /**
   * Does background work on the client's timer task, without blocking.
   *
   * @return the time of the next turn, or {@link Long#MAX_VALUE} if none is needed
   */
  default long turn(long nowNanos, boolean hasSessions) {
    return Long.MAX_VALUE;
  }

  /** Closes all connections. */
  @Override
  void close();
}
