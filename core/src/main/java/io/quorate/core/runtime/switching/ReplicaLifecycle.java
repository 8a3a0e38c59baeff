// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.runtime.switching;

import io.quorate.api.NodeId;
import io.quorate.core.apply.Applier;
import io.quorate.core.check.Check;
import io.quorate.core.client.LogClient;
import io.quorate.core.client.ProxyClient;
import io.quorate.core.group.Configuration;
import io.quorate.core.group.GroupIdentity;
import io.quorate.core.group.LogSeal;
import io.quorate.core.identity.Membership;
import io.quorate.core.lifecycle.LifecycleState;
import io.quorate.core.lifecycle.StartupConfig;
import io.quorate.core.lifecycle.StartupPolicy;
import io.quorate.core.log.SnapshotRef;
import io.quorate.core.port.Actor;
import io.quorate.core.port.ActorHost;
import io.quorate.core.port.Gateway;
import io.quorate.core.port.LocalGateway;
import io.quorate.core.port.LogStore.NoSpace;
import io.quorate.core.port.LogStore.StorageFault;
import io.quorate.core.port.ObjectStore;
import io.quorate.core.port.ReplicaReport;
import io.quorate.core.protocol.StopReason;
import io.quorate.core.runtime.ReplicaLogger;
import io.quorate.core.runtime.ReplicaObserver;
import io.quorate.core.runtime.replica.Replica;
import io.quorate.core.runtime.shared.ActorWaker;
import io.quorate.core.runtime.shared.ReplicaComponents;
import io.quorate.core.runtime.switching.BackendSwitchStatus.Phase;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Starts a replica, switches its backend, and stops it. Real and simulated nodes both use this
 * class, and supply their I/O as a {@link ReplicaEnvironment}. {@link LifecycleState} lists the
 * states, and {@link StartupPolicy} makes the startup decisions.
 *
 * <p>It runs one {@link Replica} at a time, and replaces it when its log is sealed. The gateway,
 * the state machine and the snapshots stay the same. Thread-safe.
 */
public final class ReplicaLifecycle implements AutoCloseable {
  private static final Logger LOG = ReplicaLogger.of(ReplicaLifecycle.class);

  /** How long closing waits for an object store request. Abandoning such a request is safe. */
  private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(1);

  private final StartupConfig config;
  private final ActorHost host;
  private final StartupPolicy policy;
  private final ReplicaEnvironment environment;
  private final BackendDirectoryManager directory;
  private final ReplicaObserver observer;
  private final StoreGuard stores;
  private final BackendSwitchDriver driver;
  private final BackendSwitchGateway gateway;
  private final ActorWaker waker = new ActorWaker();
  private volatile @Nullable GroupIdResolver resolver;
  private final List<ActorHost.Handle> handles = new ArrayList<>(); // Guarded by this.
  private volatile boolean serving;
  private volatile @Nullable ProxyClient proxy;

  /** Guards transitions, which must not wait for the I/O that is done under this object's lock. */
  private final Object stateLock = new Object();

  private volatile @Nullable Replica replica;
  private volatile @Nullable String failure;
  private volatile @Nullable ReplicaReport lastReport;
  private volatile LifecycleState state = LifecycleState.STARTING;
  private volatile InitialMembership members;

  /** The replica that a switch is currently stopping, if any. */
  private volatile @Nullable Replica stopping;

  private ReplicaLifecycle(
      StartupConfig config,
      ReplicaEnvironment environment,
      ActorHost host,
      ReplicaObserver observer,
      StartupPolicy policy,
      BackendDirectoryManager directory,
      InitialMembership members) {
    this.config = config;
    this.environment = environment;
    this.host = host;
    this.observer = observer;
    this.policy = policy;
    this.directory = directory;
    this.members = members;
    stores = new StoreGuard(config, environment, directory);
    var worker = new BackendSwitchWorker(_ -> {});
    // Requests must not wait for the old store, which may be gone. Few replicas need this actor.
    var cleanup = new BackendSwitchWorker(used -> startWorker("switch-cleanup", used));
    driver =
        new BackendSwitchDriver(config, this, environment, directory, stores, cleanup, waker::wake);
    gateway =
        new BackendSwitchGateway(
            config.group(),
            config.self(),
            this,
            new BackendSwitchValidator(environment, directory, stores),
            worker,
            new AtomicLong());
  }

