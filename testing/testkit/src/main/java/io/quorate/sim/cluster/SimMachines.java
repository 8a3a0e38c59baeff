// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.cluster;

import io.quorate.api.NodeId;
import io.quorate.core.port.Transport;
import io.quorate.core.runtime.replica.Replica;
import io.quorate.core.sleep.ProcessFailureDetector;
import io.quorate.sim.net.Link;
import io.quorate.sim.net.SimProcess;
import io.quorate.sim.net.SimTransport;
import io.quorate.sim.world.World;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiConsumer;

/**
 * Runs several groups on the same machines, with the process heartbeats that let idle groups sleep.
 * Replicas with the same name share a process, which sends heartbeats while any of them runs.
 *
 * <p>Each group keeps its own event queue, trace and checks. Running the first group also advances
 * the others, and fails if any of them fails.
 */
public final class SimMachines {
  private static final long STEP_NANOS = 5_000_000;

  private final List<SimCluster> groups;
  private final World world;
  private final Map<NodeId, SimProcess> processes = new TreeMap<>();
  private final Set<NodeId> unmonitored = new TreeSet<>();

  /** Places groups that have not run yet on shared machines. */
  public SimMachines(List<SimCluster> groups) {
    this.groups = List.copyOf(groups);
    this.world = groups.getFirst().world();
    world.after(0, () -> step(0));
  }

  /** Turns off a machine's process heartbeats, as if its transport sent none. */
  public void disableHeartbeats(NodeId machine) {
    unmonitored.add(machine);
  }

  /** Returns the replicas of all groups on a machine. */
  public List<SimNode> replicasOn(NodeId machine) {
    return groups.stream()
        .filter(group -> group.hasMachine(machine))
        .map(group -> group.node(machine))
        .toList();
  }

  /** Returns the production runtime of a running replica. */
  public static Replica runtimeOf(SimNode node) {
    return Objects.requireNonNull(node.lifecycle().replica());
  }

  /** Fills the wake-up schedule of every process, as that many other groups would. */
  public void reserveWakeUps(int count) {
    for (int i = 0; i < count; i++) {
      processes.values().forEach(SimProcess::reserveWakeUpNanos);
    }
  }

  /** Makes a running process report congestion until it stops. */
  public void congest(NodeId machine) {
    Objects.requireNonNull(processes.get(machine)).setCongested(true);
  }

  /** Starts or ends congestion in all running processes. */
  public void setCongested(boolean congested) {
    processes.values().forEach(process -> process.setCongested(congested));
  }

  private void step(long number) {
    for (int i = 1; i < groups.size(); i++) {
      World other = groups.get(i).world();
      other.runUntil(world.now());
      if (other.failure() != null) {
        world.fail("group " + i + ": " + other.failure());
      }
    }
    // The machines take turns, so that they detect a failure at different times.
    List<NodeId> machines = groups.getFirst().machines();
    for (int i = 0; i < machines.size(); i++) {
      if ((number + i) * STEP_NANOS % ProcessFailureDetector.INTERVAL_NANOS == 0) {
        tick(machines.get(i));
      }
    }
    world.after(STEP_NANOS, () -> step(number + 1));
  }

  private void tick(NodeId machine) {
    List<SimNode> running = replicasOn(machine).stream().filter(SimNode::isUp).toList();
    if (running.isEmpty() || unmonitored.contains(machine)) {
      processes.remove(machine);
      return;
    }
    if (running.stream().allMatch(SimNode::isPaused)) {
      return;
    }
    SimProcess process = processes.computeIfAbsent(machine, _ -> new SimProcess(world));
    transportsOn(machine).forEach(transport -> transport.runIn(process));
    for (NodeId peer : groups.getFirst().machines()) {
      if (peer.equals(machine)) {
        continue;
      }
      ProcessFailureDetector detector = process.detector(peer);
      if (!unmonitored.contains(peer)
          && groups.stream().anyMatch(group -> carriesHeartbeat(group, peer, machine))) {
        if (process.onHeartbeat(peer, processes.get(peer))) {
          report(machine, peer, Transport.Listener::resumed);
        }
        groups.forEach(group -> reconnect(group, machine, peer));
      }
      if (process.checkOverdue(peer)) {
        report(
            machine,
            peer,
            (listener, name) -> listener.overdue(name, detector.silentNanos(world.now())));
      }
    }
  }

  private static boolean carriesHeartbeat(SimCluster group, NodeId from, NodeId to) {
    if (!group.hasMachine(from) || !group.node(from).isUp() || group.node(from).isPaused()) {
      return false;
    }
    Link link = group.network().link(from.value(), to.value());
    return !link.isCut() && !link.isClogged();
  }

  /** Lets a live process report which of its replicas have stopped or started. */
  private static void reconnect(SimCluster group, NodeId machine, NodeId peer) {
    if (!group.hasMachine(machine) || !group.hasMachine(peer)) {
      return;
    }
    SimNode node = group.node(machine);
    SimTransport own = node.backend().transport();
    SimTransport other = group.node(peer).backend().transport();
    if (own == null || !node.isLive()) {
      return;
    }
    NodeId name = group.node(peer).id();
    if (own.connections().hasStopped(name)) {
      node.loseConnection(peer);
    } else if (other != null && node.canReach(group.node(peer))) {
      own.connections().monitor(name, other.connections());
    }
  }

  private void report(NodeId machine, NodeId peer, BiConsumer<Transport.Listener, NodeId> report) {
    transportsOn(machine).forEach(transport -> transport.connections().report(peer, report));
  }

  private List<SimTransport> transportsOn(NodeId machine) {
    return replicasOn(machine).stream()
        .filter(SimNode::isUp)
        .map(node -> node.backend().transport())
        .filter(Objects::nonNull)
        .toList();
  }
}
