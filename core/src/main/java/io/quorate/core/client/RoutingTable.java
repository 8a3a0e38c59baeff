// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.client;

import io.quorate.api.NodeId;
import io.quorate.core.client.ReplicaConnector.Connection;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The members that a client knows, and its routes to them. The {@link MemberLocator} guards
 * changes, which copy the collections so that calls can read them without a lock.
 */
final class RoutingTable {
  private final ReplicaConnector connector;
  private final ExpectedHistory expected;
  private final Runnable wake;

  /** The former members that are not configured, oldest first. */
  private final List<MemberRoute> former = new ArrayList<>();

  /**
   * How many former members keep their routes. A stale or starting replica may wrongly omit the
   * whole group, so the limit grows with the group.
   */
  private int formerMax = 8;

  private volatile List<NodeId> members;
  private volatile Map<NodeId, MemberRoute> routes = new TreeMap<>();

  RoutingTable(
      Map<NodeId, String> configured,
      MemberRoute.Source source,
      @Nullable NodeId self,
      ReplicaConnector connector,
      ExpectedHistory expected,
      Runnable wake) {
    this.connector = connector;
    this.expected = expected;
    this.wake = wake;
    this.members = self == null ? List.of() : List.of(self);
    new TreeMap<>(configured)
        .forEach((node, address) -> {
          if (!node.equals(self)) {
            add(new MemberRoute(node, address, source, connector.connect(address, expected), wake));
          }
        });
  }

  /** Returns the replicas to which calls are sent, with the local one first. */
  List<NodeId> members() {
    return members;
  }

  /** Returns the routes to the current and former members. */
  Collection<MemberRoute> routes() {
    return routes.values();
  }

  /** Returns the current addresses of the remote members. */
  Set<String> memberAddresses() {
    return routes().stream()
        .filter(route -> members.contains(route.node))
        .map(MemberRoute::address)
        .collect(Collectors.toSet());
  }

  @Nullable MemberRoute route(NodeId node) {
    return routes.get(node);
  }

  @Nullable Connection tryConnect(String address) {
    return connector.tryConnect(address, expected);
  }

  /**
   * Adds the unknown members, and keeps the addresses of the known ones as candidates. A member
   * with an empty address is added only if it still has a route.
   */
  void addMembers(Map<NodeId, String> reported) {
    reported.forEach((node, address) -> {
      if (members.contains(node)) {
        return;
      }
      MemberRoute known = routes.get(node);
      if (known != null) {
        add(known);
        return;
      }
      Connection connection = address.isEmpty() ? null : tryConnect(address);
      if (connection != null) {
        add(new MemberRoute(node, address, MemberRoute.Source.REPORTED, connection, wake));
      }
    });
    addCandidates(reported);
  }

  void addCandidates(Map<NodeId, String> reported) {
    reported.forEach((node, address) -> {
      MemberRoute route = routes.get(node);
      if (route != null && !address.isEmpty()) {
        route.addCandidate(address);
      }
    });
  }

  private void add(MemberRoute route) {
    former.remove(route);
    route.poll.reset();
    Map<NodeId, MemberRoute> newRoutes = new TreeMap<>(routes);
    newRoutes.put(route.node, route);
    routes = newRoutes;
    List<NodeId> newMembers = new ArrayList<>(members);
    newMembers.add(route.node);
    members = List.copyOf(newMembers);
    formerMax = Math.max(formerMax, 2 * members.size());
  }

  /** Stops sending calls to a member, unless it is the last one. */
  void remove(MemberRoute route) {
    // A discovery round may still hold a route that was forgotten and then replaced.
    if (members.size() == 1
        || !members.contains(route.node)
        || !route.equals(routes.get(route.node))) {
      return;
    }
    members = members.stream().filter(node -> !node.equals(route.node)).toList();
    if (!route.isConfigured()) {
      former.add(route);
    }
    if (former.size() > formerMax) {
      MemberRoute oldest = former.remove(0);
      Map<NodeId, MemberRoute> newRoutes = new TreeMap<>(routes);
      newRoutes.remove(oldest.node);
      routes = newRoutes;
      oldest.connection().close();
    }
  }
}
