// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.node;

import io.quorate.api.NodeId;
import io.quorate.api.Role;
import io.quorate.core.group.Configuration;
import io.quorate.core.group.LogSeal;
import io.quorate.core.group.Member;
import io.quorate.core.port.ReplicaReport;
import io.quorate.core.runtime.switching.BackendSwitchStatus;
import io.quorate.core.runtime.switching.BackendSwitchStatus.Phase;
import io.quorate.node.client.AdminRequest;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.stream.Stream;

/**
 * The backend switch status of a group, collected by querying each replica once.
 *
 * @param replicas the replicas that returned their status
 * @param failures the errors from the other replicas
 */
record GroupBackendSwitchStatus(
    SortedMap<NodeId, Entry> replicas, SortedMap<NodeId, Throwable> failures) {
  /** The status of one replica. */
  record Entry(ReplicaReport report, BackendSwitchStatus status) {}

  /** Returns the leader with the highest epoch, if any replica is a leader. */
  Optional<Entry> leader() {
    return replicas.values().stream()
        .filter(replica -> replica.report().role() == Role.LEADER)
        .max(Comparator.comparingLong(replica -> replica.report().epoch()));
  }

  /** Returns the leader, or else the replica that has applied the most. */
  Optional<Entry> mostRecent() {
    return leader()
        .or(() ->
            replicas.values().stream()
                .max(Comparator.comparingLong(replica -> replica.report().appliedSlot())));
  }

  Stream<BackendSwitchStatus> statuses() {
    return replicas.values().stream().map(Entry::status);
  }

  /**
   * Returns the most recent seal that any replica has applied. A seal is the log entry that starts
   * a backend switch.
   */
  Optional<LogSeal> latestSeal() {
    return statuses()
        .flatMap(status -> Stream.ofNullable(status.seal()))
        .max(Comparator.comparingInt(LogSeal::generation));
  }

  /** Returns the seal of the latest backend switch if a reachable member is still switching. */
  Optional<LogSeal> unfinishedSeal() {
    return latestSeal().filter(seal -> !isComplete(seal));
  }

  /**
   * Returns the current members. While the new backend has no leader, returns the members recorded
   * at the start of the switch.
   */
  List<NodeId> members(LogSeal seal) {
    Configuration members =
        leader()
            .map(Entry::status)
            .filter(status ->
                status.generation() >= seal.generation() && !status.members().voters().isEmpty())
            .map(BackendSwitchStatus::members)
            .orElse(seal.members());
    return members.members().stream().map(Member::node).toList();
  }

  /** Returns true if the new backend of the given switch has committed an entry. */
  boolean isServing(LogSeal seal) {
    return statuses()
        .anyMatch(status ->
            hasCompleted(status, seal)
                || (status.generation() == seal.generation() && status.phase() == Phase.CLEANING));
  }

  /** Returns true if the new backend is serving and all reachable members have switched. */
  boolean isComplete(LogSeal seal) {
    return isServing(seal)
        && members(seal).stream()
            .allMatch(node -> !replicas.containsKey(node) || hasCompleted(node, seal));
  }

  boolean hasCompleted(NodeId node, LogSeal seal) {
    Entry replica = replicas.get(node);
    return replica != null && hasCompleted(replica.status(), seal);
  }

  private static boolean hasCompleted(BackendSwitchStatus status, LogSeal seal) {
    return LogSeal.generationOf(status.seal()) > seal.generation()
        || (status.generation() == seal.generation() && status.phase() == Phase.ACTIVE);
  }

  /** Describes a member's progress in the given backend switch. */
  String describeProgress(NodeId node, LogSeal seal) {
    Entry replica = replicas.get(node);
    if (replica == null) {
      return wasRejectedBy(node) ? describeFailure(node) : "unreachable";
    }
    BackendSwitchStatus status = replica.status();
    if (hasCompleted(status, seal)) {
      return "running " + status.backend().name();
    }
    String step =
        status.phase() == Phase.ACTIVE ? "waiting for the seal" : status.phase().description();
    return status.problem().isEmpty() ? step : step + " (" + status.problem() + ")";
  }

  /** Returns true if a replica is running, but does not permit the status request. */
  boolean wasRejectedBy(NodeId node) {
    return AdminRequest.isRefusal(failures.get(node));
  }

  /** Explains why a replica's status is missing. */
  String describeFailure(NodeId node) {
    Throwable failure = failures.get(node);
    String error =
        failure == null ? "its address is unknown" : String.valueOf(failure.getMessage());
    return wasRejectedBy(node) ? error : "the replica is unreachable (" + error + ")";
  }
}
