// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.client;

import io.quorate.api.NodeId;
import io.quorate.api.error.Closed;
import io.quorate.api.error.ConsensusException;
import io.quorate.api.error.EventsGone;
import io.quorate.api.error.ReadRefused;
import io.quorate.api.watch.Event;
import io.quorate.api.watch.Watch;
import io.quorate.core.events.EventPage;
import io.quorate.core.group.GroupHistory;
import io.quorate.core.group.GroupHistory.Relation;
import io.quorate.core.log.RecoveryStartPosition;
import io.quorate.core.outbox.Origin;
import io.quorate.core.port.Gateway;
import io.quorate.core.port.Gateway.ReplySink;
import io.quorate.core.protocol.Refusal;
import io.quorate.core.protocol.RefusalCode;
import io.quorate.core.time.Backoff;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * Long-polls one replica for events, and fails over to another if necessary. All work runs on the
 * consumer's thread, so events are fetched only on demand.
 *
 * <p>Each request specifies the first event wanted. The stream therefore continues without gaps or
 * duplicates after lost messages or a change of replica.
 */
final class EventWatch implements Watch {
  private static final long UNSUPPORTED = Long.MAX_VALUE;

  private final LogClient client;
  private final GatewayDirectory directory;
  private final CallScheduler calls;
  private final long attemptNanos;
  private final Backoff backoff;
  private final ReentrantLock consumerLock = new ReentrantLock();
  private final Semaphore wakeups = new Semaphore(0);
  private final AtomicReference<@Nullable ConsensusException> terminalError =
      new AtomicReference<>();

  /** A request that was answered after it had timed out. */
  private final AtomicReference<@Nullable PollRequest> answeredLate = new AtomicReference<>();

  // Guarded by the lock.
  private final ArrayDeque<Event> buffered = new ArrayDeque<>();
  private Origin next;
  private GroupHistory history; // The history to which the position refers.
  private boolean positionPredatesRecovery;
  private long resumeIndex; // The index after the last fetched event.
  private final WatchSearch search;
  private @Nullable PollRequest pending;
  private long pauseUntilNanos;

  /**
   * The replicas that could not provide the requested events since the last successful response,
   * each with its first index, or {@link #UNSUPPORTED}.
   */
  private final Map<NodeId, Long> replicasMissingEvents = new LinkedHashMap<>();

  private long missingSinceNanos;
  private Refusal unsupportedReason = Refusal.of(RefusalCode.UNSUPPORTED, "");

  /** A single long-poll request for events, which also receives the replica's response. */
  private final class PollRequest implements ReplySink {
    private final Origin from = next;
    private final long deadlineNanos;
    private volatile boolean timedOut;
    private volatile byte @Nullable [] response;
    private volatile @Nullable Refusal refusal;

    PollRequest(long deadlineNanos) {
      this.deadlineNanos = deadlineNanos;
    }

    @Override
    public void done(long tag, long index, long epoch, byte[] result) {
      response = result;
      if (timedOut) {
        answeredLate.set(this);
      }
      wakeups.release();
    }

    @Override
    public void refused(long tag, Refusal reason) {
      refusal = reason;
      wakeups.release();
    }
  }

  EventWatch(LogClient client, GatewayDirectory directory, Origin from, GroupHistory history) {
    this.client = client;
    this.directory = directory;
    this.calls = client.calls();
    this.attemptNanos = calls.attemptTimeoutNanos();
    this.backoff = calls.newBackoff();
    this.next = from;
    this.resumeIndex = from.index();
    this.history = history;
    this.search = new WatchSearch(calls.router());
    this.pauseUntilNanos = calls.nowNanos();
  }

  @Override
  public Event next() throws InterruptedException {
    while (true) {
      Event event = next(LogClient.MAX_TIMEOUT);
      if (event != null) {
        return event;
      }
    }
  }

