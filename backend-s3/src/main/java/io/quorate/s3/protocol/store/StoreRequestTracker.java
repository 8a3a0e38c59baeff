// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.protocol.store;

import io.quorate.core.protocol.Effects;
import io.quorate.core.protocol.Now;
import io.quorate.core.protocol.ObjectRequest;
import io.quorate.core.protocol.ObjectResult;
import io.quorate.core.protocol.Trace;
import io.quorate.core.time.Backoff;
import io.quorate.s3.S3Config;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Tracks this replica's outstanding requests to the bucket, each of which has a unique ID. It also
 * keeps the latest store error for status output.
 */
public final class StoreRequestTracker {

  /** Receives the result of one attempt. */
  public interface ResponseHandler {
    /**
     * Called when the attempt has ended.
     *
     * @param sentNanos when the attempt was sent
     */
    void accept(ObjectResult result, long sentNanos, Now now, Effects out);
  }

  /** A callback that is invoked after each failed attempt, with the number of failures so far. */
  public interface FailureListener {
    void accept(int failures, Now now);
  }

  private record PendingRequest(ObjectRequest request, long sentNanos, ResponseHandler handler) {}

  private final TreeMap<Long, PendingRequest> pending = new TreeMap<>();
  private final TimerQueue timers;
  private final Backoff backoff;
  private final String probePrefix;
  private final long timeoutMinNanos;
  private final long timeoutMaxNanos;
  private final StoreLivenessTracker reads = new StoreLivenessTracker();
  private final StoreLivenessTracker writes = new StoreLivenessTracker();
  private long latencyNanos;
  private long lastId;

  /** When the first request after the store's last response was sent. */
  private long silentSinceNanos = Long.MAX_VALUE;

  private @Nullable String lastError;
  private @Nullable String warning;

  /** Creates an instance with no outstanding requests. */
  public StoreRequestTracker(ReplicaContext context, TimerQueue timers) {
    S3Config.Requests config = context.config().requests();
    this.timers = timers;
    this.probePrefix = context.keys().probes();
    this.backoff = new Backoff(config.backoffMin(), config.backoffMax(), context.random());
    this.timeoutMinNanos = config.attemptTimeoutMin().toNanos();
    this.timeoutMaxNanos = config.attemptTimeoutMax().toNanos();
  }

  /** Returns the latest store error or warning, or null if the store is healthy. */
  public @Nullable String lastError() {
    return lastError == null ? warning : lastError;
  }

  /** Logs a problem, and shows it in the status until {@link #clearWarning} is called. */
  public void warn(String problem, Effects out) {
    if (!problem.equals(warning)) {
      warning = problem;
      out.trace(Trace.warning(problem));
    }
  }

  /** Removes the warning from the status. */
  public void clearWarning() {
    warning = null;
  }

  /** Returns the latency of the slowest recent request. */
  public long latencyNanos() {
    return latencyNanos;
  }

  /** Returns true if all requests have gone unanswered for the timeout of a first attempt. */
  public boolean isStoreSilent(Now now) {
    return silentSinceNanos <= now.monotonicNanos() - timeoutNanos(1, timeoutMinNanos);
  }

  /** Returns the backoff after the given failed attempt. Attempts are numbered from 1. */
  public long backoffNanos(int attempt) {
    return backoff.afterAttempt(attempt);
  }

  /**
   * Returns how long to wait for a response to this attempt before sending a duplicate (hedged)
   * request.
   */
  public long hedgeDelayNanos(int attempt) {
    return timeoutNanos(attempt, timeoutMinNanos) / 4;
  }

  /**
   * Sends the request once.
   *
   * @param attempt the attempt number, starting at 1; later attempts get longer timeouts
   */
  public void sendOnce(
      ObjectRequest request, int attempt, ResponseHandler handler, Now now, Effects out) {
    sendOnce(request, attempt, timeoutMinNanos, handler, now, out);
  }

  /**
   * Returns the time at which the store stopped responding to reads; see {@link
   * StoreLivenessTracker#unresponsiveSince}.
   */
  public long readsUnresponsiveSince(long sinceNanos, long timeoutNanos) {
    return reads.unresponsiveSince(sinceNanos, timeoutNanos);
  }

  /**
   * Returns the time at which the store stopped responding to writes; see {@link
   * StoreLivenessTracker#unresponsiveSince}.
   */
  public long writesUnresponsiveSince(long sinceNanos, long timeoutNanos) {
    return writes.unresponsiveSince(sinceNanos, timeoutNanos);
  }

  /** Sends the request once, using {@code minNanos} as the minimum timeout. */
  public void sendOnce(
      ObjectRequest request,
      int attempt,
      long minNanos,
      ResponseHandler handler,
      Now now,
      Effects out) {
    lastId++;
    silentSinceNanos = Math.min(silentSinceNanos, now.monotonicNanos());
    pending.put(lastId, new PendingRequest(request, now.monotonicNanos(), handler));
    out.object(lastId, request, timeoutNanos(attempt, minNanos));
  }

  /**
   * Retries a request until it has a definite result or the caller no longer needs it. Use only for
   * idempotent requests: reads, deletes and writes to keys that are never reused.
   */
  public void sendWithRetries(
      ObjectRequest request,
      BooleanSupplier stillNeeded,
      ResponseHandler handler,
      Now now,
      Effects out) {
    sendWithRetries(request, stillNeeded, (failures, then) -> {}, handler, now, out);
  }

