// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.cli.support;

import io.quorate.api.NodeId;
import io.quorate.core.port.ReplicaReport;
import io.quorate.node.GroupStatus;
import io.quorate.node.QuorateClient;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** Finds the leader of a group for a command, or explains why there is none. */
public final class LeaderLookup {
  private static final long RETRY_BACKOFF_MILLIS = 100;

  private LeaderLookup() {}

  /** Requests the status of all members, for a command with the given timeout. */
  public static GroupStatus status(QuorateClient client, Duration timeout) {
    return GroupStatus.discover(client, GroupConnectionOptions.statusTimeout(timeout));
  }

  /**
   * Returns the leader's report. As long as any replica responds, an election may be in progress,
   * so the request is repeated until the timeout expires.
   *
   * @throws CommandException if no leader is found
   */
  public static ReplicaReport await(QuorateClient client, Duration timeout)
      throws InterruptedException {
    return awaitAfter(() -> status(client, timeout), Long.MIN_VALUE, timeout);
  }

  /** Like {@link #await}, but waits for the leader of a later epoch than the given one. */
  public static ReplicaReport awaitAfter(Supplier<GroupStatus> query, long epoch, Duration timeout)
      throws InterruptedException {
    long startNanos = System.nanoTime();
    while (true) {
      GroupStatus status = query.get();
      Optional<ReplicaReport> leader = status.leader().filter(report -> report.epoch() > epoch);
      if (leader.isPresent()) {
        return leader.get();
      }
      if (status.reports().isEmpty() || System.nanoTime() - startNanos >= timeout.toNanos()) {
        throw CommandException.failed(noLeaderMessage(status));
      }
      Thread.sleep(RETRY_BACKOFF_MILLIS);
    }
  }

  /** Explains why a member has sent no report. */
  public static String failureOf(GroupStatus status, NodeId node) {
    return ErrorHandler.describe(Objects.requireNonNull(status.failures().get(node)));
  }

  /** Explains why no leader was found. */
  public static String noLeaderMessage(GroupStatus status) {
    if (!status.reports().isEmpty()) {
      return "no leader is reachable. Run 'quorate status' to check the replicas";
    }
    for (NodeId node : status.nodes()) {
      if (status.wasRefusedBy(node)) {
        return failureOf(status, node);
      }
    }
    return "none of the members "
        + status.nodes().stream().map(NodeId::value).collect(Collectors.joining(", "))
        + " can be reached: "
        + status.nodes().stream()
            .map(node -> failureOf(status, node))
            .distinct()
            .collect(Collectors.joining(", "))
        + ". If other members are running, add one of them to 'quorate.members'";
  }
}
