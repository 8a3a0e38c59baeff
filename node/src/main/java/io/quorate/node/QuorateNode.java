// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.node;

import io.quorate.api.Lead;
import io.quorate.api.NodeId;
import io.quorate.api.ReplicatedLog;
import io.quorate.api.Role;
import io.quorate.api.error.Closed;
import io.quorate.api.statemachine.StateMachine;
import io.quorate.core.apply.DeterminismAudit;
import io.quorate.core.client.ClientOptions;
import io.quorate.core.client.LogClient;
import io.quorate.core.group.GroupIdentity;
import io.quorate.core.group.Member;
import io.quorate.core.group.peers.Membership;
import io.quorate.core.metrics.BackupHealth;
import io.quorate.core.metrics.ConsensusMetrics;
import io.quorate.core.port.ActorHost;
import io.quorate.core.port.Backend;
import io.quorate.core.port.Clock;
import io.quorate.core.port.CommandTracer;
import io.quorate.core.port.LogStore.StorageFault;
import io.quorate.core.port.ObjectStore;
import io.quorate.core.port.ReplicaReport;
import io.quorate.core.port.SmallFile;
import io.quorate.core.protocol.AdminCommand;
import io.quorate.core.protocol.Seat;
import io.quorate.core.runtime.LoggingObserver;
import io.quorate.core.runtime.ReplicaObserver;
import io.quorate.core.runtime.RuntimeLimits;
import io.quorate.core.runtime.ThreadHost;
import io.quorate.core.runtime.callback.RoleNotifier;
import io.quorate.core.runtime.replica.Replica;
import io.quorate.core.runtime.replica.ReplicaStorage;
import io.quorate.core.session.SessionLimits;
import io.quorate.core.verify.PeerCodec;
import io.quorate.node.config.ConfigurationException;
import io.quorate.node.config.Endpoint;
import io.quorate.node.plugin.Network;
import io.quorate.node.plugin.ObjectStorage;
import io.quorate.node.plugin.StartException;
import io.quorate.node.plugin.StorageEngine;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A replica that runs in this process.
 *
 * <pre>{@code
 * QuorateConfig config = QuorateConfig.load(Path.of("quorate.conf"), NodeId.of("n1"));
 * try (QuorateNode node = QuorateNode.start(config, new Inventory())) {
 *   Session session = node.log().openSession().join();
 *   Receipt receipt = session.submit(command).join();
 * }
 * }</pre>
 *
 * <p>This class is thread-safe.
 */
