// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.port;

import io.quorate.api.GroupId;
import io.quorate.api.NodeId;
import io.quorate.api.ReplicaSummary;
import io.quorate.api.Role;
import io.quorate.core.log.SnapshotRef;
import io.quorate.core.metrics.RoleHistory;
import io.quorate.core.protocol.ReplicaStatus;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/**
 * A replica as an operator sees it.
 *
 * @param backend name of the protocol
 * @param protocol the core's view of itself
 * @param appliedSlot last slot that the state machine has applied
 * @param appliedIndex last command that the state machine has applied
 * @param logBytes bytes of log on disk, about
 * @param snapshot newest complete snapshot
 * @param sessions open sessions
 * @param healthy whether it can do its part
 * @param health one sentence: why not, or "ok"
 * @param counters what was done since the start, by name (see {@code core.metrics})
 * @param roles the last changes of role, epoch or leader, the oldest first
 */
public record ReplicaReport(
    GroupId group,
    String backend,
    ReplicaStatus protocol,
    long appliedSlot,
    long appliedIndex,
    long logBytes,
    @Nullable SnapshotRef snapshot,
    int sessions,
    boolean healthy,
    String health,
    SortedMap<String, Long> counters,
    List<RoleHistory.Moment> roles)
    implements ReplicaSummary {

  /** The detail that is present while a running replica refuses clients, and gives the reason. */
  public static final String SUSPENDED = "suspended";

  /** The counter with the highest version that the replica's state machine supports. */
  public static final String VERSION = "state_machine_version";

  /** The counter with the version that is active at the replica's applied index. */
  public static final String ACTIVE_VERSION = "active_version";

  /** The counter with the index up to which a majority has the same results. */
  public static final String VERIFIED_INDEX = "verified_index";

  /** Of a replica that does not tell what it was before. */
  public ReplicaReport(
      GroupId group,
      String backend,
      ReplicaStatus protocol,
      long appliedSlot,
      long appliedIndex,
      long logBytes,
      @Nullable SnapshotRef snapshot,
      int sessions,
      boolean healthy,
      String health,
      SortedMap<String, Long> counters) {
    this(
        group,
        backend,
        protocol,
        appliedSlot,
        appliedIndex,
        logBytes,
        snapshot,
        sessions,
        healthy,
        health,
        counters,
        List.of());
  }

  @Override
  public NodeId node() {
    return protocol.self();
  }

  @Override
  public Role role() {
    return protocol.role();
  }

  @Override
  public long epoch() {
    return protocol.epoch();
  }

  @Override
  public Optional<NodeId> leader() {
    return Optional.ofNullable(protocol.leader());
  }

  @Override
  public boolean isServed() {
    return protocol.leader() != null && !protocol.details().containsKey(SUSPENDED);
  }
}
