// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package example.host;

import io.quorate.api.NodeId;
import io.quorate.api.Role;
import io.quorate.core.protocol.ProtocolMessage;
import org.jspecify.annotations.Nullable;

/** The rules of a protocol. {@link Server} calls one handler at a time, and none may block. */
public interface Protocol {
  /**
   * The state that the server reads after each handler.
   *
   * @param epoch the term, ballot or epoch
   * @param leader the leader of that epoch, or null if it is unknown
   * @param commitSlot the last slot that may be applied
   */
  record Status(Role role, long epoch, @Nullable NodeId leader, long commitSlot) {}

  /** Starts with the bytes last passed to {@link Environment#persist}, or null. */
  void onStart(byte @Nullable [] saved);

  /** Handles the expiry of {@link Environment#setTimer}. */
  void onTimeout();

  /** Handles a message from a peer. */
  void onMessage(NodeId from, ProtocolMessage message);

  /** Replicates the entry that the server has just appended to this leader's log. */
  void onNewEntry();

  /** Returns the current state. */
  Status status();
}
