// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.node;

import io.quorate.api.NodeId;
import java.time.Duration;
import java.util.List;

/**
 * Describes a backend switch that has passed its checks.
 *
 * @param from the name of the current backend
 * @param to the name of the new backend
 * @param voters the voters after the switch
 * @param learners the learners after the switch
 * @param stateBytes the size of the largest of the replicas' latest snapshots. In a dry run, the
 *     size of the log is used for a replica that has no snapshot. The value is 0 if the size is
 *     unknown, which is the case for an S3 group without a snapshot
 * @param expectedPause an estimate of how long clients will have to wait
 * @param warnings the risks that the operator should consider before confirming the switch
 */
public record BackendSwitchPlan(
    String from,
    String to,
    List<NodeId> voters,
    List<NodeId> learners,
    long stateBytes,
    Duration expectedPause,
    List<String> warnings) {
  /** Makes immutable copies of the lists. */
  public BackendSwitchPlan {
    voters = List.copyOf(voters);
    learners = List.copyOf(learners);
    warnings = List.copyOf(warnings);
  }
}
