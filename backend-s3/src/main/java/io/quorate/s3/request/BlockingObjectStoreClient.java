// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.request;

import static java.time.Duration.ofHours;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static java.util.Objects.requireNonNull;

import io.quorate.core.port.ObjectStore;
import io.quorate.core.protocol.ObjectRequest;
import io.quorate.core.protocol.ObjectResult;
import java.io.Closeable;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.stream.Gatherers;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Blocking access to an object store, which retries requests after transient failures. */
public final class BlockingObjectStoreClient implements AutoCloseable {
  private static final int IN_FLIGHT_MAX = 16;
  private static final Duration BACKOFF = ofMillis(100);

  /**
   * A retry policy. The delay between attempts doubles with each retry, and the request timeout
   * doubles each time that it expires. Both are capped.
   *
   * @param budget the time after the first failure during which retries may start
   * @param throttledBudget the same while the store throttles. It then asks for a pause and a
   *     retry, so these attempts always back off, and do not count towards {@code attemptsMax}
   */
  private record RetryPolicy(
      int attemptsMax,
      Duration timeout,
      int timeoutDoublings,
      Duration backoff,
      Duration budget,
      Duration throttledBudget) {
    Duration timeoutAfter(int timeouts) {
      return timeout.multipliedBy(1L << Math.min(timeouts, timeoutDoublings));
    }

    Duration backoffAfter(int failures, boolean throttled) {
      return (throttled ? BACKOFF : backoff).multipliedBy(1L << Math.min(failures - 1, 5));
    }
  }

  /** A request whose first attempt is in flight. */
  public record PendingRequest(ObjectRequest request, CompletableFuture<ObjectResult> response) {}

  /** Receives the objects of {@link #getInOrder}. */
  public interface Visitor {
    /** Visits an object, which is null if it does not exist. Returns false to stop reading. */
    boolean visit(String key, byte @Nullable [] object) throws IOException;
  }

  private final ObjectStore store;
  private final WaitStrategy waitStrategy;
  private final RetryPolicy policy;

  private BlockingObjectStoreClient(
      ObjectStore store, WaitStrategy waitStrategy, RetryPolicy policy) {
    this.waitStrategy = waitStrategy;
    this.store = store;
    this.policy = policy;
  }

  /**
   * Returns a wrapper that pauses between retries, so that a long transfer survives a short outage.
   */
  public static BlockingObjectStoreClient forBackups(ObjectStore store) {
    return new BlockingObjectStoreClient(
        store,
        WaitStrategy.SYSTEM,
        new RetryPolicy(10, ofSeconds(15), 2, BACKOFF, ofHours(1), ofSeconds(60)));
  }

  /**
   * Returns a wrapper for the steps of a backend switch. Its timeout does not grow, because a
   * request that is lost at the end of an outage keeps the group waiting for that long. The store
   * has passed a check with a shorter timeout, and allows more time for a large transfer.
   */
  public static BlockingObjectStoreClient forBackendSwitch(ObjectStore store) {
    return new BlockingObjectStoreClient(
        store,
        WaitStrategy.SYSTEM,
        new RetryPolicy(10, ofSeconds(15), 0, BACKOFF, ofHours(1), ofSeconds(60)));
  }

  /**
   * Returns a wrapper for interactive commands, which pauses only if the store throttles, and gives
   * up after about a minute.
   */
  public static BlockingObjectStoreClient forInspection(ObjectStore store) {
    return new BlockingObjectStoreClient(
        store,
        WaitStrategy.SYSTEM,
        new RetryPolicy(8, ofSeconds(10), 7, Duration.ZERO, ofSeconds(60), ofSeconds(60)));
  }

  /** Returns a wrapper for connectivity checks, which gives up after about ten seconds at most. */
  public static BlockingObjectStoreClient forConnectivityCheck(ObjectStore store) {
    return new BlockingObjectStoreClient(
        store,
        WaitStrategy.SYSTEM,
        new RetryPolicy(8, ofSeconds(5), 0, Duration.ZERO, ofSeconds(2), ofSeconds(9)));
  }

