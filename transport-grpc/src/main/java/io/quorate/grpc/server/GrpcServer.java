// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.grpc.server;

import io.grpc.Metadata;
import io.grpc.Status;
import io.quorate.api.GroupId;
import io.quorate.api.HostedGroup;
import io.quorate.api.NodeId;
import io.quorate.core.client.ProxyClient;
import io.quorate.core.port.LocalGateway;
import io.quorate.core.port.ReplicaReport;
import io.quorate.core.runtime.ProcessResources;
import io.quorate.grpc.ByteBudget;
import io.quorate.grpc.ConnectionFailureReason;
import io.quorate.grpc.ListenAddress;
import io.quorate.grpc.ReloadingServerTlsContext;
import io.quorate.grpc.access.AccessControl;
import io.quorate.grpc.codec.Frame;
import io.quorate.grpc.codec.MessageStream;
import io.quorate.grpc.codec.StreamType;
import io.quorate.grpc.mux.ChannelPool;
import io.quorate.grpc.peer.GrpcTransport;
import io.quorate.grpc.plain.PlainGroup;
import io.quorate.grpc.plain.PlainServices;
import io.quorate.node.config.Endpoint;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * A node's server, which serves peers, clients and operators on one port.
 *
 * <p>It starts listening in {@link #bind}. Peers that connect before {@link #servePeers}, and
 * clients that connect before {@link #serveClients}, are rejected and must retry. To shut down
 * gracefully, call {@link #drainClients}, then close the replica, which completes the remaining
 * calls, and then close this server.
 */
public final class GrpcServer implements AutoCloseable {
  /** The interval at which certificates and access rules are reloaded. */
  private static final Duration RELOAD_INTERVAL = Duration.ofSeconds(10);

  private final ServerConfig config;
  private final ClientService clients;
  private final ServiceRegistry services;
  private final SharedServerPort port;
  private final AtomicBoolean closed = new AtomicBoolean();
  private final Endpoint endpoint;
  private final Runnable unlist;
  private final @Nullable PeriodicReloader reloader;
  private volatile @Nullable GrpcTransport transport;

  /** Like {@link #bind}, with a custom reload interval. */
  GrpcServer(ServerConfig config, Duration reloadInterval) {
    this.config = config;
    ProcessResources resources = config.loops().resources();
    clients = new ClientService(config, resources.get(ClientMemory.PROCESS).forGroup());
    services = new ServiceRegistry(this::accept);
    services.add(new StatusService(config, clients, this::withNetworkStatus).withAccessCheck());
    services.add(new HealthService(clients, this::plainServices).bindService());
    port = SharedServerPort.open(config, services, reloadInterval);
    endpoint = port.endpoint();
    AccessControl access = config.access();
    HostService host = HostService.of(resources);
    services.add(host.at(ListenAddress.of(endpoint)));
    unlist =
        host.add(
            new HostService.Listing(
                ListenAddress.of(endpoint),
                config.group(),
                config::access,
                clients::members,
                this::summary));
    reloader =
        access.canChange()
            ? PeriodicReloader.start(config.loops(), access::reload, reloadInterval)
            : null;
  }

  /**
   * Starts listening. Servers of different groups in this process may share an address.
   *
   * @throws ServerBindException if the address is in use or is not local
   * @throws IllegalArgumentException if the TLS files cannot be read
   */
  public static GrpcServer bind(ServerConfig config) {
    return new GrpcServer(config, RELOAD_INTERVAL);
  }

  /** Declares that no other group will share this group's port, so other names are mistakes. */
  public static void declareOnlyGroup(GroupId group) {
    ExpectedGroups.declareOnly(group);
  }

  /** Returns the bound address. The system chooses the port if the configured one is 0. */
  public Endpoint endpoint() {
    return endpoint;
  }

  /** Returns the outbound connection pool shared by all groups on this port. */
  public ChannelPool channels() {
    return port.channels();
  }

  /** Returns true if another group in this process uses the same port. */
  public boolean sharesPort() {
    return port.isShared();
  }

  /** Passes new peer connections to a transport, which replaces any previous one. */
  public void servePeers(GrpcTransport to) {
    transport = to;
    clients.setMemberSource(to::addresses);
  }

  /**
   * Allows replicas that missed a backend switch to download snapshots.
   *
   * @param unlisted the replicas whose certificates are accepted in addition to the current
   *     members'
   */
  public void serveLaggingReplicas(SortedMap<NodeId, Endpoint> unlisted) {
    clients.switchAccess.onSwitch(unlisted);
  }

  /** Starts accepting client connections. Call this only once. */
  public void serveClients(LocalGateway handler) {
    clients.open(handler);
    port.expectedGroups().onStartEnded(config.group());
    services.servePlainCalls(() -> newPlainGroup(handler));
  }

  private @Nullable PlainGroup newPlainGroup(LocalGateway handler) {
    if (!(handler instanceof ProxyClient.Source source)) {
      throw Status.UNIMPLEMENTED
          .withDescription(
              "the application wraps this replica's LocalGateway, which disables plain gRPC. Use"
                  + " the Java client")
          .asRuntimeException();
    }
    ProxyClient proxy = source.proxy();
    if (proxy == null) {
      return null;
    }
    ByteBudget memory = clients.memory().requests();
    return new PlainGroup(
        config.group(),
        config.loops(),
        proxy,
        clients::identify,
        clients::isOpen,
        clients::history,
        memory.newShare(),
        memory.newShare(),
        memory.newShare(),
        clients.memory().refusals());
  }

  /**
   * Rejects new clients and calls, and closes each client stream once its pending calls have
   * completed. Status requests are still served. Does not block.
   *
   * @return a future that completes when all client streams are closed
   */
  public CompletableFuture<Void> drainClients() {
    return clients.drain();
  }

  private void accept(StreamType type, MessageStream<Frame> stream, Metadata headers) {
    GrpcTransport peers = transport;
    if (type == StreamType.CLIENT) {
      ProxyClient proxy =
          clients.handler() instanceof ProxyClient.Source source ? source.proxy() : null;
      if (proxy != null) {
        port.sizes().allowCommands(proxy.commandBytesMax());
      }
      clients.accept(stream, headers);
    } else if (peers == null) {
      stream.close(Status.UNAVAILABLE.withDescription("the replica is starting"));
    } else {
      peers.acceptor().accept(type, stream, headers);
    }
  }

  private PlainServices plainServices() {
    return port.plain();
  }

  private HostedGroup summary() {
    LocalGateway handler = clients.handler();
    return handler == null
        ? HostedGroup.starting(config.group(), config.self())
        : HostedGroup.of(withNetworkStatus(handler.report()));
  }

  /** Adds the transport's counters and health to a report. */
  public ReplicaReport withNetworkStatus(ReplicaReport report) {
    GrpcTransport peers = transport;
    ReloadingServerTlsContext tls = port.tls();
    SortedMap<String, Long> counters = new TreeMap<>(report.counters());
    counters.putAll(clients.memory().counters());
    List<String> faults = new ArrayList<>();
    List<String> warnings = new ArrayList<>();
    if (tls != null) {
      counters.putAll(tls.counters());
      tls.certificateError()
          .ifPresentOrElse(faults::add, () -> tls.expiryWarning().ifPresent(warnings::add));
      warnings.addAll(tls.authorityWarnings());
    }
    config.access().warning().ifPresent(warnings::add);
    long networkFaults = faults.size();
    if (peers != null) {
      counters.putAll(peers.stats().counters());
      List<String> rejected =
          peers.peerProblems().values().stream()
              .filter(ConnectionFailureReason::isPersistent)
              .map(ConnectionFailureReason::text)
              .toList();
      networkFaults += rejected.size();
      // A failed handshake does not show which side is misconfigured. Blame this replica only if
      // it disagrees with most of its peers and has no leader.
      int peerCount = peers.addresses().size() - 1;
      if (report.leader().isEmpty() && 2 * rejected.size() > peerCount) {
        faults.addAll(rejected);
      } else {
        warnings.addAll(rejected);
      }
    }
    counters.put(ReplicaReport.NETWORK_FAULTS, networkFaults);
    counters.put(ReplicaReport.LOCAL_NETWORK_FAULTS, (long) faults.size());
    StringJoiner health = new StringJoiner("; ");
    if (!report.healthy() || faults.isEmpty()) {
      health.add(report.health());
    }
    faults.forEach(health::add);
    warnings.forEach(health::add);
    return new ReplicaReport(
        report.group(),
        report.backend(),
        report.protocol(),
        report.appliedSlot(),
        report.appliedIndex(),
        report.logBytes(),
        report.snapshot(),
        report.sessions(),
        report.healthy() && faults.isEmpty(),
        health.toString(),
        Collections.unmodifiableSortedMap(counters),
        report.roles());
  }

  /**
   * Closes the group's client connections and releases the port, unless other groups share it.
   * Blocks for up to about one second.
   */
  @Override
  public void close() {
    if (closed.getAndSet(true)) {
      return; // The port may serve a new replica of the group by now.
    }
    unlist.run();
    if (reloader != null) {
      reloader.close();
    }
    clients.close();
    port.leave(config.group());
  }
}
