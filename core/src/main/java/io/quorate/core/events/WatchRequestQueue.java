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
  private final Consumer<ReplySink> markForFlush;
  private final PriorityQueue<WatchRequest> waiting =
      new PriorityQueue<>((a, b) -> Long.compare(a.deadlineNanos, b.deadlineNanos));
  private long lastChangeCount;

  /**
   * Creates an empty queue.
   *
   * @param hasLeader returns true if this replica knows a leader. A replica without a leader may be
   *     missing events that other replicas have.
   * @param markForFlush called with each sink that received a response and needs a flush
   */
  public WatchRequestQueue(
      EventRingBuffer ring,
      LongSupplier appliedIndex,
      BooleanSupplier hasLeader,
      Consumer<ReplySink> markForFlush) {
    this.ring = ring;
    this.appliedIndex = appliedIndex;
    this.hasLeader = hasLeader;
    this.markForFlush = markForFlush;
  }

  /** Responds to a watch request immediately if events are available, and queues it otherwise. */
  public void add(WatchRequest request) {
    if (ring.isGone(request.from)) {
      respond(
          request, new EventPage(true, new Origin(ring.firstIndex(request.from), 0), List.of()));
      return;
    }
    List<Event> events = ring.readFrom(request.from);
    if (!events.isEmpty()) {
      Event last = events.getLast();
      respond(request, new EventPage(false, new Origin(last.index(), last.ordinal() + 1), events));
    } else if (waiting.size() < WAITING_MAX) {
      waiting.add(request);
    } else {
      reject(
          request, Refusal.of(RefusalCode.OVERLOADED, "too many watch requests on this replica"));
    }
  }

  /** Answers the requests that have events or have timed out, and returns the next deadline. */
  public long turn(Now now) {
    if (waiting.isEmpty()) {
      return Long.MAX_VALUE;
    }
    if (lastChangeCount != ring.changeCount()) {
      lastChangeCount = ring.changeCount();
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
      reject(
          request,
          Refusal.of(
              RefusalCode.NOT_READY,
              "timed out waiting for this replica to apply index " + request.from.index()));
    } else if (!hasLeader.getAsBoolean()) {
      reject(request, Refusal.of(RefusalCode.NOT_READY, "this replica has no known leader"));
    } else {
      boolean further = next.compareTo(request.from) > 0;
      respond(request, new EventPage(false, further ? next : request.from, List.of()));
    }
  }

  private void respond(WatchRequest request, EventPage page) {
    request.sink.done(request.tag, appliedIndex.getAsLong(), 0, page.encode());
    markForFlush.accept(request.sink);
  }

  /** Rejects a request. */
  public void reject(WatchRequest request, Refusal refusal) {
    request.sink.refused(request.tag, refusal);
    markForFlush.accept(request.sink);
  }

  /** Rejects all waiting requests. */
  public void rejectAll(Refusal refusal) {
    waiting.forEach(request -> reject(request, refusal));
    waiting.clear();
  }
}
