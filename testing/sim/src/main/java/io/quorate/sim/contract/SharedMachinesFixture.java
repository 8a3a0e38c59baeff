// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.contract;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;

import io.quorate.api.NodeId;
import io.quorate.api.ReadConsistency;
import io.quorate.api.effect.EffectOptions;
import io.quorate.core.protocol.ReplicaStatus;
import io.quorate.sim.cluster.SimBackend;
import io.quorate.sim.cluster.SimMachines;
import io.quorate.sim.cluster.SimNode;
import io.quorate.sim.scenario.Scenario;
import io.quorate.sim.workload.KvClient;
import io.quorate.sim.world.SimRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;

/** Several simulated groups on the same machines. Only {@link #first} may be run. */
final class SharedMachinesFixture {
  final List<Scenario> groups = new ArrayList<>();
  final Scenario first;
  final SimMachines machines;

  SharedMachinesFixture(Supplier<SimBackend> backend, int count, long seed) {
    this(backend, count, seed, 3);
  }

  private SharedMachinesFixture(Supplier<SimBackend> backend, int count, long seed, int nodes) {
    for (int i = 0; i < count; i++) {
      groups.add(
          Scenario.of(backend.get())
              .nodes(nodes)
              .seed(seed * 1000 + i)
              .effects(EffectOptions.DEFAULT)
              .startCold());
    }
    first = groups.getFirst();
    machines = new SimMachines(groups.stream().map(Scenario::cluster).toList());
  }

  /** Starts groups and waits until they sleep and their timeouts have warmed up. */
  static SharedMachinesFixture asleep(Supplier<SimBackend> backend, int count) {
    var fixture = new SharedMachinesFixture(backend, count, 1);
    fixture.first.run(ofSeconds(7));
    fixture.awaitSleep();
    return fixture;
  }

  /**
   * Starts a group of five in which n4 is down and n5 has lost its disk, and waits until it sleeps.
   * With Raft and Paxos, n5 cannot recover without n4.
   */
  static SharedMachinesFixture asleepWithLostDisk(Supplier<SimBackend> backend) {
    var fixture = new SharedMachinesFixture(backend, 1, 1, 5);
    Scenario s = fixture.first;
    s.cluster().expectChanges();
    fixture.awaitSleep();
    s.puts(1, 3, 0);
    fixture.kill(s.node(4).id());
    fixture.kill(s.node(5).id());
    s.node(5).loseDisk();
    s.restart(s.node(5));
    s.run(ofSeconds(10));
    fixture.awaitSleep();
    return fixture;
  }

  void awaitSleep() {
    for (int i = 0; i < 150 && !groups.stream().allMatch(SharedMachinesFixture::isAsleep); i++) {
      first.run(ofMillis(100));
    }
    for (Scenario group : groups) {
      group.until(() -> isAsleep(group), Duration.ZERO, "the group sleeps");
    }
  }

  /** Returns true if all live replicas sleep with the same leader and commit slot. */
  static boolean isAsleep(Scenario group) {
    SimNode leader = group.cluster().leader();
    return leader != null
        && group.cluster().nodes().stream()
            .filter(SimNode::isLive)
            .allMatch(node -> {
              ReplicaStatus status = statusOf(node);
              return status.details().containsKey("asleep")
                  && leader.id().equals(status.leader())
                  && status.commitSlot() == leader.commitSlot();
            });
  }

  static ReplicaStatus statusOf(SimNode node) {
    return Objects.requireNonNull(node.report()).protocol();
  }

  /** Returns the number of role changes in the first group. */
  long roleChanges() {
    return first.cluster().nodes().stream()
        .mapToLong(node -> SimMachines.runtimeOf(node).components().metrics().roleChanges().sum())
        .sum();
  }

  /** Kills a process, whose kernel closes its connections. */
  void kill(NodeId machine) {
    machines.replicasOn(machine).forEach(SimNode::crash);
    groups.forEach(group -> group.cluster().nodes().forEach(node -> node.loseConnection(machine)));
  }

  /**
   * Alternates faults, calls and idle periods, and checks that all groups recover without a caller.
   */
  void runRandomFaults() {
    SimRandom random = first.world().random("machines");
    for (int round = 0; round < 6; round++) {
      awaitSleep();
      for (int left = 1 + random.below(3); left > 0; left--) {
        injectFault(random);
        first.run(ofMillis(random.logBetween(1, 3000)));
        KvClient client = random.pick(groups).client(1);
        switch (random.below(5)) {
          case 0 -> client.add(1, 1);
          case 1 -> client.get(1);
          case 2 -> client.get(1, ReadConsistency.bounded(ofMillis(500)));
          default -> {}
        }
        first.run(ofMillis(random.logBetween(1, 3000)));
      }
      groups.forEach(Scenario::heal);
    }
    first.run(ofSeconds(5));
    awaitSleep();
    groups.forEach(Scenario::check);
  }

  private void injectFault(SimRandom random) {
    int number = 1 + random.below(3);
    int other = 1 + (number + random.below(2)) % 3;
    NodeId machine = first.node(number).id();
    switch (random.below(7)) {
      case 0 -> kill(machine);
      case 1 -> machines.replicasOn(machine).forEach(SimNode::crash);
      case 2 -> groups.forEach(group -> group.pause(group.node(number)));
      case 3 -> groups.forEach(group -> group.isolate(group.node(number)));
      case 4 -> groups.forEach(group -> group.cutOneWay(group.node(number), group.node(other)));
      case 5 -> groups.forEach(group -> group.node(other).loseConnection(machine));
      default -> random.pick(groups).node(number).crash();
    }
  }
}