  @Override
  public @Nullable Event next(Duration timeout) throws InterruptedException {
    ReadRefused reentrant = calls.reentry().refusal();
    if (reentrant != null) {
      throw reentrant;
    }
    long deadline = calls.nowNanos() + Math.max(0, LogClient.toCappedNanos(timeout));
    if (!consumerLock.tryLock(
        Math.max(0, LogClient.toCappedNanos(timeout)), TimeUnit.NANOSECONDS)) {
      return null;
    }
    try {
      while (true) {
        // Drain the permits before checking for a response, so that no wakeup is lost.
        wakeups.drainPermits();
        ConsensusException end = terminalError.get();
        if (end != null) {
          throw end;
        }
        Event event = buffered.poll();
        if (event != null) {
          return event;
        }
        long now = calls.nowNanos();
        long again = proceed(now);
        if (again > now) {
          if (now >= deadline) {
            return null;
          }
          var _ = wakeups.tryAcquire(Math.min(again, deadline) - now, TimeUnit.NANOSECONDS);
        }
      }
    } finally {
      consumerLock.unlock();
    }
  }

  /**
   * Handles the pending response, or sends the next poll request. Returns the time at which to call
   * this method again if no response arrives.
   */
  private long proceed(long now) {
    if (!followHistory() || acceptLateEvents()) {
      return now;
    }
    PollRequest request = pending;
    if (request == null) {
      if (now < pauseUntilNanos) {
        return pauseUntilNanos;
      }
      return sendRequest(now);
    }
    byte[] response = request.response;
    Refusal refusal = request.refusal;
    if (response != null) {
      pending = null;
      onResponse(response, now);
    } else if (refusal != null) {
      pending = null;
      refused(refusal, now);
    } else if (now < request.deadlineNanos) {
      return request.deadlineNanos;
    } else {
      request.timedOut = true;
      pending = null;
      directory.unreachable(search.replica());
      failOver(now);
    }
    return now;
  }

  /**
   * Uses the events of a late response. Otherwise, a watcher whose responses take longer than the
   * attempt timeout would request the same page forever.
   */
  private boolean acceptLateEvents() {
    PollRequest late = answeredLate.getAndSet(null);
    byte[] response = late != null && late.from.equals(next) ? late.response : null;
    EventPage page = response == null ? null : decode(response, "an earlier replica");
    if (late == null || page == null || page.events().isEmpty()) {
      return false;
    }
    pending = null;
    accept(page);
    return true;
  }

  private long sendRequest(long now) {
    PollRequest request = new PollRequest(now + attemptNanos);
    pending = request;
    try {
      Gateway gateway = directory.gateway(search.replica());
      byte[] query = new EventPage.Query(next, attemptNanos / 2).encode();
      gateway.ask(Gateway.Subject.EVENTS, query, request, 0);
      gateway.flush();
    } catch (RuntimeException | Error e) {
      // Sending can fail locally, for example if the JVM is out of memory.
      request.refused(0, Refusal.of(RefusalCode.NOT_READY, "failed to send the request: " + e));
    }
    return request.deadlineNanos;
  }

  private @Nullable EventPage decode(byte[] response, String sender) {
    try {
      return EventPage.decode(response);
    } catch (IllegalArgumentException e) {
      terminate(
          new ReadRefused(
              ReadRefused.Reason.MALFORMED_RESULT,
              "cannot decode the response from " + sender + ": " + e.getMessage()));
      return null;
    }
  }

  private void onResponse(byte[] response, long now) {
    EventPage page = decode(response, search.replica().toString());
    if (page == null) {
      return;
    }
    if (page.gone()) {
      onEventsMissing(page.next().index(), now);
    } else {
      accept(page);
    }
  }

  /**
   * Ends the watch and returns false if the client has moved to a history in which the position
   * means something else. In a descendant, the next response ends the watch and gives the index at
   * which a new one can start.
   */
  private boolean followHistory() {
    GroupHistory current = directory.history();
    calls.positions().onSeen(current);
    Relation relation = current.relationTo(history);
    if (relation.differs() && relation != Relation.DESCENDANT) {
      terminate(
          new EventsGone(
              "the group was restored from an older backup, and earlier events may have been"
                  + " undone. Read the current state, then watch from the next index",
              1));
      return false;
    }
    if (relation == Relation.DESCENDANT && !next.equals(new Origin(1, 0))) {
      positionPredatesRecovery = true;
    }
    if (current.id().isKnown()) {
      history = current;
    }
    return true;
  }

