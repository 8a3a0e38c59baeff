// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.runtime.apply;

import io.quorate.core.apply.Applier;
import io.quorate.core.apply.QueryFailedException;
import io.quorate.core.apply.SealState;
import io.quorate.core.metrics.ConsensusMetrics;
import io.quorate.core.outbox.OutboxQuery;
import io.quorate.core.port.Clock;
import io.quorate.core.protocol.Now;
import io.quorate.core.protocol.Refusal;
import io.quorate.core.protocol.RefusalCode;
import io.quorate.core.runtime.shared.PendingReadRequest;
import io.quorate.core.runtime.shared.ReplicaEventQueue;
import io.quorate.core.time.ConsensusClock;
import java.util.ArrayDeque;
import java.util.Iterator;
import java.util.List;

/**
 * Runs queries once the state machine has reached the position that they require. Confined to the
 * apply loop.
 */
public final class QueryExecutor {
  private record PendingRead(PendingReadRequest call, PendingReadRequest.Preconditions terms) {}

  private final Applier applier;
  private final int waitingMax;
  private final Clock clock;
  private final LazyQueryContext time;
  private final ConsensusMetrics metrics;
  private final ReplicaEventQueue loop;
  private final ReplyBuffer replies;
  private final ArrayDeque<PendingRead> waiting = new ArrayDeque<>();

  public QueryExecutor(
      Applier applier,
      int waitingMax,
      Clock clock,
      ConsensusClock time,
      ConsensusMetrics metrics,
      ReplicaEventQueue loop,
      ReplyBuffer replies) {
    this.applier = applier;
    this.waitingMax = waitingMax;
    this.clock = clock;
    this.time = new LazyQueryContext(applier, time, clock);
    this.metrics = metrics;
    this.loop = loop;
    this.replies = replies;
  }

  /** Serves or queues newly arrived reads. */
  void add(List<PendingReadRequest> calls, PendingReadRequest.Preconditions terms) {
    for (PendingReadRequest call : calls) {
      if (isReached(terms)) {
        serve(call, terms);
      } else if (waiting.size() < waitingMax) {
        waiting.add(new PendingRead(call, terms));
      } else {
        refuse(call, Refusal.of(RefusalCode.OVERLOADED, "too many pending reads"));
      }
    }
  }

  /** Serves the reads that are ready, and rejects those that have timed out. */
  void turn(Now now) {
    if (waiting.isEmpty()) {
      return;
    }
    for (Iterator<PendingRead> each = waiting.iterator(); each.hasNext(); ) {
      PendingRead read = each.next();
      if (isReached(read.terms)) {
        each.remove();
        serve(read.call, read.terms);
      } else if (read.call.deadlineNanos() <= now.monotonicNanos()) {
        each.remove();
        refuse(
            read.call,
            Refusal.of(
                RefusalCode.NOT_READY,
                "timed out waiting for this replica to catch up to the read index"));
      }
    }
  }

  /** Returns the deadline of the oldest waiting read. */
  long deadlineNanos() {
    PendingRead first = waiting.peekFirst();
    return first == null ? Long.MAX_VALUE : first.call.deadlineNanos();
  }

  private boolean isReached(PendingReadRequest.Preconditions terms) {
    return applier.appliedSlot() >= terms.minSlot() && applier.appliedIndex() >= terms.minIndex();
  }

  private void serve(PendingReadRequest call, PendingReadRequest.Preconditions terms) {
    // Reject reads after a backend switch has sealed the log. This state may be stale, because the
    // new backend may already have accepted writes.
    if (applier.seal().isSealed()) {
      refuse(call, SealState.SWITCHING);
      return;
    }
    if (terms.freshUntilNanos() != PendingReadRequest.NO_EXPIRY) {
      long nowNanos = clock.now().monotonicNanos();
      if (nowNanos - terms.freshUntilNanos() > 0) {
        resubmit(call, nowNanos);
        return;
      }
    }
    byte[] answer;
    try {
      OutboxQuery question = call.outboxQuery();
      answer =
          question == null
              ? applier.query(call.query(), time.next())
              : question.answer(applier.outbox(), time.next());
    } catch (QueryFailedException failure) { // A failure in user code affects only this caller.
      refuse(call, failure.refusal());
      return;
    }
    metrics.readsServed().increment();
    call.sink().done(call.tag(), applier.appliedIndex(), 0, answer);
    replies.touch(call.sink());
  }

  /**
   * Resubmits a bounded-staleness read to the protocol, because the read waited so long that
   * serving it now could exceed its staleness bound.
   */
  private void resubmit(PendingReadRequest call, long nowNanos) {
    if (call.deadlineNanos() - nowNanos <= 0) {
      refuse(
          call,
          Refusal.of(
              RefusalCode.NOT_READY,
              "this replica's state is older than the requested maximum staleness"));
      return;
    }
    boolean queued = loop.offerRead(call);
    loop.wake();
    if (!queued) {
      refuse(call, Refusal.of(RefusalCode.OVERLOADED, "too many pending reads"));
    }
  }

  /** Rejects all waiting reads. */
  void refuseAll(Refusal why) {
    for (PendingRead read = waiting.poll(); read != null; read = waiting.poll()) {
      refuse(read.call, why);
    }
  }

  void refuse(PendingReadRequest call, Refusal why) {
    replies.refuse(call.sink(), call.tag(), why);
  }
}
