// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.vsr.scenario;

import io.quorate.core.protocol.ReplicaStatus;
import io.quorate.sim.cluster.SimNode;
import io.quorate.sim.net.Link;
import io.quorate.sim.scenario.Scenario;
import io.quorate.sim.workload.KvClient.Pending;
import io.quorate.vsr.VsrConfig;
import io.quorate.vsr.world.VsrWorlds;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * A simulated VSR group for scripted scenarios. Primaries rotate in a fixed order (VRR §4.2), so a
 * scenario can look up the primary of a future view and inject faults into that replica.
 */
final class VsrTestCluster {
  static final Duration TIMEOUT = Duration.ofSeconds(5);

  private final Scenario scenario;
  private final long view;

  private VsrTestCluster(Scenario scenario) {
    this.scenario = scenario;
    this.view = viewOf(scenario.leader());
  }

  /** Starts a group and commits a few ops. */
  static VsrTestCluster start(int nodes, long seed) {
    return start(VsrConfig.defaults(), nodes, seed);
  }

  /** Starts a group with the given configuration and commits a few ops. */
  static VsrTestCluster start(VsrConfig config, int nodes, long seed) {
    Scenario scenario = Scenario.of(VsrWorlds.with(config)).nodes(nodes).seed(seed).start();
    scenario.await(scenario.client(1).put(1, 10));
    scenario.await(scenario.client(2).put(2, 20));
    scenario.untilEqual();
    return new VsrTestCluster(scenario);
  }

  /** Wraps a running group that has a primary. */
  static VsrTestCluster of(Scenario scenario) {
    return new VsrTestCluster(scenario);
  }

  Scenario scenario() {
    return scenario;
  }

  /** Returns the view in which the scenario starts. */
  long view() {
    return view;
  }

  /** Returns the primary of view {@code view() + later}. */
  SimNode primary(int viewOffset) {
    int nodes = scenario.cluster().nodes().size();
    return scenario.node((int) ((view + viewOffset) % nodes) + 1);
  }

  static long viewOf(SimNode node) {
    ReplicaStatus status = node.status();
    return status == null ? -1 : status.epoch();
  }

  /** Waits for a primary other than the given nodes. */
  SimNode awaitNewLeader(SimNode... excluded) {
    return scenario.untilAnotherLeads(TIMEOUT, excluded);
  }

  /** Returns the last op that any replica has committed. */
  long committed() {
    return scenario.cluster().oracle().lastSlot();
  }

  Link link(SimNode from, SimNode to) {
    return scenario.cluster().network().link(from.id().value(), to.id().value());
  }

  void cut(SimNode one, SimNode other) {
    scenario.happens("cut " + one.id() + " " + other.id());
  }

  /** Disconnects a client from all replicas but one. */
  void pinClient(int client, SimNode only) {
    for (SimNode node : scenario.cluster().nodes()) {
      if (node != only) {
        scenario.happens("cut " + node.id() + " c" + client);
      }
    }
  }

  /** Restores all network links without restarting any replica. */
  void healNetwork() {
    scenario.cluster().network().heal();
  }

  /** Submits ops to an isolated primary, waiting for each to reach its disk. */
  List<Pending> prepareWhileIsolated(SimNode primary, int client, int ops) {
    List<Pending> writes = new ArrayList<>();
    for (int i = 1; i <= ops; i++) {
      final long before = primary.disk().lastSlot();
      writes.add(scenario.client(client).put(i % 10, 1_000L * client + i));
      scenario.until(
          () -> primary.disk().lastSlot() > before,
          TIMEOUT,
          "op " + i + " is durable on the primary");
    }
    return writes;
  }
}
