// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.node;

import io.quorate.api.NodeId;

/**
 * Confirms a backend switch and receives progress updates. All methods run on the thread that
 * called {@link QuorateClient#switchBackend}.
 */
public interface BackendSwitchListener {
  /** A listener that confirms every switch and ignores all updates. */
  BackendSwitchListener NONE = new BackendSwitchListener() {};

  /** The steps of a switch, in order. */
  enum Step {
    /** The status of the replicas is being checked. */
    CHECKING,
    /** Each replica is taking a trial snapshot while it continues to serve clients. */
    SNAPSHOTTING,
    /** Each replica is validating the new backend, which includes probing its bucket, if any. */
    VALIDATING,
    /** The seal is about to be sent. Once the listener returns, the switch cannot be aborted. */
    SEALING,
    /** The seal is committed, and the replicas are starting the new backend. */
    SWITCHING
  }

  /**
   * Decides whether to proceed after all checks have passed. It is not called in a dry run.
   *
   * @return false to abort the switch without changing anything
   */
  default boolean confirm(BackendSwitchPlan plan) {
    return true;
  }

  /** Called at the start of each step. */
  default void onStep(Step step) {}

  /** Called after the seal whenever a replica's status changes. The text is meant for operators. */
  default void onReplicaStatus(NodeId replica, String status) {}
}
