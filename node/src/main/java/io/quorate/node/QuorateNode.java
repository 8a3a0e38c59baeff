// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.node;

import io.quorate.api.Lead;
import io.quorate.api.NodeId;
import io.quorate.api.ReplicatedLog;
import io.quorate.api.error.Closed;
import io.quorate.api.error.Halted;
import io.quorate.api.statemachine.StateMachine;
import io.quorate.core.apply.FatalApplyException;
import io.quorate.core.client.ClientOptions;
import io.quorate.core.client.ExpectedHistory;
import io.quorate.core.client.LogClient;
import io.quorate.core.client.MemberLocator;
import io.quorate.core.group.GroupHistory;
import io.quorate.core.group.GroupIdentity;
import io.quorate.core.identity.Membership;
import io.quorate.core.metrics.BackupHealth;
import io.quorate.core.metrics.ConsensusMetrics;
import io.quorate.core.port.ActorHost;
import io.quorate.core.port.Clock;
import io.quorate.core.port.CommandTracer;
import io.quorate.core.port.LogStore.StorageFault;
import io.quorate.core.port.ReplicaReport;
import io.quorate.core.protocol.AdminCommand;
import io.quorate.core.protocol.StopReason;
import io.quorate.core.runtime.CallbackExecutor;
import io.quorate.core.runtime.LoggingObserver;
import io.quorate.core.runtime.ReplicaContext;
import io.quorate.core.runtime.ReplicaLogger;
import io.quorate.core.runtime.ReplicaObserver;
import io.quorate.core.runtime.ThreadHost;
import io.quorate.core.runtime.callback.RoleNotifier;
import io.quorate.core.runtime.switching.ReplicaLifecycle;
import io.quorate.node.client.AdminRequest;
import io.quorate.node.client.JvmClientPlatform;
import io.quorate.node.client.NetworkConnector;
import io.quorate.node.client.NonClosingLog;
import io.quorate.node.config.ConfigurationException;
import io.quorate.node.config.Endpoint;
import io.quorate.node.files.FileDescriptors;
import io.quorate.node.plugin.Network;
import io.quorate.node.plugin.StartException;
import io.quorate.node.plugin.StorageEngine;
import io.quorate.node.replica.ApplicationComponents;
import io.quorate.node.replica.ReadinessCheck;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArraySet;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * A replica that runs in this process.
 *
 * <pre>{@code
 * QuorateConfig config = QuorateConfig.load(Path.of("quorate.conf"), NodeId.of("n1"));
 * try (QuorateNode node = QuorateNode.start(config, new Inventory())) {
 *   Receipt receipt = node.log().submit(command).join();
 * }
 * }</pre>
 *
 * <p>This class is thread-safe.
 */
public final class QuorateNode implements AutoCloseable {

  private static final Duration READY_POLL_INTERVAL = Duration.ofMillis(20);

  private final Logger logger;
  private final ReplicaContext context;
  private final QuorateConfig config;
  private final ReplicaPlugins plugins;
  private final NodeShutdown shutdown;
  private final Clock clock;
  private final QuorateRuntime runtime;
  private final Supplier<ApplicationComponents> application;
  private final BackupHealth backups = new BackupHealth();
  private final Set<Runnable> backendListeners = new CopyOnWriteArraySet<>();
  private final CompletableFuture<String> halted = new CompletableFuture<>();
  private volatile CountDownLatch starting = new CountDownLatch(0);
  private volatile @Nullable RunningReplica running;
  private volatile String backend;
  private volatile NodeDestroyer destroyer;

  /** Whether the replica was stopped for its deletion, and only answers status calls. */
  private boolean destroying; // Guarded by this.

  /** The environment of the last successful start. It is kept after the replica has stopped. */
  private volatile @Nullable NodeEnvironment environment;

  /** The resources of a running replica. */
  private record RunningReplica(
      NodeEnvironment environment,
      ActorHost host,
      ConsensusMetrics metrics,
      ReplicaLifecycle replica,
      LogClient log,
      ReadinessCheck readiness,
      RoleNotifier roles,
      Set<LogClient> clients) {
    Network.ReplicaEnd network() {
      return environment.network();
    }
  }

  QuorateNode(
      QuorateConfig config,
      ReplicaPlugins plugins,
      Clock clock,
      QuorateRuntime runtime,
      Supplier<ApplicationComponents> application) {
    this.config = config;
    this.plugins = plugins;
    this.backend = config.backend();
    this.clock = clock;
    this.runtime = runtime;
    this.application = application;
    this.context = ReplicaContext.of(config.group(), config.node());
    this.shutdown = new NodeShutdown(config, context, runtime.resources());
    this.destroyer = newDestroyer();
    this.logger = ReplicaLogger.of(QuorateNode.class, context);
  }

