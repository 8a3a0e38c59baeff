// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.model;

/** Actions whose count per execution is limited, to keep the state space finite. */
enum BoundedAction {
  /** The leader proposes a command. */
  COMMANDS,
  /** The leader publishes a snapshot, which advances the truncation watermark. */
  SNAPSHOTS,
  /** A replica retries a request. */
  REPETITIONS,
  /** A client starts a read. */
  READS,
  /** A process crashes and restarts with no state. */
  CRASHES,
  /** A candidate abandons a takeover attempt. */
  CLAIMS_GIVEN_UP,
  /** The garbage collector deletes an unreferenced object. */
  SWEPT,
  /** The leader transfers leadership by fencing its own epoch. */
  HANDOVERS
}
