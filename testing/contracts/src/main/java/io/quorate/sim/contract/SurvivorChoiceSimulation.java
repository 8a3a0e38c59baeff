// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.contract;

import io.quorate.api.Receipt;
import io.quorate.api.ReplicatedLog;
import io.quorate.core.client.ClientOptions;
import io.quorate.core.identity.Membership;
import io.quorate.core.log.Entry;
import io.quorate.core.port.Backend;
import io.quorate.core.recovery.ForcedRecovery;
import io.quorate.sim.cluster.ClusterOptions;
import io.quorate.sim.cluster.SimBackend;
import io.quorate.sim.cluster.SimCluster;
import io.quorate.sim.cluster.SimNode;
import io.quorate.sim.disk.SimDisk;
import io.quorate.sim.disk.SimLogStore;
import io.quorate.sim.disk.SimSnapshotStore;
import io.quorate.sim.trace.TraceLog;
import io.quorate.sim.world.CrashSwitch;
import io.quorate.sim.world.World;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Loses three of five replicas, and chooses between a deposed leader with a long log and a follower
 * of its successor.
 */
public final class SurvivorChoiceSimulation {
  private static final long MILLISECOND = 1_000_000;
  private static final int UNCOMMITTED_WRITES = 8;

  /** Steps 3 and 4 of "Choose the survivor" in docs/operating/recovery.md. */
  private static final Comparator<Survivor> BY_EPOCH_THEN_LENGTH =
      Comparator.comparingLong((Survivor one) -> one.plan().logEpoch())
          .thenComparingLong(Survivor::lastSlot);

  private record Survivor(SimNode node, ForcedRecovery plan) {
    long lastSlot() {
      return plan.head().slot();
    }

    boolean hasCommittedEntriesOf(Survivor other) {
      long slot = other.plan.commitSlot();
      return lastSlot() >= slot
          && plan.entryEpochs()
              .floorEntry(slot)
              .getValue()
              .equals(other.plan.entryEpochs().get(slot));
    }
  }

  private SurvivorChoiceSimulation() {}

  /** Returns the failure, or null if the chosen survivor has the acknowledged write. */
  public static @Nullable String run(SimBackend backend, long seed) {
    World world = new World(seed, 5_000_000, new TraceLog(false));
    SimCluster group =
        new SimCluster(
            world, ClusterOptions.calm(5), backend, node -> new ContractTestStateMachine());
    group.start();
    GroupFaultInjector driver = new GroupFaultInjector(group, world.random("survivors"));
    ReplicatedLog cutOff =
        group.client(DisasterRecoveryClients.WRITERS.getFirst(), ClientOptions.DEFAULT);
    driver.runUntil(write(cutOff)::isDone, "the first write completes");
    SimNode deposed = driver.awaitLeader();
    driver.isolateWithClient(deposed);
    for (int i = 0; i < UNCOMMITTED_WRITES; i++) {
      var _ = write(cutOff);
      driver.run(10 * MILLISECOND);
    }
    deposed.crash();

    SimNode successor = driver.awaitLeader();
    CompletableFuture<Receipt> acknowledged = write(group.client("other", ClientOptions.DEFAULT));
    driver.runUntil(acknowledged::isDone, "the new leader acknowledges a write");
    driver.run(100 * MILLISECOND);
    Entry committed = Objects.requireNonNull(group.oracle().entry(successor.commitSlot()));
    List<SimNode> followers = new ArrayList<>(group.nodes());
    followers.removeAll(List.of(deposed, successor));
    group.nodes().forEach(SimNode::crash);

    Survivor stale = dryRun(group, deposed);
    Survivor current = dryRun(group, followers.getFirst());
    if (stale.lastSlot() <= current.lastSlot()) {
      return "expected the deposed leader to have the longer log, but it ends at slot %s and the follower's at %s"
          .formatted(stale.lastSlot(), current.lastSlot());
    }
    // The order must also be right on its own, because a replica may record a commit late.
    List<Survivor> both = List.of(stale, current);
    for (List<Survivor> candidates : List.of(withAllCommittedEntries(both), both)) {
      SimNode chosen = Collections.max(candidates, BY_EPOCH_THEN_LENGTH).node();
      Entry kept = chosen.disk().entry(committed.slot());
      if (kept == null || !kept.hash().equals(committed.hash())) {
        return chosen.id()
            + " lacks the acknowledged write at index "
            + acknowledged.join().index();
      }
    }
    return world.failure();
  }

  /** Step 2 of "Choose the survivor" in docs/operating/recovery.md. */
  private static List<Survivor> withAllCommittedEntries(List<Survivor> survivors) {
    Survivor committer =
        Collections.max(survivors, Comparator.comparingLong(one -> one.plan().commitSlot()));
    return survivors.stream().filter(one -> one.hasCommittedEntriesOf(committer)).toList();
  }

  private static CompletableFuture<Receipt> write(ReplicatedLog log) {
    return log.submitIdempotent(ContractTestStateMachine.bytes("note a"));
  }

  private static Survivor dryRun(SimCluster group, SimNode node) {
    SimDisk disk = node.disk();
    try {
      return new Survivor(
          node,
          ForcedRecovery.plan(
              group.backend(),
              node.id(),
              Membership.read(disk.members(), node.id(), group.members(), 0),
              new SimLogStore(
                  disk,
                  new CrashSwitch(),
                  group.world().random("dry run"),
                  (write, discarded) -> {}),
              new SimSnapshotStore(disk, new CrashSwitch()),
              0,
              seal -> true));
    } catch (Backend.CannotRecover e) {
      throw new AssertionError("the dry run rejected " + node.id(), e);
    }
  }
}
