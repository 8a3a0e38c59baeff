// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.oracle;

import io.quorate.api.NodeId;
import io.quorate.core.log.Entry;
import io.quorate.core.protocol.Event;
import io.quorate.core.protocol.ProtocolMessage;
import io.quorate.core.protocol.RoleChange;
import org.jspecify.annotations.Nullable;

/**
 * A rule that only those who know the protocol's messages can check, such as one vote in a term.
 * Sees all replicas; one instance for each run. A broken rule is thrown as {@link
 * io.quorate.core.check.InvariantViolation}.
 */
public interface ProtocolInvariant {

  /** A replica is about to react to an event. */
  void onEvent(NodeId node, Event event);

  /** A message leaves a replica: what it says is now known outside, whatever happens to it. */
  void onLeave(NodeId from, NodeId to, ProtocolMessage message);

  /**
   * The same moment, and what the sender would remember if its power failed now. A promise that is
   * not among it is broken by the next crash, whether one comes or not.
   *
   * @param hardState the protocol's own record on the sender's disk; null if there is none
   */
  default void onPromise(
      NodeId from, NodeId to, ProtocolMessage message, byte @Nullable [] hardState) {}

  /** A change of roles in the words of the protocol, for people who read a trace. */
  default String describe(RoleChange change) {
    return change.toString();
  }

  /** The protocol's own record on a disk in its words; null: it has none. */
  default @Nullable String describe(byte[] hardState) {
    return null;
  }

  /** A replica says that this entry is committed; nobody said so of another one at its slot. */
  default void onCommitted(NodeId node, Entry entry) {}

  /** A replica says of an entry that it proposed that it will never be committed. */
  default void onDenied(NodeId node, Entry entry) {}
}
