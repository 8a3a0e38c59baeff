// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.node;

import io.quorate.api.NodeId;
import io.quorate.core.group.Configuration;
import io.quorate.core.group.GroupView;
import io.quorate.core.group.peers.Membership;
import io.quorate.node.backup.Waits;
import io.quorate.node.plugin.Network;
import io.quorate.node.plugin.Network.Introduction;
import io.quorate.node.plugin.Network.RemoteReplica;
import io.quorate.node.plugin.StartException;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Asks the nodes that a configuration names, before a replica does what they may contradict: so
 * that no group gets a second one under its name. Who does not answer has no say. Blocks.
 */
final class Neighbours {
  /** A machine that is switched off delays the very first start by this. */
  private static final Duration PATIENCE_OF_FOUNDERS = Duration.ofSeconds(10);

  private static final Duration PATIENCE = Duration.ofSeconds(2);

  /** Longer than either: connections end their questions themselves. */
  private static final Duration ANSWER_MAX = Duration.ofSeconds(12);

  private Neighbours() {}

  /**
   * Before a replica that remembers no group founds one with others. Blocks.
   *
   * @throws StartException one of them belongs to the group already, with other members
   */
  static void refuseToFound(QuorateConfig config, Network network) {
    List<NodeId> configured = List.copyOf(config.members().keySet());
    List<NodeId> others = configured.stream().filter(node -> !node.equals(config.node())).toList();
    NavigableMap<NodeId, Introduction> answers =
        ask(
            config,
            network,
            others,
            replica -> replica.introduction(PATIENCE_OF_FOUNDERS.toNanos()));
    answers.forEach((node, answer) -> {
      List<NodeId> group = List.copyOf(answer.members().keySet());
      if (!group.isEmpty() && !group.equals(configured)) {
        throw new StartException(
            config.node()
                + " is new, and "
                + Membership.otherMembers(node.value(), group, configured));
      }
    });
  }

  /**
   * Before a replica goes on whose configuration names nodes that its group has never had: they may
   * have founded one without it. Blocks.
   *
   * @throws StartException they have
   */
  static void refuseBeside(QuorateConfig config, Network network, Configuration founders) {
    List<NodeId> strangers =
        config.members().keySet().stream().filter(node -> !founders.has(node)).toList();
    SortedMap<NodeId, GroupView> answers =
        ask(
            config,
            network,
            strangers,
            replica ->
                replica
                    .introduction(PATIENCE.toNanos())
                    .thenCompose(unused -> new AdminCalls(replica.gateway()).members()));
    answers.forEach((node, view) -> {
      if (view.slot() == 0
          && view.configuration().has(config.node())
          && !view.configuration().equals(founders)) {
        throw new StartException(
            "%s belongs to a group %s of %s, and %s to another one of that name, which was founded by %s without its data. If these are the addresses of another system, correct quorate.members. Otherwise, to go on with the data of %s, stop the others and move their data directories away; to go on with theirs, move %s away"
                .formatted(
                    config.node(),
                    config.group(),
                    founders,
                    node,
                    view.configuration(),
                    config.node(),
                    config.dataDirectory()));
      }
    });
  }

  /** A member that runs; null if none answers. */
  static @Nullable NodeId running(QuorateConfig config) {
    Network network = QuorateClient.network(config.groupConfig().transport());
    NavigableMap<NodeId, Introduction> answers =
        ask(
            config,
            network,
            List.copyOf(config.members().keySet()),
            replica -> replica.introduction(PATIENCE.toNanos()));
    return answers.isEmpty() ? null : answers.firstEntry().getValue().node();
  }

  private static <T> NavigableMap<NodeId, T> ask(
      QuorateConfig config,
      Network network,
      List<NodeId> nodes,
      Function<RemoteReplica, CompletableFuture<T>> question) {
    List<RemoteReplica> asked = new ArrayList<>();
    SortedMap<NodeId, CompletableFuture<T>> answers = new TreeMap<>();
    NavigableMap<NodeId, T> known = new TreeMap<>();
    try {
      config
          .members()
          .forEach((node, address) -> {
            if (nodes.contains(node)) {
              RemoteReplica other = network.connect(config.group(), address);
              asked.add(other);
              answers.put(node, question.apply(other));
            }
          });
      answers.forEach((node, answer) -> {
        try {
          known.put(node, Waits.on(answer, ANSWER_MAX));
        } catch (IOException | ExecutionException e) {
          return; // not there, or of another group: its handshake will tell
        }
      });
      return known;
    } finally {
      asked.forEach(RemoteReplica::close);
    }
  }
}
