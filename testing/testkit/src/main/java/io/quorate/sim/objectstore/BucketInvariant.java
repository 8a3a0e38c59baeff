// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.objectstore;

import io.quorate.api.NodeId;
import io.quorate.core.log.Entry;
import io.quorate.core.protocol.Event;
import io.quorate.core.protocol.ProtocolMessage;
import io.quorate.sim.oracle.ProtocolInvariant;
import io.quorate.sim.world.World;

/**
 * A protocol-specific invariant over the stored objects. One instance per run observes the bucket
 * and all replicas, and throws {@link io.quorate.core.check.InvariantViolation} on a violation.
 */
public interface BucketInvariant extends ProtocolInvariant {

  /** Called once, before the run. */
  void attach(World world, SimBucket bucket);

  /** Called when a replica sends a request. It may be executed at any later time, or never. */
  void onSent(SimRequest request);

  /** Called after a request is executed, whether or not it changed anything. */
  void onExecuted(Execution execution);

  @Override
  void onCommitted(NodeId node, Entry entry);

  @Override
  default void onDenied(NodeId node, Entry entry) {}

  /** Returns a short description of an object for the trace. */
  String describe(String key, byte[] bytes);

  @Override
  default void onEvent(NodeId node, Event event) {}

  @Override
  default void onLeave(NodeId from, NodeId to, ProtocolMessage message) {}
}
