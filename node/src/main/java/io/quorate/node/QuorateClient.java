// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.node;

import com.google.inject.Module;
import io.quorate.api.HostedGroup;
import io.quorate.api.NodeId;
import io.quorate.api.ReplicatedLog;
import io.quorate.core.client.ClientOptions;
import io.quorate.core.client.ExpectedHistory;
import io.quorate.core.client.LogClient;
import io.quorate.core.client.MemberLocator;
import io.quorate.core.client.ReplicaConnector;
import io.quorate.core.client.ResponseFuture;
import io.quorate.core.group.ChangeRequest;
import io.quorate.core.group.GroupIdentity;
import io.quorate.core.group.GroupView;
import io.quorate.core.group.Member;
import io.quorate.core.port.Clock;
import io.quorate.core.port.Gateway;
import io.quorate.core.port.ReplicaReport;
import io.quorate.core.protocol.AdminCommand;
import io.quorate.core.runtime.CallbackExecutor;
import io.quorate.core.runtime.ProcessResources;
import io.quorate.core.runtime.SharedTimer;
import io.quorate.core.runtime.SystemClock;
import io.quorate.core.runtime.ThreadHost;
import io.quorate.node.client.AdminRequest;
import io.quorate.node.client.JvmClientPlatform;
import io.quorate.node.client.NetworkConnector;
import io.quorate.node.config.Endpoint;
import io.quorate.node.plugin.Network;
import io.quorate.node.plugin.Network.RemoteReplica;
import io.quorate.node.plugin.StartException;
import java.io.IOException;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * A remote client of one group. It provides a {@link ReplicatedLog} and administrative operations.
 *
 * <pre>{@code
 * try (QuorateClient client = QuorateClient.connect(List.of(Endpoint.parse("10.0.0.1:7101")))) {
 *   byte[] answer = client.log().read(query, ReadConsistency.LINEARIZABLE).join();
 * }
 * }</pre>
 *
 * <p>This class is thread-safe. It connects on demand and reconnects automatically.
 */
public final class QuorateClient implements AutoCloseable {
  private static final Duration DISCOVERY_TIMEOUT_MIN = Duration.ofSeconds(3);
  private static final Duration GROUP_CHECK_TIMEOUT = Duration.ofSeconds(1);
  private static final int ID_LOOKUPS_MAX = 5;
  private static final long ID_LOOKUP_PAUSE_NANOS = 50_000_000;

  private final GroupConfig group;
  private final Network network;
  private final ProcessResources resources;
  private final MemberLocator directory;
  private final LogClient log;
  private final Duration callTimeout;

  QuorateClient(
      GroupConfig group,
      Network network,
      Clock clock,
      QuorateRuntime runtime,
      ClientOptions options) {
    this(
        group,
        ExpectedHistory.ofRemoteClient(
            Set.copyOf(NetworkConnector.toText(group.members()).values()), group.id()),
        network,
        clock,
        runtime,
        options);
  }

  private QuorateClient(
      GroupConfig group,
      ExpectedHistory expected,
      Network network,
      Clock clock,
      QuorateRuntime runtime,
      ClientOptions options) {
    runtime.requireUsable();
    this.resources = runtime.resources();
    this.group = group;
    this.network = network;
    this.callTimeout = options.timeout();
    this.directory =
        MemberLocator.remote(
            group.group(),
            NetworkConnector.toText(group.members()),
            group.pinsAddresses(),
            new NetworkConnector(group.group(), network),
            expected);
    this.log =
        LogClient.start(
            directory,
            clock,
            new ThreadHost(resources, clock),
            options.ownedBy(resources),
            new SecureRandom(),
            new JvmClientPlatform(resources));
    runtime.register(log);
  }

  /**
   * Creates a client for a configured group. Returns immediately, even if no member is reachable.
   */
  public static QuorateClient connect(GroupConfig group) {
    return connect(group, ClientSettings.DEFAULT);
  }

  /** Like {@link #connect(GroupConfig)}, with custom timeouts and callbacks. */
  public static QuorateClient connect(GroupConfig group, ClientSettings settings) {
    return connect(group, settings, QuorateRuntime.shared());
  }

  /** Like {@link #connect(GroupConfig, ClientSettings)}, in the given runtime. */
  public static QuorateClient connect(
      GroupConfig group, ClientSettings settings, QuorateRuntime runtime) {
    return new QuorateClient(
        group, network(group.transport(), runtime), new SystemClock(), runtime, settings.options());
  }

