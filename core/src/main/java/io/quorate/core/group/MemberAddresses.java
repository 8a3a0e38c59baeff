// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.group;

import io.quorate.api.NodeId;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Decides at which address a replica looks for each member. An address in the log takes precedence
 * over the configuration file. The log usually has no addresses for the initial members.
 *
 * @param <A> the transport's type for addresses
 * @param listed the addresses in the configuration file
 * @param parser converts an address in the log, or returns null to ignore it
 */
public record MemberAddresses<A>(
    SortedMap<NodeId, A> listed, Function<String, @Nullable A> parser) {
  /**
   * Returns the addresses with which a backend starts. For the replica's own address, the file
   * takes precedence, so that it can move.
   *
   * @param contacts the listed nodes to keep in addition to the stored members
   */
  public SortedMap<NodeId, A> atStart(NodeId self, List<NodeId> contacts, Configuration stored) {
    SortedMap<NodeId, A> known = new TreeMap<>();
    listed.forEach((node, address) -> {
      if (contacts.contains(node)) {
        known.put(node, address);
      }
    });
    putLogged(stored.members(), known);
    A own = listed.get(self);
    if (own != null) {
      known.put(self, own);
    }
    return known;
  }

  /** Returns the addresses of the given members, for a transport that used {@code before}. */
  public SortedMap<NodeId, A> afterChange(Map<NodeId, A> before, List<Member> members) {
    SortedMap<NodeId, A> known = new TreeMap<>();
    for (Member member : members) {
      A address = listed.getOrDefault(member.node(), before.get(member.node()));
      if (address != null) {
        known.put(member.node(), address);
      }
    }
    putLogged(members, known);
    return known;
  }

  /**
   * Returns the nodes to ask about a backend switch. They include all listed nodes, which may have
   * joined while this replica was down.
   *
   * @param inSnapshot the encoded members of the newest snapshot, or an empty array
   */
  public SortedMap<NodeId, A> ofPossiblePeers(
      NodeId self, byte[] inSnapshot, Configuration current) {
    SortedMap<NodeId, A> known = new TreeMap<>(listed);
    if (inSnapshot.length > 0) {
      putLogged(Configuration.decode(inSnapshot).members(), known);
    }
    putLogged(current.members(), known);
    known.remove(self);
    return known;
  }

  private void putLogged(List<Member> members, Map<NodeId, A> known) {
    for (Member member : members) {
      A address = member.address().isEmpty() ? null : parser.apply(member.address());
      if (address != null) {
        known.put(member.node(), address);
      }
    }
  }
}
