// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.probe;

import io.quorate.core.protocol.ObjectRequest;
import io.quorate.core.protocol.ObjectResult;
import io.quorate.s3.FakeBucket;
import io.quorate.s3.StubObjectStore;
import io.quorate.sim.memory.MemoryObjectStore;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;

/** An object store with one selectable defect, modeled on defects of real stores. */
final class FaultyObjectStore implements StubObjectStore {
  /** The defect to simulate. */
  enum Defect {
    NONE,
    CREATE_IS_CHECK_THEN_ACT,
    REPLACE_IS_CHECK_THEN_ACT,
    CREATE_IGNORES_ITS_CONDITION,
    REPLACE_IGNORES_ITS_CONDITION,
    READS_ARE_STALE,
    ABSENCE_IS_REMEMBERED,
    DELETIONS_ARE_SEEN_LATE,
    READS_ARE_TORN,
    ETAGS_ARE_OF_THE_LENGTH,
    READS_IGNORE_THEIR_CONDITION,
    CONDITIONS_ARE_REFUSED,
    EVERYTHING_IS_FORBIDDEN,
    NOTHING_IS_ANSWERED,
    LISTS_ARE_EMPTY,
    DELETIONS_ARE_FORBIDDEN,
    SOME_ANSWERS_ARE_UNCLEAR,
    /**
     * Limits the write rate per key. R2 and GCS allow one write per second; this store allows ten.
     */
    PER_KEY_RATE_LIMIT
  }

  private static final long BETWEEN_WRITES_NANOS = 100_000_000;

  private final Defect defect;
  private final FakeBucket bucket = new FakeBucket(MemoryObjectStore.Bucket.directory());
  private final ConcurrentHashMap<String, ObjectResult> old = new ConcurrentHashMap<>();
  private final ConcurrentHashMap<String, Long> writtenNanos = new ConcurrentHashMap<>();
  private final AtomicInteger requests = new AtomicInteger();

  /** Conditional writes that have passed their check but have not been executed yet. */
  private final List<Runnable> checked = new ArrayList<>();

  FaultyObjectStore(Defect defect) {
    this.defect = defect;
  }

  @Override
  public synchronized void submit(ObjectRequest request, long timeoutNanos, Listener listener) {
    if (isCheckThenAct(request)) {
      checkThenAct(request, listener);
      return;
    }
    executeChecked();
    listener.onDone(respond(request));
  }

  private boolean isCheckThenAct(ObjectRequest request) {
    return request instanceof ObjectRequest.Create && defect == Defect.CREATE_IS_CHECK_THEN_ACT
        || request instanceof ObjectRequest.Replace && defect == Defect.REPLACE_IS_CHECK_THEN_ACT;
  }

  /**
   * Simulates a non-atomic conditional write by letting two writes check their condition before
   * either is executed.
   */
  private void checkThenAct(ObjectRequest request, Listener listener) {
    ObjectResult existing = call(new ObjectRequest.Get(request.key(), null));
    boolean holds =
        request instanceof ObjectRequest.Replace replace
            ? existing instanceof ObjectResult.Found found && found.etag().equals(replace.etag())
            : existing instanceof ObjectResult.Absent;
    if (!holds) {
      executeChecked();
      listener.onDone(
          existing instanceof ObjectResult.Absent
              ? existing
              : new ObjectResult.PreconditionFailed());
      return;
    }
    Runnable act = () -> listener.onDone(call(unconditional(request)));
    if (isFromConcurrencyCheck(request)) {
      checked.add(act);
      if (checked.size() == 2) {
        executeChecked();
      }
    } else {
      act.run();
    }
  }

  /**
   * Returns true if the request was sent by {@code ConcurrentRequestChecks}. The defect is injected
   * only into those requests, because real stores handle sequential requests correctly.
   */
  private static boolean isFromConcurrencyCheck(ObjectRequest request) {
    return request.key().contains("race");
  }

  private void executeChecked() {
    List<Runnable> acts = List.copyOf(checked);
    checked.clear();
    acts.forEach(Runnable::run);
  }

