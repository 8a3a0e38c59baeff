// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.node.replica;

import io.quorate.api.NodeId;
import io.quorate.core.group.Configuration;
import io.quorate.core.group.Member;
import io.quorate.core.runtime.switching.InitialMembership;
import io.quorate.node.config.Endpoint;
import io.quorate.node.plugin.StartException;
import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;

/** Combines the member addresses in the data directory with those in the configuration. */
public final class MemberAddresses {
  private MemberAddresses() {}

  /**
   * Resolves the member addresses. The stored membership takes precedence over the configuration,
   * except for this replica's own address.
   */
  public static SortedMap<NodeId, Endpoint> resolve(
      NodeId self, SortedMap<NodeId, Endpoint> listed, InitialMembership members) {
    SortedMap<NodeId, Endpoint> known = new TreeMap<>(listed);
    known.keySet().retainAll(members.contacts());
    known.putAll(addressesIn(members.directory().members().configuration()));
    Endpoint configured = listed.get(self);
    if (configured != null) {
      known.put(self, configured);
    }
    if (!known.containsKey(self)) {
      throw new StartException(
          "node "
              + self
              + " has no address. Add it to quorate.members, or pass '--join HOST:PORT'");
    }
    return Collections.unmodifiableSortedMap(known);
  }

  /**
   * Returns the addresses stored in a membership configuration. The addresses of the initial
   * members are usually not stored.
   */
  public static SortedMap<NodeId, Endpoint> addressesIn(Configuration members) {
    SortedMap<NodeId, Endpoint> addresses = new TreeMap<>();
    for (Member member : members.members()) {
      if (!member.address().isEmpty()) {
        addresses.put(member.node(), Endpoint.parse(member.address()));
      }
    }
    return addresses;
  }
}
