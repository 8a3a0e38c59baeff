// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.runtime.apply;

import io.quorate.api.Role;
import io.quorate.core.apply.FatalApplyException;
import io.quorate.core.events.WatchRequestQueue;
import io.quorate.core.port.Actor;
import io.quorate.core.protocol.Now;
import io.quorate.core.protocol.Refusal;
import io.quorate.core.protocol.RefusalCode;
import io.quorate.core.protocol.RoleChange;
import io.quorate.core.runtime.ReplicaLogger;
import io.quorate.core.runtime.shared.ApplyQueue.Task;
import io.quorate.core.runtime.shared.SharedState;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import org.slf4j.Logger;

/**
 * Runs the state machine: applies committed entries, serves reads between them, and captures
 * snapshots. A slow state machine never delays the replica loop.
 */
public final class ApplyLoop implements Actor {
  private static final Logger LOG = ReplicaLogger.of(ApplyLoop.class);

  private final CommittedEntryProcessor backlog;
  private final EntryApplier applier;
  private final QueryExecutor reads;
  private final WatchRequestQueue watchers;
  private final RetryDeduplicator retries;
  private final TimerScheduler timers;
  private final SnapshotManager snapshots;
  private final ReplyBuffer replies;
  private final SharedState shared;
  private final Supplier<RoleChange> role;
  private final BiConsumer<Task.Request, Now> requests = this::serve;

  /**
   * Creates the loop and its parts.
   *
   * @param onSealed called when a backend switch has sealed the log
   * @param onEffects called when the pending effects have changed
   */
  public ApplyLoop(
      SharedState shared,
      ApplyHealthChecker health,
      SnapshotWriter writer,
      QueryWorker.Starter queryWorkers,
      Supplier<RoleChange> role,
      Runnable onSealed,
      Runnable onEffects) {
    this.shared = shared;
    this.role = role;
    replies = new ReplyBuffer(shared);
    snapshots = new SnapshotManager(shared, writer, health.verifier(), onSealed);
    applier = new EntryApplier(shared, health, replies, snapshots, onEffects);
    reads = new QueryExecutor(shared, replies, queryWorkers, health.watchdog());
    backlog = new CommittedEntryProcessor(shared, health, applier, reads);
    watchers =
        new WatchRequestQueue(
            shared.applier.events(),
            shared.applier::appliedIndex,
            () -> role.get().leader() != null,
            shared.stall::isStalled,
            replies::markForFlush);
    retries = new RetryDeduplicator(shared, role, replies);
    timers = new TimerScheduler(shared, role);
  }

  @Override
  public long turn(Now now) {
    if (shared.halt.isHalted()) {
      rejectAll();
      return snapshots.turnAfterHalt(now);
    }
    boolean more;
    try {
      more = backlog.process(now, requests);
      Refusal unverified = applier.refusalIfUnverified();
      if (unverified != null) {
        reads.rejectAll(unverified);
        retries.rejectAll(unverified);
      }
      reads.turn(now);
    } catch (FatalApplyException e) {
      stop(e);
      return Long.MAX_VALUE;
    }
    long due = Math.min(retries.turn(now), watchers.turn(now));
    replies.flush();
    applier.publish();
    due = Math.min(due, reads.deadlineNanos());
    if (shared.tasks.setWaitingCalls(due != Long.MAX_VALUE) && role.get().role() != Role.LEADER) {
      shared.queue.wake(); // A follower may hold back entries, or not know that they are committed.
    }
    due = Math.min(due, Math.min(timers.turn(now), snapshots.turn(now)));
    due = Math.min(due, backlog.retryNanos());
    return more ? now.monotonicNanos() : due;
  }

  private void serve(Task.Request request, Now now) {
    Refusal unverified = applier.refusalIfUnverified();
    if (unverified != null && (request instanceof Task.Reads || request instanceof Task.Retry)) {
      reject(request, unverified);
      return;
    }
    switch (request) {
      case Task.Reads asked -> reads.add(asked.calls(), asked.preconditions());
      case Task.Watch watch -> watchers.add(watch.request());
      case Task.Retry retry -> retries.add(retry, now);
      case Task.Submit submit -> shared.applier.runWithWatchdog(submit.action());
      case Task.TakeSnapshot take -> snapshots.takeSnapshot(now, take.sink(), take.tag());
    }
  }

  private void stop(FatalApplyException reason) {
    if (reason.getCause() != null) {
      LOG.error("the state machine failed", reason.getCause());
    }
    shared.halt.stop(reason.stopReason(), String.valueOf(reason.getMessage()));
    shared.queue.wake();
    rejectAll();
  }

  /** Refuses all waiting calls after the replica has halted. */
  public void rejectAll() {
    Refusal lost = Refusal.of(RefusalCode.INDETERMINATE, shared.halt.message());
    Refusal halted = shared.halt.refusal();
    retries.rejectAll(halted);
    replies.abort(lost);
    backlog.rejectAll(lost, request -> reject(request, halted));
    reads.rejectAll(halted);
    watchers.rejectAll(halted);
    replies.flush();
  }

  private void reject(Task.Request request, Refusal refusal) {
    switch (request) {
      case Task.Reads asked -> asked.calls().forEach(call -> reads.reject(call, refusal));
      case Task.Watch watch -> watchers.reject(watch.request(), refusal);
      case Task.Retry retry -> retries.reject(retry, refusal);
      // The replica has halted, so running this action only rejects the command.
      case Task.Submit submit -> submit.action().run();
      case Task.TakeSnapshot take -> replies.reject(take.sink(), take.tag(), refusal);
    }
  }
}
