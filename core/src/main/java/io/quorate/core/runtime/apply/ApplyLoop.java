// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.runtime.apply;

import io.quorate.core.apply.FatalApplyException;
import io.quorate.core.events.WatchRequestQueue;
import io.quorate.core.port.Actor;
import io.quorate.core.protocol.Now;
import io.quorate.core.protocol.Refusal;
import io.quorate.core.protocol.RefusalCode;
import io.quorate.core.runtime.ReplicaLogger;
import io.quorate.core.runtime.shared.ApplyQueue.Task;
import io.quorate.core.runtime.shared.HaltController;
import io.quorate.core.runtime.shared.ReplicaEventQueue;
import java.util.function.BiConsumer;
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
  private final ReplicaEventQueue loop;
  private final HaltController halt;
  private final BiConsumer<Task.Request, Now> requests = this::serve;

  public ApplyLoop(
      CommittedEntryProcessor backlog,
      EntryApplier applier,
      QueryExecutor reads,
      WatchRequestQueue watchers,
      RetryDeduplicator retries,
      TimerScheduler timers,
      SnapshotManager snapshots,
      ReplyBuffer replies,
      ReplicaEventQueue loop,
      HaltController halt) {
    this.backlog = backlog;
    this.applier = applier;
    this.reads = reads;
    this.watchers = watchers;
    this.retries = retries;
    this.timers = timers;
    this.snapshots = snapshots;
    this.replies = replies;
    this.loop = loop;
    this.halt = halt;
  }

  @Override
  public long turn(Now now) {
    if (halt.isHalted()) {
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
    applier.publish(loop);
    due = Math.min(due, Math.min(timers.turn(now), snapshots.turn(now)));
    due = Math.min(due, backlog.retryNanos());
    return more ? now.monotonicNanos() : Math.min(due, reads.deadlineNanos());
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
      case Task.Submit submit -> applier.runWithWatchdog(submit.action());
      case Task.TakeSnapshot take -> snapshots.takeSnapshot(now, take.sink(), take.tag());
    }
  }

  private void stop(FatalApplyException reason) {
    if (reason.getCause() != null) {
      LOG.error("the state machine failed", reason.getCause());
    }
    halt.stop(reason.stopReason(), String.valueOf(reason.getMessage()));
    loop.wake();
    rejectAll();
  }

  /** Refuses all waiting calls after the replica has halted. */
  public void rejectAll() {
    Refusal lost = Refusal.of(RefusalCode.INDETERMINATE, halt.message());
    Refusal halted = halt.refusal();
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
