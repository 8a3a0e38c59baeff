// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.node;

import io.quorate.api.NodeId;
import io.quorate.api.Role;
import io.quorate.core.port.ReplicaReport;
import io.quorate.node.client.Responses;
import io.quorate.node.plugin.NotAllowed;
import java.time.Duration;
import java.util.Comparator;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The status reports of a group's members, and the errors of those that sent none.
 *
 * @hidden
 */
public record GroupStatus(
    SortedMap<NodeId, ReplicaReport> reports, SortedMap<NodeId, Throwable> failures) {

  /** Refreshes the client's members, which may be outdated, and asks all of them. Blocks. */
  public static GroupStatus discover(QuorateClient client, Duration timeout) {
    client.findMembers(timeout);
    var status = new GroupStatus(new TreeMap<>(), new TreeMap<>());
    Set<NodeId> missing = new TreeSet<>(client.members().keySet());
    while (!missing.isEmpty()) {
      GroupStatus more = query(client, missing, timeout);
      status.reports.putAll(more.reports);
      status.failures.putAll(more.failures);
      status
          .mostRecent()
          .ifPresent(node -> missing.addAll(client.findJoinedMembers(node, timeout)));
      missing.removeAll(status.nodes());
    }
    return status;
  }

  static GroupStatus query(QuorateClient client, Set<NodeId> nodes, Duration timeout) {
    // After a failure, the client looks for the member, and repeats the request at its new address.
    var responses =
        Responses.await(nodes, timeout.multipliedBy(4), node -> client.report(node, timeout));
    return new GroupStatus(responses.results(), responses.failures());
  }

  /** Returns all members that were asked. */
  public SortedSet<NodeId> nodes() {
    SortedSet<NodeId> nodes = new TreeSet<>(reports.keySet());
    nodes.addAll(failures.keySet());
    return nodes;
  }

  /** Returns the report of the leader with the highest epoch. */
  public Optional<ReplicaReport> leader() {
    return reports.values().stream()
        .filter(report -> report.role() == Role.LEADER)
        .max(Comparator.comparingLong(ReplicaReport::epoch));
  }

  /** Returns the name under which the leader has responded, or else the most advanced replica. */
  Optional<NodeId> mostRecent() {
    Optional<ReplicaReport> leader = leader();
    return reports.entrySet().stream()
        .filter(each -> leader.map(each.getValue()::equals).orElse(true))
        .max(Comparator.comparingLong(each -> each.getValue().appliedSlot()))
        .map(Map.Entry::getKey);
  }

  /** Returns true if a member is running, but does not permit the request. */
  public boolean wasRefusedBy(NodeId node) {
    return failures.get(node) instanceof NotAllowed;
  }
}
