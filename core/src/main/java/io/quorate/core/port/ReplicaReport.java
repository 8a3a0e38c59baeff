// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.port;

import io.quorate.api.GroupId;
import io.quorate.api.NodeId;
import io.quorate.api.ReplicaSummary;
import io.quorate.api.Role;
import io.quorate.core.group.GroupIdentity;
import io.quorate.core.log.SnapshotRef;
import io.quorate.core.metrics.RoleHistory;
import io.quorate.core.protocol.ReplicaStatus;
import io.quorate.core.protocol.ServingState;
import io.quorate.core.protocol.StopReason;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/**
 * A replica's status report for operators.
 *
 * @param backend the name of the protocol
 * @param protocol the status of the core
 * @param appliedSlot the last applied slot
 * @param appliedIndex the index of the last applied command
 * @param logBytes the approximate size of the log on disk
 * @param snapshot the newest complete snapshot
 * @param sessions the number of open sessions
 * @param healthy whether the replica can perform its role
 * @param health "ok", or one sentence that describes the problem
 * @param counters the counters since startup, by name (see {@code core.metrics})
 * @param roles recent changes of role, epoch or leader, oldest first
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

  /** The key of the status detail that explains why a running replica rejects clients. */
  public static final String SUSPENDED = "suspended";

  /** The key of the status detail that has the {@link ServingState}, unless the replica serves. */
  public static final String CANNOT_SERVE = "cannot_serve";

  /** The key of the status detail that is present if the replica {@link #isCatchingUp}. */
  public static final String CATCHING_UP = "catching_up";

  /** The name of the metric that reports the highest version that the state machine supports. */
  public static final String VERSION = "state_machine_version";

  /** The name of the metric that reports the active state machine version. */
  public static final String ACTIVE_VERSION = "active_version";

  /**
   * The name of the metric that reports the last command index whose result a majority has
   * confirmed.
   */
  public static final String VERIFIED_INDEX = "verified_index";

  /** The name of the metric that is 1 while this replica's state differs from the leader's. */
  public static final String STATE_DIFFERS = "state_differs";

  /**
   * The name of the metric that reports how many certificate and peer problems currently require
   * operator action.
   */
  public static final String NETWORK_FAULTS = "network_faults";

  /** The name of the metric that reports how many network faults make this replica unhealthy. */
  public static final String LOCAL_NETWORK_FAULTS = "local_network_faults";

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
    return protocol.leader() != null && suspension().isEmpty() && !isIn(ServingState.RESTORING);
  }

  /** Returns true if clients should use this replica. Readiness also requires a read barrier. */
  public boolean canServe() {
    return isServed() && !isStalled() && role() != Role.RECOVERING && !hasLocalNetworkFault();
  }

  /**
   * Returns why this replica has halted, is excluded or is suspended. A reason that only a later
   * release knows is returned as {@link StopReason#UNEXPECTED_ERROR}.
   */
  public Optional<StopReason> stopReason() {
    return detail(StopReason.DETAIL)
        .map(label ->
            Arrays.stream(StopReason.values())
                .filter(reason -> reason.label().equals(label))
                .findAny()
                .orElse(StopReason.UNEXPECTED_ERROR));
  }

  /** Returns the sentence that explains why this replica rejects clients, if it is suspended. */
  public Optional<String> suspension() {
    return detail(SUSPENDED);
  }

  /** Returns the group's random id, which is {@link GroupIdentity#UNKNOWN} until it is known. */
  public GroupIdentity identity() {
    return detail(GroupIdentity.DETAIL).map(GroupIdentity::parse).orElse(GroupIdentity.UNKNOWN);
  }

  private Optional<String> detail(String key) {
    return Optional.ofNullable(protocol.details().get(key));
  }

  /** Returns true if this follower is behind its group, and is not receiving entries. */
  public boolean isStalled() {
    return isIn(ServingState.STALLED);
  }

  /** Returns true if the replica has reported this reason why it cannot serve. */
  public boolean isIn(ServingState state) {
    return state.word().equals(protocol.details().get(CANNOT_SERVE));
  }

  /**
   * Returns true if the replica is unhealthy only until it has caught up. A restart would not help.
   */
  public boolean isCatchingUp() {
    return protocol.details().containsKey(CATCHING_UP) && !hasLocalNetworkFault();
  }

  /** Returns true if this replica's own certificate or settings prevent connections. */
  public boolean hasLocalNetworkFault() {
    return counters.getOrDefault(LOCAL_NETWORK_FAULTS, 0L) > 0;
  }
}