  /** Returns a builder for a replica with effect handlers, role listeners or leader tasks. */
  public static NodeBuilder builder(QuorateConfig config, StateMachine stateMachine) {
    return new NodeBuilder(config, stateMachine);
  }

  /**
   * Creates and starts a replica. This method does not wait until it is {@linkplain #awaitReady
   * ready}. It does wait for the replica's own host name to resolve, for up to {@code
   * grpc.resolve-timeout}.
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
    return new NodeBuilder(config, stateMachine)
        .start(QuorateRuntime.shared(), disk, networkDecorator);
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
    runtime.register(this);
    context.run(this::startReplica);
  }

  private void startReplica() {
    config.warnings().forEach(logger::warn);
    ApplicationComponents app = application.get();
    RoleNotifier.Callbacks roles = withBackups(app.roles());
    ActorHost host = new ThreadHost(runtime.resources(), clock, context);
    ReplicaObserver observer = new LoggingObserver(config.group(), config.node());
    RoleNotifier watch = new RoleNotifier(roles, observer, halted::complete);
    ConsensusMetrics metrics = new ConsensusMetrics(backups);
    destroyer = newDestroyer();
    destroying = false;
    var shared =
        new NodeEnvironment.Shared(app, clock, host, metrics, watch, destroyer, this::onBackend);
    NodeEnvironment opened = NodeEnvironment.openDirectory(config, plugins, shared);
    @Nullable ReplicaLifecycle replica = null;
    starting = new CountDownLatch(1);
    try {
      replica = opened.start();
      opened.serve(replica);
      environment = opened;
      @Nullable CommandTracer tracer = app.tracer();
      ClientOptions options =
          tracer == null ? ClientOptions.DEFAULT : ClientOptions.DEFAULT.withTracer(tracer);
      LogClient log = client(replica, host, options);
      replica.forwardThrough(log, app.stateMachine().name(), config.limits().command().bytes());
      running =
          new RunningReplica(
              opened,
              host,
              metrics,
              replica,
              log,
              ReadinessCheck.of(replica),
              watch,
              new HashSet<>());
      watch.start(replica::awaitReplica, NonClosingLog.of(log), runtime.resources());
    } catch (StorageFault e) {
      throw StoppedReplica.unusable(config.dataDirectory(), e);
    } catch (FatalApplyException e) {
      throw new StartException(String.valueOf(e.getMessage()), e);
    } finally {
      starting.countDown();
      if (running == null) {
        if (replica != null) {
          replica.close();
        }
        opened.close();
      }
    }
  }

  private void onBackend(String name) {
    if (name.equals(backend)) {
      return;
    }
    backend = name;
    for (Runnable listener : backendListeners) {
      try {
        listener.run();
      } catch (RuntimeException e) {
        logger.warn("a backend change listener threw an exception", e);
      }
    }
  }

  /** Waits for a concurrent call to {@link #start()} to succeed or fail. */
  void awaitStart() throws InterruptedException {
    starting.await();
  }

  private RoleNotifier.Callbacks withBackups(RoleNotifier.Callbacks roles) {
    if (config.replica().backup().isEmpty()) {
      return roles;
    }
    List<Lead.Duty> duties = new ArrayList<>(roles.leaderTasks());
    duties.add(
        new ScheduledBackupTask(
            runtime,
            config.groupConfig(),
            config.replica().backup().get(),
            backups,
            this::groupId));
    return new RoleNotifier.Callbacks(roles.listeners(), duties);
  }

  private NodeDestroyer newDestroyer() {
    return new NodeDestroyer(this, new ReplicaEraser(config, plugins), shutdown);
  }

  NodeDestroyer destroyer() {
    return destroyer;
  }

  SortedMap<NodeId, Endpoint> peerAddresses() {
    return environment().possiblePeers(List.of()); // The files may be closed already.
  }

  GroupIdentity groupId() {
    return history().id();
  }

  GroupHistory history() {
    return environment().members().membership().history();
  }