public final class QuorateNode implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(QuorateNode.class);

  /** How long {@link #close()} waits for another replica to take over. */
  private static final Duration TRANSFER_TIMEOUT = Duration.ofSeconds(3);

  /**
   * The maximum time that shutdown waits for a majority to confirm this replica's latest command
   * results.
   */
  private static final Duration SAVE_RESULTS_MAX = Duration.ofSeconds(1);

  /** How long shutdown waits to deregister this replica from the object store. */
  private static final Duration LEAVE_MAX = Duration.ofSeconds(2);

  private final QuorateConfig config;
  private final Backend backend;
  private final StorageEngine storage;
  private final ObjectStorage objects;
  private final Network network;
  private final Clock clock;
  private final Supplier<ApplicationComponents> application;
  private final BackupHealth backups = new BackupHealth();
  private volatile CountDownLatch starting = new CountDownLatch(0);
  private volatile @Nullable RunningReplica running;
  private volatile @Nullable Endpoint address;
  private volatile SortedMap<NodeId, Endpoint> members = Collections.emptySortedMap();
  private volatile @Nullable Membership membership;

  /** The resources of a running replica. */
  private record RunningReplica(
      StorageEngine.Opened storage,
      ObjectStore objects,
      Network.ReplicaEnd network,
      ActorHost host,
      ConsensusMetrics metrics,
      Replica replica,
      LogClient log,
      AdminRequestSender admin,
      ReadinessCheck readiness,
      @Nullable RoleNotifier roles,
      Set<LogClient> clients) {}

  QuorateNode(
      QuorateConfig config,
      ReplicaPlugins plugins,
      Clock clock,
      Supplier<ApplicationComponents> application) {
    this.config = config;
    this.backend = plugins.backend();
    this.storage = plugins.storage();
    this.objects = plugins.objects();
    this.network = plugins.network();
    this.clock = clock;
    this.application = application;
  }

  /** Returns a builder for a replica with effect handlers, role listeners or leader tasks. */
  public static NodeBuilder builder(QuorateConfig config, StateMachine stateMachine) {
    return new NodeBuilder(config, stateMachine);
  }

  /**
   * Creates and starts a replica. This method does not wait for a leader to be elected. It does
   * wait for the replica's own host name to resolve, for up to {@code grpc.resolve-timeout}.
   *
   * @throws IllegalArgumentException if the command, result or query type has no codec
   * @throws StartException if the port, data directory, files or object store cannot be used
   * @throws ConfigurationException if a plugin's dependency is missing
   */
  public static QuorateNode start(QuorateConfig config, StateMachine stateMachine) {
    return start(config, stateMachine, UnaryOperator.identity());
  }

  /**
   * Like {@link #start(QuorateConfig, StateMachine)}, but wraps the storage engine, for example to
   * simulate slow or hung disks in tests and benchmarks. The wrapper must fulfill the {@link
   * StorageEngine} contract.
   *
   * @param disk called once with the configured engine; returns the engine to use
   */
  public static QuorateNode start(
      QuorateConfig config, StateMachine stateMachine, UnaryOperator<StorageEngine> disk) {
    return start(config, stateMachine, disk, UnaryOperator.identity());
  }

  /** Starts a replica with wrappers around both its storage engine and its {@link Network}. */
  public static QuorateNode start(
      QuorateConfig config,
      StateMachine stateMachine,
      UnaryOperator<StorageEngine> disk,
      UnaryOperator<Network> networkDecorator) {
    return new NodeBuilder(config, stateMachine).start(disk, networkDecorator);
  }

  /**
   * Starts a replica provided by {@link QuorateModule}. Call this method only once.
   *
   * @throws StartException if the port, data directory, files or object store cannot be used
   * @throws ConfigurationException if the backend needs an object store that no plugin provides
   */
  public synchronized void start() {
    if (running != null) {
      throw new IllegalStateException(config.node() + " is already started");
    }
    config.warnings().forEach(LOG::warn);
    ApplicationComponents app = application.get();
    RoleNotifier.Callbacks roles = withBackups(app.roles());
    @Nullable CommandTracer tracer = app.tracer();
    StorageEngine.Opened opened =
        storage.open(config.dataDirectory(), config.group(), config.node(), backend.name());
    @Nullable ObjectStore store = null;
    Network.@Nullable ReplicaEnd end = null;
    starting = new CountDownLatch(1);
    try {
      Membership members = membership(opened);
      SortedMap<NodeId, Endpoint> addresses = addresses(members);
      address = addresses.get(config.node());
      this.members = addresses;
      membership = members;
      store = objects.open(config.group(), config.node());
      end =
          network.open(
              new Network.Place(
                  config.group(),
                  config.node(),
                  addresses,
                  config.agreement(),
                  config.settingsAgreement(),
                  new PeerCodec(backend.codec())));
      ActorHost host = new ThreadHost(clock);
      ReplicaObserver observer = new LoggingObserver(config.group(), config.node());
      @Nullable RoleNotifier watch = roles.isEmpty() ? null : new RoleNotifier(roles, observer);
      ConsensusMetrics metrics = new ConsensusMetrics(backups);
      ReplicaObserver replicaObserver = watch == null ? observer : watch;
      Replica replica =
          Replica.start(parts(app, opened, store, end, host, metrics, members, replicaObserver));
      end.serve(replica.gateway());
      ClientOptions options =
          tracer == null ? ClientOptions.DEFAULT : ClientOptions.DEFAULT.withTracer(tracer);
      LogClient log = client(replica, host, options);
      running =
          new RunningReplica(
              opened,
              store,
              end,
              host,
              metrics,
              replica,
              log,
              new AdminRequestSender(replica.gateway()),
              ReadinessCheck.of(replica),
              watch,
              new HashSet<>());
      if (watch != null) {
        watch.begin(() -> replica, NonClosingLog.of(log));
      }
      compareMembers(members);
    } catch (StorageFault e) {
      throw new StartException(
          "the data in " + config.dataDirectory() + " cannot be used: " + e.getMessage(), e);
    } finally {
      starting.countDown();
      if (running == null) {
        if (end != null) {
          end.close();
        }
        if (store != null) {
          store.close();
        }
        opened.close();
      }
    }
  }

  /** Waits for a concurrent call to {@link #start()} to succeed or fail. */
  void awaitStart() throws InterruptedException {
    starting.await();
  }

  private RoleNotifier.Callbacks withBackups(RoleNotifier.Callbacks roles) {
    if (config.backupSchedule().isEmpty()) {
      return roles;
    }
    List<Lead.Duty> duties = new ArrayList<>(roles.duties());
    duties.add(
        new ScheduledBackupTask(
            config.groupConfig(), config.backupSchedule().get(), backups, this::groupId));
    return new RoleNotifier.Callbacks(roles.listeners(), duties);
  }

  private GroupIdentity groupId() {
    Membership known = membership;
    return known == null ? GroupIdentity.UNKNOWN : known.identity();
  }

  private LogClient client(Replica replica, ActorHost host, ClientOptions options) {
    return LogClient.start(
        new MemberDirectory(config.group(), members, network, config.node(), replica.gateway()),
        clock,
        host,
        options,
        new SecureRandom());
  }

  /** Loads the membership from the data directory. Object store backends do not store it there. */
  private Membership membership(StorageEngine.Opened opened) {
    long startId = new SecureRandom().nextLong();
    if (backend.needs().objects()) {
      return Membership.registered(config.node(), startId);
    }
    SmallFile record = opened.members();
    if (record == null) {
      return Membership.unknown(config.node(), startId);
    }
    Membership members =
        Membership.read(
            record,
            config.node(),
            config.joins() ? List.of() : List.copyOf(config.members().keySet()),
            startId);
    if (members.isNew() && !config.joins()) {
      PeerProbe.checkBootstrap(config, network);
    } else if (members.isMember() && members.configuredAt() == 0) {
      PeerProbe.checkNoConflictingGroup(config, network, members.configuration());
    }
    return members;
  }

  /**
   * Resolves the member addresses. The stored membership takes precedence over the configuration,
   * except for this replica's own address.
   */
  private SortedMap<NodeId, Endpoint> addresses(Membership members) {
    SortedMap<NodeId, Endpoint> known = new TreeMap<>(config.members());
    if (!members.isNew() && members.isMember() && !members.configuration().members().isEmpty()) {
      known.keySet().removeIf(node -> !members.configuration().has(node));
    }
    for (Member member : members.configuration().members()) {
      boolean ownAddressConfigured =
          member.node().equals(config.node()) && known.containsKey(member.node());
      if (!member.address().isEmpty() && !ownAddressConfigured) {
        known.put(member.node(), Endpoint.parse(member.address()));
      }
    }
    Endpoint configured = config.members().get(config.node());
    if (configured != null) {
      known.put(config.node(), configured);
    }
    if (!known.containsKey(config.node())) {
      throw new StartException(
          "node "
              + config.node()
              + " has no address. Add it to quorate.members, or pass --join HOST:PORT");
    }
    return Collections.unmodifiableSortedMap(known);
  }

  /**
   * Logs a warning if the configured members differ from the actual members. The difference is
   * harmless, but may be unintended.
   */
  private void compareMembers(Membership members) {
    List<NodeId> group = members.configuration().members().stream().map(Member::node).toList();
    List<NodeId> configured = List.copyOf(config.members().keySet());
    if (!backend.needs().objects()
        && !config.joins()
        && !group.isEmpty()
        && !group.equals(configured)) {
      LOG.warn(Membership.mismatchMessage("its own log", group, configured));
    }
  }

  /** Returns the initial voters, which apply until the log changes them. */
  private List<NodeId> initialMembers(Membership members) {
    // Object store backends and some storage engines do not store the members.
    boolean hasStoredMembers = !members.configuration().members().isEmpty();
    return backend.needs().objects() || (!hasStoredMembers && !config.joins())
        ? List.copyOf(config.members().keySet())
        : members.configuration().voters();
  }

  private Replica.Components parts(
      ApplicationComponents app,
      StorageEngine.Opened opened,
      ObjectStore store,
      Network.ReplicaEnd end,
      ActorHost host,
      ConsensusMetrics metrics,
      Membership members,
      ReplicaObserver observer) {
    Seat seat =
        new Seat(
            config.group(),
            config.node(),
            initialMembers(members),
            address().toString(),
            new SplittableRandom(new SecureRandom().nextLong()));
    return new Replica.Components(
        seat,
        backend,
        DeterminismAudit.ifAskedFor(app.stateMachine()),
        new ReplicaStorage(opened.log(), opened.snapshots(), store, members, opened.results()),
        end.transport(),
        clock,
        host,
        limits(),
        SessionLimits.DEFAULT,
        metrics,
        observer,
        app.effects(),
        app.tracer(),
        config.stateMachine());
  }

  private RuntimeLimits limits() {
    RuntimeLimits base = RuntimeLimits.DEFAULT;
    Backend.Needs needs = backend.needs();
    return new RuntimeLimits(
        config.limits().command().toIntBytes(),
        config.limits().inFlight().bytes(),
        needs.batchBytesMax() > 0 ? needs.batchBytesMax() : base.batchBytesMax(),
        needs.batchCommandsMax() > 0 ? needs.batchCommandsMax() : base.batchCommandsMax(),
        base.readsWaitingMax(),
        base.readTimeout(),
        base.inboxMessagesMax(),
        base.applyBacklogBytesMax(),
        config.snapshot().everyLogBytes().bytes(),
        config.snapshot().keep(),
        base.tailBytesMax(),
        config.sessions().max(),
        config.sessions().expireAfter(),
        config.disk().scrubEvery());
  }

  /** Returns this replica's membership state. */
  public Belonging belonging() {
    Membership known = membership;
    if (known == null || known.isMember()) {
      return Belonging.MEMBER;
    }
    return known.isRemoved() ? Belonging.REMOVED : Belonging.WAITS;
  }

  /** The membership state of a replica. */
  public enum Belonging {
    /** The replica is a member of the group. */
    MEMBER,
    /** The replica is waiting to be added to the group. */
    WAITS,
    /** The replica was removed from the group and can be shut down. */
    REMOVED
  }

  /** Returns the address at which peers and clients reach this replica. */
  public Endpoint address() {
    Endpoint known = address;
    if (known == null) {
      throw new Closed("replica " + config.node() + " is not running");
    }
    return known;
  }

  /** Returns this replica's configuration. */
  public QuorateConfig config() {
    return config;
  }

  /**
   * Returns the replicated log, which routes calls to the current leader. It is shared by all
   * callers and closed with this node, so {@link ReplicatedLog#close} does nothing.
   */
  public ReplicatedLog log() {
    return NonClosingLog.of(runningLog());
  }

  /** Returns the underlying log, or throws {@link Closed} if the replica is not running. */
  ReplicatedLog runningLog() {
    return running().log();
  }

  /**
   * Creates a client like {@link #log()}, but with its own timeouts and callbacks. The caller may
   * close it; otherwise it is closed with this node.
   */
  public ReplicatedLog newClient(ClientSettings settings) {
    return newClient(settings.options());
  }

  /**
   * Creates a client with internal options.
   *
   * @deprecated Use {@link #newClient(ClientSettings)}.
   */
  @Deprecated
  public synchronized ReplicatedLog newClient(ClientOptions options) {
    RunningReplica present = running();
    present.clients().removeIf(LogClient::isClosed);
    LogClient client = client(present.replica(), present.host(), options);
    present.clients().add(client);
    return client;
  }

  /**
   * Returns the recent status of this replica without blocking. Applications should use only the
   * {@link io.quorate.api.ReplicaSummary} methods of the result; the rest is for tools.
   */
  public ReplicaReport status() {
    RunningReplica current = running();
    return current.network().withNetworkStatus(current.replica().gateway().report());
  }

  /**
   * Returns true if this replica is running, knows a leader, and has caught up with the group since
   * it started or was last seen without a leader. Use it for readiness probes, so that a rolling
   * update waits for this replica before it stops the next one.
   *
   * <p>This method does not block and is meant to be polled. The first call starts the check, and
   * therefore usually returns false.
   */
  public boolean isReady() {
    RunningReplica present = running;
    return present != null && present.readiness().isReady(present.replica().gateway().report());
  }

  /** Returns a live view of this replica's counters and latencies. */
  public ConsensusMetrics metrics() {
    return running().metrics();
  }

  /**
   * Transfers leadership from this replica to another.
   *
   * @param target the new leader, or empty for the most up-to-date replica
   * @return a future that completes after the transfer, or fails with a {@link
   *     io.quorate.api.error.ConsensusException} if this replica is not the leader or cannot
   *     transfer leadership
   */
  public CompletableFuture<Void> transferLeadership(Optional<NodeId> target) {
    return running().admin().call(new AdminCommand.TransferLeadership(target.orElse(null)));
  }

  /** Triggers a snapshot on this replica. The future completes when the snapshot is durable. */
  public CompletableFuture<Void> takeSnapshot() {
    return running().admin().call(new AdminCommand.TakeSnapshot());
  }

  /**
   * Shuts this replica down gracefully. It transfers leadership if it is the leader, disconnects
   * its clients, stops, and closes its files.
   *
   * <p>Blocks for up to a few seconds, plus up to {@code state-machine.apply-timeout} if the state
   * machine hangs. Further calls have no effect.
   */
  @Override
  public synchronized void close() {
    RunningReplica stopping = running;
    if (stopping == null) {
      return;
    }
    saveResults(stopping);
    handOver(stopping);
    leave(stopping);
    stopping.network().stopServing();
    stop(stopping);
  }

  /**
   * Stops immediately without notifying the other replicas, to simulate a crash in tests and
   * benchmarks. Applications should use {@link #close()}.
   */
  public synchronized void abort() {
    RunningReplica stopping = running;
    if (stopping != null) {
      stopping.network().close();
      stop(stopping);
    }
  }

  private void stop(RunningReplica stopping) {
    if (stopping.roles() != null) {
      stopping.roles().close();
    }
    stopping.clients().forEach(LogClient::close);
    stopping.log().close();
    stopping.replica().close();
    stopping.network().close();
    stopping.objects().close();
    stopping.storage().close();
    running = null;
  }

  private static void saveResults(RunningReplica stopping) {
    CountDownLatch saved = new CountDownLatch(1);
    stopping.replica().saveResults(saved::countDown);
    try {
      if (!saved.await(SAVE_RESULTS_MAX.toNanos(), TimeUnit.NANOSECONDS)) {
        LOG.debug(
            "shutting down before the latest command results were verified against other"
                + " replicas");
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private void handOver(RunningReplica stopping) {
    if (stopping.replica().haltReason() != null
        || (membership != null && membership.configuration().voters().size() == 1)
        || stopping.replica().gateway().report().protocol().role() != Role.LEADER) {
      return;
    }
    try {
      stopping
          .admin()
          .call(new AdminCommand.TransferLeadership(null))
          .get(TRANSFER_TIMEOUT.toNanos(), TimeUnit.NANOSECONDS);
    } catch (ExecutionException e) {
      Throwable cause = e.getCause() == null ? e : e.getCause();
      LOG.info("leadership transfer before shutdown failed: {}", cause.getMessage());
    } catch (TimeoutException e) {
      LOG.info("leadership transfer before shutdown timed out after {}", TRANSFER_TIMEOUT);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /** Deregisters this replica, if the group lists its running replicas in an object store. */
  private void leave(RunningReplica stopping) {
    if (!backend.needs().objects() || stopping.replica().haltReason() != null) {
      return;
    }
    try {
      stopping
          .admin()
          .call(new AdminCommand.Leave())
          .get(LEAVE_MAX.toNanos(), TimeUnit.NANOSECONDS);
    } catch (ExecutionException | TimeoutException e) {
      LOG.debug("could not deregister this replica; its peers will detect the shutdown", e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private RunningReplica running() {
    RunningReplica present = running;
    if (present == null) {
      throw new Closed("replica " + config.node() + " is not running");
    }
    return present;
  }
}
