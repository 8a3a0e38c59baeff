// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.contract;

import io.quorate.api.NodeId;
import io.quorate.api.Role;
import io.quorate.core.group.ChangeRequest;
import io.quorate.core.group.Configuration;
import io.quorate.core.group.MemberChange;
import io.quorate.core.protocol.AdminCommand;
import io.quorate.core.protocol.ReplicaStatus;
import io.quorate.sim.cluster.SimCluster;
import io.quorate.sim.cluster.SimNode;
import io.quorate.sim.world.SimRandom;
import io.quorate.sim.world.World;
import java.util.List;
import java.util.Objects;
import java.util.function.BooleanSupplier;

/** Injects crashes, disk losses and membership changes into a group between two disasters. */
final class GroupFaultInjector {
  private static final long SECOND = 1_000_000_000;
  private static final int WAIT_SECONDS_MAX = 60;

  /** Thrown when an invariant is violated or the group makes no progress. */
  static final class SimulationFailedException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    SimulationFailedException(String message) {
      super(message);
    }
  }

  private final SimCluster group;
  private final World world;
  private final SimRandom random;

  GroupFaultInjector(SimCluster group, SimRandom random) {
    this.group = group;
    this.world = group.world();
    this.random = random;
  }

  void run(long nanos) {
    world.runUntil(world.now() + nanos);
    runUntil(() -> true, "time passes");
  }

  void runUntil(BooleanSupplier condition, String what) {
    if (!world.runUntil(condition, world.now() + WAIT_SECONDS_MAX * SECOND)) {
      throw new SimulationFailedException(
          "timed out after " + WAIT_SECONDS_MAX + " s waiting until " + what);
    }
  }

  SimNode awaitLeader() {
    runUntil(() -> group.leader() != null, "a leader is elected");
    return Objects.requireNonNull(group.leader());
  }

  List<NodeId> voters() {
    Configuration members = group.oracle().configurationOf(awaitLeader().id());
    return members == null || group.bucket() != null ? group.members() : members.voters();
  }

  /** Takes a snapshot on the leader, and returns the leader. */
  SimNode snapshotLeader() {
    SimNode node = awaitLeader();
    node.order(new AdminCommand.TakeSnapshot());
    run(SECOND / 10);
    runUntil(() -> !node.disk().snapshotSlots().isEmpty(), node.id() + " has a snapshot");
    return node;
  }

  /**
   * Partitions the network so that the given replica and the first writing client are isolated from
   * the rest.
   */
  void isolateWithClient(SimNode isolated) {
    for (SimNode other : group.nodes()) {
      if (!other.equals(isolated)) {
        cut(isolated.id().value(), other.id().value());
        cut(DisasterRecoveryClients.WRITERS.getFirst(), other.id().value());
      }
    }
    DisasterRecoveryClients.WRITERS.stream()
        .skip(1)
        .forEach(name -> cut(name, isolated.id().value()));
  }

  private void cut(String one, String other) {
    group.network().link(one, other).cut();
    group.network().link(other, one).cut();
  }

  /** Injects a random fault or membership change, and waits until the group has recovered. */
  void step() {
    List<NodeId> voters = voters();
    SimNode node = group.node(random.pick(voters));
    int choice = group.bucket() != null ? 0 : random.below(4);
    if (choice > 0 && voters.size() < 3) {
      NodeId added = group.nextName();
      changeMembership(new MemberChange.Add(added, added + ":1", false), added, voters.size() + 1);
    } else if (choice > 1) {
      NodeId added = group.nextName();
      changeMembership(
          new MemberChange.Replace(node.id(), added, added + ":1"), added, voters.size());
    } else if (choice == 1 && voters.equals(group.members())) {
      node.loseDisk();
      node.start();
    } else {
      SimNode leader = awaitLeader();
      leader.crash();
      run(random.below(1_000_000_000));
      leader.start();
    }
    run(random.below(500_000_000));
    awaitLeader();
    List<NodeId> now = voters();
    runUntil(
        () -> now.stream().map(group::node).allMatch(GroupFaultInjector::isServing),
        "all voters know the leader");
  }

  private static boolean isServing(SimNode node) {
    ReplicaStatus status = node.status();
    return status != null && status.leader() != null && status.role() != Role.RECOVERING;
  }

  /**
   * Changes the membership and then waits for more than a second. The wait is needed because
   * disaster recovery derives its epoch from the clock, and assumes that VSR reconfigures at most
   * once per second.
   */
  private void changeMembership(MemberChange change, NodeId added, int size) {
    world.coverage().hit("disaster.members changed");
    group.join(added);
    for (int seconds = 0; !voters().contains(added) || voters().size() != size; seconds++) {
      if (seconds == WAIT_SECONDS_MAX) {
        throw new SimulationFailedException(
            "timed out after " + WAIT_SECONDS_MAX + " s waiting until " + added + " is a voter");
      }
      awaitLeader().order(new AdminCommand.ChangeMembers(new ChangeRequest(change, null, true)));
      run(SECOND);
    }
  }
}
