// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.runtime.switching;

import io.quorate.api.GroupId;
import io.quorate.api.NodeId;
import io.quorate.core.apply.Applier;
import io.quorate.core.group.BackendSpec;
import io.quorate.core.group.Configuration;
import io.quorate.core.group.GroupIdentity;
import io.quorate.core.group.LogSeal;
import io.quorate.core.group.peers.Membership;
import io.quorate.core.log.SnapshotRef;
import io.quorate.core.port.ActorHost;
import io.quorate.core.port.Gateway;
import io.quorate.core.port.LogStore.NoSpace;
import io.quorate.core.port.LogStore.StorageFault;
import io.quorate.core.port.ReplicaDoor;
import io.quorate.core.runtime.ReplicaObserver;
import io.quorate.core.runtime.replica.Replica;
import io.quorate.core.runtime.shared.ActorWaker;
import io.quorate.core.runtime.switching.BackendSwitchStatus.Phase;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A replica whose backend can change. It runs one {@link Replica} at a time, and replaces it when
 * its log is sealed. The gateway, the state machine and the snapshots stay the same. Thread-safe.
 */
public final class BackendSwitchingReplica implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(BackendSwitchingReplica.class);

  /** How long closing waits for an object store request. Abandoning such a request is safe. */
  private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(1);

  private final ReplicaEnvironment environment;
  private final BackendDirectoryManager directory;
  private final ReplicaObserver observer;
  private final BackendSwitchDriver driver;
  private final BackendSwitchGateway gateway;
  private final ActorWaker waker = new ActorWaker();
  private final List<ActorHost.Handle> handles;

  private volatile @Nullable Replica replica;
  private volatile @Nullable String failure;
  private volatile boolean closed;

  /** Whether the directory has been converted but its backend has not started. Guarded by this. */
  private boolean startPending;

  /** The replica that a switch is currently stopping, if any. */
  private volatile @Nullable Replica stopping;

  /**
   * Starts the backend that the data directory belongs to. If a switch was interrupted, it is
   * resumed in the background instead, and {@link #replica} is null until it completes.
   *
   * @param configured the backend to use if the directory has never been switched
   * @param observer the observer that the environment also gives to each {@link Replica}
   * @throws StorageFault if the stored data is damaged or incompatible
   */
  public BackendSwitchingReplica(
      GroupId group,
      NodeId self,
      BackendSpec configured,
      ReplicaEnvironment environment,
      ActorHost host,
      ReplicaObserver observer) {
    this.environment = environment;
    this.observer = observer;
    directory = new BackendDirectoryManager(self, configured, environment);
    var worker = new BackendSwitchWorker();
    driver = new BackendSwitchDriver(self, this, environment, directory, worker, waker::wake);
    gateway =
        new BackendSwitchGateway(
            group, self, this, new BackendSwitchValidator(environment, directory), worker);
    if (directory.successorSnapshot() == null) {
      try {
        start(null, false);
      } catch (ObsoleteBackendException e) {
        LOG.info("not starting the previous backend, which the group has left: {}", e.getMessage());
      }
    }
    String name = group + "-" + self;
    handles =
        List.of(
            host.host(name + "-switch", driver, this::fail),
            host.host(name + "-switch-io", worker, this::fail));
    worker.waker.attach(handles.getLast());
    waker.attach(handles.getFirst());
  }

  private void start(@Nullable Applier state, boolean wasLeader) {
    int generation = directory.generation();
    Replica.Components components = environment.open(generation, directory.backend());
    startPending = false;
    if (closed) {
      return; // A backend listener may have closed the node on this thread.
    }
    try {
      replica =
          Replica.start(
              components, new Replica.Generation(generation, state, wasLeader, waker::wake));
    } catch (NoSpace | IllegalArgumentException | UncheckedIOException e) {
      // The driver must not retry a partial start.
      throw generation == 0 ? e : new StorageFault(String.valueOf(e.getMessage()), e);
    }
  }

  /** Starts the new backend if the last switch could not open its object store. */
  synchronized void retryStart() {
    if (startPending && !isStopped()) {
      start(null, false);
    }
  }

  /** Returns the gateway, which stays valid across switches. */
  public ReplicaDoor gateway() {
    return gateway;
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
    LogSeal saved = snapshot == null ? null : LogSeal.of(snapshot);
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
    Membership members = running == null ? null : running.components().storage().members();
    return new BackendSwitchStatus(
        members == null ? GroupIdentity.UNKNOWN : members.identity(),
        generation,
        directory.backend(),
        phase,
        seal,
        members == null ? Configuration.UNKNOWN : members.configuration(),
        snapshot,
        problem(running, phase));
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
      PendingPeerRequest unused =
          PendingPeerRequest.send(
              () -> environment.gateway(peer),
              Gateway.Subject.SWITCH,
              request,
              Long.MAX_VALUE,
              () -> {});
    }
  }

  GroupIdentity identity() {
    Replica running = replica;
    return running == null
        ? GroupIdentity.UNKNOWN
        : running.components().storage().members().identity();
  }

  /** Returns true if the running replica is about to be replaced. */
  boolean isSwitching() {
    Replica running = replica;
    return driver.isDownloading() || (running != null && running.seal() != null);
  }

  boolean isStopped() {
    return closed || failure != null;
  }

  /**
   * Stops the old backend, converts the data directory, and starts the new backend.
   *
   * @param snapshot the snapshot that the plan starts from, or null if it starts without state
   * @param wasLeader whether this replica was the leader when the log was sealed
   */
  void switchTo(BackendMetadata plan, @Nullable SnapshotRef snapshot, boolean wasLeader) {
    Replica old;
    synchronized (this) {
      if (isStopped()) {
        return;
      }
      old = replica;
      stopping = old;
      replica = null;
    }
    Applier state = null;
    if (old != null) {
      // Do not hold the lock here. This call waits for the replica's threads, and application code
      // on one of them may be closing the node.
      state = old.stop();
      stopping = null;
      old.components().storage().objects().close();
      if (state == null) {
        throw new StorageFault("a call to the state machine did not return. Restart the replica");
      }
    }
    convertAndStart(plan, snapshot, state, wasLeader);
  }

  private synchronized void convertAndStart(
      BackendMetadata plan,
      @Nullable SnapshotRef snapshot,
      @Nullable Applier state,
      boolean wasLeader) {
    if (isStopped()) {
      return;
    }
    observer.onSwitch(plan.backend().name());
    if (!Objects.equals(snapshot, directory.newestSnapshot())
        || (snapshot == null && state != null && state.appliedSlot() > 0)) {
      return; // The old backend changed the state before it stopped, so the driver must plan again.
    }
    boolean reusable = state != null && snapshot != null && state.appliedSlot() == snapshot.slot();
    try {
      directory.convert(plan);
    } catch (NoSpace | IllegalArgumentException | UncheckedIOException e) {
      // The driver must not retry a partial conversion. A restart completes it.
      throw new StorageFault(String.valueOf(e.getMessage()), e);
    }
    LOG.info("switched to backend {} after slot {}", plan.backend().name(), plan.seal().slot());
    startPending = true;
    start(reusable ? state : null, wasLeader);
  }

  /** Records the startup of a replica, unless a concurrent switch has replaced that replica. */
  synchronized void recordStart(Replica running) {
    if (!isStopped() && running.equals(replica)) {
      directory.recordStart(running);
    }
  }

  synchronized void markOldLogDeleted(BackendMetadata record) {
    if (!isStopped()) {
      directory.markOldLogDeleted(record);
    }
  }

  private synchronized void fail(Throwable cause) {
    LOG.debug("the backend switch failed", cause);
    if (isStopped()) {
      return;
    }
    String reason = "the backend switch failed: " + cause.getMessage();
    failure = reason;
    Replica running = replica;
    if (running == null) {
      observer.onHalt(reason);
    } else {
      running.halt(reason);
    }
  }

  /** Stops the replica immediately. A switch that is in progress resumes at the next start. */
  @Override
  public void close() {
    closed = true;
    Replica running;
    synchronized (this) {
      running = replica != null ? replica : stopping;
    }
    for (ActorHost.Handle handle : handles) {
      boolean unused = handle.close(CLOSE_TIMEOUT);
    }
    if (running != null) {
      running.close();
    }
  }
}
