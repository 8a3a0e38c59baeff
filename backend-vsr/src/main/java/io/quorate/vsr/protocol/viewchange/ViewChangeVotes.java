// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.vsr.protocol.viewchange;

import io.quorate.api.NodeId;
import java.util.Map;
import java.util.TreeMap;

/**
 * Collects StartViewChange votes. Only the latest vote of each replica counts, and votes expire
 * after a timeout.
 */
final class ViewChangeVotes {
  private record Vote(long view, long expiryNanos) {}

  private final Map<NodeId, Vote> votes = new TreeMap<>();
  private final long ttlNanos;

  ViewChangeVotes(long ttlNanos) {
    this.ttlNanos = ttlNanos;
  }

  void record(NodeId voter, long view, long nowNanos) {
    votes.put(voter, new Vote(view, nowNanos + ttlNanos));
  }

  int count(long view, long nowNanos) {
    int count = 0;
    for (Vote vote : votes.values()) {
      if (vote.view == view && vote.expiryNanos > nowNanos) {
        count++;
      }
    }
    return count;
  }

  void clear() {
    votes.clear();
  }
}
