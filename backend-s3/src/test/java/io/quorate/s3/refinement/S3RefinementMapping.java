// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.refinement;

import io.quorate.api.NodeId;
import io.quorate.core.group.Configuration;
import io.quorate.core.log.DurableState;
import io.quorate.core.log.SnapshotRef;
import io.quorate.core.protocol.Event;
import io.quorate.core.protocol.ReplicaStatus;
import io.quorate.sim.refinement.Explainer;
import io.quorate.sim.refinement.StepOutputRecorder;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Checks that each replica's outputs are justified by the inputs that it has received. */
final class S3RefinementMapping implements Explainer {
  private final Map<NodeId, ObservedResponseTracker> replicas = new HashMap<>();
  private final Map<NodeId, Long> epochs = new HashMap<>();

  @Override
  public void onRestore(NodeId node, Configuration initialMembers, DurableState found) {
    SnapshotRef snapshot = found.snapshot();
    replicas.put(node, new ObservedResponseTracker(node, snapshot == null ? 0 : snapshot.slot()));
    epochs.put(node, 0L);
  }

  @Override
  public void onStep(
      NodeId node, @Nullable Event event, StepOutputRecorder effects, ReplicaStatus after) {
    ObservedResponseTracker observations = replicas.get(node);
    if (event != null) {
      observations.onInput(event);
    }
    // The last epoch in which the node was leader before this step, or 0 if there is none.
    long epoch = epochs.get(node);
    observations.install(effects.installed());
    if (effects.committed() > 0) {
      observations.commit(effects.committed(), epoch);
    }
    if (effects.notCommittedFrom() != Long.MAX_VALUE) {
      observations.checkNotCommitted(effects.notCommittedFrom(), epoch);
    }
    effects.storeRequests().forEach(observations::onRequest);
    if (effects.leaderEpoch() > 0) {
      epochs.put(node, effects.leaderEpoch());
    }
  }
}
