// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.probe;

import io.quorate.core.port.ObjectStore;
import io.quorate.core.protocol.ObjectRequest;
import io.quorate.core.protocol.ObjectResult;
import io.quorate.s3.request.BlockingObjectStoreClient;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.LockSupport;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.stream.Gatherers;
import org.jspecify.annotations.Nullable;

/**
 * Sends the requests of a {@link StoreProbe}. All requests use a unique key prefix, and the keys
 * are tracked so that the objects can be deleted afterwards.
 */
final class ProbeClient {
  /**
   * The size of the large test object, which equals the default size of a snapshot part. Gateways
   * may treat large request bodies differently.
   */
  static final int LARGE_BYTES = 8 << 20;

  /**
   * Number of attempts without a definite result after which the store is considered unavailable.
   */
  private static final int ATTEMPTS_MAX = 8;

  /**
   * The initial delay between writes to the same key after the store has throttled a write.
   * Cloudflare R2 and Google Cloud Storage allow only one write per second to a key.
   */
  private static final long SPACING_MIN_NANOS = TimeUnit.MILLISECONDS.toNanos(125);

  private static final long SPACING_MAX_NANOS = TimeUnit.SECONDS.toNanos(2);
  private static final long TURN_MILLIS = 50;
  private static final int DELETE_BATCH_SIZE = 64;
  private static final int DELETE_PASSES = 3;

  private final ObjectStore store;
  private final String prefix;
  private final long timeMaxNanos;
  private final LongSupplier nanoClock;

  /**
   * The total time spent waiting for requests that produced no definite result. Only this time
   * counts towards {@link ProbeOptions#timeMax}, so that a slow but working store can still pass
   * the checks.
   */
  private long stalledNanos;

  private long timeoutNanos;

  /** The keys of this client and its forks. */
  private final Set<String> written;

  private final ReentrantLock turn;
  private boolean overloaded;
  private long queuedNanos;
  private final Map<String, Long> lastWriteNanos = new HashMap<>();
  private long spacingNanos;
  private int round;
  private boolean hasTried;

  /** The first error since the last definite result, or null if there has been none. */
  private @Nullable String lastError;

  ProbeClient(ObjectStore store, String prefix, ProbeOptions options, LongSupplier nanoClock) {
    this.nanoClock = nanoClock;
    this.store = store;
    this.prefix = prefix;
    this.timeoutNanos = options.attemptTimeout().toNanos();
    this.timeMaxNanos = options.timeMax().toNanos();
    this.written = new ConcurrentSkipListSet<>();
    this.turn = new ReentrantLock(true);
  }

  private ProbeClient(ProbeClient parent, boolean takesTurns) {
    this.nanoClock = parent.nanoClock;
    this.store = parent.store;
    this.prefix = parent.key("");
    this.timeoutNanos = parent.timeoutNanos;
    this.timeMaxNanos = parent.timeMaxNanos;
    this.written = parent.written;
    this.turn = takesTurns ? parent.turn : new ReentrantLock();
  }

  /** Returns true if a request was throttled, or all requests of one step failed. */
  boolean sawOverload() {
    return overloaded;
  }

  /** Returns a client for another thread, with its own keys. */
  ProbeClient fork(boolean takesTurns) {
    useFreshKeys();
    return new ProbeClient(this, takesTurns);
  }

  /**
   * Thrown when a check cannot reach a result because a request failed, timed out or was rejected.
   */
  static final class InconclusiveException extends Exception {
    private final boolean isFinal;
    private final boolean isRefusal;

    InconclusiveException(String message) {
      this(message, false);
    }

    private InconclusiveException(String message, boolean isFinal) {
      super(message);
      this.isFinal = isFinal;
      this.isRefusal = false;
    }

    InconclusiveException(ObjectResult result) {
      super(describe(result));
      this.isRefusal = result instanceof ObjectResult.Refused;
      this.isFinal = isRefusal;
    }

    /** Returns true if the store refused the request. */
    boolean isRefusal() {
      return isRefusal;
    }

    /** Returns true if retrying cannot help. */
    boolean isFinal() {
      return isFinal;
    }
  }

  /** Switches to a new set of scratch keys, so that earlier writes cannot affect later checks. */
  void useFreshKeys() {
    round++;
  }

  String key(String name) {
    return prefix + round + "/" + name;
  }

  /**
   * Sends all requests concurrently without retrying. Throws if {@link ProbeOptions#timeMax} has
   * been exceeded. The first call ignores the limit, so that the report always includes at least
   * one response or error.
   */
  List<ObjectResult> attemptAll(List<ObjectRequest> requests) throws InconclusiveException {
    if (hasTried && stalledNanos >= timeMaxNanos) {
      throw new InconclusiveException(
          "the store check timed out" + (lastError == null ? "" : "; last error: " + lastError),
          true);
    }
    hasTried = true;
    long startNanos = nanoClock.getAsLong();
    List<ObjectResult> results = submitAndWait(requests);
    if (results.stream().allMatch(ObjectResult::isTransient)) {
      stalledNanos += nanoClock.getAsLong() - startNanos;
      overloaded = true;
    }
    overloaded |= results.stream().anyMatch(ObjectResult.Throttled.class::isInstance);
    return results;
  }