  private LogClient client(ReplicaLifecycle replica, ActorHost host, ClientOptions options) {
    ExpectedHistory expected =
        belonging() == Belonging.WAITS
            ? ExpectedHistory.ofJoiningReplica(
                config.node(),
                NetworkConnector.toText(config.members()),
                config.groupConfig().id(),
                replica.gateway()::history)
            : ExpectedHistory.ofMember(replica.gateway()::history);
    return LogClient.start(
        MemberLocator.embedded(
            config.group(),
            NetworkConnector.toText(environment().addresses()),
            new NetworkConnector(config.group(), plugins.network()),
            expected,
            config.node(),
            replica.gateway()),
        clock,
        host,
        options.ownedBy(runtime.resources()),
        new SecureRandom(),
        new JvmClientPlatform(runtime.resources()));
  }

  private NodeEnvironment environment() {
    NodeEnvironment known = environment;
    if (known == null) {
      throw new Closed("replica " + config.node() + " is not running");
    }
    return known;
  }

  /** Returns this replica's membership state. */
  public Belonging belonging() {
    if (destroyer.isDone()) {
      return Belonging.REMOVED;
    }
    Membership known = environment == null ? null : environment().members().membership();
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
    /** The replica was removed from the group, or destroyed with it, and can be shut down. */
    REMOVED
  }

  /** Returns the address at which peers and clients reach this replica. */
  public Endpoint address() {
    return Objects.requireNonNull(environment().addresses().get(config.node()));
  }

  /**
   * Returns the name of the backend that this replica runs, which may differ from the configured
   * one after a backend switch. Before the replica has started, returns the configured name.
   */
  public String backend() {
    return backend;
  }

  /** Registers a listener that runs after {@link #backend()} has changed. It must not block. */
  public void addBackendListener(Runnable listener) {
    backendListeners.add(Objects.requireNonNull(listener, "listener"));
  }

  /** Removes a listener that was registered with {@link #addBackendListener}. */
  public void removeBackendListener(Runnable listener) {
    backendListeners.remove(listener);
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
    return requireRunning().log();
  }

  /**
   * Creates a client like {@link #log()}, but with its own timeouts and callbacks. The caller may
   * close it; otherwise it is closed with this node.
   */
  public synchronized ReplicatedLog newClient(ClientSettings settings) {
    RunningReplica present = requireRunning();
    present.clients().removeIf(LogClient::isClosed);
    LogClient client = client(present.replica(), present.host(), settings.options());
    present.clients().add(client);
    return client;
  }

  /**
   * Returns the recent status of this replica without blocking. Applications should use only the
   * {@link io.quorate.api.ReplicaSummary} methods of the result, its {@code stopReason}, {@code
   * suspension} and {@code identity}. The rest is for tools.
   */
  public ReplicaReport status() {
    RunningReplica current = requireRunning();
    return current.network().withNetworkStatus(current.replica().gateway().report());
  }

  /**
   * Returns true if this replica is running, has a valid certificate if it uses TLS, knows a
   * leader, and has caught up with the group since it started or was last seen without a leader.
   * Use it for readiness probes, so that a rolling update waits for this replica before it stops
   * the next one.
   *
   * <p>This method does not block and is meant to be polled. The first call starts the check, and
   * therefore usually returns false.
   */
  public boolean isReady() {
    RunningReplica present = running;
    return present != null
        && present
            .readiness()
            .isReady(present.network().withNetworkStatus(present.replica().gateway().report()));
  }

  /**
   * Waits until this replica {@linkplain #isReady is ready}, which needs a running quorum. Call
   * this before your service reports that it has started. A successful call to {@link #log} is not
   * enough, because other replicas may have answered it.
   *
   * @throws Halted if the replica has halted or was excluded from its group
   * @throws Closed if the replica is not started, or is closed
   */
  public void awaitReady() throws InterruptedException {
    while (!checkReady()) {
      Thread.sleep(READY_POLL_INTERVAL);
    }
  }

  /**
   * Like {@link #awaitReady()}, with a timeout.
   *
   * @throws TimeoutException if the replica is not ready in time. It keeps running
   */
  public void awaitReady(Duration timeout) throws InterruptedException, TimeoutException {
    long startNanos = System.nanoTime();
    while (!checkReady()) {
      if (System.nanoTime() - startNanos >= TimeUnit.NANOSECONDS.convert(timeout)) {
        ReplicaReport report = status();
        String cause = report.leader().isEmpty() ? "no leader is known" : "it is still catching up";
        throw new TimeoutException(
            "replica "
                + config.node()
                + " is not ready: "
                + (report.healthy() ? cause : report.health()));
      }
      Thread.sleep(READY_POLL_INTERVAL);
    }
  }

  private boolean checkReady() {
    boolean ready = isReady();
    String reason = requireRunning().replica().haltReason();
    if (reason != null && (halted.isDone() || failure().isPresent())) {
      throw new Halted("replica " + config.node() + " has stopped: " + reason);
    }
    return ready && reason == null;
  }

