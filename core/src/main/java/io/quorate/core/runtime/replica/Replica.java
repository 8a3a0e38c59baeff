// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.runtime.replica;

import io.quorate.api.NodeId;
import io.quorate.api.ReadConsistency;
import io.quorate.api.Role;
import io.quorate.api.statemachine.StateMachine;
import io.quorate.core.apply.Applier;
import io.quorate.core.apply.ApplyOptions;
import io.quorate.core.balance.LeaderPreference;
import io.quorate.core.batch.AdmissionLimiter;
import io.quorate.core.batch.Batcher;
import io.quorate.core.events.WatchRequestQueue;
import io.quorate.core.group.LogSeal;
import io.quorate.core.log.CommandKind;
import io.quorate.core.log.DurableState;
import io.quorate.core.log.SnapshotRef;
import io.quorate.core.metrics.ConsensusMetrics;
import io.quorate.core.outbox.OutboxQuery;
import io.quorate.core.outbox.OutboxRunner;
import io.quorate.core.port.ActorHost;
import io.quorate.core.port.Backend;
import io.quorate.core.port.Clock;
import io.quorate.core.port.CommandTracer;
import io.quorate.core.port.EffectHost;
import io.quorate.core.port.Gateway;
import io.quorate.core.port.Gateway.ReplySink;
import io.quorate.core.port.LogStore;
import io.quorate.core.port.LogStore.StorageFault;
import io.quorate.core.port.ReplicaDoor;
import io.quorate.core.port.SnapshotStore;
import io.quorate.core.port.Transport;
import io.quorate.core.protocol.Event;
import io.quorate.core.protocol.ReplicaCore;
import io.quorate.core.protocol.RoleChange;
import io.quorate.core.protocol.Seat;
import io.quorate.core.runtime.ReplicaObserver;
import io.quorate.core.runtime.RuntimeLimits;
import io.quorate.core.runtime.apply.ApplyHealthChecker;
import io.quorate.core.runtime.apply.ApplyLoop;
import io.quorate.core.runtime.apply.ApplyTracer;
import io.quorate.core.runtime.apply.ApplyWatchdog;
import io.quorate.core.runtime.apply.CommittedEntryProcessor;
import io.quorate.core.runtime.apply.EntryApplier;
import io.quorate.core.runtime.apply.QueryExecutor;
import io.quorate.core.runtime.apply.ReplyBuffer;
import io.quorate.core.runtime.apply.ResultHashFile;
import io.quorate.core.runtime.apply.ResultVerifier;
import io.quorate.core.runtime.apply.RetryDeduplicator;
import io.quorate.core.runtime.apply.SnapshotManager;
import io.quorate.core.runtime.apply.SnapshotWriter;
import io.quorate.core.runtime.apply.TimerScheduler;
import io.quorate.core.runtime.loop.CommitPipeline;
import io.quorate.core.runtime.loop.LeaderBalancer;
import io.quorate.core.runtime.loop.MaintenanceTasks;
import io.quorate.core.runtime.loop.OutputDispatcher;
import io.quorate.core.runtime.loop.PendingRequests;
import io.quorate.core.runtime.loop.ReplicaLoop;
import io.quorate.core.runtime.loop.StateMachineVersionManager;
import io.quorate.core.runtime.shared.ApplyProgress;
import io.quorate.core.runtime.shared.ApplyQueue;
import io.quorate.core.runtime.shared.CorruptionReporter;
import io.quorate.core.runtime.shared.DiskMonitor;
import io.quorate.core.runtime.shared.GroupIdentityTracker;
import io.quorate.core.runtime.shared.HaltController;
import io.quorate.core.runtime.shared.MembershipTracker;
import io.quorate.core.runtime.shared.PeerSender;
import io.quorate.core.runtime.shared.ReplicaEventQueue;
import io.quorate.core.runtime.shared.ReplyUtils;
import io.quorate.core.runtime.storage.LogReader;
import io.quorate.core.runtime.storage.LogScrubber;
import io.quorate.core.runtime.storage.LogWriter;
import io.quorate.core.runtime.storage.SnapshotLeases;
import io.quorate.core.runtime.storage.SnapshotScrubber;
import io.quorate.core.runtime.storage.SnapshotServer;
import io.quorate.core.session.SessionLimits;
import io.quorate.core.time.ConsensusClock;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Assembles, starts and stops a replica, which consists of the protocol state machine and the
 * actors that perform I/O and apply entries for it. The {@link ActorHost} chooses the threads that
 * run them.
 */
