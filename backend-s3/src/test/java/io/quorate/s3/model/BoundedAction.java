// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.model;

/** Actions whose count per execution is limited, to keep the state space finite. */
enum BoundedAction {
  /** Proposed commands. */
  COMMANDS,
  /** Published snapshots. Each one advances the watermark. */
  SNAPSHOTS,
  /** Retried requests. */
  REPETITIONS,
  /** Read requests. */
  READS,
  /** Crashes, after which the process restarts with no state. */
  CRASHES,
  /** Takeover attempts that the candidate abandons. */
  CLAIMS_GIVEN_UP,
  /** Deletions of unreferenced objects by the garbage collector. */
  SWEPT,
  /** Leadership transfers, in which the leader seals its own epoch. */
  HANDOVERS
}
