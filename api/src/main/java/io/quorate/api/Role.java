// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.api;

/** The current role of a replica. Each protocol's states map to these values. */
public enum Role {
  /** The replica is the leader and orders commands (Raft leader, VR primary, S3 leader). */
  LEADER,
  /** The replica follows a leader, or is waiting to learn of one. */
  FOLLOWER,
  /** The replica is trying to become the leader (Raft candidate, VR view change, S3 takeover). */
  CANDIDATE,
  /**
   * The replica is recovering or repairing its log. It is excluded from quorums until the log can
   * be trusted.
   */
  RECOVERING,
  /**
   * The replica has stopped permanently because it is unsafe to continue. Its status gives the
   * reason.
   */
  HALTED
}
