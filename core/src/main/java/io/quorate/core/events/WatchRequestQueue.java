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
import org.jspecify.annotations.Nullable;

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

  @SuppressWarnings("ArrayRecordComponent") // Pages are never compared.
  private record EncodedPage(Origin first, Origin next, byte[] bytes) {}

  private final EventRingBuffer ring;
  private final LongSupplier appliedIndex;
  private final BooleanSupplier hasLeader;
  private final BooleanSupplier isStalled;
  private final Consumer<ReplySink> markForFlush;
  private final PriorityQueue<WatchRequest> waiting =
      new PriorityQueue<>((a, b) -> Long.compare(a.deadlineNanos, b.deadlineNanos));
  private final SlowReaderQueue<WatchRequest> slowReaders =
      new SlowReaderQueue<>(WatchRequest::deadlineNanos, this::serve, this::reject);
  private long lastChangeCount;

  /** The page that was encoded last. It is dropped when no request is left to share it. */
  private @Nullable EncodedPage lastPage;

  /**
   * Creates an empty queue.
   *
   * @param hasLeader returns true if this replica knows a leader. A replica without a leader may be
   *     missing events that other replicas have.
   * @param isStalled returns true if this replica cannot obtain entries that others have
   * @param markForFlush called with each sink that received a response and needs a flush
   */
  public WatchRequestQueue(
      EventRingBuffer ring,
      LongSupplier appliedIndex,
      BooleanSupplier hasLeader,
      BooleanSupplier isStalled,
      Consumer<ReplySink> markForFlush) {
    this.ring = ring;
    this.appliedIndex = appliedIndex;
    this.hasLeader = hasLeader;
    this.isStalled = isStalled;
    this.markForFlush = markForFlush;
  }

  /** Responds to a watch request immediately if events are available, and queues it otherwise. */
  public void add(WatchRequest request) {
    if (slowReaders.mustWait(request.sink)) {
      slowReaders.add(request.sink, request);
    } else {
      serve(request);
    }
  }

  private void serve(WatchRequest request) {
    if (ring.isGone(request.from)) {
      respond(
          request, new EventPage(true, new Origin(ring.firstIndex(request.from), 0), List.of()));
      return;
    }
    List<Event> events = ring.readFrom(request.from);
    if (!events.isEmpty()) {
      respond(request, encodeOnce(events));
    } else if (isStalled.getAsBoolean()) {
      reject(request, Refusal.of(RefusalCode.NOT_READY, "this replica is behind its group"));
    } else if (waiting.size() < WAITING_MAX) {
      waiting.add(request);
    } else {
      reject(
          request, Refusal.of(RefusalCode.OVERLOADED, "too many watch requests on this replica"));
    }
  }

  private byte[] encodeOnce(List<Event> events) {
    Origin first = new Origin(events.getFirst().index(), events.getFirst().ordinal());
    Origin next = new Origin(events.getLast().index(), events.getLast().ordinal() + 1);
    if (lastPage == null || !lastPage.first.equals(first) || !lastPage.next.equals(next)) {
      lastPage = new EncodedPage(first, next, new EventPage(false, next, events).encode());
    }
    return lastPage.bytes;
  }

  /** Answers the requests that have events or have timed out, and returns the next deadline. */
  public long turn(Now now) {
    if (!waiting.isEmpty() && lastChangeCount != ring.changeCount()) {
      lastChangeCount = ring.changeCount();
      List<WatchRequest> all = List.copyOf(waiting);
      waiting.clear();
      all.forEach(this::add);
    }
    long due = slowReaders.turn(now.monotonicNanos());
    if (due == Long.MAX_VALUE) {
      lastPage = null;
    }
    return Math.min(due, expire(now));
  }

  private long expire(Now now) {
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
    respond(request, page.encode());
  }

  private void respond(WatchRequest request, byte[] page) {
    request.sink.done(request.tag, appliedIndex.getAsLong(), 0, page);
    markForFlush.accept(request.sink);
  }

  /** Rejects a request. */
  public void reject(WatchRequest request, Refusal refusal) {
    request.sink.refused(request.tag, refusal);
    markForFlush.accept(request.sink);
  }

  /** Rejects all waiting requests. */
  public void rejectAll(Refusal refusal) {
    slowReaders.rejectAll(refusal);
    waiting.forEach(request -> reject(request, refusal));
    waiting.clear();
  }
}
