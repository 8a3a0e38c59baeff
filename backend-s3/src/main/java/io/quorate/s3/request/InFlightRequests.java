// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.request;

import io.quorate.core.port.ObjectCounters;
import io.quorate.core.port.ObjectStore;
import io.quorate.core.protocol.ObjectRequest;
import io.quorate.core.protocol.ObjectResult;
import io.quorate.core.runtime.ProcessResource;
import io.quorate.core.runtime.ProcessResources;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Tracks the in-flight requests of one store. Each request completes exactly once: with its result,
 * on timeout, or when the store is closed. Thread-safe.
 */
public final class InFlightRequests {
  private static final ObjectResult CLOSED =
      new ObjectResult.Unclear("the store was closed before the request completed");

  private static final ProcessResource<ScheduledExecutorService> TIMER =
      ProcessResource.timer("s3-timeout");

  private final ConcurrentHashMap<Long, CompletableFuture<ObjectResult>> inFlight =
      new ConcurrentHashMap<>();
  private final ScheduledExecutorService timer;
  private final AtomicLong lastId = new AtomicLong();
  private final ObjectCounters counters = new ObjectCounters();
  private volatile boolean closed;

  public InFlightRequests(ProcessResources resources) {
    timer = resources.get(TIMER);
  }

  /**
   * Registers a request and starts its timeout.
   *
   * @return a future for the caller to complete with the result; already complete if the store is
   *     closed
   */
  public CompletableFuture<ObjectResult> begin(
      ObjectRequest request, long timeoutNanos, ObjectStore.Listener listener) {
    return begin(request, new TransferDeadline(timeoutNanos, System.nanoTime()), listener);
  }

  /** Registers a request whose deadline moves while it makes progress. */
  public CompletableFuture<ObjectResult> begin(
      ObjectRequest request, TransferDeadline deadline, ObjectStore.Listener listener) {
    CompletableFuture<ObjectResult> response = new CompletableFuture<>();
    long id = lastId.incrementAndGet();
    inFlight.put(id, response);
    var _ =
        response.thenAccept(result -> {
          inFlight.remove(id);
          try {
            counters.count(request, result);
          } finally {
            // Notify the listener even if updating the counters fails.
            listener.onDone(result);
          }
        });
    if (closed) {
      response.complete(CLOSED);
    } else {
      scheduleTimeout(response, deadline);
    }
    return response;
  }

  private void scheduleTimeout(
      CompletableFuture<ObjectResult> response, TransferDeadline deadline) {
    Runnable check =
        () -> {
          if (deadline.remainingNanos(System.nanoTime()) > 0) {
            scheduleTimeout(response, deadline);
          } else {
            response.complete(
                new ObjectResult.Unclear(
                    "request timed out after " + deadline.idleLimitMillis() + " ms"));
          }
        };
    var timeout =
        timer.schedule(check, deadline.remainingNanos(System.nanoTime()), TimeUnit.NANOSECONDS);
    var _ = response.thenRun(() -> timeout.cancel(false));
  }

  /** Returns the request counts in the format of {@link ObjectStore#counters()}. */
  public SortedMap<String, Long> counters() {
    return counters.snapshot();
  }

  /** Completes all in-flight and future requests with an unknown outcome. */
  public void close() {
    closed = true;
    inFlight.values().forEach(response -> response.complete(CLOSED));
  }
}