  private List<ObjectResult> submitAndWait(List<ObjectRequest> requests) {
    awaitRateLimit(requests);
    List<ObjectResult> results = submit(requests).stream().map(CompletableFuture::join).toList();
    updateRateLimit(requests, results);
    boolean unclear = results.stream().allMatch(ObjectResult.Unclear.class::isInstance);
    if (!unclear) {
      lastError = null;
    } else {
      lastError = Objects.requireNonNullElse(lastError, describe(results.get(0)));
      // Double the timeout, up to a limit, in case the store is merely slow.
      timeoutNanos = Math.min(2 * timeoutNanos, Math.max(timeoutNanos, timeMaxNanos / 4));
    }
    return results;
  }

  /**
   * Sends requests, and keeps the forks that take turns waiting until they are done or {@link
   * #TURN_MILLIS} have passed. Other load would spread out the requests of a race, which then finds
   * fewer faults.
   */
  private List<CompletableFuture<ObjectResult>> submit(List<ObjectRequest> requests) {
    List<CompletableFuture<ObjectResult>> responses = new ArrayList<>();
    long startNanos = System.nanoTime();
    turn.lock();
    try {
      queuedNanos += System.nanoTime() - startNanos;
      for (ObjectRequest request : requests) {
        if (request.mutates() && !(request instanceof ObjectRequest.Delete)) {
          written.add(request.key());
        }
        responses.add(BlockingObjectStoreClient.sendOnce(store, request, timeoutNanos(request)));
      }
      CompletableFuture.allOf(responses.toArray(CompletableFuture[]::new))
          .get(TURN_MILLIS, TimeUnit.MILLISECONDS);
    } catch (TimeoutException | ExecutionException e) {
      // The caller waits for the rest.
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } finally {
      turn.unlock();
    }
    return responses;
  }

  /** Returns a monotonic time that stands still while this client waits for its turn. */
  long activeNanos() {
    return System.nanoTime() - queuedNanos;
  }

  /**
   * Returns the timeout for the given request. A large write may use all the time that remains of
   * {@link ProbeOptions#timeMax}.
   */
  private long timeoutNanos(ObjectRequest request) {
    boolean large = request instanceof ObjectRequest.Put put && put.bytes().length >= LARGE_BYTES;
    long remainingNanos = timeMaxNanos - stalledNanos;
    return large ? Math.max(timeoutNanos, remainingNanos) : timeoutNanos;
  }

  /** Waits until the estimated per-key rate limit allows the keys to be written again. */
  private void awaitRateLimit(List<ObjectRequest> requests) {
    if (spacingNanos == 0) {
      return;
    }
    for (ObjectRequest request : requests) {
      Long last = request.mutates() ? lastWriteNanos.get(request.key()) : null;
      while (last != null && System.nanoTime() - last < spacingNanos) {
        LockSupport.parkNanos(spacingNanos - (System.nanoTime() - last));
      }
    }
  }

  /**
   * Increases the delay between writes to a key if the store throttled a repeated write. Concurrent
   * writes to one key are ignored, because they reveal nothing about the store's per-key rate
   * limit.
   */
  private void updateRateLimit(List<ObjectRequest> requests, List<ObjectResult> results) {
    boolean race = requests.stream().map(ObjectRequest::key).distinct().count() < requests.size();
    boolean tooSoon = false;
    for (int i = 0; i < requests.size() && !race; i++) {
      tooSoon |=
          results.get(i) instanceof ObjectResult.Throttled
              && requests.get(i).mutates()
              && lastWriteNanos.containsKey(requests.get(i).key());
    }
    if (tooSoon) {
      spacingNanos = Math.clamp(2 * spacingNanos, SPACING_MIN_NANOS, SPACING_MAX_NANOS);
    }
    long nowNanos = System.nanoTime();
    for (ObjectRequest request : requests) {
      if (request.mutates()) {
        lastWriteNanos.put(request.key(), nowNanos);
      }
    }
  }

  /**
   * Sends a write without retrying, and throws if it is rejected or its outcome is unknown. A write
   * with an unknown outcome may still be executed later, so the check cannot continue with the same
   * key.
   */
  ObjectResult sendOnce(ObjectRequest write) throws InconclusiveException {
    return sendOnce(List.of(write)).get(0);
  }

  /** Retries an idempotent request, a limited number of times, until it has a definite result. */
  ObjectResult sendWithRetries(ObjectRequest request) throws InconclusiveException {
    return sendWithRetries(List.of(request)).getFirst();
  }

  private List<ObjectResult> sendWithRetries(List<ObjectRequest> requests)
      throws InconclusiveException {
    List<ObjectResult> results = new ArrayList<>(attemptAll(requests));
    for (int i = 0; i < requests.size(); i++) {
      for (int attempt = 1; attempt < ATTEMPTS_MAX && results.get(i).isTransient(); attempt++) {
        results.set(i, attemptAll(List.of(requests.get(i))).getFirst());
      }
      requireDefinite(results.get(i));
    }
    return results;
  }

