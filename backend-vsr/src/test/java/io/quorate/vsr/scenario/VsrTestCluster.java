// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.vsr.scenario;

import io.quorate.core.protocol.ReplicaStatus;
import io.quorate.sim.cluster.SimNode;
import io.quorate.sim.scenario.Scenario;
import io.quorate.sim.workload.KvClient.Pending;
import io.quorate.vsr.VsrConfig;
import io.quorate.vsr.world.VsrWorlds;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * The base of scripted scenarios on a simulated VSR group. Primaries rotate in a fixed order (VRR
 * §4.2), so a scenario can look up the primary of a future view and inject faults into that
 * replica.
 */
abstract class VsrTestCluster {
  static final Duration TIMEOUT = Duration.ofSeconds(5);

  Scenario s;

  /** The primary of the first view. The next two fields are the primaries of the next views. */
  SimNode old;

  SimNode second;
  SimNode third;
  private long view;

  /** Starts a group in place of the previous one, and commits a few ops. */
  void start(int nodes, long seed) {
    start(VsrConfig.defaults(), nodes, seed);
  }

  void start(VsrConfig config, int nodes, long seed) {
    s = Scenario.of(VsrWorlds.with(config)).nodes(nodes).seed(seed).start();
    s.await(s.client(1).put(1, 10));
    s.await(s.client(2).put(2, 20));
    s.untilEqual();
    use(s);
  }

  /** Continues with a running group that has a primary. */
  void use(Scenario scenario) {
    s = scenario;
    view = viewOf(s.leader());
    old = primary(0);
    second = primary(1);
    third = primary(2);
  }

  /** Returns the view in which the scenario starts. */
  long view() {
    return view;
  }

  /** Returns the primary of view {@code view() + later}. */
  SimNode primary(int viewOffset) {
    int nodes = s.cluster().nodes().size();
    return s.node((int) ((view + viewOffset) % nodes) + 1);
  }

  static long viewOf(SimNode node) {
    ReplicaStatus status = node.status();
    return status == null ? -1 : status.epoch();
  }

  /** Waits for a primary other than the given nodes. */
  SimNode awaitNewLeader(SimNode... excluded) {
    return s.untilAnotherLeads(TIMEOUT, excluded);
  }

  /** Returns the last op that any replica has committed. */
  long committed() {
    return s.cluster().oracle().lastSlot();
  }

  /** Disconnects a client from all replicas but one. */
  void pinClient(int client, SimNode only) {
    for (SimNode node : s.cluster().nodes()) {
      if (node != only) {
        s.happens("cut " + node.id() + " c" + client);
      }
    }
  }

  /** Restores all network links without restarting any replica. */
  void healNetwork() {
    s.cluster().network().heal();
  }

  /** Submits ops to an isolated primary, waiting for each to reach its disk. */
  List<Pending> prepareWhileIsolated(SimNode primary, int client, int ops) {
    List<Pending> writes = new ArrayList<>();
    for (int i = 1; i <= ops; i++) {
      final long before = primary.disk().lastSlot();
      writes.add(s.client(client).put(i % 10, 1_000L * client + i));
      s.until(
          () -> primary.disk().lastSlot() > before,
          TIMEOUT,
          "op " + i + " is durable on the primary");
    }
    return writes;
  }
}
