// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.runtime.replica;

import io.quorate.api.NodeId;
import io.quorate.api.ReadConsistency;
import io.quorate.api.Role;
import io.quorate.core.apply.Applier;
import io.quorate.core.apply.CallingReplica;
import io.quorate.core.apply.FatalApplyException;
import io.quorate.core.group.LogSeal;
import io.quorate.core.group.Member;
import io.quorate.core.identity.Exclusion;
import io.quorate.core.log.CommandKind;
import io.quorate.core.log.DurableState;
import io.quorate.core.log.SnapshotRef;
import io.quorate.core.outbox.OutboxQuery;
import io.quorate.core.outbox.OutboxRunner;
import io.quorate.core.port.ActorHost;
import io.quorate.core.port.Clock;
import io.quorate.core.port.Gateway;
import io.quorate.core.port.Gateway.ReplySink;
import io.quorate.core.port.LocalGateway;
import io.quorate.core.port.LogStore.StorageFault;
import io.quorate.core.port.ReplyUtils;
import io.quorate.core.protocol.RoleChange;
import io.quorate.core.protocol.Seat;
import io.quorate.core.protocol.StopReason;
import io.quorate.core.runtime.ReplicaLogger;
import io.quorate.core.runtime.apply.FailureReporter;
import io.quorate.core.runtime.apply.SnapshotWatchdog;
import io.quorate.core.runtime.loop.OutputDispatcher;
import io.quorate.core.runtime.loop.ReplicaLoop;
import io.quorate.core.runtime.loop.SleepingCore;
import io.quorate.core.runtime.shared.HaltController;
import io.quorate.core.runtime.shared.ReplicaComponents;
import io.quorate.core.runtime.shared.ReplicaStorage;
import io.quorate.core.runtime.shared.SharedState;
import io.quorate.core.runtime.storage.LogReader;
import io.quorate.core.runtime.storage.LogScrubber;
import io.quorate.core.runtime.storage.LogWriter;
import io.quorate.core.sleep.SleepMessage;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Assembles, starts and stops a replica, which consists of the protocol state machine and the
 * actors that perform I/O and apply entries for it. The {@link ActorHost} chooses the threads that
 * run them.
 */
public final class Replica implements AutoCloseable {
  private static final Logger LOG = ReplicaLogger.of(Replica.class);

  /**
   * The parameters of a replica whose backend can be switched.
   *
   * @param number the number of backend switches that preceded the running backend
   * @param state the state at the newest snapshot if it is still in memory, or null to restore it
   * @param wasLeader whether this replica led the previous backend, and has just switched
   * @param onChange called on any thread when the role changes, a peer disconnects or runs another
   *     backend, or the replica is sealed or stopped
   */
  public record Generation(
      int number, @Nullable Applier state, boolean wasLeader, Runnable onChange) {}

  private final ReplicaComponents components;
  private final Generation generation;
  private final HaltController halt;
  private final SharedState shared;
  private final LogWriter writer;
  private final LogReader reader;
  private final OutputDispatcher effects;
  private final ApplyActors apply;

  private final ReplicaLoop loop;
  private final CommandHandler commands;
  private final RequestHandler requests;
  private final PeerListener peers;
  private volatile ActorHost.@Nullable Handle applyHandle;

  /** Runs side effects, or null if no effect handlers are registered. */
  private final @Nullable OutboxRunner runner;

  private final ReplicaActors actors;
  private final AtomicBoolean stopped = new AtomicBoolean();
  private final Object transportLock = new Object();
  private boolean mayStartTransport = true; // Guarded by transportLock.

  private Replica(
      ReplicaComponents components,
      Generation generation,
      Applier applier,
      SnapshotWatchdog snapshotWatchdog,
      @Nullable SnapshotRef restored,
      DurableState durable) {
    this.components = components;
    this.generation = generation;
    Seat seat = components.seat();
    halt = newHaltController();
    actors = new ReplicaActors(components.host(), seat.group() + "-" + seat.self(), halt);

    shared =
        new SharedState(
            components,
            halt,
            applier,
            restored,
            durable.head(),
            generation.state() != null,
            this::excludeIfRequired);
    writer = new LogWriter(shared);
    reader = new LogReader(shared);
    effects = new OutputDispatcher(shared, writer, reader, this::onRoleChanged);
    apply =
        new ApplyActors(
            generation,
            shared,
            actors,
            reader.leases,
            snapshotWatchdog,
            effects::role,
            this::wakeRunner);
    if (restored != null) {
      apply.snapshotWriter.recordNewest(restored);
    }
    loop =
        new ReplicaLoop(shared, effects, apply.watchdog, apply::servingState, this::mayWinElection);
    var health = new ReplicaHealthReporter(shared, loop, apply);
    commands = new CommandHandler(shared, health, loop);
    requests = new RequestHandler(shared, commands, health, reader.snapshotServer);
    peers = newPeerListener();
    runner = components.effects().types().isEmpty() ? null : newOutboxRunner();
  }