  /**
   * Sends the writes concurrently without retrying, and throws if any of them is rejected or has an
   * unknown outcome.
   */
  List<ObjectResult> sendOnce(List<ObjectRequest> writes) throws InconclusiveException {
    List<ObjectResult> results = attemptAll(writes);
    for (ObjectResult result : results) {
      requireDefinite(result);
    }
    return results;
  }

  /**
   * Writes the keys like {@link #sendOnce(List)}, but tolerates one unknown outcome. Returns the
   * other keys. A check with many writes would otherwise rarely end on a store that has errors.
   */
  List<String> writeMost(List<String> keys, Function<String, ObjectRequest> write)
      throws InconclusiveException {
    long deadlineNanos = nanoClock.getAsLong() + timeoutNanos;
    List<ObjectResult> results = attemptAll(keys.stream().map(write).toList());
    // Waiting for a timeout gives a lagging store time to catch up, so it is never tolerated.
    boolean inTime = nanoClock.getAsLong() - deadlineNanos < 0;
    List<String> usable = new ArrayList<>(keys);
    for (int i = 0; i < keys.size(); i++) {
      if (results.get(i) instanceof ObjectResult.Unclear
          && inTime
          && usable.size() == keys.size()) {
        usable.remove(i);
      } else {
        requireDefinite(results.get(i));
      }
    }
    return usable;
  }

  private static void requireDefinite(ObjectResult result) throws InconclusiveException {
    if (result.isTransient() || result instanceof ObjectResult.Refused) {
      throw new InconclusiveException(result);
    }
  }

  /** Reads an object that must exist. */
  ObjectResult.Found read(String key) throws InconclusiveException, CheckFailedException {
    return readAll(List.of(key)).getFirst();
  }

  /** Concurrently reads objects that must exist. */
  List<ObjectResult.Found> readAll(List<String> keys)
      throws InconclusiveException, CheckFailedException {
    List<ObjectResult.Found> objects = new ArrayList<>();
    for (ObjectResult result : getAll(keys)) {
      objects.add(requireFound(result));
    }
    return objects;
  }

  /**
   * Reads the given keys concurrently, retrying after transient failures. The keys do not have to
   * exist.
   */
  List<ObjectResult> getAll(List<String> keys) throws InconclusiveException {
    return sendWithRetries(
        keys.stream().<ObjectRequest>map(key -> new ObjectRequest.Get(key, null)).toList());
  }

  static ObjectResult.Found requireFound(ObjectResult result) throws CheckFailedException {
    if (result instanceof ObjectResult.Found found) {
      return found;
    }
    throw new CheckFailedException(
        "failed to read an object after writing it: " + describe(result));
  }

  /** Fails the check unless the condition holds. */
  static void require(boolean condition, String message) throws CheckFailedException {
    if (!condition) {
      throw new CheckFailedException(message);
    }
  }

  /** Thrown when the store violates a requirement. */
  static final class CheckFailedException extends Exception {
    CheckFailedException(String message) {
      super(message);
    }
  }

  /** Describes a result for use in messages. */
  static String describe(ObjectResult result) {
    return switch (result) {
      case ObjectResult.Unclear unclear -> unclear.what();
      case ObjectResult.Refused refused -> refused.what();
      case ObjectResult.Throttled throttled -> "throttled";
      case ObjectResult.Conflict conflict -> "conflict (409)";
      case ObjectResult.Stored stored -> "stored";
      case ObjectResult.Deleted deleted -> "deleted";
      case ObjectResult.Found found -> "found (%s bytes)".formatted(found.bytes().length);
      case ObjectResult.Unchanged unchanged -> "unchanged (304)";
      case ObjectResult.Absent absent -> "absent (404)";
      case ObjectResult.PreconditionFailed failed -> "precondition failed (412)";
      case ObjectResult.Listed listed -> "listed (%s keys)".formatted(listed.items().size());
    };
  }

  static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }

  /**
   * Deletes the test objects that this client wrote, and returns the keys that could not be
   * deleted.
   */
  List<String> cleanUp() {
    List<String> remaining = List.copyOf(written);
    for (int pass = 0; pass < DELETE_PASSES && !remaining.isEmpty(); pass++) {
      remaining = delete(remaining);
    }
    return remaining;
  }

  private List<String> delete(List<String> keys) {
    List<String> remaining = new ArrayList<>();
    for (List<String> batch :
        keys.stream().gather(Gatherers.windowFixed(DELETE_BATCH_SIZE)).toList()) {
      List<ObjectResult> results =
          submitAndWait(batch.stream().<ObjectRequest>map(ObjectRequest.Delete::new).toList());
      for (int i = 0; i < batch.size(); i++) {
        if (!(results.get(i) instanceof ObjectResult.Deleted)) {
          remaining.add(batch.get(i));
        }
      }
    }
    return remaining;
  }
}
