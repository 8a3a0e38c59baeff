// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.browser;

import io.quorate.core.group.Configuration;
import io.quorate.core.group.Part;
import io.quorate.sim.cluster.SimCluster;
import io.quorate.sim.cluster.SimNode;
import io.quorate.sim.fault.FaultKind;
import io.quorate.sim.workload.KvWorkload;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The parts of a replica's state that the lab shows only if the script affects them.
 *
 * @param value the value of x, such as {@code x is 2}, or empty
 * @param snapshot the last slot that the newest snapshot covers, or 0
 * @param voters the numbers of the voters that the replica knows, such as {@code 1,2,3}, or empty.
 *     A joint configuration has two such lists
 * @param removed whether the replica has left the group and shut down
 */
public record ReplicaDetails(String value, long snapshot, String voters, boolean removed) {
  static ReplicaDetails of(SimCluster cluster, SimNode node, Set<FaultKind> script) {
    boolean increments =
        script.contains(FaultKind.INCREMENT) || script.contains(FaultKind.INCREMENT_AT);
    Long x = increments ? KvWorkload.scriptValue(node) : null;
    List<Long> snapshots =
        script.contains(FaultKind.SNAPSHOT) ? node.disk().snapshotSlots() : List.of();
    boolean showsVoters = cluster.expectsChanges() && cluster.bucket() == null && node.isUp();
    return new ReplicaDetails(
        x == null ? "" : "x is " + x,
        snapshots.isEmpty() ? 0 : snapshots.getLast(),
        showsVoters ? describe(cluster.oracle().configurationOf(node.id())) : "",
        node.isGone());
  }

  private static String describe(@Nullable Configuration members) {
    if (members == null) {
      return "";
    }
    String old = votersExcept(members, Part.ENTERING);
    return members.isJoint() ? old + " & " + votersExcept(members, Part.OUTGOING) : old;
  }

  private static String votersExcept(Configuration members, Part excluded) {
    return String.join(
        ",",
        members.members().stream()
            .filter(member -> members.isVoter(member.node()) && member.part() != excluded)
            .map(member -> member.node().value().substring(1))
            .toList());
  }
}