  private void startActors() {
    applyHandle = apply.start();
    writer.waker.attach(actors.start("log", writer));
    reader.waker.attach(actors.start("catch-up", reader));
    shared.queue.waker.attach(actors.start("loop", loop));
    startBackgroundActors();
    onGroupIdResolved();
  }

  /** Connects to the peers if the directory has its group id, or stops if it was excluded. */
  public void onGroupIdResolved() {
    excludeIfRequired();
    synchronized (transportLock) {
      if (mayStartTransport && !components.storage().members().awaitsGroupId()) {
        mayStartTransport = false;
        components.transport().start(peers);
      }
    }
  }

  private HaltController newHaltController() {
    return new HaltController(
        components.observer(),
        (role, why) -> {
          components.metrics().roles().ended(role, why, wallMillis(components.clock()));
          if (halt.stopReason() == StopReason.SWITCH_MISSED) {
            components.storage().members().onLogRetired();
          }
          generation.onChange().run();
          wakePeers();
          if (halt.isBucketLoss()) {
            actors.wakeAll();
          }
        });
  }

  /** Reveals a halt, which the process heartbeats hide. The replica loop may never run again. */
  private void wakePeers() {
    NodeId self = components.seat().self();
    for (Member member : shared.group.latest().members()) {
      if (!member.node().equals(self) && components.transport().isMonitored(self)) {
        components.transport().send(member.node(), List.of(new SleepMessage.Wake()));
      }
    }
  }

  private static Applier newApplier(ReplicaComponents components) {
    return new Applier(
        components.seat().group(),
        components.stateMachine(),
        components.sessionLimits(),
        components.applyOptions());
  }

  private PeerListener newPeerListener() {
    return new PeerListener(
        components.seat(),
        components.storage().members(),
        shared.versions,
        apply.verifier,
        shared.queue,
        shared.time,
        components.clock(),
        loop.sleep()::signal,
        this::onHandshake,
        generation.onChange());
  }

  private OutboxRunner newOutboxRunner() {
    return new OutboxRunner(
        components.seat().group(),
        components.effects(),
        requests,
        this::role,
        shared.progress::effectChanges,
        components.limits().commandBytesMax());
  }

  /** Restores the protocol and records this startup, before any actor runs. */
  private void restore(DurableState durable) {
    if (!components.applyOptions().skipped().isEmpty()) {
      LOG.warn(
          "the following commands will be skipped because they are listed in"
              + " state-machine.skip: {}",
          components.applyOptions().skipped());
    }

    shared.group.restore(durable);
    loop.restore(durable, components.storage().members().view(), components.clock().now());
    if (generation.wasLeader()) {
      loop.startEarlyElection(components.clock().now());
    }
    shared.control.onRestored(shared.applier);

    components.storage().members().recordStartup(components.seat().address(), loop::status);
    shared.identity.onStarted(shared.applier, durable.tail());
  }

  private void startBackgroundActors() {
    if (components.backend().repairs() && !components.limits().scrubEvery().isZero()) {
      actors.start("scrub", new LogScrubber(shared, loop::status)).wake();
    }
    if (reader.scrubber.hasWork()) {
      actors.start("snapshot-scrub", reader.scrubber).wake();
    }
    if (runner != null) {
      runner.begin(actors.start("effects", runner));
    }
  }

  private void onHandshake() {
    excludeIfRequired();
    shared.group.onHandshake();
    shared.group.reconnectChangedPeers();
    shared.control.wakeIfDue();
  }

  private void onRoleChanged() {
    components.metrics().roleChanges().increment();
    components.metrics().roles().changed(effects.role(), wallMillis(components.clock()));
    apply.verifier.wake();
    wakeRunner();
    generation.onChange().run();
  }

