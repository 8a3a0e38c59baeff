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
  private enum State {
    NEW,
    WAITING,
    ACTIVE,
    ENDED
  }

  private final long attemptNanos;
  private final CongestionWindow window = new CongestionWindow();
  private final LoadShedder shedder = new LoadShedder(new Backlog.Totals(), Integer.MAX_VALUE);
  private final PriorityQueue<Place> waiting =
      new PriorityQueue<>((a, b) -> Long.compare(a.call.deadlineNanos(), b.call.deadlineNanos()));
  private int pending;
  private int active;
  private @Nullable Refusal lastRefusal;

  // When the latest result arrived, and when its call was sent.
  private long resultNanos = Long.MIN_VALUE / 2;
  private long resultSentNanos;

  CallQueue(long attemptNanos) {
    this.attemptNanos = attemptNanos;
  }

  /** The state of one call, which is guarded by the queue. */
  static final class Place {
    private final RetryingCall<?> call;
    private State state = State.NEW;
    private boolean sent;

    Place(RetryingCall<?> call) {
      this.call = call;
    }
  }

  synchronized boolean admits(long timeoutNanos, long nowNanos) {
    return shedder.admits(pending, timeoutNanos, nowNanos);
  }

  /** Adds a call. Returns true if the caller must send it, or false if it waits. */
  synchronized boolean enter(Place place, long nowNanos) {
    if (place.state != State.NEW) {
      return false;
    }
    shedder.onCalls(1, pending, nowNanos);
    pending++;
    // Without any progress, each new call gets one attempt. It may succeed where the others fail,
    // for example because it frees space on a full disk.
    if ((waiting.isEmpty() && window.allowsMoreThan(active))
        || nowNanos - resultNanos > attemptNanos) {
      activate(place);
      return true;
    }
    hold(place);
    return false;
  }

  /** Handles a refusal. Returns true if the call now waits here instead of retrying by itself. */
  synchronized boolean onOverloaded(Place place, Refusal refusal, long nowNanos) {
    lastRefusal = refusal;
    window.shrinkTo(active - 1, nowNanos);
    if (place.state != State.ACTIVE || active == 1) {
      return false;
    }
    active--;
    hold(place);
    return true;
  }

  /** Removes a successful call. Returns true if other calls are waiting. */
  synchronized boolean onResult(Place place, long sentNanos, long nowNanos) {
    resultNanos = nowNanos;
    resultSentNanos = sentNanos;
    window.onResult(nowNanos);
    shedder.onResult(pending, nowNanos);
    return leave(place);
  }

  /** Removes a call if it is still present. Returns true if other calls are waiting. */
  synchronized boolean leave(Place place) {
    if (place.state == State.ACTIVE) {
      active--;
    }
    if (place.state == State.ACTIVE || place.state == State.WAITING) {
      pending--;
    }
    place.state = State.ENDED;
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
      for (Place place : waiting) {
        if (!place.sent) {
          release(place, due);
        }
      }
      waiting.removeIf(place -> place.state != State.WAITING);
    }
    while (!waiting.isEmpty()
        && (window.allowsMoreThan(active) || waiting.peek().state == State.ENDED)) {
      release(waiting.remove(), due);
    }
  }

  private void release(Place place, List<RetryingCall<?>> due) {
    if (place.state == State.WAITING) {
      activate(place);
      due.add(place.call);
    }
  }

  private void activate(Place place) {
    place.state = State.ACTIVE;
    place.sent = true;
    active++;
  }

  private void hold(Place place) {
    place.state = State.WAITING;
    waiting.add(place);
  }
}
