// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.fault;

import io.quorate.core.protocol.AdminCommand;
import io.quorate.sim.cluster.SimCluster;
import io.quorate.sim.cluster.SimNode;
import io.quorate.sim.net.Link;
import io.quorate.sim.world.SimRandom;
import io.quorate.sim.world.World;
import java.util.ArrayList;
import java.util.List;

/**
 * Injects the faults that an {@link ElectionStormInjector} uses to cause elections. Each fault
 * lasts until {@link #healAll} is called.
 */
final class LeaderDisruptor {
  /** A type of fault that triggers an election. */
  enum Kind {
    CRASH,
    PAUSE,
    ISOLATE,
    CUT_SOME_LINKS,
    STALL_SOME_LINKS,
    RESET_CONNECTIONS,
    TRANSFER
  }

  private final World world;
  private final SimCluster cluster;
  private final SimRandom random;
  private final List<Runnable> undo = new ArrayList<>();

  LeaderDisruptor(World world, SimCluster cluster, SimRandom random) {
    this.world = world;
    this.cluster = cluster;
    this.random = random;
  }

  void disrupt(SimNode leader, Kind kind) {
    trace("disrupts the leader " + leader.id() + ": " + kind);
    switch (kind) {
      case CRASH -> {
        leader.crash();
        leader.breakConnections(random);
        undo.add(leader::start);
      }
      case PAUSE -> {
        leader.pause(random.chance(0.5));
        undo.add(leader::resume);
      }
      case ISOLATE -> cutAll(leader);
      case CUT_SOME_LINKS -> randomPeers(leader).forEach(other -> cut(leader, other));
      case STALL_SOME_LINKS -> randomPeers(leader).forEach(other -> stall(leader, other));
      case RESET_CONNECTIONS -> {
        leader.breakConnections(random);
        peersOf(leader).forEach(other -> cut(leader, other));
      }
      case TRANSFER -> transfer(leader);
    }
  }

  /**
   * Transfers leadership to a random peer. Half of the time, also drops that peer's messages to the
   * old leader, so that the old leader does not learn of the election from it.
   */
  private void transfer(SimNode leader) {
    List<SimNode> others = peersOf(leader);
    if (!others.isEmpty()) {
      SimNode successor = random.pick(others);
      leader.order(new AdminCommand.TransferLeadership(successor.id()));
      if (random.chance(0.5)) {
        cut(successor, leader);
      }
    }
  }

  /** Cuts a replica off from all others, so that it falls behind. */
  void isolate(SimNode node) {
    trace("isolates " + node.id());
    cutAll(node);
  }

  /** Cuts the link from the leader to one replica. */
  void cutLinkFromLeader(SimNode leader, SimNode from) {
    trace("cuts the link from " + leader.id() + " to " + from.id());
    cut(leader, from);
  }

  /** Restarts all running replicas except the leader. */
  void restartFollowers() {
    for (SimNode node : cluster.nodes()) {
      if (node.isLive() && !node.isLeader()) {
        node.crash();
        node.start();
      }
    }
  }

  /** Heals all faults that this instance has injected. */
  void healAll() {
    if (!undo.isEmpty()) {
      trace("heals the faults that it injected");
      undo.forEach(Runnable::run);
      undo.clear();
    }
  }

  private void cutAll(SimNode node) {
    for (SimNode other : peersOf(node)) {
      cut(node, other);
      cut(other, node);
    }
  }

  private void cut(SimNode from, SimNode to) {
    Link link = from.linkTo(to);
    link.cut();
    undo.add(link::repair);
  }

  private void stall(SimNode from, SimNode to) {
    Link link = from.linkTo(to);
    link.clog();
    undo.add(link::unclog);
  }

  List<SimNode> peersOf(SimNode node) {
    return cluster.nodes().stream().filter(other -> other != node && !other.isGone()).toList();
  }

  private List<SimNode> randomPeers(SimNode node) {
    return peersOf(node).stream().filter(other -> random.chance(0.8)).toList();
  }

  private void trace(String text) {
    world.traceFault("election storm " + text);
  }
}
