// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.runtime.replica;

import io.quorate.api.Role;
import io.quorate.core.apply.Applier;
import io.quorate.core.events.WatchRequestQueue;
import io.quorate.core.group.LogSeal;
import io.quorate.core.log.SnapshotRef;
import io.quorate.core.metrics.ConsensusMetrics;
import io.quorate.core.port.ActorHost;
import io.quorate.core.port.Clock;
import io.quorate.core.protocol.Event;
import io.quorate.core.protocol.RoleChange;
import io.quorate.core.protocol.Seat;
import io.quorate.core.protocol.ServingState;
import io.quorate.core.runtime.RuntimeLimits;
import io.quorate.core.runtime.apply.ApplyHealthChecker;
import io.quorate.core.runtime.apply.ApplyLoop;
import io.quorate.core.runtime.apply.ApplyTracer;
import io.quorate.core.runtime.apply.ApplyWatchdog;
import io.quorate.core.runtime.apply.CommittedEntryProcessor;
import io.quorate.core.runtime.apply.EntryApplier;
import io.quorate.core.runtime.apply.FailureReporter;
import io.quorate.core.runtime.apply.QueryExecutor;
import io.quorate.core.runtime.apply.ReplyBuffer;
import io.quorate.core.runtime.apply.RescueSnapshotWriter;
import io.quorate.core.runtime.apply.ResultHashFile;
import io.quorate.core.runtime.apply.ResultVerifier;
import io.quorate.core.runtime.apply.RetryDeduplicator;
import io.quorate.core.runtime.apply.SnapshotManager;
import io.quorate.core.runtime.apply.SnapshotWatchdog;
import io.quorate.core.runtime.apply.SnapshotWriter;
import io.quorate.core.runtime.apply.TimerScheduler;
import io.quorate.core.runtime.storage.SnapshotLeases;
import io.quorate.core.snapshot.SnapshotInterval;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/** The actors that run a replica's state machine, verify its results and write its snapshots. */
final class ApplyActors {
  final ResultVerifier verifier;
  final ApplyWatchdog watchdog;
  final ApplyHealthChecker health;
  final SnapshotWriter snapshotWriter;
  final ApplyLoop loop;

  private final Replica.Components components;
  private final Replica.Generation generation;
  private final SharedState shared;
  private final ReplicaActors actors;
  private final Supplier<RoleChange> role;

  ApplyActors(
      Replica.Components components,
      Replica.Generation generation,
      SharedState shared,
      ReplicaActors actors,
      SnapshotLeases leases,
      SnapshotWatchdog snapshotWatchdog,
      Supplier<RoleChange> role,
      Runnable onEffects) {
    this.components = components;
    this.generation = generation;
    this.shared = shared;
    this.actors = actors;
    this.role = role;
    verifier = newVerifier(role);
    watchdog =
        new ApplyWatchdog(shared.applier, shared.tasks, components.applyOptions().applyTimeout());
    watchdog.include(snapshotWatchdog);
    snapshotWatchdog.setListener(() -> {
      shared.disk.setSnapshotStall(snapshotWatchdog.stallReason());
      shared.queue.wake();
    });
    health = new ApplyHealthChecker(shared.applier, verifier, watchdog, role, components.metrics());
    snapshotWriter =
        new SnapshotWriter(
            this::onSnapshotSaved,
            components.storage().snapshots(),
            leases,
            components.seat().self(),
            components.limits().snapshotsKept(),
            shared.halt,
            components.metrics(),
            shared.disk,
            verifier);
    loop = newLoop(role, onEffects);
    verifier
        .hasher()
        .start(
            () -> {
              shared.tasks.wake();
              snapshotWriter.waker.wake();
              verifier.wake();
            },
            snapshotWriter::isBusy);
  }

  private ResultVerifier newVerifier(Supplier<RoleChange> role) {
    return new ResultVerifier(
        new ResultVerifier.Setup(
            components.host()::reserveRoutineWork,
            () -> components.transport().congestionNanos() > 0,
            components.seat().self(),
            components.applyOptions().verifyResults(),
            components.backend().needs().objects(),
            new ResultHashFile(components.storage().results()),
            shared.group::latest,
            (peer, message) -> components.transport().send(peer, List.of(message))),
        shared.versions.version(),
        shared.applier.history(),
        role,
        shared.halt,
        this::onVerdict);
  }

