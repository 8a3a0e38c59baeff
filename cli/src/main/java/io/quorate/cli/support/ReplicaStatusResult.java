// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.cli.support;

import io.quorate.api.NodeId;
import io.quorate.api.Role;
import io.quorate.core.port.ReplicaReport;
import io.quorate.node.QuorateClient;
import io.quorate.node.plugin.NotAllowed;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The status report of one replica, or the error if the request failed. */
public record ReplicaStatusResult(
    @Nullable ReplicaReport report, String failure, boolean isRefusal) {
  private static final long RETRY_BACKOFF_MILLIS = 100;

  private static ReplicaStatusResult failed(Throwable failure) {
    return new ReplicaStatusResult(
        null, ErrorHandler.describe(failure), failure instanceof NotAllowed);
  }

  /** Requests the status of all members in parallel. */
  public static SortedMap<NodeId, ReplicaStatusResult> queryAll(
      QuorateClient client, Duration timeout) {
    client.findMembers(timeout);
    SortedMap<NodeId, ReplicaStatusResult> responses = new TreeMap<>();
    Set<NodeId> missing = new TreeSet<>(client.members().keySet());
    while (!missing.isEmpty()) {
      responses.putAll(query(client, missing, timeout));
      mostRecent(responses)
          .ifPresent(node -> missing.addAll(client.findJoinedMembers(node, timeout)));
      missing.removeAll(responses.keySet());
    }
    return responses;
  }

  /** Returns the name under which the leader has responded, or else the most advanced replica. */
  private static Optional<NodeId> mostRecent(SortedMap<NodeId, ReplicaStatusResult> responses) {
    ReplicaReport leader = leader(responses);
    SortedMap<Long, NodeId> bySlot = new TreeMap<>();
    responses.forEach((node, response) -> {
      ReplicaReport report = response.report();
      if (report != null && (leader == null || leader.equals(report))) {
        bySlot.put(report.appliedSlot(), node);
      }
    });
    return Optional.ofNullable(bySlot.lastEntry()).map(Map.Entry::getValue);
  }

  private static SortedMap<NodeId, ReplicaStatusResult> query(
      QuorateClient client, Set<NodeId> nodes, Duration timeout) {
    SortedMap<NodeId, CompletableFuture<ReplicaStatusResult>> requests = new TreeMap<>();
    for (NodeId node : nodes) {
      requests.put(
          node,
          client
              .report(node, timeout)
              .handle((report, failure) ->
                  failure == null
                      ? new ReplicaStatusResult(report, "", false)
                      : failed(ErrorHandler.unwrap(failure))));
    }
    SortedMap<NodeId, ReplicaStatusResult> responses = new TreeMap<>();
    requests.forEach((node, response) -> responses.put(node, response.join()));
    return responses;
  }

  /**
   * Returns the leader's report. As long as any replica responds, an election may be in progress,
   * so the request is repeated until the timeout expires.
   *
   * @throws CommandException if no leader is found
   */
  public static ReplicaReport awaitLeader(QuorateClient client, Duration timeout)
      throws InterruptedException {
    return awaitLeader(
        () -> queryAll(client, GroupConnectionOptions.statusTimeout(timeout)), timeout);
  }

  static ReplicaReport awaitLeader(
      Supplier<SortedMap<NodeId, ReplicaStatusResult>> query, Duration timeout)
      throws InterruptedException {
    return awaitLeaderAfter(query, Long.MIN_VALUE, timeout);
  }

  /** Like {@link #awaitLeader}, but waits for the leader of a later epoch than the given one. */
  public static ReplicaReport awaitLeaderAfter(QuorateClient client, long epoch, Duration timeout)
      throws InterruptedException {
    return awaitLeaderAfter(
        () -> queryAll(client, GroupConnectionOptions.statusTimeout(timeout)), epoch, timeout);
  }

  private static ReplicaReport awaitLeaderAfter(
      Supplier<SortedMap<NodeId, ReplicaStatusResult>> query, long epoch, Duration timeout)
      throws InterruptedException {
    long startNanos = System.nanoTime();
    while (true) {
      SortedMap<NodeId, ReplicaStatusResult> responses = query.get();
      ReplicaReport leader = leader(responses);
      if (leader != null && leader.epoch() > epoch) {
        return leader;
      }
      if (!anyResponded(responses) || System.nanoTime() - startNanos >= timeout.toNanos()) {
        throw CommandException.failed(noLeaderMessage(responses));
      }
      Thread.sleep(RETRY_BACKOFF_MILLIS);
    }
  }

  private static boolean anyResponded(SortedMap<NodeId, ReplicaStatusResult> responses) {
    return responses.values().stream().anyMatch(response -> response.report() != null);
  }

  /** Explains why no leader was found. */
  public static String noLeaderMessage(SortedMap<NodeId, ReplicaStatusResult> responses) {
    if (anyResponded(responses)) {
      return "no leader is reachable. Run 'quorate status' to check the replicas";
    }
    Optional<String> refusal =
        responses.values().stream()
            .filter(ReplicaStatusResult::isRefusal)
            .map(ReplicaStatusResult::failure)
            .findFirst();
    String reason =
        String.join(
            ", ",
            responses.values().stream().map(ReplicaStatusResult::failure).distinct().toList());
    return refusal.orElseGet(() ->
        "none of the members "
            + String.join(", ", responses.keySet().stream().map(NodeId::value).toList())
            + " can be reached: "
            + reason
            + ". If other members are running, add one of them to 'quorate.members'");
  }

  /** Returns the report of the leader with the highest epoch, or null if there is none. */
  public static @Nullable ReplicaReport leader(SortedMap<NodeId, ReplicaStatusResult> responses) {
    ReplicaReport leader = null;
    for (ReplicaStatusResult response : responses.values()) {
      ReplicaReport report = response.report();
      if (report != null
          && report.protocol().role() == Role.LEADER
          && (leader == null || report.protocol().epoch() > leader.protocol().epoch())) {
        leader = report;
      }
    }
    return leader;
  }
}
