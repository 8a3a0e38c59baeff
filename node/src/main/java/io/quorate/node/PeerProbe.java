// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.node;

import io.quorate.api.GroupId;
import io.quorate.api.NodeId;
import io.quorate.core.group.BackendSpec;
import io.quorate.core.identity.PeerSurvey;
import io.quorate.core.identity.Tombstone;
import io.quorate.core.lifecycle.StartupProbe;
import io.quorate.core.port.RemoteLogManager;
import io.quorate.core.runtime.ProcessResource;
import io.quorate.core.runtime.switching.BackendSwitchStatus;
import io.quorate.node.client.AdminRequest;
import io.quorate.node.client.NetworkConnector;
import io.quorate.node.client.Responses;
import io.quorate.node.client.Waits;
import io.quorate.node.config.ConfigurationException;
import io.quorate.node.config.Endpoint;
import io.quorate.node.plugin.Network;
import io.quorate.node.plugin.Network.Introduction;
import io.quorate.node.plugin.Network.RemoteReplica;
import io.quorate.node.plugin.StartException;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Probes the configured nodes before a start or recovery, to avoid creating two groups with the
 * same name. Nodes that do not respond are ignored. All methods block.
 */
final class PeerProbe implements StartupProbe {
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

  private static final ProcessResource<ExecutorService> THREADS =
      ProcessResource.cached("quorate-probe");

  private final QuorateConfig config;
  private final ReplicaPlugins plugins;
  private final Network network;

  PeerProbe(QuorateConfig config, ReplicaPlugins plugins) {
    this.config = config;
    this.plugins = plugins;
    this.network = plugins.network();
  }

  @Override
  public PeerAnswers queryPeers() {
    Tombstone destroyed = tombstone();
    // Send both queries concurrently, so that an unreachable peer causes only one timeout.
    CompletableFuture<Optional<BackendSwitchStatus>> switched =
        CompletableFuture.supplyAsync(
                () -> Optional.ofNullable(findLatestSwitch(destroyed)),
                plugins.resources().get(THREADS))
            .exceptionally(failure -> Optional.empty());
    SortedMap<NodeId, Introduction> running =
        queryAll(
            config,
            network::connect,
            config.startup().peers(),
            replica -> replica.introduction(BOOTSTRAP_TIMEOUT.toNanos()));
    running.values().removeIf(peer -> destroyed.contains(peer.history().id()));
    return new PeerAnswers(
        List.copyOf(running.keySet()), switched.join().map(BackendSwitchStatus::seal).orElse(null));
  }

  private Tombstone tombstone() {
    return Tombstone.read(plugins.storage().tombstoneFile(config.dataDirectory()));
  }

  /** Returns the reports of the other configured members. */
  PeerSurvey survey() {
    return BackendSwitchStatus.survey(
        config.startup(), listedAddresses(), queryStatuses(), tombstone());
  }

  SortedMap<NodeId, String> listedAddresses() {
    return new TreeMap<>(NetworkConnector.toText(config.members()));
  }

  @Override
  public RemoteLog findConfiguredLog() {
    RemoteLogManager log = plugins.remoteLog(config);
    try {
      return new RemoteLog(log == null ? null : log.id(), null);
    } catch (IOException e) {
      return new RemoteLog(null, String.valueOf(e.getMessage()));
    }
  }

  @Override
  public Location locate(BackendSpec backend) {
    if (!backend.name().equals(config.backend())) {
      return Location.OTHER;
    }
    RemoteLogManager configured = plugins.remoteLog(config);
    if (configured == null) {
      return Location.SAME;
    }
    if (configured.hasSameLocation(Objects.requireNonNull(plugins.remoteLog(config, backend)))) {
      return Location.SAME;
    }
    return BackendSpecs.differInEndpoint(BackendSpecs.of(config), backend)
        ? Location.OTHER_ENDPOINT
        : Location.OTHER;
  }

  @Override
  public BackendSpec settingsOf(String backend) {
    return BackendSpecs.of(backend, config.document().config());
  }

  @Override
  public boolean namesStoreOf(BackendSpec backend) {
    try {
      RemoteLogManager named = plugins.remoteLog(config, settingsOf(backend.name()));
      RemoteLogManager needed = plugins.remoteLog(config, backend);
      return named != null && needed != null && named.hasSameLocation(needed);
    } catch (StartException | ConfigurationException e) {
      return false; // The file has no usable settings for that backend.
    }
  }

  /** Returns a running member, or null if none responds. */
  static @Nullable NodeId findRunningMember(QuorateConfig config) {
    Network network = ReplicaPlugins.of(config).network();
    NavigableMap<NodeId, Introduction> responses =
        queryAll(
            config,
            network::connect,
            List.copyOf(config.members().keySet()),
            replica -> replica.introduction(PROBE_TIMEOUT.toNanos()));
    return responses.isEmpty() ? null : responses.firstEntry().getValue().node();
  }

  /** Returns true if the named replica of the group responds at an address. */
  static boolean isRunning(QuorateConfig config, NodeId node, Endpoint address) {
    Network network = ReplicaPlugins.of(config).network();
    try (RemoteReplica replica = network.connect(config.group(), address)) {
      return Waits.on(replica.introduction(PROBE_TIMEOUT.toNanos()), RESPONSE_TIMEOUT)
          .node()
          .equals(node);
    } catch (IOException | ExecutionException e) {
      return false;
    }
  }

  /** Returns the status of the peer with the latest backend, or null if none reports a switch. */
  private @Nullable BackendSwitchStatus findLatestSwitch(Tombstone destroyed) {
    return BackendSwitchStatus.latestSwitch(
        queryStatuses().values().stream()
            .filter(peer -> !destroyed.contains(peer.identity()))
            .toList());
  }

  /** Returns the statuses of the other configured members that respond. */
  SortedMap<NodeId, BackendSwitchStatus> queryStatuses() {

    return queryAll(
        config,
        network::connectAsReplica,
        config.startup().peers(),
        replica ->
            replica
                .introduction(BOOTSTRAP_TIMEOUT.toNanos())
                .thenCompose(_ -> AdminRequest.SWITCH_STATUS.sendTo(replica.gateway())));
  }

  /** Ignores a node that is down, or of another group. The peer handshake reports that later. */
  private static <T> NavigableMap<NodeId, T> queryAll(
      QuorateConfig config,
      BiFunction<GroupId, Endpoint, RemoteReplica> connector,
      List<NodeId> nodes,
      Function<RemoteReplica, CompletableFuture<T>> request) {
    Function<NodeId, RemoteReplica> connect =
        node -> connector.apply(config.group(), Objects.requireNonNull(config.members().get(node)));
    return Responses.connectAndAwait(nodes, connect, RESPONSE_TIMEOUT, request).results();
  }
}
