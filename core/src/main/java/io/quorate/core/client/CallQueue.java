// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.client;

import io.quorate.core.protocol.Refusal;
import java.util.List;
import java.util.PriorityQueue;
import org.jspecify.annotations.Nullable;

/**
 * Holds back calls without a session while a replica is overloaded, as {@link SendWindow} does for
 * a session. Thread-safe; it takes no other lock.
 */
final class CallQueue {
  /** The place of a call in the queue. */
  enum State {
    NEW,
    WAITING_UNSENT,
    WAITING,
    ACTIVE,
    ENDED
  }

  private final long attemptNanos;
  private final CongestionWindow window = new CongestionWindow();
  private final LoadShedder shedder = new LoadShedder(new Backlog.Totals(), Integer.MAX_VALUE);
  private final PriorityQueue<RetryingCall<?>> waiting =
      new PriorityQueue<>((a, b) -> Long.compare(a.deadlineNanos, b.deadlineNanos));
  private int pending;
  private int active;
  private @Nullable Refusal lastRefusal;

  // When the latest result arrived, and when its call was sent.
  private long resultNanos = Long.MIN_VALUE / 2;
  private long resultSentNanos;

  CallQueue(long attemptNanos) {
    this.attemptNanos = attemptNanos;
  }

  synchronized boolean admits(long timeoutNanos, long nowNanos) {
    return shedder.admits(pending, timeoutNanos, nowNanos);
  }

  /** Adds a call. Returns true if the caller must send it, or false if it waits. */
  synchronized boolean enter(RetryingCall<?> call, long nowNanos) {
    if (call.place != State.NEW) {
      return false;
    }
    shedder.onCalls(1, pending, nowNanos);
    pending++;
    // Without any progress, each new call gets one attempt. It may succeed where the others fail,
    // for example because it frees space on a full disk.
    if ((waiting.isEmpty() && window.allowsMoreThan(active))
        || nowNanos - resultNanos > attemptNanos) {
      activate(call);
      return true;
    }
    hold(call);
    return false;
  }

  /** Handles a refusal. Returns true if the call now waits here instead of retrying by itself. */
  synchronized boolean onOverloaded(RetryingCall<?> call, Refusal refusal, long nowNanos) {
    lastRefusal = refusal;
    window.shrinkTo(active - 1, nowNanos);
    if (call.place != State.ACTIVE || active == 1) {
      return false;
    }
    active--;
    hold(call);
    return true;
  }

  /** Removes a successful call. Returns true if other calls are waiting. */
  synchronized boolean onResult(RetryingCall<?> call, long sentNanos, long nowNanos) {
    resultNanos = nowNanos;
    resultSentNanos = sentNanos;
    window.onResult(nowNanos);
    shedder.onResult(pending, nowNanos);
    return leave(call);
  }

  /** Removes a call if it is still present. Returns true if other calls are waiting. */
  synchronized boolean leave(RetryingCall<?> call) {
    if (call.place == State.ACTIVE) {
      active--;
    }
    if (call.place != State.NEW && call.place != State.ENDED) {
      pending--;
    }
    call.place = State.ENDED;
    return !waiting.isEmpty();
  }

  /** Returns true if results still arrive for calls that were sent no later than the given time. */
  synchronized boolean isAnsweringEarlierCalls(long sentNanos, long nowNanos) {
    return nowNanos - resultNanos < attemptNanos / 2 && resultSentNanos <= sentNanos;
  }

  /** Returns the error that made calls wait. */
  synchronized @Nullable Refusal lastRefusal() {
    return lastRefusal;
  }

  /** Moves the calls that may be sent now to a list. */
  synchronized void release(List<RetryingCall<?>> due) {
    if (window.takeStall()) {
      for (RetryingCall<?> call : waiting) {
        if (call.place == State.WAITING_UNSENT) {
          activate(call);
          due.add(call);
        }
      }
      waiting.removeIf(call -> call.place != State.WAITING);
    }
    // A call that has ended or was cancelled needs no place in the window.
    while (!waiting.isEmpty()
        && (window.allowsMoreThan(active) || waiting.peek().future.hasOutcome())) {
      RetryingCall<?> call = waiting.remove();
      if (call.place != State.ENDED) {
        activate(call);
        due.add(call);
      }
    }
  }

  private void activate(RetryingCall<?> call) {
    call.place = State.ACTIVE;
    active++;
  }

  private void hold(RetryingCall<?> call) {
    call.place = call.place == State.NEW ? State.WAITING_UNSENT : State.WAITING;
    waiting.add(call);
  }
}
