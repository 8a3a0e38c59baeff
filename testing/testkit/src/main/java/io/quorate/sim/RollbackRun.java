// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim;

import io.quorate.core.log.Entry;
import io.quorate.sim.cluster.ClusterOptions;
import io.quorate.sim.cluster.SimBackend;
import io.quorate.sim.cluster.SimCluster;
import io.quorate.sim.cluster.SimNode;
import io.quorate.sim.disk.SimDisk;
import io.quorate.sim.objectstore.SimBucket;
import io.quorate.sim.workload.RollbackClients;
import io.quorate.sim.world.Participant;
import io.quorate.sim.world.SimRandom;
import io.quorate.sim.world.World;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/**
 * Rolls all disks of a group, and its bucket, back to earlier copies while clients keep running.
 *
 * <p>A rollback loses acknowledged writes, which all other checks forbid. It therefore uses a new
 * group, after the rest of the run. That group is quiet, so that it reissues the same session ids.
 */
final class RollbackRun {
  private static final long SECOND = 1_000_000_000;
  private static final int ROLLBACKS = 3;

  private record Copy(
      List<SimDisk.Copy> disks, Map<String, byte[]> objects, List<Entry> log, long lastIndex) {}

  private final SimPlan plan;
  private final SimBackend backend;
  private final World world;
  private final SimRandom random;
  private final RollbackClients clients;
  private SimCluster group;

  private RollbackRun(SimPlan plan, SimBackend tested, World world) {
    this.plan = plan;
    // The invariants of a protocol may assume that they have seen the whole history.
    this.backend = new SimBackend(tested.name(), tested.create(), tested.traits(), List::of);
    this.world = world;
    this.random = world.random("rollback");
    this.clients = new RollbackClients(world, this::group);
    this.group = newGroup();
  }

  static Participant attach(SimRun run) {
    return new Participant() {
      @Override
      public void finish() {
        World outer = run.world;
        World world = new World(run.plan.seed(), 1_000_000, outer.trace());
        world.runUntil(outer.now());
        new RollbackRun(run.plan, run.backend.ordinarily(), world).run();
        world
            .coverage()
            .counts()
            .forEach((name, count) -> outer.coverage().hit("rollback." + name, count));
        String failure = world.failure();
        if (failure != null) {
          outer.fail("in the group that is rolled back: " + failure);
        }
      }
    };
  }

  private SimCluster group() {
    return group;
  }

  private SimCluster newGroup() {
    ClusterOptions options = ClusterOptions.calm(plan.cluster().nodes());
    return new SimCluster(world, options, backend, node -> clients.newStateMachine());
  }

  private void run() {
    world.traceFault("a new group starts, to be rolled back");
    group.start();
    use();
    // A copy without a group id would become another group, which the clients rightly reject.
    world.runUntil(
        () -> group.nodes().stream().anyMatch(RollbackRun::hasGroupId),
        world.now() + plan.proofNanos());
    for (int i = 0; i < ROLLBACKS && world.failure() == null; i++) {
      Copy copy = stopAndCopy();
      group.start();
      use();
      rollBack(copy);
      use();
      // The first command may find both its connection and its session gone.
      clients.submitFromAll(false);
      awaitCalls();
      clients.submitFromAll(true);
      awaitCalls();
    }
  }

  private static boolean hasGroupId(SimNode node) {
    var membership = node.membership();
    return membership != null && membership.identity().isKnown();
  }

  private void use() {
    if (random.chance(0.7)) {
      world.runUntil(() -> group.leader() != null, world.now() + plan.proofNanos());
    }
    for (int step = 0, steps = 2 + random.below(12); step < steps; step++) {
      if (random.chance(step == 0 ? 0.8 : 0.15)) {
        clients.add();
      } else {
        clients.callAny();
      }
      world.runUntil(world.now() + random.logBetween(SECOND / 10_000, SECOND / 2));
    }
  }

  private void awaitCalls() {
    if (!world.runUntil(clients::isIdle, world.now() + plan.proofNanos())) {
      world.fail("a call did not complete");
    }
  }

  private Copy stopAndCopy() {
    group.nodes().forEach(SimNode::crash);
    List<Entry> log = new ArrayList<>();
    for (long slot = 1; slot <= group.oracle().lastSlot(); slot++) {
      log.add(Objects.requireNonNull(group.oracle().entry(slot)));
    }
    SimBucket bucket = group.bucket();
    return new Copy(
        group.nodes().stream().map(node -> node.disk().copy()).toList(),
        bucket == null ? Map.of() : new TreeMap<>(bucket.objects()),
        log,
        group.oracle().lastIndex());
  }

  private void rollBack(Copy copy) {
    group.nodes().forEach(SimNode::retire);
    world.traceFault("roll back to index " + copy.lastIndex);
    group = newGroup();
    for (int i = 0; i < copy.disks.size(); i++) {
      group.nodes().get(i).disk().putBack(copy.disks.get(i));
    }
    SimBucket bucket = group.bucket();
    if (bucket != null) {
      copy.objects.forEach(bucket::plant);
    }
    group.oracle().inherit(copy.log, copy.lastIndex);
    clients.onRollback(copy.lastIndex);
    group.start();
  }
}