  private void accept(EventPage page) {
    if (!followHistory()) { // It may have changed while the request was being sent.
      return;
    }
    if (!page.events().isEmpty()) {
      if (positionPredatesRecovery) {
        // The histories can differ before the gap: a forced recovery keeps uncommitted entries,
        // although the lost majority may have committed others at their indexes.
        terminate(
            new EventsGone(
                "a restore or forced recovery replaced the history, and events before index "
                    + resumeIndex
                    + " may have been undone. Read the current state, then watch from the next"
                    + " index",
                resumeIndex));
        return;
      }
      directory.onSeen(page.events().getLast().index());
      resumeIndex = page.events().getLast().index() + 1;
    }
    next = page.next();
    buffered.addAll(page.events());
    backoff.reset();
    search.onProgress();
    replicasMissingEvents.clear();
  }

  private void refused(Refusal reason, long now) {
    if (RefusalAction.of(reason) == RefusalAction.REJECT) {
      unsupportedReason = reason;
      onEventsMissing(UNSUPPORTED, now);
      return;
    }
    if (RefusalAction.of(reason).failsOver()) {
      directory.unreachable(search.replica());
    }
    failOver(now);
  }

  private void onEventsMissing(long firstIndex, long now) {
    if (replicasMissingEvents.isEmpty()) {
      missingSinceNanos = now;
    }
    // A hint must not start the timeout, or the search could end before it finds the events.
    if (!search.followsHint()) {
      replicasMissingEvents.merge(search.replica(), firstIndex, Math::min);
    }
    failOver(now);
  }

  /**
   * Switches to the next replica after a backoff. Replicas may retain different events, so the
   * watch fails only if none has the requested ones. Before failing, the watch waits for
   * unreachable replicas for twice the attempt timeout.
   */
  private void failOver(long now) {
    search.failOver();
    pauseUntilNanos = now + backoff.next();
    if (replicasMissingEvents.keySet().containsAll(directory.nodes())
        || !replicasMissingEvents.isEmpty() && now - missingSinceNanos > 2 * attemptNanos) {
      failWithoutEvents();
    }
  }

  /** Ends the watch, and keeps the next one from waiting for the silent replicas again. */
  private void failWithoutEvents() {
    List<NodeId> responded =
        replicasMissingEvents.entrySet().stream()
            .filter(each -> each.getValue() != UNSUPPORTED)
            .sorted(Map.Entry.comparingByValue())
            .map(Map.Entry::getKey)
            .toList();
    calls.router().setWatchHints(responded.containsAll(directory.nodes()) ? List.of() : responded);
    terminate(
        responded.isEmpty()
            ? ClientErrorMapper.readRefused(unsupportedReason)
            : eventsGoneError(Collections.min(replicasMissingEvents.values())));
  }

  private EventsGone eventsGoneError(long firstIndex) {
    String what =
        RecoveryStartPosition.isRecoveryGap(next.index() - 1, firstIndex)
            ? "a restore or forced recovery truncated the history, and events before index "
                + firstIndex
                + " may have been undone"
            : "events from index "
                + next.index()
                + " are no longer retained (oldest available index: "
                + firstIndex
                + ")";
    return new EventsGone(
        what + ". Read the current state, then watch from the next index", firstIndex);
  }

  void wake() {
    wakeups.release();
  }

  /** Ends the watch if it is still open, and wakes the consumer. */
  void terminate(ConsensusException reason) {
    var _ = terminalError.compareAndSet(null, reason);
    wakeups.release();
  }

  @Override
  public void close() {
    terminate(new Closed("the watch is closed"));
    client.removeWatch(this);
  }
}
