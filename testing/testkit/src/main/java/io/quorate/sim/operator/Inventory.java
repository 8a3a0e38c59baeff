// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.operator;

import static io.quorate.sim.operator.Replicas.address;

import io.quorate.api.NodeId;
import io.quorate.core.group.BackendSpec;
import io.quorate.core.group.GroupIdentity;
import io.quorate.sim.cluster.BackendCatalog;
import io.quorate.sim.cluster.SimNode;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** The operator's records of the group. They do not depend on what any replica believes. */
final class Inventory {
  /** The machine that holds each member's data. */
  final SortedMap<NodeId, SimNode> members = new TreeMap<>();

  final Set<NodeId> learners = new TreeSet<>();

  /** The machines that were started without a member's data, in that member's place. */
  final SortedMap<NodeId, SimNode> substitutes = new TreeMap<>();

  /** The voters that a switch from S3 has skipped, with its generation, until they connect. */
  final Map<SimNode, Integer> unrecorded = new HashMap<>();

  /** The new members whose group id the operator has not checked yet. */
  final Set<SimNode> unconfirmed = new HashSet<>();

  /** The id of the current history, which is unknown until that has acknowledged a write. */
  GroupIdentity groupId = GroupIdentity.UNKNOWN;

  /** Whether new and updated files get {@code group-id}. */
  boolean writesGroupId;

  /** The member that is being moved, and cannot be started, or null. */
  @Nullable SimNode inTransit;

  /** The voter that is being removed, if its removal cannot commit without it, or null. */
  @Nullable SimNode leavingVoter;

  /** The slot of the last membership change that the operator saw complete. */
  long changeSlot;

  BackendSpec backend;

  /**
   * The number of the current history. It starts at 1, and each restore or forced recovery
   * increments it.
   */
  int history;

  private final BackendCatalog catalog;

  Inventory(BackendCatalog catalog, String backendName) {
    this.catalog = catalog;
    backend = catalog.newDefaultSpec(backendName);
  }

  /** Selects a backend with default settings. With an object store, it gets an unused prefix. */
  void selectBackend(String name) {
    backend = catalog.newDefaultSpec(name);
  }

  boolean usesObjectStore() {
    return catalog.usesObjectStore(backend);
  }

  List<SimNode> intact() {
    return members.values().stream()
        .filter(member -> !substitutes.containsKey(member.id()))
        .toList();
  }

  List<SimNode> voters() {
    return members.values().stream().filter(member -> !learners.contains(member.id())).toList();
  }

  boolean hasIntactMajority() {
    long counted =
        voters().stream()
            .filter(voter -> intact().contains(voter) && !unrecorded.containsKey(voter))
            .count();
    return 2 * counted > voters().size();
  }

  /** Records a switch from S3, whose seal lists only the directories of the checked members. */
  void onSwitchFromS3(List<SimNode> checked, int generation) {
    unrecorded.clear();
    voters().forEach(voter -> unrecorded.put(voter, generation));
    checked.forEach(unrecorded::remove);
  }

  ConfigFile currentFile() {
    SortedMap<NodeId, String> addresses = new TreeMap<>();
    members.forEach((name, machine) -> addresses.put(name, address(machine)));
    return new ConfigFile(
        addresses, false, backend, history, writesGroupId ? groupId : GroupIdentity.UNKNOWN);
  }

  void beginHistory() {
    history++;
    groupId = GroupIdentity.UNKNOWN;
    changeSlot = 0;
    members.clear();
    learners.clear();
    unrecorded.clear();
    substitutes.clear();
  }
}
