// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.verify;

import io.quorate.api.NodeId;
import io.quorate.core.group.Configuration;
import io.quorate.core.verify.StateComparator.Outcome;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * A replay whose results differ from the saved ones. The replica may continue if its state equals
 * the state of the original execution, or that of a majority.
 *
 * <p>Until then it confirms no other replica. Otherwise, restarting all replicas with changed logic
 * would go unnoticed.
 *
 * @param expected the saved results
 * @param stateDecides whether all results after the saved state hash were reproduced
 */
public record ReplayMismatch(
    Divergence difference, ResultHashCheckpoint expected, boolean stateDecides) {
  /**
   * Compares the states. Returns {@code OVERDUE} if no comparison is in progress, but a voter that
   * is not available yet could still confirm the state.
   */
  public Outcome evaluate(
      NodeId self,
      Configuration voters,
      List<NodeId> reachable,
      StateHasher hasher,
      StateComparator comparator,
      long nowNanos) {
    StateHash saved = expected.state();
    boolean hashing = stateDecides && hasher.isHashing(saved.slot());
    if (stateDecides && StateHash.match(hasher.valueAt(saved.slot()), saved.value())) {
      return Outcome.EQUAL;
    }
    Map<NodeId, Outcome> peers = new TreeMap<>();
    for (NodeId peer : reachable) {
      if (!peer.equals(self) && voters.isVoter(peer)) {
        peers.put(peer, comparator.compare(peer, nowNanos));
      }
    }
    if (!peers.isEmpty()
        && voters.quorumHolds(node -> node.equals(self) || peers.get(node) == Outcome.EQUAL)) {
      return Outcome.EQUAL;
    }
    if (hashing || comparator.isBusy(nowNanos)) {
      return Outcome.PENDING;
    }
    return peers.isEmpty() || voters.quorumHolds(node -> peers.get(node) != Outcome.DIFFERENT)
        ? Outcome.OVERDUE
        : Outcome.DIFFERENT;
  }
}
