// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.runtime.apply;

import io.quorate.core.apply.DetachedQuery;
import io.quorate.core.apply.FatalApplyException;
import io.quorate.core.apply.LogSealTracker;
import io.quorate.core.apply.QueryFailedException;
import io.quorate.core.apply.QueryResult;
import io.quorate.core.batch.WaitingTimeLimiter;
import io.quorate.core.events.SlowReaderQueue;
import io.quorate.core.protocol.Now;
import io.quorate.core.protocol.Refusal;
import io.quorate.core.protocol.RefusalCode;
import io.quorate.core.runtime.shared.PendingReadRequest;
import io.quorate.core.runtime.shared.SharedState;
import java.util.ArrayDeque;
import java.util.Iterator;
import java.util.List;

/**
 * Runs queries once the state machine has reached the position that they require. A query for which
 * the state machine returns a view runs on a {@link QueryWorker}. Confined to the apply loop.
 */
public final class QueryExecutor {
  private static final Refusal EXPIRED =
      Refusal.of(
          RefusalCode.OVERLOADED, "the read timed out while it waited for the state machine");

  private static final Refusal TOO_MANY =
      Refusal.of(RefusalCode.OVERLOADED, "too many pending reads");

  private record PendingRead(
      PendingReadRequest call, PendingReadRequest.Preconditions preconditions) {}

  private final SharedState shared;
  private final LazyQueryContext time;
  private final ReplyBuffer replies;
  private final ArrayDeque<PendingRead> waiting = new ArrayDeque<>();
  private final SlowReaderQueue<PendingRead> slowReaders;
  private long slowReadersDueNanos = Long.MAX_VALUE;
  private long workersDueNanos = Long.MAX_VALUE;
  private final QueryWorkers<PendingRead> workers;

  /** These reads have no view yet, because an open view keeps old state in memory. */
  private final ArrayDeque<PendingRead> waitingForWorker = new ArrayDeque<>(0);

  /** The end of one query counts as the start of the next, which saves a reading of the clock. */
  private long recentNanos;

  QueryExecutor(
      SharedState shared,
      ReplyBuffer replies,
      QueryWorker.Starter starter,
      ApplyWatchdog watchdog) {
    this.workers = new QueryWorkers<>(shared, starter, watchdog);
    this.shared = shared;
    this.replies = replies;
    this.time = new LazyQueryContext(shared);
    this.slowReaders =
        new SlowReaderQueue<>(
            read -> read.call.deadlineNanos(),
            read -> execute(read.call, read.preconditions, /* mayDetach= */ true),
            (read, refusal) -> reject(read.call, refusal));
  }

  /** Serves or queues newly arrived reads. */
  void add(List<PendingReadRequest> calls, PendingReadRequest.Preconditions preconditions) {
    recentNanos = shared.clock.monotonicNanos();
    for (int i = 0; i < calls.size(); i++) {
      PendingReadRequest call = calls.get(i);
      if (isSatisfied(preconditions)) {
        try {
          serve(call, preconditions);
        } catch (FatalApplyException e) {
          // Queue the unanswered reads, so that they are rejected when the replica halts.
          for (int rest = i; rest < calls.size(); rest++) {
            waiting.add(new PendingRead(calls.get(rest), preconditions));
          }
          throw e;
        }
      } else if (waiting.size() < shared.limits.readsWaitingMax()) {
        waiting.add(new PendingRead(call, preconditions));
      } else {
        reject(call, TOO_MANY);
      }
    }
  }

  /** Serves the reads that are ready, and rejects those that have timed out. */
  void turn(Now now) {
    recentNanos = shared.clock.monotonicNanos();
    for (var finished = workers.poll(); finished != null; finished = workers.poll()) {
      finish(finished);
    }
    serveWaitingForWorker();
    serveCaughtUp(now);
    slowReadersDueNanos = slowReaders.turn(now.monotonicNanos());
    workersDueNanos = workers.detectHangs(now.monotonicNanos());
  }

  /** Returns true if a worker has an answer, and cannot continue before the next turn. */
  boolean hasFinishedQuery() {
    return workers.hasOutcome();
  }

  private void finish(QueryWorkers.Finished<PendingRead> finished) {
    PendingRead read = finished.read();
    QueryWorker.Outcome outcome = finished.outcome();
    shared.metrics.queryTimes().add(outcome.runNanos(), 1);
    shared.tasks.limiter().viewTime().record(1, outcome.runNanos());
    if (outcome.answer() != null) {
      respond(read.call, finished.index(), outcome.answer());
    } else if (outcome.refusal() != null) {
      reject(read.call, outcome.refusal());
    } else {
      waiting.addFirst(read); // If the replica halts now, it must reject this read too.
      execute(read.call, read.preconditions, /* mayDetach= */ false);
      waiting.removeFirst();
    }
  }

  private void serveWaitingForWorker() {
    while (!waitingForWorker.isEmpty()) {
      PendingRead read = waitingForWorker.getFirst();
      if (workers.hasCapacity()) {
        serve(read.call, read.preconditions); // If this throws, the read must stay queued.
      } else if (read.call.deadlineNanos() <= recentNanos) {
        reject(read.call, EXPIRED);
      } else {
        return;
      }
      waitingForWorker.removeFirst();
    }
  }

