// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.vsr.message;

import io.quorate.api.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;

/**
 * Identifies one recovery of a member from disk loss (VRR §4.3). Each recovery raises the member's
 * count, and any log that the member reported with a lower count is then ignored.
 *
 * @param number at least 1, and higher for each recovery; a member that never lost its disk has no
 *     recovery count
 * @param nonce a random value generated at startup, which distinguishes two runs of the member that
 *     request the same number
 */
public record RecoveryCount(NodeId node, long number, long nonce) {

  /** Returns the member's recovery count in the list, or 0 if it is not listed. */
  public static long numberOf(NodeId node, List<RecoveryCount> known) {
    for (RecoveryCount each : known) {
      if (each.node().equals(node)) {
        return each.number();
      }
    }
    return 0;
  }

  /**
   * Returns the replicas that have lost their disks since they sent their messages. This is the
   * case if another replica has reported a higher recovery count for them.
   *
   * @param reported the recovery counts that each sender reported, including its own
   */
  public static List<NodeId> findOutdatedSenders(SortedMap<NodeId, List<RecoveryCount>> reported) {
    List<NodeId> outdated = new ArrayList<>();
    for (NodeId node : reported.keySet()) {
      long own = numberOf(node, reported.getOrDefault(node, List.of()));
      if (reported.values().stream().anyMatch(known -> numberOf(node, known) > own)) {
        outdated.add(node);
      }
    }
    return outdated;
  }
}