  /**
   * Creates a client that discovers the group from the replicas at the given addresses. Blocks
   * until each has responded or timed out. Connections are plaintext; for TLS, use a configuration.
   *
   * @throws StartException if no replica is reachable, or the responses do not identify one group
   */
  public static QuorateClient connect(List<Endpoint> endpoints) {
    return connect(endpoints, ClientSettings.DEFAULT);
  }

  /**
   * Like {@link #connect(List)}, with custom timeouts and callbacks. Discovery waits for up to a
   * third of the call timeout or 3 seconds, whichever is longer.
   */
  public static QuorateClient connect(List<Endpoint> endpoints, ClientSettings settings) {
    return connect(endpoints, Map.of(), settings);
  }

  /**
   * Like {@link #connect(List, ClientSettings)}, with connection settings.
   *
   * @param connections values by configuration key, such as {@code group}, {@code group-id}, {@code
   *     tls.authority} and {@code grpc.token-file}
   * @throws io.quorate.node.config.ConfigurationException if the connection settings are invalid
   */
  public static QuorateClient connect(
      List<Endpoint> endpoints, Map<String, String> connections, ClientSettings settings) {
    ClientOptions options = settings.options();
    ConfigReader.Connections given = ConfigReader.readConnections(connections);
    Network network = network(given.transport(), QuorateRuntime.shared());
    Duration share = options.timeout().dividedBy(3);
    Duration timeout = share.compareTo(DISCOVERY_TIMEOUT_MIN) < 0 ? DISCOVERY_TIMEOUT_MIN : share;
    DiscoveredGroup found = DiscoveredGroup.at(endpoints, given, network, timeout);
    return new QuorateClient(
        found.config(),
        found.expected(),
        network,
        new SystemClock(),
        QuorateRuntime.shared(),
        options);
  }

  /**
   * Checks that the configured addresses belong to the configured group. Returns as soon as one
   * member confirms this. Also returns normally if no member responds within one second, because
   * the outage may be temporary.
   *
   * @throws StartException if some replicas respond and all of them belong to another group
   */
  public void requireGroup() {
    directory.discoverHistory(); // Otherwise the first call would have to wait for it.
    CompletableFuture<Void> found = new CompletableFuture<>();
    List<RemoteReplica> asked = new ArrayList<>();
    List<CompletableFuture<Void>> responses = new ArrayList<>();
    List<String> mismatches = Collections.synchronizedList(new ArrayList<>());
    group
        .members()
        .forEach((node, address) -> {
          RemoteReplica named = network.connect(group.group(), address);
          RemoteReplica any = network.connect(null, address);
          asked.addAll(List.of(named, any));
          // Several groups may share the port. Ask which one runs there only if ours does not.
          long deadlineNanos = System.nanoTime() + GROUP_CHECK_TIMEOUT.toNanos();
          responses.add(
              named
                  .introduction(GROUP_CHECK_TIMEOUT.toNanos())
                  .exceptionallyCompose(failure -> {
                    long leftNanos = deadlineNanos - System.nanoTime();
                    return leftNanos <= 0 || found.isDone()
                        ? CompletableFuture.failedFuture(failure)
                        : any.introduction(leftNanos);
                  })
                  .handle((response, failure) -> {
                    if (response != null && response.group().equals(group.group())) {
                      found.complete(null);
                    } else if (response != null) {
                      mismatches.add(
                          "node %s at %s belongs to group %s"
                              .formatted(response.node(), address, response.group()));
                    }
                    return null;
                  }));
        });
    CompletableFuture<Void> all =
        CompletableFuture.allOf(responses.toArray(new CompletableFuture<?>[0]));
    CompletableFuture.anyOf(found, all).join();
    asked.forEach(RemoteReplica::close);
    if (!found.isDone() && !mismatches.isEmpty()) {
      // Sort for a stable message, because responses arrive in any order.
      Collections.sort(mismatches);
      throw new StartException(
          ("the configuration is for group %s, but %s. Correct quorate.group or the addresses in"
                  + " quorate.members")
              .formatted(group.group(), String.join(", ", mismatches)));
    }
  }

  static Network network(Module transport, QuorateRuntime runtime) {
    return ReplicaPlugins.instance(Network.class, transport, runtime.resources());
  }

  /** Returns the replicated log. Closing it closes this client. */
  public ReplicatedLog log() {
    return log;
  }