  /**
   * Reads the backend and the members from the data directory. Nothing runs until {@link #start()}.
   *
   * @param host runs the actors that switch the backend
   * @param observer the observer that the environment also gives to each {@link Replica}
   * @throws StartRefusedException if the configured backend is wrong
   * @throws StorageFault if the stored data is damaged or incompatible
   */
  public static ReplicaLifecycle load(
      StartupConfig config,
      ReplicaEnvironment environment,
      ActorHost host,
      ReplicaObserver observer) {
    var policy = new StartupPolicy(config, environment.probe());
    var directory = new BackendDirectoryManager(config.self(), config.backend(), environment);
    directory.load(policy);
    InitialMembership members =
        InitialMembership.load(config, policy, directory, environment, /* afterSwitch= */ false);
    return new ReplicaLifecycle(config, environment, host, observer, policy, directory, members);
  }

  /**
   * Starts the backend that the data directory belongs to. If a switch was interrupted, it is
   * resumed in the background instead, and {@link #replica} is null until it completes.
   *
   * @return this object
   * @throws StartRefusedException if the {@link StartupPolicy} does not allow the start
   * @throws StorageFault if the stored data is damaged or incompatible
   */
  public ReplicaLifecycle start() {

    if (directory.successorSnapshot() != null || !startStoredBackend()) {
      LOG.info("not starting the {} backend, which the group has left", directory.backend().name());
      transitionTo(LifecycleState.SWITCHING);
    }
    synchronized (this) {
      ActorHost.Handle handle = startActor("switch", driver);
      startWorker("switch-io", gateway.worker());
      waker.attach(handle);
    }
    return this;
  }

  private synchronized void startWorker(String job, BackendSwitchWorker worker) {
    if (state != LifecycleState.STOPPED) {
      worker.waker.attach(startActor(job, worker));
    }
  }

  private synchronized ActorHost.Handle startActor(String job, Actor actor) {
    handles.add(host.host(actorName(job), actor, this::fail));
    return handles.getLast();
  }

  private String actorName(String job) {
    return config.group() + "-" + config.self() + "-" + job;
  }

  /** Enters a state, or returns false if a concurrent failure or shutdown prevents that. */
  private boolean transitionTo(LifecycleState next) {
    synchronized (stateLock) {
      if (!state.canTransitionTo(next)) {
        Check.that(state.isEnding(), "illegal transition from %s to %s", state, next);
        return false;
      }
      state = next;
      return true;
    }
  }

  /** Starts the directory's backend, or returns false if the group has left that backend. */
  private boolean startStoredBackend() {
    ObjectStore objects = ObjectStore.NONE;
    StartupPolicy.Decision decision;
    try {
      objects = openStore();
      decision = policy.decide(members.directory());
    } catch (IOException e) {
      decision = policy.decideWithoutStore(directory.generation(), e);
    }
    LOG.debug("startup decision for {}: {}", members.directory(), decision);
    if (decision == StartupPolicy.Decision.FOLLOW_SWITCH) {
      objects.close();
      return false;
    }
    startBackend(objects, null, false);
    return true;
  }

  private ObjectStore openStore() throws IOException {
    stores.require(directory.backend());
    return environment.openObjectStore(directory.backend());
  }

  private void startNextBackend(@Nullable Applier applier, boolean wasLeader) throws IOException {
    members =
        InitialMembership.load(config, policy, directory, environment, /* afterSwitch= */ true);
    startBackend(openStore(), applier, wasLeader);
  }

  private void startBackend(ObjectStore objects, @Nullable Applier applier, boolean wasLeader) {
    int generation = directory.generation();
    ReplicaComponents components = environment.open(directory.backend(), members, objects);
    if (!transitionTo(LifecycleState.RUNNING)) {
      return; // A backend listener may have closed the node on this thread.
    }
    boolean awaitsGroupId = members.membership().awaitsGroupId();
    try {
      Replica started =
          Replica.start(
              components, new Replica.Generation(generation, applier, wasLeader, waker::wake));
      replica = started;
      if (awaitsGroupId) {
        startResolver(started);
      }
    } catch (NoSpace | IllegalArgumentException | UncheckedIOException e) {
      // The driver must not retry a partial start.
      throw generation == 0 ? e : new StorageFault(String.valueOf(e.getMessage()), e);
    }
  }

  private synchronized void startResolver(Replica started) {
    var created = new GroupIdResolver(config, environment, started, () -> serving, waker::wake);
    resolver = created;
    created.waker.attach(startActor("group-id", created));
  }

  /**
   * Lets the replica ask its members for the group id. Call this when they can reach the {@link
   * #gateway}, because they poll the replica in turn. Never blocks.
   */
  public void onServing() {
    serving = true;
    GroupIdResolver current = resolver;
    if (current != null) {
      current.waker.wake();
    }
  }

  /** Handles a {@link BackendSwitchRequest.Announce}. Never blocks. */
  void onPeerChanged(NodeId peer) {
    GroupIdResolver current = resolver;
    if (current != null) {
      current.onPeerChanged(peer);
    }
  }

