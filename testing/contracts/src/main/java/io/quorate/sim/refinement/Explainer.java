// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.refinement;

import io.quorate.api.NodeId;
import io.quorate.core.group.Configuration;
import io.quorate.core.log.DurableState;
import io.quorate.core.protocol.Event;
import io.quorate.core.protocol.ReplicaStatus;
import org.jspecify.annotations.Nullable;

/**
 * Explains what the replicas of one group do by actions of a specification. What it cannot explain
 * it throws as a violation.
 */
public interface Explainer {

  /** A replica starts, and finds this on its disk. */
  void restoring(NodeId node, Configuration founders, DurableState found);

  /**
   * A replica has reacted.
   *
   * @param event null: to its start
   */
  void stepped(NodeId node, @Nullable Event event, StepEffects effects, ReplicaStatus after);
}
