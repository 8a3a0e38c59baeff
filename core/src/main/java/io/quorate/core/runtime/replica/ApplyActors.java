// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.runtime.replica;

import io.quorate.api.Role;
import io.quorate.core.group.LogSeal;
import io.quorate.core.log.SnapshotRef;
import io.quorate.core.port.ActorHost;
import io.quorate.core.protocol.Event;
import io.quorate.core.protocol.RoleChange;
import io.quorate.core.protocol.ServingState;
import io.quorate.core.runtime.apply.ApplyHealthChecker;
import io.quorate.core.runtime.apply.ApplyLoop;
import io.quorate.core.runtime.apply.ApplyWatchdog;
import io.quorate.core.runtime.apply.QueryWorker;
import io.quorate.core.runtime.apply.ResultHashFile;
import io.quorate.core.runtime.apply.ResultVerifier;
import io.quorate.core.runtime.apply.SnapshotWatchdog;
import io.quorate.core.runtime.apply.SnapshotWriter;
import io.quorate.core.runtime.shared.ReplicaComponents;
import io.quorate.core.runtime.shared.SharedState;
import io.quorate.core.runtime.storage.SnapshotLeases;
import java.util.List;
import java.util.function.Supplier;

/** The actors that run a replica's state machine, verify its results and write its snapshots. */
final class ApplyActors {
  final ResultVerifier verifier;
  final ApplyWatchdog watchdog;
  final ApplyHealthChecker health;
  final SnapshotWriter snapshotWriter;
  final ApplyLoop loop;

  private final Replica.Generation generation;
  private final SharedState shared;
  private final ReplicaActors actors;
  private final Supplier<RoleChange> role;

  ApplyActors(
      Replica.Generation generation,
      SharedState shared,
      ReplicaActors actors,
      SnapshotLeases leases,
      SnapshotWatchdog snapshotWatchdog,
      Supplier<RoleChange> role,
      Runnable onEffects) {
    this.generation = generation;
    this.shared = shared;
    this.actors = actors;
    this.role = role;
    verifier = newVerifier();
    watchdog =
        new ApplyWatchdog(
            shared.applier, shared.tasks, shared.components.applyOptions().applyTimeout());
    watchdog.include(snapshotWatchdog);
    snapshotWatchdog.setListener(() -> {
      shared.disk.setSnapshotStall(snapshotWatchdog.stallReason());
      shared.queue.wake();
    });
    health = new ApplyHealthChecker(shared.applier, verifier, watchdog, role, shared.metrics);
    snapshotWriter = new SnapshotWriter(shared, leases, verifier, this::onSnapshotSaved);
    QueryWorker.Starter queryWorkers =
        (worker, hangs) -> actors.startAbandonable("query", worker, hangs);
    loop =
        new ApplyLoop(
            shared, health, snapshotWriter, queryWorkers, role, generation.onChange(), onEffects);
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

  private ResultVerifier newVerifier() {
    ReplicaComponents components = shared.components;
    return new ResultVerifier(
        new ResultVerifier.Setup(
            components.host()::reserveRoutineWork,
            () -> shared.transport.congestionNanos() > 0,
            shared.seat.self(),
            components.applyOptions().verifyResults(),
            components.backend().needs().objects(),
            new ResultHashFile(shared.storage.results()),
            shared.group::latest,
            (peer, message) -> shared.transport.send(peer, List.of(message))),
        shared.versions.version(),
        shared.applier.history(),
        role,
        shared.halt,
        this::onVerdict);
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