  private ObjectResult respond(ObjectRequest request) {
    int number = requests.incrementAndGet();
    return switch (defect) {
      case NONE, CREATE_IS_CHECK_THEN_ACT, REPLACE_IS_CHECK_THEN_ACT -> call(request);
      case CREATE_IGNORES_ITS_CONDITION ->
          call(request instanceof ObjectRequest.Create ? unconditional(request) : request);
      case REPLACE_IGNORES_ITS_CONDITION ->
          call(request instanceof ObjectRequest.Replace ? unconditional(request) : request);
      case READS_ARE_STALE -> readStale(request, false);
      case ABSENCE_IS_REMEMBERED -> readStale(request, true);
      case DELETIONS_ARE_SEEN_LATE ->
          request instanceof ObjectRequest.Delete && number % 5 == 0
              ? new ObjectResult.Deleted()
              : call(request);
      case READS_ARE_TORN -> readTorn(request);
      case ETAGS_ARE_OF_THE_LENGTH -> withLengthAsEtag(call(request));
      case READS_IGNORE_THEIR_CONDITION ->
          call(
              request instanceof ObjectRequest.Get get
                  ? new ObjectRequest.Get(get.key(), null)
                  : request);
      case CONDITIONS_ARE_REFUSED ->
          request instanceof ObjectRequest.Create || request instanceof ObjectRequest.Replace
              ? new ObjectResult.Refused("501 NotImplemented")
              : call(request);
      case EVERYTHING_IS_FORBIDDEN -> new ObjectResult.Refused("access denied for s3:GetObject");
      case NOTHING_IS_ANSWERED -> new ObjectResult.Unclear("request timed out");
      case DELETIONS_ARE_FORBIDDEN ->
          request instanceof ObjectRequest.Delete
              ? new ObjectResult.Refused("access denied for s3:DeleteObject")
              : call(request);
      case LISTS_ARE_EMPTY ->
          request instanceof ObjectRequest.List
              ? new ObjectResult.Listed(List.of(), null)
              : call(request);
      case PER_KEY_RATE_LIMIT ->
          exceedsRateLimit(request) ? new ObjectResult.Throttled() : call(request);
      case SOME_ANSWERS_ARE_UNCLEAR -> {
        if (number % 31 == 0) {
          yield new ObjectResult.Unclear("500 InternalError");
        }
        ObjectResult result = call(request);
        yield number % 37 == 0 ? new ObjectResult.Unclear("500 InternalError") : result;
      }
    };
  }

  private boolean exceedsRateLimit(ObjectRequest request) {
    if (request instanceof ObjectRequest.Get || request instanceof ObjectRequest.List) {
      return false;
    }
    long nowNanos = System.nanoTime();
    Long last = writtenNanos.get(request.key());
    if (last != null && nowNanos - last < BETWEEN_WRITES_NANOS) {
      return true;
    }
    writtenNanos.put(request.key(), nowNanos);
    return false;
  }

  /** Simulates a stale read by returning the result of the previous read of the key. */
  private ObjectResult readStale(ObjectRequest request, boolean absenceOnly) {
    ObjectResult result = call(request);
    if (!(request instanceof ObjectRequest.Get)) {
      return result;
    }
    ObjectResult before = old.put(request.key(), result);
    boolean stale = before != null && (!absenceOnly || before instanceof ObjectResult.Absent);
    return stale ? before : result;
  }

  /** Simulates a torn read that mixes the old and new contents of an object. */
  private ObjectResult readTorn(ObjectRequest request) {
    if (request instanceof ObjectRequest.Put put && isFromConcurrencyCheck(request)) {
      ObjectResult before = call(new ObjectRequest.Get(put.key(), null));
      if (before instanceof ObjectResult.Found found) {
        old.put(put.key(), found);
      }
      return call(request);
    }
    ObjectResult result = call(request);
    ObjectResult before = old.remove(request.key());
    if (result instanceof ObjectResult.Found now
        && before instanceof ObjectResult.Found then
        && request instanceof ObjectRequest.Get) {
      byte[] mixed = Arrays.copyOf(now.bytes(), now.bytes().length);
      int half = Math.min(now.bytes().length, then.bytes().length) / 2;
      System.arraycopy(then.bytes(), 0, mixed, 0, half);
      return new ObjectResult.Found(mixed, now.etag());
    }
    return result;
  }

  private static ObjectResult withLengthAsEtag(ObjectResult result) {
    return switch (result) {
      case ObjectResult.Found found ->
          new ObjectResult.Found(found.bytes(), "\"" + found.bytes().length + "\"");
      default -> result;
    };
  }

  private static ObjectRequest unconditional(ObjectRequest request) {
    return new ObjectRequest.Put(request.key(), request.bytes());
  }

  /** Returns the keys of all stored objects. */
  List<String> keys() {
    return bucket.keys();
  }

  private ObjectResult call(ObjectRequest request) {
    return bucket.execute(request);
  }
}
