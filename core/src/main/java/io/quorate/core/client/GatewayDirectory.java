// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.client;

import io.quorate.api.GroupId;
import io.quorate.api.NodeId;
import io.quorate.core.port.Gateway;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Where the replicas of one group are. Safe for several threads. */
public interface GatewayDirectory extends AutoCloseable {

  /** Whose replicas they are; null if that is not known. */
  default @Nullable GroupId group() {
    return null;
  }

  /** The replicas known, at least one; may grow as the client learns. */
  List<NodeId> nodes();

  /** The door of a replica; connects when used, never blocks. The same one until it moves. */
  Gateway gateway(NodeId node);

  /**
   * A replica could not be reached, or was not ready. May find out where it is by now; returns at
   * once.
   */
  default void unreachable(NodeId node) {}

  /** A client is at work: may find out who the replicas are by now; returns at once. */
  default void lookAround() {}

  /**
   * Keeps the list of replicas current, even if the client is idle or only watches: once all the
   * replicas that it knows are replaced, there is none left to ask. Returns at once.
   *
   * @return nanoseconds until it must be called again, or {@link Long#MAX_VALUE} if a call with the
   *     client's next activity is soon enough
   */
  default long followMembers() {
    return Long.MAX_VALUE;
  }

  /** Ends all connections. */
  @Override
  void close();
}