  /** Starts the new backend if the last switch could not open its object store. */
  synchronized void retryStart() throws IOException {
    if (state == LifecycleState.OPENING) {
      startNextBackend(null, false);
    }
  }

  /**
   * Lets {@link #retryStart} start the directory's backend, which the group has not left after all.
   */
  void resumeStoredBackend() {
    if (state == LifecycleState.SWITCHING) {
      transitionTo(LifecycleState.OPENING);
    }
  }

  /** Returns the current state. Never blocks. */
  public LifecycleState state() {
    return state;
  }

  /** Returns the members of the directory's backend, even if that backend is not running. */
  public InitialMembership members() {
    return members;
  }

  /** Returns the gateway, which stays valid across switches. */
  public LocalGateway gateway() {
    return gateway;
  }

  /** Lets the transport forward calls through this replica's client. See {@link ProxyClient}. */
  public void forwardThrough(LogClient client, String stateMachine, long commandBytesMax) {
    proxy = new ProxyClient(client, gateway, this::knownLeader, stateMachine, commandBytesMax);
  }

  @Nullable ProxyClient proxy() {
    return proxy;
  }

  private @Nullable NodeId knownLeader() {
    Replica running = replica();
    return running == null ? null : running.role().leader();
  }

  /** Returns the running replica, or null if no backend is running. Never blocks. */
  public @Nullable Replica replica() {
    return replica;
  }

  /** Returns the running replica like {@link #replica}, but waits if one is being started. */
  public synchronized @Nullable Replica awaitReplica() {
    return replica;
  }

  /** Returns why the replica halted or was excluded, or null while it runs or switches. */
  public @Nullable String haltReason() {
    Replica running = replica;
    return failure != null || running == null ? failure : running.haltReason();
  }

  /** Returns the current backend and the progress of a switch. Never blocks. */
  public BackendSwitchStatus status() {
    BackendMetadata record = directory.record();
    Replica running = replica;
    SnapshotRef snapshot = directory.newestSnapshot();
    LogSeal last = record == null ? null : record.seal();
    LogSeal saved = LogSeal.of(snapshot);

    LogSeal applied = running == null ? null : running.seal();
    int generation = LogSeal.generationOf(last);
    LogSeal seal = last;
    Phase phase;
    if (LogSeal.generationOf(saved) > generation) {
      seal = saved;
      phase = Phase.CREATING;
    } else if (driver.isDownloading()) {
      phase = Phase.DOWNLOADING;
    } else if (running != null && applied != null) {
      seal = applied;
      phase =
          running.appliedSlot() >= applied.slot() && running.isVerified()
              ? Phase.SAVING
              : Phase.VERIFYING;
    } else if (running == null || (last != null && running.appliedSlot() <= last.slot())) {
      phase = Phase.STARTING;
    } else {
      phase = record == null || record.oldLogDeleted() ? Phase.ACTIVE : Phase.CLEANING;
    }
    Membership known = members.membership();
    boolean hasData = running == null || running.lastSlot() > 0;
    return new BackendSwitchStatus(
        known.report(hasData, running != null && running.canReachLeader(), pastAddresses()),
        generation,
        directory.backend(),
        phase,
        seal,
        running == null ? Configuration.UNKNOWN : known.configuration(),
        snapshot,
        problem(running, phase));
  }

  /** Returns the addresses in the configuration file, and those that members have left. */
  List<String> pastAddresses() {
    Set<String> addresses = new TreeSet<>(environment.listedAddresses().values());
    addresses.addAll(members.stored().formerAddresses());
    return List.copyOf(addresses);
  }

  private String problem(@Nullable Replica running, Phase phase) {
    String halted = haltReason();
    String problem =
        running != null && phase == Phase.SAVING ? running.diskProblem() : driver.problem(phase);
    return problem.isEmpty() && halted != null ? halted : problem;
  }

  /** Opens the connections that a switch needs, so that this does not add to the clients' pause. */
  void connectToPeers() {
    byte[] request = new BackendSwitchRequest.Status().encode();
    for (NodeId peer : environment.peers()) {
      var _ =
          PendingPeerRequest.send(
              () -> environment.gateway(peer),
              Gateway.Subject.SWITCH,
              request,
              Long.MAX_VALUE,
              () -> {});
    }
  }

  /** Returns the group id, which an S3 replica knows only while it runs. */
  GroupIdentity identity() {
    return members.membership().identity();
  }

  /** Returns true if the running replica is about to be replaced. */
  boolean isSwitching() {
    Replica running = replica;
    return driver.isDownloading() || (running != null && running.seal() != null);
  }

  boolean isStopped() {
    return state.isEnding();
  }

