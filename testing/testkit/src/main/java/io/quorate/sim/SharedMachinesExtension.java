// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim;

import io.quorate.api.NodeId;
import io.quorate.sim.cluster.ClusterOptions;
import io.quorate.sim.cluster.SimBackend;
import io.quorate.sim.cluster.SimCluster;
import io.quorate.sim.cluster.SimMachines;
import io.quorate.sim.cluster.SimNode;
import io.quorate.sim.net.Link;
import io.quorate.sim.trace.TraceLog;
import io.quorate.sim.workload.KvWorkload;
import io.quorate.sim.workload.WorkloadOptions;
import io.quorate.sim.world.World;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Runs a second, mostly idle group on the same machines. It shares their partitions, pauses and
 * most crashes, and has its own checks. Periods of congestion stand for thousands of further
 * groups.
 */
final class SharedMachinesExtension extends SimulationExtension {
  private static final long STEP_NANOS = 20 * MILLI;

  private final SimCluster second;
  private final KvWorkload load;
  private final SimMachines machines;
  private final Set<NodeId> down = new TreeSet<>();

  SharedMachinesExtension(SimRun run) {
    super(run, "groups");

    World own = new World(random.nextLong(), SimRun.eventsMax(plan), new TraceLog(false));
    load = new KvWorkload(own, WorkloadOptions.CALM.withClients(1));
    // The run's own backend may hold the state of its invariants.
    String name = run.backend.name();
    SimBackend backend =
        Simulation.BUILT_IN.contains(name) ? Backends.simulated(name) : run.backend;
    second =
        new SimCluster(
            own,
            ClusterOptions.calm(cluster.machines().size()),
            backend.ordinarily(),
            load::stateMachine);
    load.connect(second);
    machines = new SimMachines(List.of(cluster, second));
    second.start();
    load.start();
    world.every(STEP_NANOS, this::step);
  }

  private void step() {
    for (NodeId machine : second.members()) {
      copyProcessState(cluster.node(machine), second.node(machine));
      for (NodeId peer : second.members()) {
        copyLinkState(
            cluster.network().link(machine.value(), peer.value()),
            second.network().link(machine.value(), peer.value()));
      }
    }
    load.profile().setQuiet(!random.chance(0.01));
    if (!stopped && random.chance(0.004)) {
      boolean congested = random.coin();
      world.traceFault(congested ? "congestion" : "no congestion");
      machines.setCongested(congested);
      if (congested) {
        world.coverage().hit("groups.congested");
        machines.reserveWakeUps(random.below(400));
      }
    }
  }

  private void copyProcessState(SimNode from, SimNode to) {
    if (from.isUp() || stopped || from.isGone() || from.isDead()) {
      down.remove(to.id());
      to.start();
    } else if (down.add(to.id()) && random.chance(0.7)) {
      to.crash();
    }
    if (from.isPaused()) {
      to.pause(false);
    } else {
      to.resume();
    }
  }

  private static void copyLinkState(Link from, Link to) {
    if (from.isCut() != to.isCut() || from.isClogged() != to.isClogged()) {
      to.heal();
      if (from.isCut()) {
        to.cut();
      }
      if (from.isClogged()) {
        to.clog();
      }
    }
  }

  @Override
  public void stop() {
    super.stop();
    machines.setCongested(false);
    load.stop();
    load.startLivenessCheck();
  }

  @Override
  public @Nullable String describePendingWork() {
    return load.hasRecovered() && load.inFlight() == 0
        ? null
        : "the second group on the machines cannot commit a command";
  }

  @Override
  public void finish() {
    load.finish();
    if (second.world().failure() != null) {
      world.fail("group 1: " + second.world().failure());
    }
  }
}