public final class Replica implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(Replica.class);

  /**
   * The components of a replica. It takes ownership of the transport and the storage.
   *
   * @param stateMachine the user's state machine, which only the apply loop calls
   * @param effects the side effect handlers, or {@link EffectHost#NONE} if there are none
   * @param tracer receives the executed commands; may be null
   * @param transport must encode messages with a {@link io.quorate.core.verify.PeerMessageCodec}
   */
  public record Components(
      Seat seat,
      Backend backend,
      StateMachine stateMachine,
      ReplicaStorage storage,
      Transport transport,
      Clock clock,
      ActorHost host,
      RuntimeLimits limits,
      SessionLimits sessionLimits,
      ConsensusMetrics metrics,
      ReplicaObserver observer,
      EffectHost effects,
      @Nullable CommandTracer tracer,
      ApplyOptions applyOptions,
      LeaderPreference leaderPreference) {}

  /**
   * The parameters of a replica whose backend can be switched.
   *
   * @param number the number of backend switches that preceded the running backend
   * @param state the state at the newest snapshot if it is still in memory, or null to restore it
   * @param wasLeader whether this replica led the previous backend, and has just switched
   * @param onChange called on any thread when the role changes, a peer disconnects, or the replica
   *     is sealed or stopped
   */
  public record Generation(
      int number, @Nullable Applier state, boolean wasLeader, Runnable onChange) {}

  private final Components components;
  private final Generation generation;
  private final CommandHandler commands;
  private final PeerListener peers;
  private final DiskMonitor disk;
  private final ApplyProgress progress;
  private final HaltController halt;
  private final ReplicaEventQueue queue;
  private final OutputDispatcher effects;
  private final ReplicaLoop loop;
  private final LeaderBalancer balancer;
  private final ApplyLoop apply;
  private final SnapshotWriter snapshotWriter;
  private final RequestHandler requests;
  private final SnapshotServer snapshotServer;
  private final SnapshotScrubber snapshotScrubber;
  private final Applier applier;
  private final ApplyQueue tasks = new ApplyQueue();
  private final Batcher batcher;
  private final ResultVerifier verifier;
  private final ApplyWatchdog watchdog;
  private final ActorHost.Handle applyHandle;

  /** Runs side effects, or null if no effect handlers are registered. */
  private final @Nullable OutboxRunner runner;

  private final ReplicaActors actors;
  private final AtomicBoolean stopped = new AtomicBoolean();

  private Replica(Components components, Generation generation) {
    this.components = components;
    this.generation = generation;
    RuntimeLimits limits = components.limits();
    ConsensusMetrics metrics = components.metrics();
    Clock clock = components.clock();
    this.halt =
        new HaltController(
            components.observer(),
            (role, why) -> {
              metrics.roles().ended(role, why, wallMillis(clock));
              generation.onChange().run();
            });
    Seat seat = components.seat();
    NodeId self = seat.self();
    actors = new ReplicaActors(components.host(), seat.group() + "-" + self, halt);
    ReplicaStorage storage = components.storage();
    LogStore log = storage.log();
    SnapshotStore store = storage.snapshots();
    boolean onObjectStore = components.backend().needs().objects();

    Applier inherited = generation.state();
    applier =
        inherited != null
            ? inherited
            : new Applier(
                seat.group(),
                components.stateMachine(),
                components.sessionLimits(),
                components.applyOptions());
    applier.startGeneration(generation.number());
    SnapshotRef restored =
        inherited == null ? storage.restoreNewest(applier) : store.list().getLast();
    DurableState durable =
        storage.recoverLog(components.backend(), restored, limits.tailBytesMax());
    MembershipTracker group =
        new MembershipTracker(storage.members(), components.transport(), seat.members());
    if (restored != null) {
      group.onSnapshotInstalled(restored);
    }

    // State that the threads share.
    batcher =
        new Batcher(
            new AdmissionLimiter(limits.inFlightBytesMax()),
            limits.batchBytesMax(),
            limits.batchCommandsMax(),
            () -> clock.now().monotonicNanos());
    queue = new ReplicaEventQueue(limits, metrics);
    var identity = new GroupIdentityTracker(storage.members(), batcher);
    disk = new DiskMonitor(log, components.stateMachine(), !onObjectStore);
    progress = new ApplyProgress(applier);
    var corruption = new CorruptionReporter(queue, components.backend().repairs());
    var time = new ConsensusClock(clock.now());

    // The storage threads.
    var leases = new SnapshotLeases();
    var releases = new PeerSender(components.transport(), metrics);
    var writer = new LogWriter(log, releases, halt, metrics, queue, tasks, disk, clock);
    snapshotServer = new SnapshotServer(store, leases, halt);
    snapshotScrubber = new SnapshotScrubber(store, disk, tasks::wake, halt);
    var reader =
        new LogReader(
            log, store, leases, halt, queue, corruption, snapshotServer, snapshotScrubber);

    // The components that execute the protocol's outputs.
    var calls = new PendingRequests(queue, tasks, limits.readTimeout(), metrics);
    var commits =
        new CommitPipeline(
            batcher, tasks, applier.appliedSlot(), limits.applyBacklogBytesMax(), metrics);
    effects =
        new OutputDispatcher(
            queue,
            calls,
            commits,
            writer,
            reader,
            storage.objects(),
            new PeerSender(components.transport(), metrics),
            group,
            halt,
            components.observer(),
            this::onRoleChanged);

    // State machine versioning and result verification.
    boolean autoUpgrade = components.applyOptions().autoUpgrade();
    var versions =
        new StateMachineVersionManager(
            self, components.stateMachine(), autoUpgrade, onObjectStore, group, progress, batcher);
    verifier =
        new ResultVerifier(
            new ResultVerifier.Setup(
                self,
                components.applyOptions().verifyResults(),
                onObjectStore,
                new ResultHashFile(storage.results()),
                group::latest,
                (peer, message) -> components.transport().send(peer, List.of(message))),
            versions.version(),
            applier.history(),
            effects::role,
            halt,
            this::onVerdict);
    watchdog = new ApplyWatchdog(applier, tasks, components.applyOptions().applyTimeout());
    ApplyHealthChecker guard =
        new ApplyHealthChecker(applier, verifier, watchdog, effects::role, metrics);

    // The apply loop.
    snapshotWriter =
        new SnapshotWriter(
            this::onSnapshotSaved,
            store,
            leases,
            self,
            limits.snapshotsKept(),
            halt,
            metrics,
            disk,
            verifier);
    var snapshots =
        new SnapshotManager(
            applier,
            store,
            snapshotWriter,
            disk,
            limits.snapshotEveryLogBytes(),
            components.backend().needs(),
            generation.onChange());
    var replies = new ReplyBuffer(batcher, metrics, clock);
    var entries =
        new EntryApplier(
            applier,
            guard,
            replies,
            snapshots,
            progress,
            group,
            identity,
            metrics,
            components.observer(),
            components.tracer() == null ? null : new ApplyTracer(components.tracer(), seat, clock),
            this::wakeRunner);
    BooleanSupplier hasLeader = () -> effects.role().leader() != null;
    apply =
        new ApplyLoop(
            new CommittedEntryProcessor(tasks, log, corruption, guard, entries),
            entries,
            new QueryExecutor(
                applier, limits.readsWaitingMax(), clock, time, metrics, queue, replies),
            new WatchRequestQueue(
                applier.events(), applier::appliedIndex, hasLeader, replies::markForFlush),
            new RetryDeduplicator(applier, batcher, metrics, effects::role, queue::wake, replies),
            new TimerScheduler(applier, batcher, time, effects::role, queue, tasks),
            snapshots,
            replies,
            queue,
            halt);

    // The replica loop.
    ReplicaCore core = components.backend().core(seat);
    var housekeeping =
        new MaintenanceTasks(progress, tasks, batcher, calls, disk, identity, versions, guard);
    BooleanSupplier healthy = () -> guard.suspensionReason() == null && disk.health().isEmpty();
    balancer =
        new LeaderBalancer(
            seat,
            components.leaderPreference(),
            components.transport(),
            group,
            progress,
            calls,
            healthy);
    loop =
        new ReplicaLoop(
            core,
            queue,
            effects,
            calls,
            commits,
            housekeeping,
            balancer,
            progress,
            disk,
            time,
            halt);

    // The handlers for client requests and peer messages.
    var health =
        new ReplicaHealthReporter(
            seat.group(),
            components.backend().name(),
            loop,
            progress,
            halt,
            applier.seal(),
            guard,
            disk,
            storage,
            components.transport(),
            metrics,
            clock);
    commands =
        new CommandHandler(
            health,
            loop,
            queue::wake,
            batcher,
            tasks,
            progress,
            identity,
            versions,
            disk,
            limits,
            metrics,
            clock);
    requests =
        new RequestHandler(
            commands, health, queue, tasks, snapshotServer, group, limits.readTimeout(), clock);
    peers =
        new PeerListener(
            self,
            storage.members(),
            versions,
            verifier,
            queue,
            this::excludeIfRequired,
            generation.onChange());
    runner =
        components.effects().types().isEmpty()
            ? null
            : new OutboxRunner(
                seat.group(),
                components.effects(),
                requests,
                this::role,
                progress::effectChanges,
                limits.commandBytesMax());

    if (!components.applyOptions().skipped().isEmpty()) {
      LOG.warn(
          "the following commands will be skipped because they are listed in"
              + " state-machine.skip: {}",
          components.applyOptions().skipped());
    }
    loop.restore(durable, components.clock().now());
    if (generation.wasLeader()) {
      loop.startEarlyElection(clock.now());
    }
    storage.members().recordStartup(loop::status);
    identity.onApplied(applier.sessions().identity());
    if (verifier.isEnabled()) {
      verifier.waker.attach(actors.start("verify", verifier));
    }
    applyHandle = actors.start("apply", apply);
    tasks.waker.attach(applyHandle);
    snapshotWriter.waker.attach(actors.start("snapshot", snapshotWriter));
    ActorHost.Handle writerHandle = actors.start("log", writer);
    ActorHost.Handle readerHandle = actors.start("catch-up", reader);
    writer.waker.attach(writerHandle);
    reader.waker.attach(readerHandle);
    queue.waker.attach(actors.start("loop", loop));
    if (components.backend().repairs() && !limits.scrubEvery().isZero()) {
      LogScrubber scrubber =
          new LogScrubber(log, loop::status, corruption, halt, metrics, limits.scrubEvery());
      actors.start("scrub", scrubber).wake();
    }
    if (snapshotScrubber.hasWork()) {
      actors.start("snapshot-scrub", snapshotScrubber).wake();
    }
    if (runner != null) {
      runner.begin(actors.start("effects", runner));
    }
    excludeIfRequired();
    components.transport().start(peers);
  }

  private void onRoleChanged() {
    components.metrics().roleChanges().increment();
    components.metrics().roles().changed(effects.role(), wallMillis(components.clock()));
    verifier.wake();
    wakeRunner();
    generation.onChange().run();
  }

  private void onSnapshotSaved(SnapshotRef snapshot) {
    if (LogSeal.generationOf(LogSeal.of(snapshot)) > generation.number()) {
      // This is the final snapshot before a backend switch. Do not report it to the current
      // protocol, because it contains the next backend's membership.
      generation.onChange().run();
    } else {
      queue.report(new Event.SnapshotSaved(snapshot));
    }
  }

  private void onVerdict() {
    tasks.wake();
    snapshotWriter.wake();
    if (halt.isHalted() || verifier.suspensionReason() != null) {
      actors.wakeAll();
    }
  }

  /**
   * Verifies the latest results and saves them, so that after a restart all replayed commands can
   * be checked against them. Call this before an orderly shutdown.
   *
   * @param done called on any thread once the results are saved; not called if the peers or the log
   *     do not respond
   */
  public void saveResults(Runnable done) {
    verifier.flush(record -> {
      // With an object store, the replica may restart with an empty disk, so also write the results
      // to the log.
      if (record == null
          || !components.backend().needs().objects()
          || role().role() != Role.LEADER) {
        done.run();
        return;
      }
      ReplySink sink = ReplyUtils.onReply(succeeded -> done.run());
      if (batcher.tryPrepend(CommandKind.DIGEST, record.encode(), sink, 0)) {
        queue.wake();
      } else {
        done.run();
      }
    });
  }

  /** Stops transfers to preferred leaders from or to this replica. Call this before a shutdown. */
  public void stopBalancing() {
    balancer.stop();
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
    String exclusionReason = components.storage().members().exclusionReason();
    if (exclusionReason != null && !halt.isHalted()) {
      exclude(exclusionReason);
    }
  }

  /** Excludes this replica from its group until it is restarted. */
  public void exclude(String reason) {
    halt.exclude(reason);
    actors.wakeAll();
  }

  /** Halts this replica because of a fault. */
  public void halt(String reason) {
    halt.halt(reason);
    actors.wakeAll();
  }

  /** Describes a full disk or a failed snapshot, or returns an empty string. */
  public String diskProblem() {
    return disk.health();
  }

  /**
   * Returns true if the replica has halted because of a fault, as opposed to being excluded from
   * its group.
   */
  public boolean hasFailed() {
    return halt.isHalted() && !halt.excluded();
  }

  /** Returns true if the protocol is recovering lost data, or was doing so when it stopped. */
  public boolean isRecovering() {
    return loop.status().role() == Role.RECOVERING;
  }

  /** Returns true if this replica is the leader or is connected to the leader. */
  public boolean canReachLeader() {
    RoleChange current = role();
    NodeId leader = current.leader();
    return current.role() == Role.LEADER || (leader != null && peers.isConnected(leader));
  }

  /** Returns the protocol's current epoch. */
  public long epoch() {
    return loop.status().epoch();
  }

  /** Returns the last applied slot. */
  public long appliedSlot() {
    return progress.appliedSlot();
  }

  /** Returns true if this replica leads but may not have applied all entries of earlier leaders. */
  public boolean isApplyingInheritedEntries() {
    RoleChange current = role();
    return current.role() == Role.LEADER && progress.appliedEpoch() < current.epoch();
  }

  /** Returns the seal that ended this backend's log, or null if the log is not sealed. */
  public @Nullable LogSeal seal() {
    return applier.seal().pending();
  }

  /** Returns true if the results of all applied commands have been compared with the peers. */
  public boolean isVerified() {
    return verifier.allows(progress.appliedIndex());
  }

  /** Appends a seal to the log if this replica is the leader, and replies when it is applied. */
  public void proposeSeal(LogSeal seal, ReplySink sink, long tag) {
    commands.seal(seal, sink, tag);
  }

  /** Returns the components with which this replica was started. */
  public Components components() {
    return components;
  }

  /**
   * Restores the state, verifies the log, and joins the group.
   *
   * @throws StorageFault if the stored data is damaged or incompatible; nothing was changed
   */
  public static Replica start(Components components) {
    return start(components, new Generation(0, null, false, () -> {}));
  }

  /** Starts a replica like {@link #start(Components)}, in a group that can switch its backend. */
  public static Replica start(Components components, Generation generation) {
    return new Replica(components, generation);
  }

  /** Returns the gateway for local callers, which transports also serve to remote ones. */
  public ReplicaDoor gateway() {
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
    Applier unused = stop();
    components.storage().close();
  }

  /**
   * Stops the replica like {@link #close}, but leaves its storage open. Concurrent calls are safe.
   *
   * @return the replicated state, or null if a call to the state machine is still running
   */
  public @Nullable Applier stop() {
    components.transport().close();
    halt.close();
    boolean applyStopped =
        actors.close(applyHandle, applier, watchdog, components.applyOptions().applyTimeout());
    if (stopped.compareAndSet(false, true)) {
      failPendingRequests(applyStopped);
    }
    return applyStopped ? applier : null;
  }

  private void failPendingRequests(boolean applyStopped) {
    if (runner != null) {
      runner.stop();
    }
    loop.rejectAll();
    if (applyStopped) {
      apply.rejectAll();
    }
    snapshotWriter.rejectAll();
    snapshotServer.rejectAll();
    snapshotScrubber.close();
  }
}