  /**
   * Verifies the latest results and saves them, so that after a restart all replayed commands can
   * be checked against them. Call this before an orderly shutdown.
   *
   * @param done called on any thread once the results are saved; not called if the peers or the log
   *     do not respond
   */
  public void saveResults(Duration hashTimeout, Runnable done) {
    apply.verifier.flush(
        hashTimeout,
        record -> {
          // With an object store, the replica may restart with an empty disk, so also write the
          // results to the log.
          if (record == null
              || !components.backend().needs().objects()
              || role().role() != Role.LEADER) {
            done.run();
            return;
          }
          ReplySink sink = ReplyUtils.onReply(succeeded -> done.run());
          if (shared.batcher.tryPrepend(CommandKind.DIGEST, record.encode(), sink, 0)) {
            shared.queue.wake();
          } else {
            done.run();
          }
        });
  }

  /** Returns true if {@link #saveResults} needs more time because the state is large. */
  public boolean isSaveDelayedByHash() {
    return apply.verifier.isDelayedByHash();
  }

  /** See {@link SleepingCore#onLeaderTask}. */
  public void onLeaderTask() {
    loop.sleep().onLeaderTask();
  }

  /** Stops transfers to preferred leaders from or to this replica. Call this before a shutdown. */
  public void stopBalancing() {
    loop.stopBalancing();
  }

  private static long wallMillis(Clock clock) {
    return clock.now().wallNanos() / 1_000_000;
  }

  private void wakeRunner() {
    if (runner != null) {
      runner.wake();
    }
  }

  /** Returns the current role; a halted replica is never the leader. */
  public RoleChange role() {
    RoleChange last = effects.role();
    return halt.isHalted() ? new RoleChange(Role.HALTED, last.epoch(), null, halt.message()) : last;
  }

  /** Returns true if this replica leads the epoch, and has done so without interruption. */
  public boolean leadsWithoutInterruption(long epoch) {
    RoleChange current = role();
    return current.role() == Role.LEADER && current.epoch() == epoch && epoch != loop.lostEpoch();
  }

  /**
   * Queries timers and side effects with a linearizable read, without calling the user's state
   * machine.
   */
  public void queryOutbox(OutboxQuery query, ReplySink sink) {
    requests.query(query, sink, 0);
  }

  /**
   * Excludes this replica from the quorum if it has lost data. The exclusion is reapplied at every
   * start.
   */
  private void excludeIfRequired() {
    Exclusion exclusion = components.storage().members().exclusion();
    if (exclusion != null && !halt.isHalted()) {
      halt(exclusion.reason(), exclusion.message());
      if (exclusion.reason() == StopReason.DATA_LOST) {
        // Open connections would lock out the machine that now holds this replica's name.
        shared.group.reconnect(peer -> true);
      }
    }
  }

  /** Halts or excludes this replica until it is restarted, depending on the reason. */
  public void halt(StopReason reason, String message) {
    halt.stop(reason, message);
    actors.wakeAll();
  }

  /** Describes a full disk or a failed snapshot, or returns an empty string. */
  public String diskProblem() {
    return shared.disk.health();
  }

  /**
   * Returns true if the replica has halted because of a fault, as opposed to being excluded from
   * its group.
   */
  public boolean hasFailed() {
    return halt.isHalted() && !halt.excluded();
  }

  /** Returns true if the replica has halted with a state that its bucket may no longer have. */
  public boolean hasLostBucket() {
    return halt.isBucketLoss();
  }

  /** Returns true if this replica is the leader or is connected to the leader. */
  public boolean canReachLeader() {
    RoleChange current = role();
    NodeId leader = current.leader();
    return current.role() == Role.LEADER || (leader != null && peers.isConnected(leader));
  }

  /** Returns true if a peer has reported another backend or other settings since the start. */
  public boolean hasSeenIncompatiblePeer() {
    return peers.hasSeenIncompatiblePeer();
  }

  private boolean mayWinElection() {
    return peers.isAnyConnected()
        || shared.group.latest().quorumHolds(components.seat().self()::equals);
  }

  /** Returns the last slot in the log, which may not be committed. */
  public long lastSlot() {
    return loop.status().lastSlot();
  }

  /** Returns the last applied slot. */
  public long appliedSlot() {
    return shared.progress.appliedSlot();
  }

  /** Returns true if this replica leads but may not have applied all entries of earlier leaders. */
  public boolean isApplyingInheritedEntries() {
    RoleChange current = role();
    return current.role() == Role.LEADER && shared.progress.appliedEpoch() < current.epoch();
  }

