// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.api;

import java.util.Optional;
import java.util.SortedMap;

/** The status of a replica at one point in time. */
public interface ReplicaSummary {
  /** Returns the id of the replica's group. */
  GroupId group();

  /** Returns the id of the replica. */
  NodeId node();

  /** Returns the name of the consensus backend. */
  String backend();

  /** Returns the replica's role. */
  Role role();

  /** Returns the latest epoch (Raft term, VR view, S3 epoch) known to the replica. */
  long epoch();

  /** Returns the leader known to the replica, which may be the replica itself. */
  Optional<NodeId> leader();

  /** Returns the index of the last command applied to the state machine. */
  long appliedIndex();

  /** Returns true if the replica can serve clients or redirect them to a leader. */
  boolean isServed();

  /** Returns true if the replica is working normally. */
  boolean healthy();

  /** Returns "ok", or one sentence that explains why the replica is unhealthy. */
  String health();

  /** Returns the counters accumulated since the replica started, by name. */
  SortedMap<String, Long> counters();
}