  /**
   * Stops the old backend, converts the data directory, and starts the new backend.
   *
   * @param snapshot the snapshot that the plan starts from, or null if it starts without state
   * @param wasLeader whether this replica was the leader when the log was sealed
   */
  void switchTo(BackendMetadata plan, @Nullable SnapshotRef snapshot, boolean wasLeader)
      throws IOException {
    Replica old;
    synchronized (this) {
      if (!transitionTo(LifecycleState.SWITCHING)) {
        return;
      }
      old = replica;
      stopping = old;
      replica = null;
    }
    Applier applier = null;
    boolean verified = old != null && old.isVerified();
    if (old != null) {
      // Do not hold the lock here. This call waits for the replica's threads, and application code
      // on one of them may be closing the node.
      applier = old.stop();
      stopping = null;
      old.components().storage().objects().close();
      if (applier == null) {
        throw new StorageFault("a call to the state machine did not return. Restart the replica");
      }
    }
    convertAndStart(plan, snapshot, applier, verified, wasLeader);
  }

  private synchronized void convertAndStart(
      BackendMetadata plan,
      @Nullable SnapshotRef snapshot,
      @Nullable Applier applier,
      boolean verified,
      boolean wasLeader)
      throws IOException {
    if (isStopped()) {
      return;
    }
    observer.onSwitch(plan.backend().name());
    if (!Objects.equals(snapshot, directory.newestSnapshot())
        || (snapshot == null && applier != null && applier.appliedSlot() > 0)) {
      return; // The old backend changed the state before it stopped, so the driver must plan again.
    }
    boolean reusable =
        verified && applier != null && snapshot != null && applier.appliedSlot() == snapshot.slot();
    try {
      directory.convert(plan);
    } catch (NoSpace | IllegalArgumentException | UncheckedIOException e) {
      // The driver must not retry a partial conversion. A restart completes it.
      throw new StorageFault(String.valueOf(e.getMessage()), e);
    }
    LOG.info("switched to backend {} after slot {}", plan.backend().name(), plan.seal().slot());
    if (transitionTo(LifecycleState.OPENING)) {
      startNextBackend(reusable ? applier : null, wasLeader);
    }
  }

  /** Stores the ids of a cache, unless a concurrent switch has replaced that replica. */
  synchronized void recordCache(Replica running) {
    if (!isStopped() && running.equals(replica)) {
      directory.recordCache(running);
    }
  }

  synchronized void markOldLogDeleted(BackendMetadata record) {
    if (!isStopped()) {
      directory.markOldLogDeleted(record);
    }
  }

  private synchronized void fail(Throwable cause) {
    LOG.debug("the backend switch failed", cause);
    if (!transitionTo(LifecycleState.FAILED)) {
      return;
    }
    String reason =
        "the backend switch failed: "
            + cause.getMessage()
            + ". The switch resumes when you restart the replica";
    failure = reason;
    Replica running = replica;
    if (running == null) {
      observer.onHalt(reason);
    } else {
      running.halt(StopReason.SWITCH_FAILED, reason);
    }
  }

  /**
   * Begins a graceful shutdown: saves the command results, transfers leadership, and deregisters
   * from the object store. This takes a few seconds at most, plus the time to hash the state.
   *
   * @param done called on any thread when the replica is ready for {@link #close}
   */
  public synchronized void prepareShutdown(Duration hashTimeout, Runnable done) {
    Replica running = replica;
    if (!transitionTo(LifecycleState.STOPPING) || running == null) {
      done.run();
      return;
    }
    running.stopBalancing();
    var shutdown = new GracefulShutdown(running, hashTimeout, done);
    ActorHost.FailureHandler onFailure =
        cause -> {
          LOG.warn("the graceful shutdown failed", cause);
          done.run();
        };
    handles.add(running.components().host().host(actorName("shutdown"), shutdown, onFailure));
    shutdown.waker.attach(handles.getLast());
  }

  /** Halts the replica for its deletion. The gateway keeps reporting that after {@link #close}. */
  public void haltAsDestroyed() {
    Replica running = replica;
    if (running != null) {
      running.halt(StopReason.DESTROYED, "the group was destroyed");
    }
    lastReport = gateway.report();
  }

  /** Returns the report at {@link #haltAsDestroyed}, or null. */
  @Nullable ReplicaReport lastReport() {
    return lastReport;
  }

  /** Stops the replica immediately. A switch that is in progress resumes at the next start. */
  @Override
  public void close() {
    transitionTo(LifecycleState.STOPPED);
    Replica running;
    List<ActorHost.Handle> actors;
    synchronized (this) {
      actors = List.copyOf(handles);
      running = replica != null ? replica : stopping;
    }
    for (ActorHost.Handle handle : actors) {
      var _ = handle.close(CLOSE_TIMEOUT);
    }
    if (running != null) {
      running.close();
    }
  }
}
