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
 * over the configuration file. However, a file that lists the replica itself at a new address was
 * edited for a move or a copy, so it takes precedence over the addresses that were logged before
 * the start. The log usually has no addresses for the initial members.
 *
 * @param <A> the transport's type for addresses
 * @param listed the addresses in the configuration file
 * @param listsOwnAddress whether the replica binds the address that the file lists for it.
 *     Otherwise that address is no evidence that the file is up to date
 * @param parser converts an address in the log, or returns null to ignore it
 */
public record MemberAddresses<A>(
    SortedMap<NodeId, A> listed, boolean listsOwnAddress, Function<String, @Nullable A> parser) {
  /** Creates an instance for a transport, from the result of {@link #atStart}. */
  public MemberAddresses(SortedMap<NodeId, A> initial, Function<String, @Nullable A> parser) {
    this(initial, false, parser);
  }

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
    preferFileIfMoved(self, known);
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
   */
  public SortedMap<NodeId, A> ofPossiblePeers(NodeId self, List<Member> logged) {
    SortedMap<NodeId, A> known = new TreeMap<>(listed);
    putLogged(logged, known);
    preferFileIfMoved(self, known);
    known.remove(self);
    return known;
  }

  private void preferFileIfMoved(NodeId self, Map<NodeId, A> known) {
    A logged = known.get(self);
    if (listsOwnAddress && logged != null && !logged.equals(listed.get(self))) {
      known.replaceAll((node, address) -> listed.getOrDefault(node, address));
    }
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
