// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.cluster;

import io.quorate.api.NodeId;
import io.quorate.core.group.BackendSpec;
import io.quorate.core.group.Configuration;
import io.quorate.core.group.LogSeal;
import io.quorate.core.log.Entry;
import io.quorate.core.port.Backend;
import io.quorate.sim.disk.SimDisk;
import io.quorate.sim.oracle.Oracle;
import io.quorate.sim.oracle.ProtocolInvariant;
import io.quorate.sim.trace.TraceKind;
import io.quorate.sim.world.World;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the backend switches of a run and checks the invariants that span them. A generation is
 * the period between two switches, and ends with a seal command. The generations are derived from
 * the committed log, independently of the replicas.
 */
final class BackendSwitchHistory {
  /** A seal command that ended a generation, and its index in the log. */
  private record SealPosition(LogSeal seal, long index) {}

  private final SimCluster cluster;
  private final World world;
  private final BackendCatalog catalog;
  private final BackendSpec initial;
  private final List<SimBackendGeneration> generations = new ArrayList<>();

  /** The committed seals. The element at index n is the seal that ended generation n. */
  private final List<SealPosition> seals = new ArrayList<>();

  /** The replicas that have started the latest generation. */
  private final Set<NodeId> started = new TreeSet<>();

  BackendSwitchHistory(SimCluster cluster, List<SimPlugin> plugins) {
    this.cluster = cluster;
    world = cluster.world();
    catalog = new BackendCatalog(cluster, plugins, this::checkRetirement);
    initial = catalog.randomSpec(cluster.protocol(), world.random("initial backend"));
    cluster.oracle().onSeal(this::onSealCommitted);
    add(initial, cluster.oracle());
    cluster.activate(latest());
  }

  BackendCatalog catalog() {
    return catalog;
  }

  SimBackendGeneration latest() {
    return generations.getLast();
  }

  SimBackendGeneration get(int generation) {
    return generations.get(generation);
  }

  BackendSpec spec(int generation) {
    return generation == 0 ? initial : seals.get(generation - 1).seal.successor();
  }

  boolean isSealed(int generation) {
    return generation < seals.size();
  }

  /**
   * Returns true if a backend switch or a membership change has removed the node from the group
   * since the given generation.
   */
  boolean wasRemoved(NodeId node, int generation) {
    return latest().oracle().isRemoved(node)
        || seals.stream()
            .skip(Math.max(0, generation - 1))
            .anyMatch(end -> !end.seal.members().has(node));
  }

  private void add(BackendSpec spec, Oracle oracle) {
    List<ProtocolInvariant> invariants = catalog.configure(spec).invariants().get();
    oracle.describeWith(invariants);
    generations.add(
        new SimBackendGeneration(generations.size(), catalog.backend(spec), invariants, oracle));
  }

  private void onSealCommitted(Entry entry, long index, byte[] payload) {
    SimBackendGeneration old = latest();
    LogSeal proposed = LogSeal.decode(payload);
    Configuration members = old.oracle().members();
    if (proposed.generation() != old.number() + 1
        || (!old.usesObjectStore()
            && members != null
            && !members.members().equals(proposed.members().members()))) {
      world.coverage().hit("switch.outdated seal");
      return;
    }
    LogSeal seal = proposed.appliedAt(entry.slot(), entry.epoch());
    seals.add(new SealPosition(seal, index));
    started.clear();
    add(
        seal.successor(),
        old.oracle().seal(catalog.configure(seal.successor()).traits(), seal.members()));
    String pair = old.backend().name() + " to " + seal.successor().name();
    world.coverage().hit("switch." + pair);
    world.trace(
        TraceKind.LIFE,
        "world",
        "switch "
            + seal.generation()
            + " from "
            + pair
            + " at slot "
            + seal.slot()
            + ", members "
            + seal.members(),
        index);
    // After a switch to an object store, faults must not wipe the disks until the new log exists.
    // Keep the old generation active until onApplied() sees an entry of the new one.
    cluster.activate(latest().usesObjectStore() ? old : latest());
  }

  /**
   * Checks that a replica or an operator uses the backend that was committed for the given
   * generation.
   */
  void checkSuccessor(String observer, int generation, BackendSpec spec) {
    if (generation > seals.size() || (generation > 0 && !spec.equals(spec(generation)))) {
      world.fail(
          "two successors: "
              + observer
              + " uses backend "
              + spec
              + " in generation "
              + generation
              + ", but no committed seal specifies that backend");
    }
  }

  /** Checks that a replica does not apply a command after the seal that ended its generation. */
  void checkCommand(NodeId node, int generation, long index) {
    if (isSealed(generation) && index > seals.get(generation).index) {
      world.fail(
          node
              + " applied command "
              + index
              + " after the seal at index "
              + seals.get(generation).index);
    }
  }

