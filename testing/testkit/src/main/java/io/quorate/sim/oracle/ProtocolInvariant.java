// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.oracle;

import io.quorate.api.NodeId;
import io.quorate.core.log.Entry;
import io.quorate.core.protocol.Event;
import io.quorate.core.protocol.ProtocolMessage;
import io.quorate.core.protocol.RoleChange;
import org.jspecify.annotations.Nullable;

/**
 * A protocol-specific invariant, such as one vote per term. One instance per run observes all
 * replicas, and throws {@link io.quorate.core.check.InvariantViolation} on a violation.
 */
public interface ProtocolInvariant {

  /** Called before a replica handles a protocol input. */
  void onEvent(NodeId node, Event event);

  /** Called when a replica sends a message. It counts as externally visible even if it is lost. */
  void onLeave(NodeId from, NodeId to, ProtocolMessage message);

  /**
   * Called when a replica sends a message, with the state that would survive a power failure. A
   * promise that is not yet durable is a violation, even if no crash follows.
   *
   * @param hardState the hard state on the sender's disk, or null if there is none
   */
  default void onPromise(
      NodeId from, NodeId to, ProtocolMessage message, byte @Nullable [] hardState) {}

  /** Describes a role change for the trace, in the protocol's terminology. */
  default String describe(RoleChange change) {
    return change.toString();
  }

  /** Describes a hard state in the protocol's terminology, or returns null if unsupported. */
  default @Nullable String describe(byte[] hardState) {
    return null;
  }

  /** Called when a replica commits an entry that does not conflict with an earlier commit. */
  default void onCommitted(NodeId node, Entry entry) {}

  /** Called when a replica reports that an entry it proposed will never commit. */
  default void onDenied(NodeId node, Entry entry) {}
}
