// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.api;

/** The current role of a replica. Each protocol's states map to these values. */
public enum Role {
  /** Orders commands (Raft leader, VR primary, S3 leader). */
  LEADER,
  /** Follows a leader, or looks for one. */
  FOLLOWER,
  /** Tries to become the leader (Raft candidate, VR view change, S3 takeover). */
  CANDIDATE,
  /** Recovering or repairing its log, and excluded from quorums until the log can be trusted. */
  RECOVERING,
  /** Stopped permanently because it is unsafe to continue. The status gives the reason. */
  HALTED
}
