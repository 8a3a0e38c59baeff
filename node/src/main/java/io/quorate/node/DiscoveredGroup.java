// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.node;

import io.quorate.api.GroupId;
import io.quorate.api.NodeId;
import io.quorate.core.client.ExpectedHistory;
import io.quorate.core.client.ExpectedHistory.Response;
import io.quorate.core.group.GroupHistory;
import io.quorate.node.client.NetworkConnector;
import io.quorate.node.client.Responses;
import io.quorate.node.config.Endpoint;
import io.quorate.node.plugin.Network;
import io.quorate.node.plugin.Network.Introduction;
import io.quorate.node.plugin.Network.Location;
import io.quorate.node.plugin.Network.RemoteReplica;
import io.quorate.node.plugin.StartException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The group that a client without a configuration file has found at its addresses. */
record DiscoveredGroup(GroupConfig config, ExpectedHistory expected) {
  /**
   * Asks each address, and blocks until all have responded or timed out.
   *
   * @throws StartException unless the responses identify one group
   */
  static DiscoveredGroup at(
      List<Endpoint> endpoints, ConfigReader.Connections given, Network network, Duration timeout) {
    Map<Endpoint, Location> reached = locate(endpoints, given.group(), network, timeout);
    List<GroupId> names =
        reached.values().stream().map(each -> introduction(each).group()).distinct().toList();
    if (names.size() > 1) {
      throw new StartException(
          "the replicas belong to different groups: " + names.get(0) + ", " + names.get(1));
    }

    List<Response> responses = new ArrayList<>();
    reached.forEach((address, found) -> {
      if (!isCopy(found, reached.values())) {
        responses.add(
            new Response(
                introduction(found).node(),
                address.toString(),
                NetworkConnector.identityOf(found)));
      }
    });
    var expected =
        ExpectedHistory.ofRemoteClient(
            endpoints.stream().map(Endpoint::toString).collect(Collectors.toSet()), given.id());
    expected.update(responses, /* complete= */ true);
    String doubt = expected.doubt();
    if (doubt != null) {
      throw new StartException(doubt);
    }

    SortedMap<NodeId, Endpoint> members = new TreeMap<>();
    List<Location> own =
        reached.values().stream()
            .filter(each -> !expected.excludes(each.identification().history()))
            .toList();
    own.forEach(each -> members.putAll(introduction(each).members()));
    // Prefer the addresses at which replicas were just reached to those that they advertise.
    reached.forEach((address, found) -> {
      if (own.contains(found) || own.isEmpty()) {
        members.put(introduction(found).node(), address);
      }
    });
    return new DiscoveredGroup(
        new GroupConfig(
            names.getFirst(),
            given.id(),
            "",
            members,
            /* pinsAddresses= */ false,
            Optional.empty(),
            "",
            given.transport()),
        expected);
  }

  /** Returns true for a restored replica beside an original that does not know its name. */
  private static boolean isCopy(Location found, Collection<Location> all) {
    GroupHistory history = found.identification().history();
    return all.stream()
        .filter(other -> history.ancestors().contains(other.identification().history().id()))
        .anyMatch(other -> !introduction(other).members().containsKey(introduction(found).node()));
  }

  private static Introduction introduction(Location found) {
    return found.identification().introduction();
  }

  private static Map<Endpoint, Location> locate(
      List<Endpoint> endpoints, @Nullable GroupId group, Network network, Duration timeout) {
    List<RemoteReplica> asked = new ArrayList<>();
    Responses<Endpoint, Location> responses =
        Responses.await(
            endpoints,
            timeout.multipliedBy(2),
            address -> {
              asked.add(network.connect(group, address));
              return asked.getLast().locate(timeout.toNanos());
            });
    asked.forEach(RemoteReplica::close);
    if (responses.results().isEmpty()) {
      List<String> failures = new ArrayList<>();
      responses
          .failures()
          .forEach((address, failure) -> failures.add(address + ": " + failure.getMessage()));
      throw new StartException("no replica can be reached: " + String.join("; ", failures));
    }
    return responses.results();
  }
}
