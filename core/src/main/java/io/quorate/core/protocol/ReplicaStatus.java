// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.protocol;

import io.quorate.api.NodeId;
import io.quorate.api.Role;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The protocol state of a replica at one point in time.
 *
 * @param phase the protocol's name for the state, such as {@code "pre-candidate"}
 * @param roleReason why the role last changed
 * @param firstSlot the first slot in the log
 * @param lastSlot the last slot in the log
 * @param durableSlot the last slot that is durable on this replica
 * @param commitSlot the last slot known to be committed
 * @param peers the leader's view of its followers; empty on other replicas
 * @param details protocol-specific diagnostics with snake_case keys; may be empty, and must not be
 *     modified
 */
public record ReplicaStatus(
    NodeId self,
    Role role,
    String phase,
    long epoch,
    @Nullable NodeId leader,
    String roleReason,
    long firstSlot,
    long lastSlot,
    long durableSlot,
    long commitSlot,
    List<Peer> peers,
    SortedMap<String, String> details) {
  /**
   * The phase of a replica that is excluded from its group until an operator repairs it. Its role
   * is {@link Role#RECOVERING}.
   */
  public static final String ASIDE = "aside";

  /** The key of the detail that explains why a follower cannot reach its running leader. */
  public static final String LEADER_UNREACHABLE = "leader_unreachable";

  /** The phase of a replica that has stopped its old backend and not yet started the new one. */
  public static final String SWITCHING = "switching";

  /** Creates a status without details. */
  public ReplicaStatus(
      NodeId self,
      Role role,
      String phase,
      long epoch,
      @Nullable NodeId leader,
      String roleReason,
      long firstSlot,
      long lastSlot,
      long durableSlot,
      long commitSlot,
      List<Peer> peers) {
    this(
        self,
        role,
        phase,
        epoch,
        leader,
        roleReason,
        firstSlot,
        lastSlot,
        durableSlot,
        commitSlot,
        peers,
        Collections.unmodifiableSortedMap(new TreeMap<>()));
  }

  /**
   * The leader's view of one follower.
   *
   * @param mode the protocol's name for the replication state
   * @param matchSlot the last slot known to be durable on the follower
   * @param silentNanos the time since the follower's last message, or {@link Long#MAX_VALUE} if it
   *     has sent none
   * @param snapshotBytes how much the follower has received of a snapshot in transfer, or 0
   * @param serving the follower's recent report, if any
   */
  public record Peer(
      NodeId node,
      String mode,
      long matchSlot,
      long silentNanos,
      long snapshotBytes,
      @Nullable ServingReport serving) {
    /** Creates the view of a follower without a snapshot transfer or a report. */
    public Peer(NodeId node, String mode, long matchSlot, long silentNanos) {
      this(node, mode, matchSlot, silentNanos, 0, null);
    }
  }
}
