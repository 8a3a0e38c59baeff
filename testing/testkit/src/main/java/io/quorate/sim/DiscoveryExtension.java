// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim;

import io.quorate.api.NodeId;
import io.quorate.core.client.ClientOptions;
import io.quorate.core.client.LogClient;
import io.quorate.core.protocol.ReplicaStatus;
import io.quorate.sim.cluster.SimClients;
import io.quorate.sim.cluster.SimNode;
import io.quorate.sim.fault.FaultScheduleGenerator;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Keeps an idle client in every process, as {@code node.log()} does. However the members and their
 * addresses have changed since it started, the client of each follower must reach the leader in the
 * end.
 */
final class DiscoveryExtension extends SimulationExtension {
  private static final long POLL_NANOS = 200_000_000;

  private final Map<NodeId, LogClient> clients = new TreeMap<>();
  private final Set<NodeId> calling = new TreeSet<>();
  private final Set<NodeId> served = new TreeSet<>();

  DiscoveryExtension(SimRun run) {
    super(run, "discovery");
    poll();
  }

  static boolean appliesTo(SimRun run) {
    return run.plan.faults().stream()
        .anyMatch(fault -> FaultScheduleGenerator.CHANGING.contains(fault.kind().family()));
  }

  private void poll() {
    world.after(POLL_NANOS, this::poll);
    clients.values().removeIf(LogClient::isClosed);
    for (SimNode node : cluster.nodes()) {
      if (node.isLive()) {
        LogClient client =
            clients.computeIfAbsent(
                node.id(), id -> SimClients.embedded(cluster, node, ClientOptions.DEFAULT));
        if (stopped && isWaiting(node) && calling.add(node.id())) {
          node.ask(_ -> call(node.id(), client));
        }
      }
    }
  }

  /** Opens a session, which needs the leader and works with any state machine. */
  private void call(NodeId node, LogClient client) {
    var _ =
        client
            .openSession()
            .whenComplete((session, failure) -> {
              calling.remove(node);
              if (session != null) {
                served.add(node);
                world.after(0, () -> cluster.node(node).ask(replica -> session.close()));
              }
            });
  }

  private boolean isWaiting(SimNode node) {
    if (served.contains(node.id()) || !node.isLive() || cluster.oracle().isRemoved(node.id())) {
      return false;
    }
    SimNode leader = cluster.leader();
    ReplicaStatus status = node.status();
    return leader != null && status != null && leader.id().equals(status.leader());
  }

  @Override
  public @Nullable String describePendingWork() {
    return cluster.nodes().stream()
        .filter(this::isWaiting)
        .findFirst()
        .map(node -> "node.log() of " + node.id() + " cannot reach the leader")
        .orElse(null);
  }
}
