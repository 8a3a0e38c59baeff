// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.probe;

import io.quorate.core.port.ObjectStore;
import io.quorate.core.protocol.ObjectRequest;
import io.quorate.core.protocol.ObjectResult;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/** Requests of a probe under its own prefix, and which keys they may have left there. */
final class ProbeCalls {
  /** As a part of a snapshot has it; gateways treat large bodies in their own ways. */
  static final int LARGE_BYTES = 8 << 20;

  /** Clear answers are waited for this often; a store that gives none is not there. */
  private static final int ATTEMPTS_MAX = 8;

  /** Stores that take one write a second of a key are there (R2, GCS). */
  private static final long SPACING_MIN_NANOS = TimeUnit.MILLISECONDS.toNanos(125);

  private static final long SPACING_MAX_NANOS = TimeUnit.SECONDS.toNanos(2);
  private static final int DELETES_AT_ONCE = 64;
  private static final int DELETE_PASSES = 3;

  private final ObjectStore store;
  private final String prefix;
  private final long timeMaxNanos;
  private final long startNanos = System.nanoTime();
  private long timeoutNanos;
  private final TreeSet<String> written = new TreeSet<>();
  private final Map<String, Long> lastWriteNanos = new HashMap<>();
  private long spacingNanos;
  private int turn;
  private boolean hasTried;

  /** What was seen first since the store answered clearly; null while it does. */
  private @Nullable String trouble;

  ProbeCalls(ObjectStore store, String prefix, ProbeOptions options) {
    this.store = store;
    this.prefix = prefix;
    this.timeoutNanos = options.attemptTimeout().toNanos();
    this.timeMaxNanos = options.timeMax().toNanos();
  }

  /** The store gave no answer to build on. */
  static final class NoAnswer extends Exception {
    private final boolean isFinal;
    private final boolean isRefusal;

    NoAnswer(String message) {
      this(message, false);
    }

    private NoAnswer(String message, boolean isFinal) {
      super(message);
      this.isFinal = isFinal;
      this.isRefusal = false;
    }

    NoAnswer(ObjectResult result) {
      super(describe(result));
      this.isRefusal = result instanceof ObjectResult.Refused;
      this.isFinal = isRefusal;
    }

    /** Whether the store refuses what it was asked. */
    boolean isRefusal() {
      return isRefusal;
    }

    /** Whether it is of no use to ask again. */
    boolean isFinal() {
      return isFinal;
    }
  }

  /** From now on the names stand for keys that were not used before. */
  void useFreshKeys() {
    turn++;
  }

  String key(String name) {
    return prefix + turn + "/" + name;
  }

  /** Makes one attempt. */
  ObjectResult attempt(ObjectRequest request) throws NoAnswer {
    return attempts(List.of(request)).get(0);
  }

  /**
   * Makes one attempt at each, all at once, unless the time of the probe is up. The first is always
   * made, so that there is something to report.
   */
  List<ObjectResult> attempts(List<ObjectRequest> requests) throws NoAnswer {
    if (hasTried && System.nanoTime() - startNanos >= timeMaxNanos) {
      throw new NoAnswer(
          "the time of the probe was up" + (trouble == null ? "" : "; seen: " + trouble), true);
    }
    hasTried = true;
    return submitted(requests);
  }

  private List<ObjectResult> submitted(List<ObjectRequest> requests) {
    awaitTurn(requests);
    List<CompletableFuture<ObjectResult>> answers = new ArrayList<>();
    for (ObjectRequest request : requests) {
      if (request.mutates() && !(request instanceof ObjectRequest.Delete)) {
        written.add(request.key());
      }
      CompletableFuture<ObjectResult> answer = new CompletableFuture<>();
      answers.add(answer);
      store.submit(request, timeoutNanos(request), answer::complete);
    }
    List<ObjectResult> results = answers.stream().map(CompletableFuture::join).toList();
    learnTurns(requests, results);
    boolean unclear = results.stream().allMatch(ObjectResult.Unclear.class::isInstance);
    if (!unclear) {
      trouble = null;
    } else if (trouble == null) {
      trouble = describe(results.get(0));
    }
    if (unclear) {
      timeoutNanos = Math.min(2 * timeoutNanos, Math.max(timeoutNanos, timeMaxNanos / 4)); // slow?
    }
    return results;
  }

  /** What is large has the time that is left. */
  private long timeoutNanos(ObjectRequest request) {
    boolean large = request instanceof ObjectRequest.Put put && put.bytes().length >= LARGE_BYTES;
    long leftNanos = timeMaxNanos - (System.nanoTime() - startNanos);
    return large ? Math.max(timeoutNanos, leftNanos) : timeoutNanos;
  }

  /** Waits until the keys may be written again, as far as that is known. */
  private void awaitTurn(List<ObjectRequest> requests) {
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
   * A store that throttles the second write of a key is given more time between the two. Writers
   * that race for one key tell nothing of it.
   */
  private void learnTurns(List<ObjectRequest> requests, List<ObjectResult> results) {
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
   * Makes one attempt at a write. If its end is unclear it may be executed at any later time, and
   * nothing can be told from that key any more.
   */
  ObjectResult settled(ObjectRequest write) throws NoAnswer {
    return settled(List.of(write)).get(0);
  }

  /** Tries until the store answers clearly; for requests that do no harm when repeated. */
  ObjectResult clear(ObjectRequest request) throws NoAnswer {
    ObjectResult result = attempt(request);
    for (int attempt = 1; attempt < ATTEMPTS_MAX && result.isTransient(); attempt++) {
      result = attempt(request);
    }
    requireSettled(result);
    return result;
  }

  /** Makes one attempt at each of some writes, all at once; each must have a clear end. */
  List<ObjectResult> settled(List<ObjectRequest> writes) throws NoAnswer {
    List<ObjectResult> results = attempts(writes);
    for (ObjectResult result : results) {
      requireSettled(result);
    }
    return results;
  }

  private static void requireSettled(ObjectResult result) throws NoAnswer {
    if (result.isTransient() || result instanceof ObjectResult.Refused) {
      throw new NoAnswer(result);
    }
  }

  /** The object, which was written before. */
  ObjectResult.Found read(String key) throws NoAnswer, Broken {
    ObjectResult result = clear(new ObjectRequest.Get(key, null));
    if (result instanceof ObjectResult.Found found) {
      return found;
    }
    throw new Broken("an object that was written read as " + describe(result));
  }

  /** The store did what it must not do. */
  static final class Broken extends Exception {
    Broken(String message) {
      super(message);
    }
  }

  /** An answer, for people. */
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

  /** Deletes what was written; which keys remain. */
  List<String> tidy() {
    List<String> left = List.copyOf(written);
    for (int pass = 0; pass < DELETE_PASSES && !left.isEmpty(); pass++) {
      left = delete(left);
    }
    return left;
  }

  private List<String> delete(List<String> keys) {
    List<String> left = new ArrayList<>();
    for (int from = 0; from < keys.size(); from += DELETES_AT_ONCE) {
      List<String> some = keys.subList(from, Math.min(keys.size(), from + DELETES_AT_ONCE));
      List<ObjectRequest> deletes = new ArrayList<>();
      some.forEach(key -> deletes.add(new ObjectRequest.Delete(key)));
      List<ObjectResult> results = submitted(deletes);
      for (int i = 0; i < some.size(); i++) {
        if (!(results.get(i) instanceof ObjectResult.Deleted)) {
          left.add(some.get(i));
        }
      }
    }
    return left;
  }
}
