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
    Map<Endpoint, Introduction> reached = locate(endpoints, given.group(), network, timeout);
    List<GroupId> names = reached.values().stream().map(Introduction::group).distinct().toList();
    if (names.size() > 1) {
      throw new StartException(
          "the replicas belong to different groups: " + names.get(0) + ", " + names.get(1));
    }

    List<Response> responses = new ArrayList<>();
    reached.forEach((address, found) -> {
      if (!isCopy(found, reached.values())) {
        responses.add(
            new Response(found.node(), address.toString(), NetworkConnector.identityOf(found)));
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
    List<Introduction> own =
        reached.values().stream().filter(each -> !expected.excludes(each.history())).toList();
    own.forEach(each -> members.putAll(each.members()));
    // Prefer the addresses at which replicas were just reached to those that they advertise.
    reached.forEach((address, found) -> {
      if (own.contains(found) || own.isEmpty()) {
        members.put(found.node(), address);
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
  private static boolean isCopy(Introduction found, Collection<Introduction> all) {
    GroupHistory history = found.history();
    return all.stream()
        .filter(other -> history.ancestors().contains(other.history().id()))
        .anyMatch(other -> !other.members().containsKey(found.node()));
  }

  private static Map<Endpoint, Introduction> locate(
      List<Endpoint> endpoints, @Nullable GroupId group, Network network, Duration timeout) {
    Responses<Endpoint, Introduction> responses =
        Responses.connectAndAwait(
            endpoints,
            address -> network.connect(group, address),
            timeout.multipliedBy(2),
            replica -> replica.introduction(timeout.toNanos()));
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
