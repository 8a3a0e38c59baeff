// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.cluster;

import io.quorate.api.NodeId;
import io.quorate.core.group.Member;
import io.quorate.core.group.MemberAddresses;
import io.quorate.sim.net.PeerRoutes;
import io.quorate.sim.net.SimTransport;
import io.quorate.sim.world.SimRandom;
import io.quorate.sim.world.SimulatedCrash;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Keeps the member addresses of one transport, and dials them. */
final class PeerConnector implements PeerRoutes {
  private static final long CONNECT_EVERY_NANOS = 200_000_000;
  private static final int DIAL_NANOS_MAX = 20_000_000;

  private final SimCluster cluster;
  private final SimNode node;
  private final SimTransport own;
  private final SimRandom random;
  private final MemberAddresses<String> initial;
  private SortedMap<NodeId, String> addresses;

  PeerConnector(
      SimCluster cluster, SimNode node, SimTransport own, SortedMap<NodeId, String> addresses) {
    this.cluster = cluster;
    this.node = node;
    this.own = own;
    random = cluster.world().random("dialer/" + node.machine() + "/" + node.runNumber());
    this.addresses = addresses;
    initial = new MemberAddresses<>(addresses, address -> address);
  }

  SortedMap<NodeId, String> addresses() {
    return new TreeMap<>(addresses);
  }

  @Override
  public NodeId machine() {
    return node.machine();
  }

  @Override
  public @Nullable NodeId locate(NodeId peer) {
    SimNode found = cluster.addresses().nodeAt(node.location().addressOf(peer, addresses));
    return found == null ? null : found.machine();
  }

  @Override
  public void onMembers(List<Member> members) {
    addresses = initial.afterChange(addresses, members);
  }

  @Override
  public void onPowerCut(SimulatedCrash cut) {
    node.process().onPowerCut(cut);
  }

  @Override
  public boolean isExclusive() {
    return cluster.isOperated();
  }

  /**
   * Retries handshakes until all peers are connected. In runs with membership changes or switches,
   * retries continue indefinitely because the set of peers can change.
   */
  void connect() {
    if (!isRunning()) {
      return;
    }
    // A replica that missed a switch looks for the new backend once it has lost its leader.
    boolean switchable = cluster.isSwitchable();
    if (switchable && !node.isPaused()) {
      own.connections().expire();
    }
    if (isExclusive()) {
      // The order of the calls decides which machine gets a name.
      addresses.keySet().forEach(this::dialSoon);
      cluster
          .world()
          .after(random.between(CONNECT_EVERY_NANOS / 2, 2 * CONNECT_EVERY_NANOS), this::connect);
      return;
    }
    boolean all = true;
    for (SimNode other : cluster.nodes()) {
      if (other != node && !other.isGone()) {
        all &= dial(other.id());
      }
    }
    if ((!all || switchable || cluster.expectsChanges()) && !node.isAside()) {
      cluster.world().after(CONNECT_EVERY_NANOS, this::connect);
    }
  }

  private boolean isRunning() {
    return own.equals(node.backend().transport()) && node.isUp();
  }

  private void dialSoon(NodeId peer) {
    if (!peer.equals(node.id()) && own.connections().destinationOf(peer) == null) {
      cluster.world().after(random.below(DIAL_NANOS_MAX), () -> dial(peer));
    }
  }

  private boolean dial(NodeId peer) {
    SimNode found = node.location().reach(node.location().addressOf(peer, addresses));
    SimTransport other = found == null ? null : found.backend().transport();
    return other != null && isRunning() && own.connections().connect(peer, other.connections());
  }
}