  /** Returns the members known to this client, with their addresses. */
  public SortedMap<NodeId, Endpoint> members() {
    SortedMap<NodeId, Endpoint> members = new TreeMap<>();
    directory.addresses().forEach((node, address) -> members.put(node, Endpoint.parse(address)));
    return Collections.unmodifiableSortedMap(members);
  }

  /**
   * Refreshes {@link #members} from the group. Blocks until one replica responds or all requests
   * have failed or timed out.
   */
  public void findMembers(Duration timeout) {
    directory.discoverMembers(timeout.toNanos()).join();
  }

  /**
   * Adds the members that have joined according to one replica to {@link #members}, and returns
   * them. Tools call this for the leader, because the replica that responded to {@link
   * #findMembers} may be behind. The result is empty if the request fails or times out.
   */
  public Set<NodeId> findJoinedMembers(NodeId replica, Duration timeout) {
    GroupView view;
    try {
      // Unlike group(), this gateway rejects a replica of another group with the same name.
      view =
          AdminRequest.MEMBERS
              .sendTo(directory.gateway(replica))
              .get(timeout.toNanos(), TimeUnit.NANOSECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return Set.of();
    } catch (ExecutionException | TimeoutException e) {
      return Set.of();
    }
    Map<NodeId, String> joined = new TreeMap<>();
    for (Member member : view.configuration().members()) {
      // A member that has joined has an address. An S3 replica without one is not registered.
      if (!member.address().isEmpty()) {
        joined.put(member.node(), member.address());
      }
    }
    directory.addMembers(joined);
    joined.keySet().retainAll(members().keySet());
    return Set.copyOf(joined.keySet());
  }

  Duration callTimeout() {
    return callTimeout;
  }

  /** Returns the admin interface for managing members, effects and the state machine version. */
  public GroupAdmin admin() {
    return new GroupAdmin(this, log, false);
  }

  /**
   * Like {@link #switchBackend(BackendSwitchOptions, BackendSwitchListener)}, without a listener.
   */
  public BackendSwitchResult switchBackend(BackendSwitchOptions options)
      throws BackendSwitchException {
    return switchBackend(options, BackendSwitchListener.NONE);
  }

  /**
   * Switches the running group to another backend. This method checks all replicas, seals the old
   * log, and blocks until the new backend is serving clients. If the same switch is already in
   * progress, it waits for that switch instead, so the call can safely be repeated.
   *
   * <p>Interrupting the thread before the request to seal the log is sent aborts the switch. After
   * that, an interrupt only ends the wait. The client's timeout limits the time without progress,
   * but not the time that replicas spend on writing or transferring snapshots.
   *
   * @throws BackendSwitchException if a check fails, or the call is aborted or times out. Its
   *     {@link BackendSwitchException#outcome} indicates whether the switch has started
   */
  public BackendSwitchResult switchBackend(
      BackendSwitchOptions options, BackendSwitchListener listener) throws BackendSwitchException {
    var sender = new BackendSwitchRequestSender(this, callTimeout);
    return new BackendSwitchCoordinator(sender, group.members(), options, listener).run();
  }

  /** Returns a replica's committed configuration as SPI types. Prefer {@link GroupAdmin#voters}. */
  public CompletableFuture<GroupView> group(NodeId replica) {
    return AdminRequest.MEMBERS.sendTo(remote(replica).gateway(), CallbackExecutor.of(resources));
  }

  /**
   * Submits a membership change using the SPI types. This is intended for tools that make the
   * change conditional on the result of {@link #group}; applications should use {@link #admin}. The
   * future completes when the request is in the log.
   */
  public CompletableFuture<Void> changeMembers(NodeId leader, ChangeRequest request) {
    return call(leader, new AdminCommand.ChangeMembers(request));
  }

  /**
   * Returns warnings about the connections, such as a certificate that expires within 30 days. Each
   * is one sentence. The list is usually empty.
   */
  public List<String> notices() {
    return network.notices();
  }

  /**
   * Requests the status of one replica. Applications should use only the {@link
   * io.quorate.api.ReplicaSummary} methods of the result; the rest is for tools.
   *
   * @return a future that fails with {@link java.io.IOException} if the replica is not reachable in
   *     time
   */
  public CompletableFuture<ReplicaReport> report(NodeId node, Duration timeout) {
    ResponseFuture<ReplicaReport> response = new ResponseFuture<>(CallbackExecutor.of(resources));
    RemoteReplica replica = remote(node);
    CompletableFuture<ReplicaReport> first = replica.report(timeout.toNanos());
    var _ =
        first
            .handle((report, failure) -> failure == null && report.node().equals(node))
            .thenCompose(found ->
                found
                    ? first
                    : directory
                        .relocate(node, timeout.toNanos())
                        .thenCompose(searched ->
                            remote(node).equals(replica)
                                ? first
                                : remote(node).report(timeout.toNanos())))
            .whenComplete((report, failure) -> {
              GroupIdentity expected = directory.history().id();
              if (failure != null) {
                response.setFailure(failure);
              } else if (group.id().isKnown() && report.identity().conflictsWith(expected)) {
                response.setFailure(
                    new IOException(
                        "node %s has group id %s, not %s. Correct the address or group-id"
                            .formatted(node, report.identity(), expected)));
              } else {
                response.setResult(report);
              }
            });
    return response;
  }

  /**
   * Requests the status of all groups at an address, with the unhealthy ones first. Groups that the
   * caller may not read are omitted. The future fails like that of {@link #report}.
   *
   * @param connections values by configuration key, such as {@code tls.authority}
   */
  public static CompletableFuture<List<HostedGroup>> groupsAt(
      Endpoint address, Map<String, String> connections, Duration timeout) {
    return listGroups(address, ConfigReader.readConnections(connections).transport(), timeout);
  }

  /** Like {@link #groupsAt(Endpoint, Map, Duration)}, with the connection settings of a group. */
  public static CompletableFuture<List<HostedGroup>> groupsAt(
      Endpoint address, GroupConfig connections, Duration timeout) {
    return listGroups(address, connections.transport(), timeout);
  }

  private static CompletableFuture<List<HostedGroup>> listGroups(
      Endpoint address, Module transport, Duration timeout) {
    RemoteReplica host = network(transport, QuorateRuntime.shared()).connect(null, address);
    return host.groups(timeout.toNanos())
        .whenCompleteAsync((groups, failure) -> host.close(), CallbackExecutor.SHARED)
        .thenApply(groups -> groups.stream().sorted().toList());
  }

  /**
   * Asks {@code leader} to transfer leadership.
   *
   * @param target the new leader, or empty for the most up-to-date replica
   * @return a future that fails with a {@link io.quorate.api.error.ConsensusException} if the
   *     replica is not the leader or cannot transfer leadership
   */
  public CompletableFuture<Void> transferLeadership(NodeId leader, Optional<NodeId> target) {
    return call(leader, new AdminCommand.TransferLeadership(target.orElse(null)));
  }

  /** Triggers a snapshot on one replica. The future completes when the snapshot is durable. */
  public CompletableFuture<Void> takeSnapshot(NodeId node) {
    return call(node, new AdminCommand.TakeSnapshot());
  }

  private CompletableFuture<Void> call(NodeId node, AdminCommand command) {
    var _ = remote(node);
    return learnGroupId(ID_LOOKUPS_MAX)
        .thenCompose(
            _ -> AdminRequest.of(command).sendTo(gateway(node), CallbackExecutor.of(resources)));
  }

  /** A new group gets its id just after its first election, and no call is served without it. */
  private CompletableFuture<Void> learnGroupId(int lookupsLeft) {
    if (directory.history().id().isKnown() || lookupsLeft == 0) {
      return CompletableFuture.allOf();
    }
    return directory
        .discoverMembers(GROUP_CHECK_TIMEOUT.toNanos())
        .thenCompose(_ -> pause())
        .thenComposeAsync(_ -> learnGroupId(lookupsLeft - 1), CallbackExecutor.of(resources));
  }

  private CompletableFuture<Boolean> pause() {
    var ended = new CompletableFuture<Boolean>();
    var _ = SharedTimer.of(resources).schedule(ID_LOOKUP_PAUSE_NANOS, () -> ended.complete(true));
    return ended;
  }

  /** Returns a gateway whose calls no replica of another group serves. */
  Gateway gateway(NodeId node) {
    var _ = remote(node); // This replaces a connection to the wrong replica.
    return directory.gateway(node);
  }

  private RemoteReplica remote(NodeId node) {
    ReplicaConnector.Connection connection = directory.connection(node);
    if (connection == null) {
      throw new IllegalArgumentException(node + " is not one of the members " + members().keySet());
    }
    return NetworkConnector.replicaOf(connection, found -> directory.isMisdirected(node, found));
  }

  /** Closes the connections. See {@link ReplicatedLog#close}. */
  @Override
  public void close() {
    log.close();
  }
}
