// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.grpc.network;

import io.quorate.api.GroupId;
import io.quorate.api.HostedGroup;
import io.quorate.api.NodeId;
import io.quorate.core.client.ExpectedHistory;
import io.quorate.core.port.Gateway;
import io.quorate.core.port.LocalGateway;
import io.quorate.core.port.ReplicaReport;
import io.quorate.core.port.Transport;
import io.quorate.core.runtime.ProcessResources;
import io.quorate.core.runtime.ReplicaLogger;
import io.quorate.core.sleep.CongestionDetector;
import io.quorate.grpc.BearerToken;
import io.quorate.grpc.ConnectionFailureReason;
import io.quorate.grpc.EventLoops;
import io.quorate.grpc.ListenAddress;
import io.quorate.grpc.TlsFiles;
import io.quorate.grpc.access.AccessControl;
import io.quorate.grpc.access.AccessRules;
import io.quorate.grpc.client.ClientConfig;
import io.quorate.grpc.client.ConnectionFailedException;
import io.quorate.grpc.client.GrpcGateway;
import io.quorate.grpc.client.GrpcStatusClient;
import io.quorate.grpc.peer.GrpcTransport;
import io.quorate.grpc.peer.PeerConfig;
import io.quorate.grpc.peer.TransportStats;
import io.quorate.grpc.server.GrpcServer;
import io.quorate.grpc.server.HostService;
import io.quorate.grpc.server.ServerBindException;
import io.quorate.grpc.server.ServerConfig;
import io.quorate.node.config.Endpoint;
import io.quorate.node.plugin.Network;
import io.quorate.node.plugin.NotAllowed;
import io.quorate.node.plugin.StartException;
import java.io.IOException;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/** The gRPC implementation of the network used by nodes and clients. */
public final class GrpcNetwork implements Network {
  private static final Logger log = ReplicaLogger.of(GrpcNetwork.class);

  /** How long a stopping node waits for in-flight client calls. */
  private static final Duration DRAIN_TIMEOUT = Duration.ofSeconds(2);

  private static final Duration RESOLVE_INTERVAL = Duration.ofMillis(500);

  private static final long CONGESTION_WAIT_NANOS = 5_000_000_000L;
  private static final long CONGESTION_POLL_NANOS = 100_000_000;

  private final GrpcSettings settings;
  private final ProcessResources resources;

  /** Whether clients introduce themselves as a replica. */
  private volatile boolean callsAsReplica;

  public GrpcNetwork(GrpcSettings settings, ProcessResources resources) {
    this.resources = resources;
    this.settings = settings;
  }

  @Override
  public void checkMayOpen(@Nullable Endpoint advertised) {
    ListenAddress listen =
        advertised == null
            ? settings.listen().address()
            : settings.listen().bindAddress(advertised);
    if (listen != null) {
      var _ = protect(listen);
    }
  }

  private AccessControl protect(ListenAddress listen) {
    TlsFiles tls = settings.tls();
    if (tls != null && !tls.hasCertificate()) {
      throw new StartException(
          "quorate.tls.certificate and quorate.tls.key are missing. A replica needs both; only"
              + " clients may omit them");
    }
    return ListenGuard.protect(settings, listen);
  }

  @Override
  public ReplicaEnd open(Place place) {

    ListenAddress listen = settings.listen().bindAddress(place.address());
    AccessControl access = protect(listen);
    callsAsReplica = true; // Even without rules, because the leader may have some.
    var serverConfig =
        new ServerConfig(
            EventLoops.of(resources),
            place.group(),
            place.self(),
            listen,
            place.members(),
            settings.tls(),
            access,
            settings.limits());
    awaitEndOfCongestion();
    GrpcServer server = null;
    try {
      server = bind(serverConfig);
      if (settings.listen().address() != null) {
        log.info("listening on {}, advertised as {}", server.endpoint(), place.address());
      }
      GrpcTransport transport =
          new GrpcTransport(
              peerConfig(place, access, 0), place.codec(), server.channels(), new TransportStats());
      server.servePeers(transport);
      if (access.rules().equals(AccessRules.OPEN)) {
        log.info(
            "access control is disabled: any client that can reach {} can read, write and"
                + " administer the group. Configure quorate.access and quorate.tls to restrict"
                + " access",
            server.endpoint());
      }
      return new LocalReplicaServer(server, access, transport);
    } catch (ServerBindException | IllegalArgumentException e) {
      if (server != null) {
        server.close();
      }
      String message = String.valueOf(e.getMessage());
      throw e.getCause() instanceof UnknownHostException
          ? StartException.retryable(message, e)
          : new StartException(message, e);
    }
  }