  /** Returns the seal that ended this backend's log, or null if the log is not sealed. */
  public @Nullable LogSeal seal() {
    return shared.applier.seal().pending();
  }

  /** Returns true if the results of all applied commands have been compared with the peers. */
  public boolean isVerified() {
    return apply.verifier.allows(shared.progress.appliedIndex());
  }

  /** Takes a snapshot soon, because the stored one was found to be damaged. */
  public void replaceLostSnapshot() {
    shared.disk.onSnapshotLost();
    shared.tasks.wake();
  }

  /** Appends a seal to the log if this replica is the leader, and replies when it is applied. */
  public void proposeSeal(LogSeal seal, ReplySink sink, long tag) {
    commands.seal(seal, sink, tag);
  }

  /** Returns the components with which this replica was started. */
  public ReplicaComponents components() {
    return components;
  }

  /**
   * Restores the state, verifies the log, and joins the group.
   *
   * @throws StorageFault if the stored data is damaged or incompatible; nothing was changed
   * @throws FatalApplyException if the state machine cannot restore the snapshot
   */
  public static Replica start(ReplicaComponents components) {
    return start(components, new Generation(0, null, false, () -> {}));
  }

  /**
   * Starts a replica like {@link #start(ReplicaComponents)}, in a group that can switch its
   * backend.
   */
  public static Replica start(ReplicaComponents components, Generation generation) {
    ReplicaStorage storage = components.storage();
    Applier inherited = generation.state();
    Applier applier = inherited != null ? inherited : newApplier(components);
    applier.assumeRocksDigest(SharedState.knownRocksDigest(components));
    applier.startGeneration(generation.number());
    var watchdog =
        new SnapshotWatchdog(components.host(), components.applyOptions().applyTimeout());
    applier.setSnapshotMonitor(watchdog);
    applier.setReplica(
        new CallingReplica(
            components.seat().group(),
            components.seat().address(),
            storage.members()::history,
            new FailureReporter(components.metrics(), components.effects())));
    ReplicaStorage.Restored restored =
        inherited == null
            ? storage.restoreNewest(applier)
            : new ReplicaStorage.Restored(storage.snapshots().list().getLast(), null);
    DurableState durable =
        storage.recoverLog(components.backend(), restored, components.limits().tailBytesMax());

    var replica =
        new Replica(components, generation, applier, watchdog, restored.snapshot(), durable);
    replica.restore(durable);
    replica.startActors();
    return replica;
  }

  /** Returns the gateway for local callers, which transports also serve to remote ones. */
  public LocalGateway gateway() {
    return requests;
  }

  /**
   * Replies to {@code sink} once this replica has applied all entries that a read with the given
   * consistency level must see.
   */
  public void readBarrier(ReadConsistency consistency, Gateway.ReplySink sink) {
    requests.readBarrier(consistency, sink, 0);
  }

  /** Returns why the replica halted, or null while it runs. */
  public @Nullable String haltReason() {
    return halt.reason();
  }

  /**
   * Stops the replica immediately and answers all pending calls. Commands that it has proposed fail
   * as indeterminate. For a graceful shutdown, transfer leadership first.
   */
  @Override
  public void close() {
    var _ = stop();
    components.storage().close();
  }

  /**
   * Stops the replica like {@link #close}, but leaves its storage open. Concurrent calls are safe.
   *
   * @return the replicated state, or null if a call to the state machine is still running
   */
  public @Nullable Applier stop() {
    synchronized (transportLock) {
      mayStartTransport = false;
    }
    components.transport().close();
    halt.close();
    boolean applyStopped =
        actors.close(
            Objects.requireNonNull(applyHandle),
            shared.applier,
            apply.watchdog,
            components.applyOptions().applyTimeout());
    if (stopped.compareAndSet(false, true)) {
      failPendingRequests(applyStopped);
    }
    return applyStopped ? shared.applier : null;
  }

  private void failPendingRequests(boolean applyStopped) {
    if (runner != null) {
      runner.stop();
    }
    loop.rejectAll();
    apply.snapshotWriter.rejectAll();
    if (applyStopped) {
      // The last turn also saves a rescue snapshot that the apply loop had not started yet.
      var _ = apply.loop.turn(components.clock().now());
    }
    reader.snapshotServer.rejectAll();
    reader.scrubber.close();
  }
}