  private ApplyLoop newLoop(Supplier<RoleChange> role, Runnable onEffects) {
    RuntimeLimits limits = components.limits();
    ConsensusMetrics metrics = components.metrics();
    FailureReporter failures = new FailureReporter(metrics, components.effects());

    Clock clock = components.clock();
    Seat seat = components.seat();
    Applier applier = shared.applier;
    var snapshots =
        new SnapshotManager(
            applier,
            components.storage().snapshots(),
            snapshotWriter,
            new RescueSnapshotWriter(
                applier, components.storage().snapshots(), seat.self(), shared.halt, verifier),
            shared.disk,
            new SnapshotInterval(
                limits.snapshotEveryLogBytes(),
                components.backend().needs().snapshotEverySlots(),
                components.snapshotIntervalFactorMax()),
            components.backend().needs(),
            generation.onChange());
    var replies = new ReplyBuffer(shared.batcher, metrics, clock);
    var entries =
        new EntryApplier(
            applier,
            health,
            replies,
            snapshots,
            shared.progress,
            shared.group,
            shared.identity,
            shared.control,
            metrics,
            components.observer(),
            components.tracer() == null ? null : new ApplyTracer(components.tracer(), seat, clock),
            () -> {
              failures.checkHandlers(applier.outbox());
              onEffects.run();
            });
    applier.setFailureListener(failures);
    BooleanSupplier hasLeader = () -> role.get().leader() != null;
    return new ApplyLoop(
        new CommittedEntryProcessor(
            shared.tasks,
            components.storage().log(),
            shared.corruption,
            health,
            entries,
            components.clock()),
        entries,
        new QueryExecutor(
            applier,
            limits.readsWaitingMax(),
            clock,
            shared.time,
            metrics,
            shared.queue,
            replies,
            shared.tasks.limiter().readTime()),
        new WatchRequestQueue(
            applier.events(),
            applier::appliedIndex,
            hasLeader,
            shared.stall::isStalled,
            replies::markForFlush),
        new RetryDeduplicator(applier, shared.batcher, metrics, role, shared.queue::wake, replies),
        new TimerScheduler(applier, shared.batcher, shared.time, role, shared.queue, shared.tasks),
        snapshots,
        replies,
        shared.queue,
        shared.halt);
  }

  /**
   * Returns whether the replica can serve. Elections, handovers, promotions, readiness and the
   * status all use this definition. Thread-safe.
   */
  ServingState servingState() {
    if (health.suspensionReason() != null) {
      return ServingState.SUSPENDED;
    }
    if (shared.tasks.isRestoring()) {
      return ServingState.RESTORING;
    }
    RoleChange current = role.get();
    if (current.role() == Role.RECOVERING) {
      return ServingState.RECOVERING;
    }
    if (shared.stall.isStalled()) {
      return ServingState.STALLED;
    }
    // The load of an established leader would move to its successor, so only the backlog that it
    // had as a follower counts.
    boolean established =
        current.role() == Role.LEADER && shared.progress.appliedEpoch() == current.epoch();
    return shared.lag.isLagging() && !established ? ServingState.LAGGING : ServingState.SERVING;
  }

  /** Starts the actors, and returns the handle of the apply loop. */
  ActorHost.Handle start() {
    if (verifier.isEnabled()) {
      verifier.waker.attach(actors.start("verify", verifier));
    }
    ActorHost.Handle handle = actors.start("apply", loop);
    shared.tasks.waker.attach(handle);
    snapshotWriter.waker.attach(
        actors.startAbandonable(
            "snapshot", snapshotWriter, () -> shared.disk.snapshotStall() != null));
    return handle;
  }

  private void onSnapshotSaved(SnapshotRef snapshot) {
    if (LogSeal.generationOf(LogSeal.of(snapshot)) > generation.number()) {
      // This is the final snapshot before a backend switch. Do not report it to the current
      // protocol, because it contains the next backend's membership.
      generation.onChange().run();
    } else {
      shared.queue.report(new Event.SnapshotSaved(snapshot));
    }
  }

  private void onVerdict() {
    shared.tasks.wake();
    snapshotWriter.wake();
    if (shared.halt.isHalted() || verifier.suspensionReason() != null) {
      actors.wakeAll();
    }
  }
}