  private void awaitEndOfCongestion() {
    CongestionDetector congestion = EventLoops.of(resources).congestion();
    for (long left = CONGESTION_WAIT_NANOS;
        left > 0 && congestion.shouldDelayStart(System.nanoTime());
        left -= CONGESTION_POLL_NANOS) {
      LockSupport.parkNanos(CONGESTION_POLL_NANOS);
    }
  }

  /**
   * Binds the port, waiting for DNS if necessary. The DNS record of a new container may be missing
   * at first, or may still point to the container that it replaces.
   */
  private GrpcServer bind(ServerConfig config) {
    Duration timeout = settings.listen().resolveTimeout();
    long startNanos = System.nanoTime();
    String logged = "";
    while (true) {
      try {
        return GrpcServer.bind(config);
      } catch (ServerBindException e) {
        if (!(e.getCause() instanceof UnknownHostException)
            || System.nanoTime() - startNanos >= timeout.toNanos()) {
          throw e;
        }
        if (!logged.equals(e.getMessage())) {
          logged = String.valueOf(e.getMessage());
          log.warn(
              "waiting up to {} s for the listen address to resolve: {}",
              timeout.toSeconds(),
              logged);
        }
      }
      try {
        Thread.sleep(RESOLVE_INTERVAL);
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw new StartException(
            "interrupted while waiting for " + config.listen().host() + " to resolve", e);
      }
    }
  }

  private PeerConfig peerConfig(Place place, AccessControl access, int generation) {
    return new PeerConfig(
        EventLoops.of(resources),
        place.group(),
        place.self(),
        UUID.randomUUID(),
        place.agreement(),
        place.members(),
        settings.tls(),
        access,
        settings.limits(),
        generation);
  }

  @Override
  public RemoteReplica connect(@Nullable GroupId group, Endpoint address) {
    TlsFiles tls = settings.tls();
    BearerToken token = settings.token();
    try {
      if (tls != null) {
        tls.verify();
      }
      if (token != null) {
        token.verify();
      }
    } catch (IllegalArgumentException e) {
      throw new StartException(String.valueOf(e.getMessage()), e);
    }
    return new RemoteReplicaClient(
        new ClientConfig(
            EventLoops.of(resources), group, tls, token, settings.limits(), callsAsReplica),
        address);
  }

  @Override
  public RemoteReplica connectAsReplica(GroupId group, Endpoint address) {
    // Send no token. As on a peer connection, the replica authenticates only with its certificate.
    var config =
        new ClientConfig(
            EventLoops.of(resources),
            group,
            settings.tls(),
            null,
            settings.limits(),
            /* replica= */ true);
    return new RemoteReplicaClient(config, address);
  }

  @Override
  public Runnable listStopped(HostedGroup status, SortedMap<NodeId, Endpoint> members) {

    ListenAddress listen =
        settings.listen().bindAddress(Objects.requireNonNull(members.get(status.node())));
    AccessControl access = ListenGuard.accessControl(settings);
    Supplier<AccessControl> current =
        () -> {
          access.reload(); // No server reloads the rules of a stopped replica.
          return access;
        };
    return HostService.of(resources)
        .add(new HostService.Listing(listen, status.group(), current, () -> members, () -> status));
  }

  @Override
  public List<String> notices() {
    TlsFiles tls = settings.tls();
    return tls == null ? List.of() : tls.expiryWarnings();
  }

  /** The server and peer transport of a local replica. */
  private final class LocalReplicaServer implements ReplicaEnd {
    private final GrpcServer server;
    private final AccessControl access;
    private volatile GrpcTransport peers;

    LocalReplicaServer(GrpcServer server, AccessControl access, GrpcTransport peers) {
      this.server = server;
      this.access = access;
      this.peers = peers;
    }

    @Override
    public boolean canReplaceTransport() {
      return true;
    }

