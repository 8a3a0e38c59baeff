// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.cluster;

import io.quorate.api.NodeId;
import io.quorate.core.group.MemberAddresses;
import io.quorate.sim.net.SimTransport;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The address of a machine, and the addresses that it has for the others. */
public final class NodeLocation {
  private final SimCluster cluster;
  private final SimNode node;
  private String address;
  private String ip;

  private SortedMap<NodeId, String> listed = new TreeMap<>();

  /** Gives a machine a new IP address, and its own name as its host name. */
  NodeLocation(SimCluster cluster, SimNode node) {
    this.cluster = cluster;
    this.node = node;
    address = node.machine() + ":1";
    ip = cluster.addresses().newIp();
    cluster.addresses().publish(address, ip, 0);
    cluster.addresses().assign(ip, node);
    for (NodeId member : cluster.members()) {
      listed.put(
          member, node.isInitialMember() ? member + ":1" : cluster.node(member).location().address);
    }
  }

  /** Returns the address that the replica announces. */
  public String address() {
    return address;
  }

  /** Returns the machine's IP address. Another machine may have taken it since. */
  public String ip() {
    return ip;
  }

  /**
   * Crashes the machine and any other holder of the IP address, and moves it there. This changes
   * neither DNS nor the addresses that the group knows.
   */
  public void moveTo(String newAddress, String newIp) {
    node.crash();

    address = newAddress;
    ip = newIp;
    cluster.addresses().assign(ip, node);
  }

  /** Returns the addresses in the configuration file, with the machine's current address. */
  public SortedMap<NodeId, String> listed() {
    SortedMap<NodeId, String> all = new TreeMap<>(listed);
    all.put(node.id(), address);
    return all;
  }

  /** Replaces the addresses in the configuration file, which is read at the next start. */
  public void list(Map<NodeId, String> addresses) {
    listed = new TreeMap<>(addresses);
  }

  /** Changes one address in the configuration file, if it lists that member or is its own file. */
  public void relist(NodeId member, String newAddress) {
    if (listed.containsKey(member) || member.equals(node.id())) {
      listed.put(member, newAddress);
    }
  }

  /** Returns true if the addresses in the file have changed since the process started. */
  public boolean isFileEdited() {
    MemberAddresses<String> read = node.process().addresses();
    return !read.listed().equals(listed()) || read.listsOwnAddress() != listsOwnAddress();
  }

  MemberAddresses<String> readFile() {
    return new MemberAddresses<>(listed(), listsOwnAddress(), text -> text);
  }

  private boolean listsOwnAddress() {
    // The operator merges the address of --join into the listed ones.
    return address.equals(listed.get(node.id()))
        && !(cluster.isOperated() && node.configFile().joins());
  }

  /** Returns the member addresses that the replica's transport dials. */
  public SortedMap<NodeId, String> known() {
    PeerConnector connector = node.backend().connector();
    return connector == null ? listed() : connector.addresses();
  }

  /** Returns the machine that is connected under a name, or this one for its own name, or null. */
  public @Nullable SimNode holderOf(NodeId name) {
    if (name.equals(node.id())) {
      return node;
    }
    SimTransport transport = node.backend().transport();
    NodeId machine = transport == null ? null : transport.connections().destinationOf(name);
    return machine == null ? null : cluster.node(machine);
  }

  /** Returns the running machine that answers this one at an address, or null. */
  public @Nullable SimNode reach(@Nullable String target) {
    SimNode other = cluster.addresses().nodeAt(target);
    return other != null && other != node && node.canReach(other) ? other : null;
  }

  /** Returns the running machine that answers at the address in the file for a peer, or null. */
  @Nullable SimNode reachListed(NodeId peer) {
    return reach(addressOf(peer, cluster.isOperated() ? listed : Map.of()));
  }

  /**
   * Returns a peer's address. Unless an operator writes the files, a machine finds the peers for
   * which it has no address, as if its file were kept up to date.
   */
  @Nullable String addressOf(NodeId peer, Map<NodeId, String> addresses) {
    String found = addresses.get(peer);
    return found == null && !cluster.isOperated() && cluster.hasMachine(peer)
        ? cluster.node(peer).location().address
        : found;
  }
}
