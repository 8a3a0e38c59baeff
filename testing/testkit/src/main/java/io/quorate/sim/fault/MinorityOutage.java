// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.fault;

import io.quorate.sim.cluster.SimCluster;
import io.quorate.sim.cluster.SimNode;
import io.quorate.sim.world.SimRandom;
import io.quorate.sim.world.World;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;

/** Keeps random machines broken for an unlimited time, but leaves a healthy quorum. */
public final class MinorityOutage {
  /** A stalled write cannot be released early, so a hung disk is a series of short stalls. */
  private static final long STALL_NANOS = 500_000_000;

  private enum Defect {
    DOWN,
    PAUSED,
    ISOLATED,
    MUTE,
    DEAF,
    SOME_LINKS_CUT,
    DISK_FULL,
    DISK_HUNG,
    STORE_CUT
  }

  private final SimCluster cluster;
  private final World world;
  private final SimRandom random;
  private final List<SimNode> broken = new ArrayList<>();
  private final List<String> defects = new ArrayList<>();
  private boolean ended;

  /** Chooses as many machines as the group can spare. */
  public MinorityOutage(SimCluster cluster) {
    this.cluster = cluster;
    this.world = cluster.world();
    this.random = world.random("minority outage");
    List<SimNode> candidates = cluster.nodes();
    candidates.removeIf(node -> node.isGone() || node.isDead());
    while (!candidates.isEmpty()) {
      broken.add(candidates.remove(random.below(candidates.size())));
      if (!leavesQuorum()) {
        broken.removeLast();
      }
    }
  }

  /** Returns the chosen machines. */
  public List<SimNode> broken() {
    return broken;
  }

  /**
   * Returns true if the other machines form a quorum. A membership change or a backend switch that
   * was in progress can change the result.
   */
  public boolean leavesQuorum() {
    return HealthyQuorum.remains(cluster, broken);
  }

  /** Gives each chosen machine one or two defects. */
  public void start() {
    for (SimNode node : broken) {
      List<Defect> unused = new ArrayList<>(List.of(Defect.values()));
      unused.remove(Defect.STORE_CUT);
      boolean storeCut = cluster.bucket() != null && random.chance(0.4);
      inject(node, storeCut ? Defect.STORE_CUT : unused.remove(random.below(unused.size())));
      if (random.chance(storeCut ? 0.6 : 0.25)) {
        inject(node, random.pick(unused));
      }
    }
  }

  /** Heals all machines. */
  public void end() {
    ended = true;
    world.traceFault("the minority heals");
    cluster.heal();
  }

  /** Records a defect for the trace and for the report of a failure. */
  public void note(SimNode node, String defect) {
    defects.add(node.machine() + " " + defect);
    world.coverage().hit("minority." + defect);
    world.traceFault("minority: " + defects.getLast());
  }

  private void inject(SimNode node, Defect defect) {
    note(node, defect.name().toLowerCase(Locale.ROOT).replace('_', ' '));
    switch (defect) {
      case DOWN -> keep(node::crash);
      case PAUSED -> keep(() -> node.pause(false));
      case ISOLATED -> cutLinks(node, 1, 1);
      case MUTE -> cutLinks(node, 1, 0);
      case DEAF -> cutLinks(node, 0, 1);
      case SOME_LINKS_CUT -> cutLinks(node, 0.4, 0.4);
      case DISK_FULL -> node.disk().setFull(true);
      case DISK_HUNG -> keep(() -> node.disk().stallUntil(world.now() + STALL_NANOS));
      case STORE_CUT -> Objects.requireNonNull(cluster.bucket()).faults().cut(node.machine());
    }
  }

  /** Repeats a fault until the outage ends, because an earlier fault may still restart the node. */
  private void keep(Runnable fault) {
    if (!ended) {
      fault.run();
      world.after(STALL_NANOS / 2, () -> keep(fault));
    }
  }

  private void cutLinks(SimNode node, double outgoingRate, double incomingRate) {
    for (SimNode peer : cluster.nodes()) {
      if (peer != node && random.chance(outgoingRate)) {
        node.linkTo(peer).cut();
      }
      if (peer != node && random.chance(incomingRate)) {
        peer.linkTo(node).cut();
      }
    }
  }

  @Override
  public String toString() {
    return String.join(", ", defects);
  }
}