  /**
   * Returns why this replica has halted or was excluded from its group, so that it needs an
   * operator. This method does not block, and is cheaper than {@link #status}.
   */
  public Optional<StopReason> failure() {
    // A shutdown has no stop reason, and a replica that has missed a switch rejoins by itself.
    return requireRunning().replica().haltReason() == null
        ? Optional.empty()
        : status().stopReason().filter(reason -> reason != StopReason.SWITCH_MISSED);
  }

  /**
   * Registers a listener that receives the reason if this replica halts, or has already halted. A
   * halt does not end the process, and {@link #log} keeps working through the other replicas.
   *
   * <p>The listener runs at most once, on a callback thread. It may block, close this node or exit
   * the JVM. It is not called for a shutdown, a suspension or an exclusion from the group.
   */
  public void onHalt(Consumer<String> listener) {
    Objects.requireNonNull(listener, "listener");
    var _ =
        halted
            .thenAcceptAsync(listener, callbacks())
            .exceptionally(failure -> {
              logger.warn("a halt listener threw an exception", failure);
              return null;
            });
  }

  /** Returns a live view of this replica's counters and latencies. */
  public ConsensusMetrics metrics() {
    return requireRunning().metrics();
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
    return AdminRequest.of(new AdminCommand.TransferLeadership(target.orElse(null)))
        .sendTo(requireRunning().replica().gateway(), callbacks());
  }

  /** Triggers a snapshot on this replica. The future completes when the snapshot is durable. */
  public CompletableFuture<Void> takeSnapshot() {
    RunningReplica present = requireRunning();
    return present
        .log()
        .unlessReentrant(
            () -> AdminRequest.TAKE_SNAPSHOT.sendTo(present.replica().gateway(), callbacks()));
  }

  /**
   * Shuts this replica down gracefully. It transfers leadership if it is the leader, disconnects
   * its clients, stops, and closes its files.
   *
   * <p>Blocks for a few seconds, plus up to {@code state-machine.shutdown-hash-timeout} if the
   * state is large or a snapshot is being written. If the state machine or the disk hangs, it gives
   * up after a further {@code state-machine.apply-timeout} plus 10 s, and a hung disk keeps the
   * data directory locked. That limit does not apply to a call from one of this replica's
   * callbacks, or while the replica saves the last copy of a state that its bucket has lost.
   * Further calls have no effect.
   */
  @Override
  public synchronized void close() {
    RunningReplica stopping = running;
    if (stopping != null) {
      runToStop(() -> shutDown(stopping));
    }
  }

  private void runToStop(Runnable steps) {
    FileDescriptors.withoutWaiting(config.dataDirectory(), steps);
  }

  private void shutDown(RunningReplica stopping) {
    if (!destroying && stopping.replica().gateway().report().isServed()) {
      stopping.clients().forEach(LogClient::releaseSessions);
      stopping.log().releaseSessions();
    }
    shutdown.prepare(stopping.replica());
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
      runToStop(() -> {
        stopping.network().close();
        stop(stopping);
      });
    }
  }

  /** Stops the replica and unlocks its files. The port stays open for the caller's response. */
  synchronized void stopAsDestroyed() {
    RunningReplica stopping = requireRunning();
    if (!destroying) {
      destroying = true;
      stopping.replica().haltAsDestroyed();
      runToStop(() -> stopReplica(stopping, stopping.environment()::closeFiles));
    }
  }

  /** Releases what {@link #stopAsDestroyed} has kept. {@link #status} keeps working. */
  synchronized void releasePort() {
    RunningReplica stopped = running;
    if (stopped != null && destroying) {
      stopped.network().stopServing();
      stopped.environment().close();
    }
  }

  private void stop(RunningReplica stopping) {
    stopReplica(stopping, stopping.environment()::close);
    running = null;
  }

  private void stopReplica(RunningReplica stopping, Runnable release) {
    stopping.roles().close();
    stopping.clients().forEach(LogClient::abort);
    stopping.log().abort();
    shutdown.close(stopping.replica(), stopping.environment(), release);
  }

  boolean isRunning() {
    return running != null && !destroyer.isDone();
  }

  private RunningReplica requireRunning() {
    RunningReplica present = running;
    if (present == null) {
      throw new Closed("replica " + config.node() + " is not running");
    }
    return present;
  }

  private Executor callbacks() {
    return CallbackExecutor.of(runtime.resources());
  }
}
