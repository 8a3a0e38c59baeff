// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.group.peers;

import io.quorate.api.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/** The peers that this process has accepted. This class is thread-safe, and never blocks. */
final class PeerTable {
  private final NodeId self;
  private final MembersStore store;

  /** The last accepted handshake of each peer. */
  private final Map<NodeId, PeerState> accepted = new ConcurrentHashMap<>();

  private final Map<NodeId, Boolean> connected = new ConcurrentHashMap<>();

  PeerTable(NodeId self, MembersStore store) {
    this.self = self;
    this.store = store;
  }

  void accept(NodeId peer, PeerState state) {
    accepted.put(peer, state);
    setConnected(peer, true);
  }

  boolean isConnected(NodeId peer) {
    return connected.containsKey(peer);
  }

  boolean isAnyConnected() {
    return !connected.isEmpty();
  }

  /** Returns the handshake of a connected peer, or null. */
  @Nullable PeerState connectedState(NodeId peer) {
    return isConnected(peer) ? accepted.get(peer) : null;
  }

  /** Returns true if the accepted peer would lose its name to the given directory. */
  boolean isDisplacedBy(NodeId peer, MemberDirectory claimed) {
    PeerState holder = accepted.get(peer);
    return holder != null && !holdsName(holder, claimed);
  }

  @Nullable MemberDirectory admittedDirectory(NodeId node) {
    MembershipRecord known = store.record();
    if (node.equals(self)) {
      LocalDirectory own = known.directory();
      return own.id() == 0
          ? null
          : new MemberDirectory(own.id(), known.starts().generation(), own.slot());
    }
    PeerState peer = connectedState(node);
    // A removed peer has no record, but its last message may have marked it as connected.
    if (peer == null || peer.directory().id() == 0 || known.peer(node).equals(PeerRecord.NONE)) {
      return null;
    }
    return holdsName(peer, known.peer(node).directory()) ? peer.asMember() : null;
  }

  private static boolean holdsName(PeerState peer, MemberDirectory held) {
    return !held.isKnown()
        || held.id() == peer.directory().id()
        || DataLossDetector.replacesLostDisk(peer, held);
  }

  List<NodeId> dropDisplacedPeers() {
    List<NodeId> displaced = new ArrayList<>();
    store
        .record()
        .peers()
        .forEach((name, known) -> {
          PeerState peer = accepted.get(name);
          // A peer without a members file would be accepted again at once.
          if (peer != null
              && !peer.greeting().starts().isEmpty()
              && !holdsName(peer, known.directory())) {
            displaced.add(name);
          }
        });
    displaced.forEach(accepted::remove);
    return displaced;
  }

  void setConnected(NodeId peer, boolean isConnected) {
    if (!isConnected) {
      connected.remove(peer);
    } else if (!connected.containsKey(peer)) {
      connected.put(peer, true);
    }
  }

  Map<NodeId, String> announcedAddresses(String ownAddress) {
    Map<NodeId, String> addresses = new TreeMap<>();
    addresses.put(self, ownAddress);
    accepted.forEach((peer, state) -> {
      if (connected.containsKey(peer)) {
        addresses.put(peer, state.address());
      }
    });
    addresses.values().removeIf(String::isEmpty);
    return addresses;
  }
}
