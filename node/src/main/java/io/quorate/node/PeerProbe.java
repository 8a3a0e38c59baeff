// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.node;

import io.quorate.api.GroupId;
import io.quorate.api.NodeId;
import io.quorate.core.group.Configuration;
import io.quorate.core.group.GroupView;
import io.quorate.core.group.peers.Membership;
import io.quorate.core.port.Gateway;
import io.quorate.core.runtime.ThreadPools;
import io.quorate.core.runtime.switching.BackendSwitchRequest;
import io.quorate.core.runtime.switching.BackendSwitchStatus;
import io.quorate.core.runtime.switching.ObsoleteBackendException;
import io.quorate.node.backup.Waits;
import io.quorate.node.config.Endpoint;
import io.quorate.node.plugin.Network;
import io.quorate.node.plugin.Network.Introduction;
import io.quorate.node.plugin.Network.RemoteReplica;
import io.quorate.node.plugin.StartException;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableMap;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Probes the configured nodes before a start or recovery, to avoid creating two groups with the
 * same name. Nodes that do not respond are ignored. All methods block.
 */
final class PeerProbe {
  /**
   * The timeout for contacting a peer before bootstrapping a group. If a peer is down, the first
   * start can be delayed by this amount.
   */
  private static final Duration BOOTSTRAP_TIMEOUT = Duration.ofSeconds(10);

  private static final Duration PROBE_TIMEOUT = Duration.ofSeconds(2);

  /**
   * An upper bound on the wait for a response. Normally the shorter timeout of the request expires
   * first.
   */
  private static final Duration RESPONSE_TIMEOUT = Duration.ofSeconds(12);

  private PeerProbe() {}

  /**
   * Checks that a new replica can safely bootstrap a group with the configured nodes.
   *
   * @throws StartException if one of them already belongs to this group with different members
   * @throws ObsoleteBackendException if the group exists and has switched its backend
   */
  static void checkBootstrap(QuorateConfig config, Network network) {
    List<NodeId> configured = List.copyOf(config.members().keySet());
    List<NodeId> others = configured.stream().filter(node -> !node.equals(config.node())).toList();
    // Check for a backend switch concurrently with the membership check, so that an unreachable
    // peer causes only one timeout.
    CompletableFuture<Boolean> switched =
        CompletableFuture.supplyAsync(
                () -> findLatestSwitch(config, network) != null,
                ThreadPools.cached("quorate-probe"))
            .exceptionally(failure -> false);
    NavigableMap<NodeId, Introduction> responses =
        queryAll(
            config,
            network::connect,
            others,
            replica -> replica.introduction(BOOTSTRAP_TIMEOUT.toNanos()));
    rejectIfSwitched(switched.join());
    responses.forEach((node, answer) -> {
      List<NodeId> group = List.copyOf(answer.members().keySet());
      if (!group.isEmpty() && !group.equals(configured)) {
        throw new StartException(
            config.node()
                + " has no data and cannot create the group: "
                + Membership.mismatchMessage(node.value(), group, configured));
      }
    });
  }

  /**
   * Checks that the group has not switched its backend. Otherwise a new replica with an outdated
   * configuration could create a second, empty group with the previous backend.
   *
   * @throws ObsoleteBackendException if a configured node reports a switch
   */
  static void checkNotSwitched(QuorateConfig config, Network network) {
    rejectIfSwitched(findLatestSwitch(config, network) != null);
  }

  private static void rejectIfSwitched(boolean switched) {
    if (switched) {
      throw new ObsoleteBackendException(
          "this replica has no data and cannot create the group, because a peer reports that the"
              + " group has switched backends");
    }
  }

  /**
   * Checks for a conflicting group on the configured nodes that have never been members of this
   * replica's group.
   *
   * @throws StartException if they have bootstrapped a separate group with the same name
   */
  static void checkNoConflictingGroup(
      QuorateConfig config, Network network, Configuration initialMembers) {
    List<NodeId> unknownPeers =
        config.members().keySet().stream().filter(node -> !initialMembers.has(node)).toList();
    SortedMap<NodeId, GroupView> responses =
        queryAll(
            config,
            network::connect,
            unknownPeers,
            replica ->
                replica
                    .introduction(PROBE_TIMEOUT.toNanos())
                    .thenCompose(unused -> new AdminRequestSender(replica.gateway()).members()));
    responses.forEach((node, view) -> {
      if (view.slot() == 0
          && view.configuration().has(config.node())
          && !view.configuration().equals(initialMembers)) {
        throw new StartException(
            ("%s belongs to group %s with members %s, but %s belongs to another group with"
                    + " the same name, created separately by %s. If the addresses are wrong,"
                    + " correct quorate.members. To keep the data of %s, stop the other replicas"
                    + " and move their data directories aside. To keep the other replicas' data"
                    + " instead, move %s aside")
                .formatted(
                    config.node(),
                    config.group(),
                    initialMembers,
                    node,
                    view.configuration(),
                    config.node(),
                    config.dataDirectory()));
      }
    });
  }

  /** Returns a running member, or null if none responds. */
  static @Nullable NodeId findRunningMember(QuorateConfig config) {
    Network network = QuorateClient.network(config.groupConfig().transport());
    NavigableMap<NodeId, Introduction> responses =
        queryAll(
            config,
            network::connect,
            List.copyOf(config.members().keySet()),
            replica -> replica.introduction(PROBE_TIMEOUT.toNanos()));
    return responses.isEmpty() ? null : responses.firstEntry().getValue().node();
  }

  /** Returns the status of the peer with the latest backend, or null if none reports a switch. */
  static @Nullable BackendSwitchStatus findLatestSwitch(QuorateConfig config, Network network) {
    List<NodeId> others =
        config.members().keySet().stream().filter(node -> !node.equals(config.node())).toList();
    byte[] request = new BackendSwitchRequest.Status().encode();
    NavigableMap<NodeId, BackendSwitchStatus> responses =
        queryAll(
            config,
            network::connectAsReplica,
            others,
            replica ->
                replica
                    .introduction(BOOTSTRAP_TIMEOUT.toNanos())
                    .thenCompose(unused ->
                        new AdminRequestSender(replica.gateway())
                            .query(Gateway.Subject.SWITCH, request))
                    .thenApply(BackendSwitchStatus::decode));
    return responses.values().stream()
        .filter(status -> status.seal() != null)
        .max(Comparator.comparingInt(BackendSwitchStatus::generation))
        .orElse(null);
  }

  private static <T> NavigableMap<NodeId, T> queryAll(
      QuorateConfig config,
      BiFunction<GroupId, Endpoint, RemoteReplica> connector,
      List<NodeId> nodes,
      Function<RemoteReplica, CompletableFuture<T>> request) {
    List<RemoteReplica> asked = new ArrayList<>();
    SortedMap<NodeId, CompletableFuture<T>> responses = new TreeMap<>();
    NavigableMap<NodeId, T> known = new TreeMap<>();
    try {
      config
          .members()
          .forEach((node, address) -> {
            if (nodes.contains(node)) {
              RemoteReplica other = connector.apply(config.group(), address);
              asked.add(other);
              responses.put(node, request.apply(other));
            }
          });
      responses.forEach((node, answer) -> {
        try {
          known.put(node, Waits.on(answer, RESPONSE_TIMEOUT));
        } catch (IOException | ExecutionException e) {
          // Ignore a node that is down or belongs to another group. A group mismatch is reported
          // later, during the peer handshake.
          return;
        }
      });
      return known;
    } finally {
      asked.forEach(RemoteReplica::close);
    }
  }
}
