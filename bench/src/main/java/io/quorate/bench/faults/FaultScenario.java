// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.bench.faults;

import io.quorate.sim.cluster.SimNode;
import java.time.Duration;
import java.util.List;
import java.util.Locale;

/** A row of the fault matrix. The partial partitions are the three of the Omni-Paxos paper. */
public enum FaultScenario {
  NONE(3, 10, "No fault.", "A commit takes a round trip and an fsync, or a PUT with S3."),
  LEADER_CRASH(
      3,
      10,
      "The leader's process is killed.",
      "Closed connections start an election at once, but an S3 takeover needs several store"
          + " requests."),
  LEADER_HANG(
      3,
      10,
      "The leader's process hangs for 10 s.",
      "Only timeouts reveal a hang, and those of S3 are longer."),
  LEADER_ISOLATED(
      3,
      10,
      "The leader reaches only its clients for 10 s.",
      "The others take over after a timeout, which is longer with S3."),
  SLOW_DISK(
      3, 10, "The leader's disk stalls for 10 s.", "Followers commit until the leader hands over."),
  SLOW_FOLLOWER(
      3,
      10,
      "A follower's links add 200 ms in each direction.",
      "No protocol waits for the slowest replica."),
  LOSSY_LINK(
      3,
      10,
      "Links between replicas lose 20% of their frames.",
      "A majority needs lost messages to be resent, but S3 commits without its peers."),
  QUORUM_LOSS(
      5,
      10,
      "For 10 s, only one follower of five replicas (the hub) reaches the others.",
      "Raft and Paxos elect the hub directly, but VSR tries the primaries in order."),
  CONSTRAINED_ELECTION(
      5,
      10,
      "As in quorum-loss, but the hub lags and cannot reach the leader.",
      "Raft cannot elect a hub that lacks entries, whereas VSR and Paxos fetch them."),
  CHAINED(
      3,
      10,
      "The link between the leader and one follower fails.",
      "The other follower still hears the leader, and does not help to replace it."),
  POWER_LOSS(
      3,
      2,
      "All machines lose power for 2 s.",
      "All wait for the restart, then for an election or the slower takeover of S3."),
  MAJORITY_LOSS(
      3,
      5,
      "The leader and one follower are killed, and restart after 5 s.",
      "S3 needs only one replica, and the others need a majority."),
  STORE_OUTAGE(
      3,
      5,
      "The object store is unreachable for 5 s.",
      "Only S3 needs the store, and its leader probes for the end of the outage.");

  final int replicas;
  final Duration duration;
  final String description;

  /** One sentence on why the protocols differ. */
  final String explanation;

  FaultScenario(int replicas, int seconds, String description, String explanation) {
    this.replicas = replicas;
    this.duration = Duration.ofSeconds(seconds);
    this.description = description;
    this.explanation = explanation;
  }

  /** Returns the name used on the command line. */
  public String optionValue() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  /** Returns true if the first commit after the fault shows that the failover is complete. */
  boolean stopsLeader() {
    return switch (this) {
      case LEADER_CRASH, LEADER_HANG, LEADER_ISOLATED, POWER_LOSS, MAJORITY_LOSS -> true;
      default -> false;
    };
  }

  void inject(SimulatedGroup group) {
    SimNode leader = group.leader();
    SimNode follower = group.randomFollower();
    switch (this) {
      case NONE -> {}
      case LEADER_CRASH -> group.kill(leader);
      case LEADER_HANG -> group.inject("pause leader");
      case LEADER_ISOLATED -> {
        group.inject("isolate leader");
        group.inject("store-cut leader");
      }
      case SLOW_DISK -> group.inject("stall-disk leader for " + duration.toSeconds() + "s");
      case SLOW_FOLLOWER -> group.inject("slow " + follower.id() + " by 200ms");
      case LOSSY_LINK -> group.inject("lose by 200");
      case QUORUM_LOSS -> cutAllExcept(group, follower);
      case CONSTRAINED_ELECTION -> {
        cut(group, leader, follower);
        group.commit(); // The hub misses this entry.
        cutAllExcept(group, follower);
      }
      case CHAINED -> cut(group, leader, follower);
      case POWER_LOSS -> group.nodes().forEach(SimNode::crash);
      case MAJORITY_LOSS -> List.of(leader, follower).forEach(group::kill);
      case STORE_OUTAGE -> group.inject("store-outage");
    }
  }

  private static void cutAllExcept(SimulatedGroup group, SimNode hub) {
    List<SimNode> others = group.nodes().stream().filter(node -> !node.equals(hub)).toList();
    for (int i = 0; i < others.size(); i++) {
      for (int j = 0; j < i; j++) {
        cut(group, others.get(j), others.get(i));
      }
    }
  }

  private static void cut(SimulatedGroup group, SimNode one, SimNode other) {
    group.inject("cut " + one.id() + " " + other.id());
  }
}
