// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.events;

import io.quorate.api.watch.Event;
import io.quorate.core.outbox.Origin;
import io.quorate.core.port.Gateway.ReplySink;
import io.quorate.core.protocol.Now;
import io.quorate.core.protocol.Refusal;
import io.quorate.core.protocol.RefusalCode;
import java.util.List;
import java.util.PriorityQueue;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * Holds watch requests until an event is available or they time out. Confined to the apply loop,
 * which calls it between entries so that all events of a command become visible together.
 */
public final class WatchRequestQueue {
  /**
   * The maximum number of pending watch requests. Further requests are rejected, and their clients
   * fail over to another replica.
   */
  static final int WAITING_MAX = 4096;

  /** A pending watch request. */
  public record WatchRequest(Origin from, ReplySink sink, long tag, long deadlineNanos) {}

  private final EventRingBuffer ring;
  private final LongSupplier appliedIndex;
  private final BooleanSupplier hasLeader;
  private final Consumer<ReplySink> touch;
  private final PriorityQueue<WatchRequest> waiting =
      new PriorityQueue<>((a, b) -> Long.compare(a.deadlineNanos, b.deadlineNanos));
  private long seen;

  /**
   * Creates an empty queue.
   *
   * @param hasLeader returns true if this replica knows a leader. A replica without a leader may be
   *     missing events that other replicas have.
   * @param touch called with each sink that received a response and needs a flush
   */
  public WatchRequestQueue(
      EventRingBuffer ring,
      LongSupplier appliedIndex,
      BooleanSupplier hasLeader,
      Consumer<ReplySink> touch) {
    this.ring = ring;
    this.appliedIndex = appliedIndex;
    this.hasLeader = hasLeader;
    this.touch = touch;
  }

  /** Responds to a watch request immediately if events are available, and queues it otherwise. */
  public void add(WatchRequest request) {
    if (ring.isGone(request.from)) {
      answer(request, new EventPage(true, new Origin(ring.firstIndex(), 0), List.of()));
      return;
    }
    List<Event> events = ring.from(request.from);
    if (!events.isEmpty()) {
      Event last = events.getLast();
      answer(request, new EventPage(false, new Origin(last.index(), last.ordinal() + 1), events));
    } else if (waiting.size() < WAITING_MAX) {
      waiting.add(request);
    } else {
      refuse(
          request, Refusal.of(RefusalCode.OVERLOADED, "too many watch requests on this replica"));
    }
  }

  /** Answers the requests that have events or have timed out, and returns the next deadline. */
  public long turn(Now now) {
    if (waiting.isEmpty()) {
      return Long.MAX_VALUE;
    }
    if (seen != ring.changes()) {
      seen = ring.changes();
      List<WatchRequest> all = List.copyOf(waiting);
      waiting.clear();
      all.forEach(this::add);
    }
    while (!waiting.isEmpty()) {
      if (waiting.peek().deadlineNanos > now.monotonicNanos()) {
        return waiting.peek().deadlineNanos;
      }
      onTimeout(waiting.remove());
    }
    return Long.MAX_VALUE;
  }

  /**
   * Responds to a watch request that timed out without events. The response advances the watcher's
   * position to just after the last applied command.
   */
  private void onTimeout(WatchRequest request) {
    Origin next = new Origin(appliedIndex.getAsLong() + 1, 0);
    if (next.index() < request.from.index()) {
      refuse(
          request,
          Refusal.of(
              RefusalCode.NOT_READY,
              "timed out waiting for this replica to apply index " + request.from.index()));
    } else if (!hasLeader.getAsBoolean()) {
      refuse(request, Refusal.of(RefusalCode.NOT_READY, "this replica has no known leader"));
    } else {
      boolean further = next.compareTo(request.from) > 0;
      answer(request, new EventPage(false, further ? next : request.from, List.of()));
    }
  }

  private void answer(WatchRequest request, EventPage page) {
    request.sink.done(request.tag, appliedIndex.getAsLong(), 0, page.encode());
    touch.accept(request.sink);
  }

  /** Rejects a request. */
  public void refuse(WatchRequest request, Refusal why) {
    request.sink.refused(request.tag, why);
    touch.accept(request.sink);
  }

  /** Rejects all waiting requests. */
  public void refuseAll(Refusal why) {
    waiting.forEach(request -> refuse(request, why));
    waiting.clear();
  }
}
