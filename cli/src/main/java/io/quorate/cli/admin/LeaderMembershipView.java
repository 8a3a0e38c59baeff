// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.cli.admin;

import io.quorate.api.NodeId;
import io.quorate.cli.support.CommandException;
import io.quorate.cli.support.ErrorHandler;
import io.quorate.cli.support.LeaderLookup;
import io.quorate.core.group.Configuration;
import io.quorate.core.group.GroupView;
import io.quorate.core.group.Member;
import io.quorate.core.port.ReplicaReport;
import io.quorate.core.protocol.ReplicaStatus;
import io.quorate.core.protocol.ServingReport;
import io.quorate.core.protocol.ServingState;
import io.quorate.node.QuorateClient;
import io.quorate.node.config.Endpoint;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.concurrent.CompletionException;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The members of a group as its leader sees them. */
record LeaderMembershipView(
    GroupView view, ReplicaReport report, SortedMap<NodeId, Endpoint> addresses) {
  /** The time after which a replica that has not responded to the leader is presumed dead. */
  private static final long LIVENESS_TIMEOUT_NANOS = 2_000_000_000;

  /** Fetches the leader's view, and fails the command if no leader is elected in time. */
  static LeaderMembershipView of(QuorateClient client, Duration timeout)
      throws InterruptedException {
    ReplicaReport leader = LeaderLookup.await(client, timeout);
    try {
      return fetch(client, leader);
    } catch (CompletionException e) {
      String cause = ErrorHandler.unwrap(e).getMessage();
      throw CommandException.failed("cannot get the members from " + leader.node() + ": " + cause);
    }
  }

  /**
   * Fetches the leader's view, or returns null if there is no leader.
   *
   * @throws CompletionException if the leader does not answer
   */
  static @Nullable LeaderMembershipView tryFetch(QuorateClient client, Duration timeout) {
    return LeaderLookup.status(client, timeout)
        .leader()
        .map(leader -> fetch(client, leader))
        .orElse(null);
  }

  private static LeaderMembershipView fetch(QuorateClient client, ReplicaReport leader) {
    GroupView view = client.group(leader.protocol().self()).join();
    return new LeaderMembershipView(view, leader, client.members());
  }

  NodeId leader() {
    return report.protocol().self();
  }

  Configuration configuration() {
    return view.configuration();
  }

  List<Member> members() {
    return configuration().members();
  }

  String address(Member member) {
    return member.address().isEmpty()
        ? Objects.toString(addresses.get(member.node()), "unknown")
        : member.address();
  }

  private ReplicaStatus.@Nullable Peer peer(NodeId node) {
    for (ReplicaStatus.Peer peer : report.protocol().peers()) {
      if (peer.node().equals(node)) {
        return peer;
      }
    }
    return null;
  }

  boolean isAlive(NodeId node) {
    ReplicaStatus.Peer peer = peer(node);
    return node.equals(leader()) || (peer != null && peer.silentNanos() < LIVENESS_TIMEOUT_NANOS);
  }

  /** Returns whether a live member can serve, as far as the leader knows. */
  ServingState servingState(NodeId node) {
    ReplicaStatus.Peer peer = peer(node);
    ServingReport serving = peer == null ? null : peer.serving();
    return serving == null ? ServingState.SERVING : serving.state();
  }

  /** Returns true if a member is alive and can serve. */
  boolean canServe(NodeId node) {
    return isAlive(node) && servingState(node) == ServingState.SERVING;
  }

  /** Returns true if a member has received or applied more than in an earlier view. */
  boolean hasAdvanced(NodeId node, LeaderMembershipView earlier) {
    ReplicaStatus.Peer now = peer(node);
    ReplicaStatus.Peer before = earlier.peer(node);
    if (now == null || before == null) {
      return false;
    }
    ServingReport serving = now.serving();
    ServingReport servingBefore = before.serving();
    return now.matchSlot() > before.matchSlot()
        || now.snapshotBytes() > before.snapshotBytes()
        || (serving != null && servingBefore != null && serving.slot() > servingBefore.slot());
  }

  /** Describes how far a live member has caught up. */
  String describeCatchUp(NodeId node) {
    ReplicaStatus.Peer peer = peer(node);
    if (peer == null) {
      return "and leads the group";
    }
    if (peer.snapshotBytes() > 0) {
      return "and has received " + peer.snapshotBytes() + " bytes of a snapshot";
    }
    ServingReport serving = peer.serving();
    long behind =
        report.protocol().lastSlot() - (serving == null ? peer.matchSlot() : serving.slot());
    return switch (servingState(node)) {
      case RESTORING -> "and is restoring a snapshot";
      case RECOVERING -> "and is recovering from a loss of data";
      case SUSPENDED -> "but is suspended ('quorate status' shows why)";
      case STALLED -> "but receives no log entries";
      case SERVING, LAGGING ->
          behind > 0 ? behind + " log entries behind" : "and has received the log";
    };
  }

  /** Returns the number of log entries by which a member lags, or "?" if unknown. */
  String formatLag(NodeId node) {
    ReplicaStatus.Peer peer = peer(node);
    if (node.equals(leader())) {
      return "0";
    }
    return peer == null
        ? "?"
        : Long.toString(Math.max(0, report.protocol().lastSlot() - peer.matchSlot()));
  }

  /** Returns true if replicas join and leave simply by starting and stopping, as with S3. */
  boolean hasDynamicMembership() {
    return report.backend().equals("s3");
  }

  String describeLastChange() {
    if (hasDynamicMembership()) {
      return "members join when they start and leave when they stop";
    }
    return view.slot() == 0
        ? "membership unchanged since the group was created"
        : "membership last changed at log entry " + view.slot();
  }

  /** Returns each live voter that could fail now without the group losing its quorum. */
  List<NodeId> tolerableFailures() {
    List<NodeId> tolerable = new ArrayList<>();
    for (NodeId node : configuration().voters()) {
      if (!isAlive(node)) {
        continue; // This voter is already down.
      }
      Predicate<NodeId> remains = voter -> !voter.equals(node) && isAlive(voter);
      boolean hasSuccessor =
          configuration().voters().stream()
              .anyMatch(voter -> !voter.equals(node) && canServe(voter));
      if (hasSuccessor && (hasDynamicMembership() || configuration().quorumHolds(remains))) {
        tolerable.add(node);
      }
    }
    return tolerable;
  }

  String describeFaultTolerance() {
    List<String> names = tolerableFailures().stream().map(NodeId::value).toList();
    return names.isEmpty()
        ? "the group cannot currently tolerate the failure of a voter"
        : "the group tolerates the failure of any one of: " + String.join(", ", names);
  }
}
