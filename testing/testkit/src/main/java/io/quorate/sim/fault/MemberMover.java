// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.fault;

import io.quorate.api.NodeId;
import io.quorate.core.group.ChangeRequest;
import io.quorate.core.group.Configuration;
import io.quorate.core.group.Member;
import io.quorate.core.group.MemberChange;
import io.quorate.core.identity.Membership;
import io.quorate.core.protocol.AdminCommand;
import io.quorate.sim.cluster.SimAddresses;
import io.quorate.sim.cluster.SimCluster;
import io.quorate.sim.cluster.SimNode;
import io.quorate.sim.world.World;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Changes the addresses of machines, as an operator or a container platform does. */
final class MemberMover {
  private static final long POLL_NANOS = 100_000_000;

  private final SimCluster cluster;
  private final World world;
  private final SimAddresses addresses;

  /** The moved machines, and when the operator starts to announce their addresses. */
  private final Map<NodeId, Long> announceNanos = new TreeMap<>();

  /** The IP address that the last move has freed. The old host name still refers to it. */
  private @Nullable String freedIp;

  private int moves;

  MemberMover(SimCluster cluster) {
    this.cluster = cluster;
    world = cluster.world();
    addresses = cluster.addresses();
  }

  /** Restarts two machines. The first gets the IP address of the second, and DNS follows late. */
  void reuseIp(SimNode taker, SimNode holder, long dnsDelayNanos) {
    String reused = holder.location().ip();
    relocate(holder, holder.location().address(), addresses.newIp(), dnsDelayNanos);
    if (!taker.equals(holder)) {
      relocate(taker, taker.location().address(), reused, dnsDelayNanos);
    }
  }

  /**
   * Stops a member and gives it a new host name. Returns false if the manual forbids that now:
   * members that do not have each other's current addresses might never connect again.
   */
  boolean tryMove(SimNode node, long announceDelayNanos) {
    if (!canMove(node)) {
      return false;
    }
    moves++;
    String ip = freedIp != null && moves % 2 == 0 ? freedIp : addresses.newIp();
    freedIp = node.location().ip();
    relocate(node, node.machine() + "-" + moves + ":1", ip, 0);
    announceNanos.put(node.id(), world.now() + announceDelayNanos);
    world.coverage().hit("move.moved");
    if (moves == 1) {
      announce();
    }
    return true;
  }

  private void relocate(SimNode node, String address, String ip, long dnsDelayNanos) {
    node.location().moveTo(address, ip);
    addresses.publish(address, ip, dnsDelayNanos);
  }

  private boolean canMove(SimNode node) {
    Configuration members = committedAt(cluster.leader());
    Configuration own = committedAt(node);
    return members != null
        && members.equals(own)
        && members.has(node.id())
        && members.voters().size() > 1
        && members.members().stream().allMatch(this::hasCurrentAddress);
  }

  private static @Nullable Configuration committedAt(@Nullable SimNode node) {
    Membership known = node == null ? null : node.membership();
    return known == null ? null : known.configuration();
  }

  private boolean hasCurrentAddress(Member member) {
    return !announceNanos.containsKey(member.node())
        || member.address().startsWith(hostOf(cluster.node(member.node())) + ":");
  }

  static String hostOf(SimNode node) {
    String address = node.location().address();
    return address.substring(0, address.indexOf(':'));
  }

  private void announce() {
    world.after(POLL_NANOS, this::announce);
    announceNanos.forEach((id, dueNanos) -> {
      SimNode leader = cluster.leader();
      Configuration members = committedAt(leader);
      Member member = members == null ? null : members.member(id);
      String address = cluster.node(id).location().address();
      if (world.now() >= dueNanos) {
        cluster.nodes().forEach(node -> node.location().relist(id, address));
        if (leader == null && cluster.bucket() == null) {
          restartIfSeveralMoved(cluster.node(id));
        }
      }
      // S3 replicas register their own addresses.
      if (leader == null
          || member == null
          || hasCurrentAddress(member)
          || cluster.bucket() != null) {
        return;
      }
      if (leader.id().equals(id)) {
        // Clients must find it without an announcement, because 'admin move' is a client too.
        world.coverage().hit("move.leads unannounced");
      } else if (world.now() >= dueNanos) {
        var request = new ChangeRequest(new MemberChange.Move(id, address), null, false);
        leader.order(new AdminCommand.ChangeMembers(request));
      }
    });
  }

  /**
   * Moves that only a sealed bucket has registered can leave the group without a leader to which
   * they could be announced. The manual then asks for a restart with the updated file.
   */
  private void restartIfSeveralMoved(SimNode node) {
    Configuration known = committedAt(node);
    if (known != null
        && known.members().stream().filter(member -> !hasCurrentAddress(member)).count() > 1
        && node.location().isFileEdited()) {
      world.coverage().hit("move.restarted with the updated file");
      node.crash();
      node.start();
    }
  }
}