  /** Returns a copy that uses the given strategy to block. */
  public BlockingObjectStoreClient with(WaitStrategy other) {
    return new BlockingObjectStoreClient(store, other, policy);
  }

  /** Makes one attempt at a request, for callers that have their own rules for retries. */
  public static CompletableFuture<ObjectResult> sendOnce(
      ObjectStore store, ObjectRequest request, long timeoutNanos) {
    CompletableFuture<ObjectResult> response = new CompletableFuture<>();
    store.submit(request, timeoutNanos, response::complete);
    return response;
  }

  /** Returns the object, or null if there is none. */
  public byte @Nullable [] get(String key) throws IOException {
    return awaitObject(submitGet(key));
  }

  /** Starts to read an object. */
  public PendingRequest submitGet(String key) {
    return submit(new ObjectRequest.Get(key, null));
  }

  /** Waits for a read. Returns the object, or null if there is none. */
  public byte @Nullable [] awaitObject(PendingRequest read) throws IOException {
    return awaitResult(read) instanceof ObjectResult.Found found ? found.bytes() : null;
  }

  /** Reads objects in concurrent batches, and visits them in the order of their keys. */
  public void getInOrder(Stream<String> keys, Visitor visitor) throws IOException {
    var batches = keys.gather(Gatherers.windowFixed(IN_FLIGHT_MAX)).iterator();
    while (batches.hasNext()) {
      for (PendingRequest read : batches.next().stream().map(this::submitGet).toList()) {
        if (!visitor.visit(read.request.key(), awaitObject(read))) {
          return;
        }
      }
    }
  }

  /** Writes an object unconditionally. No other writer may use the same key. */
  public void put(String key, byte[] bytes) throws IOException {
    execute(new ObjectRequest.Put(key, bytes));
  }

  /**
   * Creates an object, whose content must be unique to this writer. Returns false if the key
   * already holds different content.
   */
  public boolean create(String key, byte[] bytes) throws IOException {
    // If the object already exists, compare its content, because an earlier attempt of this call
    // may have created it.
    return execute(new ObjectRequest.Create(key, bytes)) instanceof ObjectResult.Stored
        || Arrays.equals(get(key), bytes);
  }

  /** Deletes an object if it exists. */
  public void delete(String key) throws IOException {
    execute(new ObjectRequest.Delete(key));
  }

  /** Deletes objects, with a limited number of requests in flight. */
  public void deleteAll(Collection<String> keys) throws IOException {
    runAll(keys, ObjectRequest.Delete::new, (key, result) -> {});
  }

  /** Passes each object that exists to {@code consumer}, in any order. */
  public void getEach(Collection<String> keys, BiConsumer<String, byte[]> consumer)
      throws IOException {
    runAll(
        keys,
        key -> new ObjectRequest.Get(key, null),
        (key, result) -> {
          if (result instanceof ObjectResult.Found found) {
            consumer.accept(key, found.bytes());
          }
        });
  }

  /** Sends the next request as soon as any one ends. Only a retry delays the others. */
  private void runAll(
      Collection<String> keys,
      Function<String, ObjectRequest> request,
      BiConsumer<String, ObjectResult> consumer)
      throws IOException {
    Map<PendingRequest, Long> inFlight = new LinkedHashMap<>();
    Iterator<String> unsent = keys.iterator();
    while (unsent.hasNext() || !inFlight.isEmpty()) {
      while (unsent.hasNext() && inFlight.size() < IN_FLIGHT_MAX) {
        inFlight.put(submit(request.apply(unsent.next())), waitStrategy.nanoTime());
      }
      PendingRequest ended = awaitAny(inFlight.keySet());
      long sentNanos = requireNonNull(inFlight.remove(ended));
      consumer.accept(ended.request.key(), awaitResult(ended, sentNanos));
    }
  }

  private PendingRequest awaitAny(Collection<PendingRequest> inFlight) throws IOException {
    var first = new CompletableFuture<PendingRequest>();
    for (PendingRequest pending : inFlight) {
      var _ = pending.response.thenRun(() -> first.complete(pending));
    }
    return await(first);
  }

