// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.runtime.apply;

import io.quorate.core.apply.FatalApplyException;
import io.quorate.core.apply.LogSealTracker;
import io.quorate.core.apply.QueryFailedException;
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
 * Runs queries once the state machine has reached the position that they require. Confined to the
 * apply loop.
 */
public final class QueryExecutor {
  private static final Refusal EXPIRED =
      Refusal.of(
          RefusalCode.OVERLOADED, "the read timed out while it waited for the state machine");

  /** Reading the clock can cost more than a query, so several reads share one reading. */
  private static final int READS_PER_CLOCK_READING = 8;

  private record PendingRead(
      PendingReadRequest call, PendingReadRequest.Preconditions preconditions) {}

  private final SharedState shared;
  private final LazyQueryContext time;
  private final ReplyBuffer replies;
  private final ArrayDeque<PendingRead> waiting = new ArrayDeque<>();
  private final SlowReaderQueue<PendingRead> slowReaders;
  private long slowReadersDueNanos = Long.MAX_VALUE;
  private long recentNanos;
  private int readsUntilClockReading;

  QueryExecutor(SharedState shared, ReplyBuffer replies) {
    this.shared = shared;
    this.replies = replies;
    this.time = new LazyQueryContext(shared);
    this.slowReaders =
        new SlowReaderQueue<>(
            read -> read.call.deadlineNanos(),
            read -> execute(read.call, read.preconditions),
            (read, refusal) -> reject(read.call, refusal));
  }

  /** Serves or queues newly arrived reads. */
  void add(List<PendingReadRequest> calls, PendingReadRequest.Preconditions preconditions) {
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
        reject(call, Refusal.of(RefusalCode.OVERLOADED, "too many pending reads"));
      }
    }
  }

  /** Serves the reads that are ready, and rejects those that have timed out. */
  void turn(Now now) {
    readsUntilClockReading = 0;
    serveCaughtUp(now);
    slowReadersDueNanos = slowReaders.turn(now.monotonicNanos());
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
    PendingRead first = waiting.peekFirst();
    return Math.min(
        slowReadersDueNanos, first == null ? Long.MAX_VALUE : first.call.deadlineNanos());
  }

  private boolean isSatisfied(PendingReadRequest.Preconditions preconditions) {
    return shared.applier.appliedSlot() >= preconditions.minSlot()
        && shared.applier.appliedIndex() >= preconditions.minIndex();
  }

  private void serve(PendingReadRequest call, PendingReadRequest.Preconditions preconditions) {
    if (slowReaders.mustWait(call.sink())) {
      slowReaders.add(call.sink(), new PendingRead(call, preconditions));
    } else {
      execute(call, preconditions);
    }
  }

  private void execute(PendingReadRequest call, PendingReadRequest.Preconditions preconditions) {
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
    if (isExpired(call)) {
      reject(call, EXPIRED);
      return;
    }
    // With S3, a former leader may have applied entries that its successor does not serve yet.
    if (shared.applier.appliedEpoch() > preconditions.maxEpoch()) {
      confirmAgain(call);
      return;
    }
    byte[] answer;
    try {
      var question = call.runtimeQuery();
      answer =
          question == null
              ? shared.applier.query(call.query(), time.reset())
              : question.apply(shared.applier, time.reset());
    } catch (QueryFailedException failure) { // A failure in user code affects only this caller.
      reject(call, failure.refusal());
      return;
    } finally {
      // Measure only the queries for which isExpired has just read the clock.
      if (readsUntilClockReading == READS_PER_CLOCK_READING - 1) {
        shared.tasks.limiter().readTime().record(1, shared.clock.monotonicNanos() - recentNanos);
      }
    }
    shared.metrics.readsServed().increment();
    call.sink().done(call.tag(), shared.applier.appliedIndex(), 0, answer);
    replies.markForFlush(call.sink());
  }

  private boolean isExpired(PendingReadRequest call) {
    if (readsUntilClockReading == 0) {
      readsUntilClockReading = READS_PER_CLOCK_READING;
      recentNanos = shared.clock.monotonicNanos();
    }
    readsUntilClockReading--;
    return recentNanos - call.deadlineNanos() > 0;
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
      reject(call, Refusal.of(RefusalCode.OVERLOADED, "too many pending reads"));
    }
  }

  /** Rejects all waiting reads. */
  void rejectAll(Refusal refusal) {
    slowReaders.rejectAll(refusal);
    for (PendingRead read = waiting.poll(); read != null; read = waiting.poll()) {
      reject(read.call, refusal);
    }
  }

  void reject(PendingReadRequest call, Refusal refusal) {
    replies.reject(call.sink(), call.tag(), refusal);
  }
}
