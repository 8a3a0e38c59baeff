// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.fault;

import io.quorate.api.NodeId;
import io.quorate.api.Role;
import io.quorate.core.group.Configuration;
import io.quorate.core.log.Entry;
import io.quorate.core.log.EntryKind;
import io.quorate.core.protocol.ReplicaStatus;
import io.quorate.sim.cluster.SimCluster;
import io.quorate.sim.cluster.SimNode;
import io.quorate.sim.disk.SimDisk;
import java.util.ArrayList;
import java.util.List;

/** Decides whether a group must make progress without some of its machines. */
public final class HealthyQuorum {
  private HealthyQuorum() {}

  /** Returns true if the machines that are not broken can elect a leader and commit. */
  static boolean remains(SimCluster cluster, List<SimNode> broken) {
    // A replica that has lost data may need every peer to recover, so it counts as failed.
    List<SimNode> healthy =
        cluster.nodes().stream()
            .filter(node -> !broken.contains(node) && !node.isDead() && !node.isLeaving())
            .filter(node -> !cluster.expended().contains(node.id()))
            .toList();
    if (healthy.stream().noneMatch(node -> cluster.isOperated() || canFindLog(cluster, node))) {
      return false;
    }
    if (cluster.bucket() != null) {
      return true;
    }
    int commitQuorum = cluster.oracle().traits().committedOnDisks();
    List<NodeId> ids = usableVoters(cluster, healthy, commitQuorum);
    return healthy.stream().allMatch(node -> canRepair(node.disk(), healthy))
        && configurations(cluster).stream().allMatch(each -> isQuorum(ids, each, commitQuorum));
  }

  /**
   * Leaves out the replicas that were wiped under S3, if they form a quorum with the broken ones.
   * To the others, that is indistinguishable from a wipe after that quorum has committed an entry.
   */
  private static List<NodeId> usableVoters(
      SimCluster cluster, List<SimNode> healthy, int commitQuorum) {
    List<NodeId> intact =
        healthy.stream()
            .filter(node -> !node.data().isRejoiningAfterWipe())
            .map(SimNode::id)
            .toList();
    Configuration committed = configurations(cluster).getFirst();
    List<NodeId> others = committed.voters().stream().filter(id -> !intact.contains(id)).toList();
    boolean mayHaveMissedCommit =
        commitQuorum == 0 ? committed.quorumHolds(others::contains) : others.size() >= commitQuorum;
    return mayHaveMissedCommit ? intact : healthy.stream().map(SimNode::id).toList();
  }

  /**
   * Returns true if the loss of this disk leaves no majority with one. Wipes under S3 are not
   * limited, but those replicas count if a switch makes them voters while they are still empty.
   */
  static boolean losesMajority(SimCluster cluster, SimNode victim) {
    Configuration members = configurations(cluster).getFirst();
    List<SimNode> voters =
        cluster.nodes().stream()
            .filter(
                node -> cluster.bucket() == null ? members.isVoter(node.id()) : node.isReserved())
            .toList();
    List<SimNode> intact =
        voters.stream()
            .filter(node -> !node.equals(victim) && !cluster.expended().contains(node.machine()))
            .toList();
    long empty = intact.stream().filter(node -> node.data().isEmptyAfterWipe()).count();
    return !cluster.isOperated() && empty > 0 && 2 * (intact.size() - empty) <= voters.size();
  }

  /**
   * Returns true if a replica has lost its disk, and cannot recover because another voter is dead.
   * It may have voted for that one, so Raft and Paxos need a response from every voter.
   */
  public static boolean waitsForDeadVoter(SimCluster cluster, SimNode node) {
    ReplicaStatus status = node.status();
    return status != null
        && status.role() == Role.RECOVERING
        && cluster.bucket() == null
        && cluster.expended().contains(node.machine())
        && cluster.nodes().stream()
            .anyMatch(other -> other.isDead() && !cluster.oracle().isRemoved(other.id()));
  }

  /**
   * Returns false if a replica has missed a switch to or from a bucket. One replica can complete
   * such a switch alone, and then deletes the old log, so no other healthy one need know of it.
   */
  private static boolean canFindLog(SimCluster cluster, SimNode node) {
    for (int missed = node.generation(); missed < cluster.switches(); missed++) {
      if (cluster.bucket() != null || cluster.spec(missed).name().equals("s3")) {
        return false;
      }
    }
    return true;
  }

  private static boolean isQuorum(List<NodeId> ids, Configuration members, int commitQuorum) {
    int electionQuorum = commitQuorum == 0 ? 0 : members.voters().size() - commitQuorum + 1;
    return members.quorumHolds(ids::contains)
        && ids.stream().filter(members::isVoter).count() >= Math.max(commitQuorum, electionQuorum);
  }

  /** Returns the committed configuration, and those that may still be committed. */
  private static List<Configuration> configurations(SimCluster cluster) {
    List<Configuration> all = new ArrayList<>();
    Configuration committed = cluster.oracle().members();
    all.add(committed == null ? Configuration.ofVoters(cluster.members()) : committed);
    for (SimNode node : cluster.nodes()) {
      for (long slot = cluster.oracle().lastSlot() + 1; slot <= node.disk().lastSlot(); slot++) {
        Entry entry = node.disk().entry(slot);
        if (entry != null && entry.kind() == EntryKind.CONFIGURATION) {
          all.add(Configuration.decode(entry.body()));
        }
      }
    }
    return all;
  }

  /** A damaged entry may be committed, so the group must wait until it finds an intact copy. */
  private static boolean canRepair(SimDisk disk, List<SimNode> healthy) {
    for (long slot : disk.damaged()) {
      Entry entry = disk.entry(slot);
      if (entry != null
          && healthy.stream()
              .map(SimNode::disk)
              .noneMatch(other -> other.holds(slot, entry.hash()) && !other.isDamaged(slot))) {
        return false;
      }
    }
    return true;
  }
}
