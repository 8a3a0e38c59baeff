// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.node;

import io.quorate.api.NodeId;
import io.quorate.core.group.Configuration;
import io.quorate.core.group.Member;
import io.quorate.core.group.peers.Membership;
import io.quorate.core.port.SmallFile;
import io.quorate.node.config.Endpoint;
import io.quorate.node.plugin.Network;
import io.quorate.node.plugin.StartException;
import java.security.SecureRandom;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The members with which a backend starts, according to the data directory and the configuration.
 *
 * @param voters the initial voters, which apply until the log changes them
 * @param addresses the members' addresses, including that of this replica
 */
record InitialMembership(
    Membership membership, List<NodeId> voters, SortedMap<NodeId, Endpoint> addresses) {
  private static final Logger LOG = LoggerFactory.getLogger(QuorateNode.class);

  /**
   * Loads the members without modifying the data directory.
   *
   * @param file the members file, or null if the storage engine has none
   */
  static InitialMembership load(
      QuorateConfig config, @Nullable SmallFile file, boolean usesObjectStore, int generation) {
    long startId = new SecureRandom().nextLong();
    List<NodeId> configured =
        config.joins() || generation > 0 ? List.of() : List.copyOf(config.members().keySet());
    Membership stored =
        file == null || (usesObjectStore && generation == 0)
            ? Membership.unknown(config.node(), startId)
            : Membership.read(file, config.node(), configured, startId);
    if (usesObjectStore) {
      // With an object store, members register themselves in the bucket. The members file only
      // supplies the addresses that they had at the last backend switch.
      SortedSet<NodeId> voters = new TreeSet<>(config.members().keySet());
      if (generation > 0) {
        // The configuration may still list members that were removed before the switch.
        voters.removeIf(node -> !stored.configuration().has(node));
      }
      voters.add(config.node());
      return new InitialMembership(
          Membership.registered(config.node(), startId),
          List.copyOf(voters),
          resolve(config, stored.configuration(), true));
    }
    Configuration members = stored.configuration();
    boolean unknown = members.members().isEmpty();
    return new InitialMembership(
        stored,
        unknown ? configured : members.voters(),
        resolve(config, members, unknown || stored.isNew() || !stored.isMember()));
  }

  /**
   * Resolves the member addresses. The stored membership takes precedence over the configuration,
   * except for this replica's own address.
   *
   * @param keepOthers whether to include the configured nodes that are not in {@code members}
   */
  private static SortedMap<NodeId, Endpoint> resolve(
      QuorateConfig config, Configuration members, boolean keepOthers) {
    SortedMap<NodeId, Endpoint> known = new TreeMap<>(config.members());
    known.keySet().removeIf(node -> !keepOthers && !members.has(node));
    known.putAll(addressesIn(members));
    Endpoint configured = config.members().get(config.node());
    if (configured != null) {
      known.put(config.node(), configured);
    }
    if (!known.containsKey(config.node())) {
      throw new StartException(
          "node "
              + config.node()
              + " has no address. Add it to quorate.members, or pass '--join HOST:PORT'");
    }
    return Collections.unmodifiableSortedMap(known);
  }

  /**
   * Returns the addresses stored in a membership configuration. The addresses of the initial
   * members are usually not stored.
   */
  static SortedMap<NodeId, Endpoint> addressesIn(Configuration members) {
    SortedMap<NodeId, Endpoint> addresses = new TreeMap<>();
    for (Member member : members.members()) {
      if (!member.address().isEmpty()) {
        addresses.put(member.node(), Endpoint.parse(member.address()));
      }
    }
    return addresses;
  }

  /** Checks that starting from the members file does not create a second group of the same name. */
  void probe(QuorateConfig config, Network network) {
    if (membership.isNew() && !config.joins()) {
      PeerProbe.checkBootstrap(config, network);
    } else if (membership.isMember() && membership.configurationSlot() == 0) {
      PeerProbe.checkNoConflictingGroup(config, network, membership.configuration());
    }
  }

  /**
   * Logs a warning if the configured members differ from the actual members. The difference is
   * harmless, but may be unintended.
   */
  void warnIfDifferentFrom(QuorateConfig config) {
    List<NodeId> group = membership.configuration().members().stream().map(Member::node).toList();
    List<NodeId> configured = List.copyOf(config.members().keySet());
    if (!config.joins() && !group.isEmpty() && !group.equals(configured)) {
      LOG.warn(Membership.mismatchMessage("its own log", group, configured));
    }
  }
}