  /**
   * Checks that an applied entry matches the committed log and does not follow a seal.
   *
   * @param pending the seal that the replica has accepted, or null if it is not sealed
   */
  void onApplied(NodeId node, int generation, Entry entry, @Nullable LogSeal pending) {
    LogSeal end = isSealed(generation) ? seals.get(generation).seal : null;
    LogSeal expected = end != null && entry.slot() == end.slot() ? end : null;
    Entry chained = latest().oracle().entry(entry.slot());
    if (end != null && entry.slot() > end.slot()) {
      world.fail(node + " applied " + entry + " after the seal at slot " + end.slot());
    } else if (chained == null || !chained.hash().equals(entry.hash())) {
      world.fail(
          node + " applied " + entry + ", but the committed entry at that slot is " + chained);
    } else if (!Objects.equals(expected, pending)) {
      world.fail(
          "two successors: "
              + node
              + " accepted the seal "
              + pending
              + ", but the expected seal is "
              + expected);
    }
    Entry parent = latest().oracle().entry(entry.slot() - 1);
    if (parent != null
        && (!parent.hash().equals(entry.parentHash())
            || entry.epoch() < parent.epoch()
            || entry.firstIndex() != parent.lastIndex() + 1)) {
      world.fail(
          node
              + " applied "
              + entry
              + ", whose parent hash, epoch or index is inconsistent with the previous entry "
              + parent);
    }
    if (generation == latest().number()) {
      cluster.activate(latest());
    }
  }

  /** Checks that every leader has a higher epoch than all leaders of earlier generations. */
  void checkEpochs() {
    long highest = -1;
    for (SimBackendGeneration generation : generations) {
      SortedMap<Long, NodeId> leaders = generation.oracle().leaders();
      if (!leaders.isEmpty()) {
        if (leaders.firstKey() <= highest) {
          world.fail(
              "generation "
                  + generation.number()
                  + " has a leader in epoch "
                  + leaders.firstKey()
                  + ", but an earlier generation reached epoch "
                  + highest);
        }
        highest = leaders.lastKey();
      }
    }
  }

  /**
   * Checks that a replica deletes its log only after the entries are stored in its own snapshot or
   * in the next backend.
   */
  void checkLogDeletion(SimNode node) {
    SimDisk disk = node.disk();
    Entry last = disk.entry(disk.lastSlot());
    if (last == null) {
      return;
    }
    int generation = generationOf(last.epoch());
    boolean saved =
        isSealed(generation)
            && disk.snapshotSlots().stream()
                .anyMatch(slot -> slot >= seals.get(generation).seal.slot());

    if (!saved && !hasDurableSuccessor(generation)) {
      world.fail(
          node.id()
              + " deleted the old log before its entries were durable in a snapshot or the new"
              + " backend");
    }
  }

  /**
   * Checks that a replica starts in recovery mode if it switches to the current backend for a
   * second time. Such a replica has lost the votes that it cast after the first switch. Rolled-back
   * disks are exempt, since only peers can detect them.
   *
   * @param converted whether the replica has just replaced its log
   */
  void checkStart(SimNode node, int generation, boolean converted) {
    if (generation != latest().number() || latest().usesObjectStore()) {
      return;
    }
    boolean startedBefore = !started.add(node.id());
    if (startedBefore && converted && !node.isRolledBack() && !isMarkedAsLost(node.disk())) {
      world.fail(
          node.id()
              + " may vote twice: it lost its disk in generation "
              + generation
              + " and rejoined without recovery");
    }
  }

  private boolean isMarkedAsLost(SimDisk disk) {
    try {
      return Arrays.equals(
          disk.hardState(), latest().backend().afterLostDisk(cluster.members().size()));
    } catch (Backend.CannotRecover e) {
      return false;
    }
  }

  /** Returns the latest generation that used a backend, or 0 if none did. */
  int generationOf(BackendSpec backend) {
    int generation = seals.size();
    while (generation > 0 && !spec(generation).equals(backend)) {
      generation--;
    }
    return generation;
  }

  private int generationOf(long epoch) {
    return (int) seals.stream().filter(end -> end.seal.epochFloor() <= epoch).count();
  }

  private void checkRetirement(long epoch) {
    world.coverage().hit("switch.log retired");
    int generation = generationOf(epoch);
    if (!hasDurableSuccessor(generation)) {
      world.fail(
          "a replica retired the log of generation "
              + generation
              + " before the new backend had committed an entry");
    }
  }

  /**
   * Returns true if the next backend has committed an entry. The checks for that backend have
   * already verified that the entry is durable.
   */
  private boolean hasDurableSuccessor(int generation) {
    return isSealed(generation) && latest().oracle().lastSlot() > seals.get(generation).seal.slot();
  }
}
