// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.refinement;

import io.quorate.api.NodeId;
import io.quorate.core.group.Configuration;
import io.quorate.core.log.DurableState;
import io.quorate.core.protocol.Event;
import io.quorate.core.protocol.ReplicaStatus;
import org.jspecify.annotations.Nullable;

/**
 * Maps the steps of a group's replicas to actions of a specification. Throws an invariant violation
 * for any step that the specification does not allow.
 */
public interface Explainer {

  /** Called when a replica starts, with the state recovered from its disk. */
  void onRestore(NodeId node, Configuration initialMembers, DurableState found);

  /**
   * Called after a replica has processed an input.
   *
   * @param event the input, or null if the replica has just started
   */
  void onStep(NodeId node, @Nullable Event event, StepOutputRecorder effects, ReplicaStatus after);
}