  private void serveCaughtUp(Now now) {
    if (waiting.isEmpty()) {
      return;
    }
    for (Iterator<PendingRead> each = waiting.iterator(); each.hasNext(); ) {
      PendingRead read = each.next();
      if (isSatisfied(read.preconditions)) {
        serve(read.call, read.preconditions); // If this throws, the read must stay queued.
        each.remove();
      } else if (read.call.deadlineNanos() <= now.monotonicNanos()) {
        each.remove();
        reject(
            read.call,
            Refusal.of(
                RefusalCode.NOT_READY,
                "timed out waiting for this replica to catch up to the read index"));
      }
    }
  }

  /** Returns the time at which the waiting reads must be checked again. */
  long deadlineNanos() {
    return Math.min(
        Math.min(slowReadersDueNanos, workersDueNanos),
        Math.min(deadlineNanos(waiting), deadlineNanos(waitingForWorker)));
  }

  private static long deadlineNanos(ArrayDeque<PendingRead> reads) {
    return reads.isEmpty() ? Long.MAX_VALUE : reads.getFirst().call.deadlineNanos();
  }

  private boolean isSatisfied(PendingReadRequest.Preconditions preconditions) {
    return shared.applier.appliedSlot() >= preconditions.minSlot()
        && shared.applier.appliedIndex() >= preconditions.minIndex();
  }

  private void serve(PendingReadRequest call, PendingReadRequest.Preconditions preconditions) {
    if (slowReaders.mustWait(call.sink())) {
      slowReaders.add(call.sink(), new PendingRead(call, preconditions));
    } else {
      execute(call, preconditions, /* mayDetach= */ true);
    }
  }

  private void execute(
      PendingReadRequest call, PendingReadRequest.Preconditions preconditions, boolean mayDetach) {
    // Reject reads after a backend switch has sealed the log. This state may be stale, because the
    // new backend may already have accepted writes.
    if (shared.applier.seal().isSealed()) {
      reject(call, LogSealTracker.SWITCHING);
      return;
    }
    if (preconditions.freshUntilNanos() != PendingReadRequest.NO_EXPIRY) {
      long nowNanos = shared.clock.monotonicNanos();
      if (nowNanos - preconditions.freshUntilNanos() > 0) {
        resubmit(call, nowNanos);
        return;
      }
    }
    if (recentNanos - call.deadlineNanos() > 0) {
      reject(call, EXPIRED);
      return;
    }
    // With S3, a former leader may have applied entries that its successor does not serve yet.
    if (shared.applier.appliedEpoch() > preconditions.maxEpoch()) {
      confirmAgain(call);
      return;
    }
    QueryResult result;
    try {
      var question = call.runtimeQuery();
      result =
          question == null
              ? shared.applier.query(call.query(), time.reset(), mayDetach)
              : new QueryResult.Answer(question.apply(shared.applier, time.reset()));
    } catch (QueryFailedException failure) { // A failure in user code affects only this caller.
      shared.metrics.queryTimes().add(lapNanos(), 1);
      reject(call, failure.refusal());
      return;
    }
    long runNanos = lapNanos();
    switch (result) {
      case QueryResult.Answer answer -> {
        shared.metrics.queryTimes().add(runNanos, 1);
        respond(call, shared.applier.appliedIndex(), answer.bytes());
      }
      case DetachedQuery query -> detach(new PendingRead(call, preconditions), query);
    }
  }

  /** Returns how long the last query has occupied the apply loop, and informs the limiter. */
  private long lapNanos() {
    long startNanos = recentNanos;
    recentNanos = shared.clock.monotonicNanos();
    shared.tasks.limiter().readTime().record(1, recentNanos - startNanos);
    return recentNanos - startNanos;
  }

  private void detach(PendingRead read, DetachedQuery query) {
    if (workers.hasCapacity()) {
      workers.start(read, query, time.freeze());
      return;
    }
    query.discard();
    int queriesBefore = waitingForWorker.size() / QueryWorkers.WORKERS_MAX;
    if (waitingForWorker.size() >= shared.limits.readsWaitingMax()) {
      reject(read.call, TOO_MANY);
    } else if (shared.tasks.limiter().admitsView(read.call.sink(), queriesBefore)) {
      waitingForWorker.add(read);
    } else {
      reject(read.call, WaitingTimeLimiter.REFUSAL);
    }
  }

  private void respond(PendingReadRequest call, long index, byte[] answer) {
    shared.metrics.readsServed().increment();
    call.sink().done(call.tag(), index, 0, answer);
    replies.markForFlush(call.sink());
  }

  /**
   * Resubmits a bounded-staleness read to the protocol, because the read waited so long that
   * serving it now could exceed its staleness bound.
   */
  private void resubmit(PendingReadRequest call, long nowNanos) {
    if (call.deadlineNanos() - nowNanos <= 0) {
      reject(
          call,
          Refusal.of(
              RefusalCode.NOT_READY,
              "this replica's state is older than the requested maximum staleness"));
      return;
    }
    confirmAgain(call);
  }

  private void confirmAgain(PendingReadRequest call) {
    boolean queued = shared.queue.offerRead(call);
    shared.queue.wake();
    if (!queued) {
      reject(call, TOO_MANY);
    }
  }

  /** Rejects all waiting reads. */
  void rejectAll(Refusal refusal) {
    slowReaders.rejectAll(refusal);
    workers.removeAll(read -> reject(read.call, refusal));
    waiting.addAll(waitingForWorker);
    waitingForWorker.clear();
    for (PendingRead read = waiting.poll(); read != null; read = waiting.poll()) {
      reject(read.call, refusal);
    }
  }

  void reject(PendingReadRequest call, Refusal refusal) {
    replies.reject(call.sink(), call.tag(), refusal);
  }
}