  /**
   * Retries an idempotent request until it has a definite result or is no longer needed, and
   * notifies {@code failureListener} after each failed attempt.
   */
  public void sendWithRetries(
      ObjectRequest request,
      BooleanSupplier stillNeeded,
      FailureListener failureListener,
      ResponseHandler handler,
      Now now,
      Effects out) {
    sendAttempt(request, 1, 1, stillNeeded, failureListener, handler, now, out);
  }

  /** Receives one object of a listing. */
  public interface ItemVisitor {
    void accept(ObjectResult.Item item, Now now, Effects out);
  }

  /** Visits all objects with a prefix, page by page, until {@code stillNeeded} returns false. */
  public void list(
      ObjectRequest.List page,
      BooleanSupplier stillNeeded,
      ItemVisitor visitor,
      Now now,
      Effects out) {
    ResponseHandler handler =
        (result, sentNanos, then, effects) -> {
          if (result instanceof ObjectResult.Listed listed) {
            listed.items().forEach(item -> visitor.accept(item, then, effects));
            if (listed.continuation() != null) {
              var next = new ObjectRequest.List(page.key(), listed.continuation());
              list(next, stillNeeded, visitor, then, effects);
            }
          }
        };
    sendWithRetries(page, stillNeeded, handler, now, out);
  }

  private void sendAttempt(
      ObjectRequest request,
      int attempt,
      int timeoutLevel,
      BooleanSupplier stillNeeded,
      FailureListener failureListener,
      ResponseHandler handler,
      Now now,
      Effects out) {
    ResponseHandler retryHandler =
        (result, sentNanos, then, effects) -> {
          if (!stillNeeded.getAsBoolean()) {
            return;
          }
          if (isDefinite(result)) {
            handler.accept(result, sentNanos, then, effects);
            return;
          }
          failureListener.accept(attempt, then);
          int next = timeoutLevel + (isTimeout(result, sentNanos, then) ? 1 : 0);
          timers.scheduleAt(
              then.monotonicNanos() + backoffNanos(attempt),
              (later, more) -> {
                if (stillNeeded.getAsBoolean()) {
                  sendAttempt(
                      request,
                      attempt + 1,
                      next,
                      stillNeeded,
                      failureListener,
                      handler,
                      later,
                      more);
                }
              });
        };
    sendOnce(request, timeoutLevel, retryHandler, now, out);
  }

  /**
   * Returns a timeout that grows with each attempt and with the store's recent latency. This lets
   * requests to a slow store complete instead of timing out repeatedly.
   */
  private long timeoutNanos(int attempt, long minNanos) {
    long first = Math.min(timeoutMaxNanos, Math.max(minNanos, 2 * latencyNanos));
    return Math.min(timeoutMaxNanos, first << Math.min(2 * (attempt - 1), 10));
  }

  /**
   * Returns true if an attempt timed out, as opposed to failing quickly with an error. An attempt
   * that lasted half of the minimum timeout counts as timed out, because the timeout may have been
   * measured with another clock.
   */
  public boolean isTimeout(ObjectResult result, long sentNanos, Now now) {
    return result instanceof ObjectResult.Unclear
        && now.monotonicNanos() - sentNanos >= timeoutMinNanos / 2;
  }

  /**
   * Returns true if the store processed the request and its outcome is known, as opposed to a
   * transient failure or a rejection such as "access denied".
   */
  public static boolean isDefinite(ObjectResult result) {
    return !result.isTransient() && !(result instanceof ObjectResult.Refused);
  }

  /** Passes a result to the callback of its request. */
  public void onDone(long id, ObjectResult result, Now now, Effects out) {
    PendingRequest done = pending.remove(id);
    if (done == null) {
      out.trace(new Trace.Noted("s3 request", "ignoring the response to unknown request " + id));
      return;
    }
    if (isDefinite(result)) {
      latencyNanos = Math.max(now.monotonicNanos() - done.sentNanos, latencyNanos / 2);
    }
    if (!(result instanceof ObjectResult.Unclear)) {
      silentSinceNanos = Long.MAX_VALUE;
    }
    // A successful probe must not hide that other requests fail.
    boolean probe = done.request.key().startsWith(probePrefix);
    if (!probe) {
      (done.request.mutates() ? writes : reads).recordResult(result, now.monotonicNanos());
    }
    if (!probe || !isDefinite(result)) {
      recordError(done.request, result, out);
    }
    done.handler.accept(result, done.sentNanos, now, out);
  }

  private void recordError(ObjectRequest request, ObjectResult result, Effects out) {
    String error =
        switch (result) {
          case ObjectResult.Refused refused ->
              "the store rejected the request for " + request.key() + ": " + refused.what();
          case ObjectResult.Unclear unclear ->
              "the request for " + request.key() + " has an unknown outcome: " + unclear.what();
          case ObjectResult.Throttled throttled -> "the store is throttling requests";
          default -> null;
        };
    boolean changed =
        lastError == null || result instanceof ObjectResult.Refused && !lastError.equals(error);
    if (error != null && changed) {
      recordError(error, out);
    } else if (error != null || isDefinite(result)) {
      lastError = error;
    }
  }

  /**
   * Records a store error for status output and adds it to the trace. This method is also used when
   * a successful response has invalid content.
   */
  void recordError(String error, Effects out) {
    out.trace(new Trace.Noted("s3 store", error));
    lastError = error;
  }

  /** Returns true if a request is in flight. */
  public boolean hasPending() {
    return !pending.isEmpty();
  }
}
