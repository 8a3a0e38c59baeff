// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.identity;

import io.quorate.api.NodeId;
import io.quorate.core.group.Member;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** Tracks the peers that call with another backend, but cannot be dialed. Thread-safe. */
final class MovedPeers {
  private final Map<NodeId, String> announced = new ConcurrentHashMap<>();

  /**
   * The address that each peer announced when it was last dialed. Behind NAT, that address may be
   * unusable.
   */
  private final Map<NodeId, String> reached = new ConcurrentHashMap<>();

  void onCall(NodeId peer, String address) {
    if (!address.isEmpty() && !address.equals(reached.get(peer))) {
      announced.put(peer, address);
    }
  }

  void onDialed(NodeId peer, String address) {
    reached.put(peer, address);
    forget(peer);
  }

  void forget(NodeId peer) {
    announced.remove(peer);
  }

  Member relocate(Member member) {
    return member.at(announced.getOrDefault(member.node(), member.address()));
  }
}