    @Override
    public void replaceTransport(Place place, int generation, boolean membersRegister) {
      GrpcTransport previous = peers;
      previous.close();
      PeerConfig config = peerConfig(place, access, generation);
      peers = new GrpcTransport(config, place.codec(), server.channels(), previous.stats());
      server.servePeers(peers);
      server.serveLaggingReplicas(membersRegister ? config.members() : new TreeMap<>());
    }

    @Override
    public Transport transport() {
      return peers;
    }

    @Override
    public void serve(LocalGateway handler) {
      server.serveClients(handler);
    }

    @Override
    public ReplicaReport withNetworkStatus(ReplicaReport report) {
      return server.withNetworkStatus(report);
    }

    @Override
    public boolean sharesAddress() {
      return server.sharesPort();
    }

    @Override
    public void stopServing() {
      try {
        server.drainClients().get(DRAIN_TIMEOUT.toNanos(), TimeUnit.NANOSECONDS);
      } catch (TimeoutException e) {
        // Stop waiting. The remaining calls fail when the connections close, and clients then
        // report an unknown outcome for their commands.
        return;
      } catch (ExecutionException e) {
        throw new IllegalStateException("unexpected failure while draining client connections", e);
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
      }
    }

    @Override
    public void close() {
      peers.close();
      server.close();
    }
  }

  /** The client for a remote replica. */
  private static final class RemoteReplicaClient implements RemoteReplica {
    private final ClientConfig config;
    private final Endpoint endpoint;
    private final GrpcGateway gateway;
    private final GrpcStatusClient statusClient;
    private volatile @Nullable GrpcGateway checkedGateway;

    RemoteReplicaClient(ClientConfig config, Endpoint endpoint) {
      this.config = config;
      this.endpoint = endpoint;
      gateway = new GrpcGateway(config, endpoint, null);
      statusClient =
          new GrpcStatusClient(
              config.loops(), config.tls(), config.group(), config.token(), gateway);
    }

    @Override
    public CompletableFuture<Introduction> introduction(long timeoutNanos) {
      GrpcGateway checked = checkedGateway;
      return statusClient
          .fetchMembers(
              endpoint,
              checked == null ? null : checked.connection(),
              Duration.ofNanos(timeoutNanos))
          .thenCompose(found -> ifSameGroup(found.group(), found.node(), found));
    }

    @Override
    public void reconnect() {
      forEachGateway(GrpcGateway::reconnect);
    }

    @Override
    public void redialIf(Predicate<Introduction> misdirected) {
      // The handshake has checked the group. Status requests may borrow either connection.
      forEachGateway(each -> each.redialIf(misdirected));
    }

    private void forEachGateway(Consumer<GrpcGateway> action) {
      action.accept(gateway);
      GrpcGateway checked = checkedGateway;
      if (checked != null) {
        action.accept(checked);
      }
    }

    /** Rejects a response from another group, which answers on a shared port if ours is absent. */
    private <T> CompletableFuture<T> ifSameGroup(GroupId group, NodeId node, T response) {
      GroupId wanted = config.group();
      if (wanted == null || wanted.equals(group)) {
        return CompletableFuture.completedFuture(response);
      }
      return CompletableFuture.failedFuture(
          new IOException(
              ("node %s on %s belongs to group %s, not to %s."
                      + " Correct the address or the group name")
                  .formatted(node, endpoint, group, wanted)));
    }

    @Override
    public Gateway gateway() {
      return gateway;
    }

    @Override
    public Gateway gateway(ExpectedHistory expected) {
      GrpcGateway checked = new GrpcGateway(config, endpoint, expected);
      checkedGateway = checked;
      return checked;
    }

    @Override
    public CompletableFuture<List<HostedGroup>> groups(long timeoutNanos) {
      return statusClient.fetchGroups(endpoint, Duration.ofNanos(timeoutNanos));
    }

    @Override
    public CompletableFuture<ReplicaReport> report(long timeoutNanos) {
      return statusClient
          .fetchReport(endpoint, Duration.ofNanos(timeoutNanos))
          .exceptionallyCompose(failure ->
              CompletableFuture.failedFuture(
                  failure instanceof ConnectionFailedException refused
                          && refused.problem().kind() == ConnectionFailureReason.Kind.NOT_ALLOWED
                      ? new NotAllowed(refused.problem().text(), refused)
                      : failure))
          .thenCompose(report -> ifSameGroup(report.group(), report.node(), report));
    }

    @Override
    public void close() {
      forEachGateway(GrpcGateway::close);
    }
  }
}