  /** Lists all objects whose keys start with a prefix. */
  public List<ObjectResult.Item> list(String prefix) throws IOException {
    List<ObjectResult.Item> items = new ArrayList<>();
    String continuation = null;
    do {
      ObjectResult result = execute(new ObjectRequest.List(prefix, continuation));
      if (!(result instanceof ObjectResult.Listed listed)) {
        throw new IOException("unexpected response when listing " + prefix + ": " + result);
      }
      items.addAll(listed.items());
      continuation = listed.continuation();
    } while (continuation != null);
    return items;
  }

  /** Returns the keys that start with a prefix, in ascending order. */
  public List<String> listKeys(String prefix) throws IOException {
    return list(prefix).stream().map(ObjectResult.Item::key).sorted().toList();
  }

  /** Sends a request and waits for its result, like {@link #awaitResult}. */
  public ObjectResult execute(ObjectRequest request) throws IOException {
    return awaitResult(submit(request));
  }

  /** Sends a request without waiting. */
  public PendingRequest submit(ObjectRequest request) {
    return new PendingRequest(request, attempt(request, 0));
  }

  /** Waits until the first attempt has succeeded or failed, even if this thread is interrupted. */
  public void awaitAttempt(PendingRequest pending) {
    // This cannot block forever, because the store applies a timeout to every request.
    waitStrategy.join(pending.response);
  }

  /** Waits for the result; throws if the store refuses the request or all retries fail. */
  public ObjectResult awaitResult(PendingRequest pending) throws IOException {
    return awaitResult(pending, waitStrategy.nanoTime());
  }

  private ObjectResult awaitResult(PendingRequest pending, long waitingSinceNanos)
      throws IOException {
    String key = pending.request.key();
    long attemptNanos = waitingSinceNanos;
    int timeouts = 0;
    int errors = 0;
    ObjectResult result = await(pending.response);
    long startNanos = waitStrategy.nanoTime();
    for (int failures = 1; result.isTransient(); failures++) {
      boolean throttled = result instanceof ObjectResult.Throttled;
      errors += throttled ? 0 : 1;
      Duration budget = throttled ? policy.throttledBudget : policy.budget;
      if (errors == policy.attemptsMax || waitStrategy.nanoTime() - startNanos > budget.toNanos()) {
        throw new IOException(
            "the store request for "
                + key
                + " failed after all retries: "
                + describeFailure(result));
      }
      // Increase the timeout only if the attempt appears to have timed out, not if it failed
      // quickly.
      if (waitStrategy.nanoTime() - attemptNanos >= policy.timeoutAfter(timeouts).toNanos() / 2) {
        timeouts++;
      }
      waitStrategy.sleep(policy.backoffAfter(failures, throttled));
      attemptNanos = waitStrategy.nanoTime();
      result = await(attempt(pending.request, timeouts));
    }
    if (result instanceof ObjectResult.Refused refused) {
      throw new IOException("the store rejected the request for " + key + ": " + refused.what());
    }
    return result;
  }

  private CompletableFuture<ObjectResult> attempt(ObjectRequest request, int timeouts) {
    return sendOnce(store, request, policy.timeoutAfter(timeouts).toNanos());
  }

  private <T> T await(CompletableFuture<T> response) throws IOException {
    // This timeout is only a safeguard. The store ends a request that makes no progress.
    return waitStrategy.await(response, ofHours(1));
  }

  private static String describeFailure(ObjectResult failure) {
    return switch (failure) {
      case ObjectResult.Unclear unclear -> unclear.what();
      case ObjectResult.Throttled throttled -> "requests are being throttled";
      default -> "conflict with a concurrent write";
    };
  }

  /** Closes the underlying store. */
  @Override
  public void close() {
    store.close();
  }

  /** Runs the deletions on a best-effort basis, even if this thread was interrupted. */
  public static void cleanUp(Closeable deletions) {
    boolean interrupted = Thread.interrupted();
    try {
      deletions.close();
    } catch (IOException e) {
      // Ignore the failure. The objects that were not deleted are unreferenced and harmless.
    } finally {
      if (interrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }
}
