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
 * What this replica asked of the bucket and has no answer to yet, by an id that is never used
 * again; and what troubles the bucket, for people.
 */
public final class Requests {

  /** Takes the answer to one attempt. */
  public interface Answer {
    /**
     * The attempt ended.
     *
     * @param sentNanos when it had been sent
     */
    void on(ObjectResult result, long sentNanos, Now now, Effects out);
  }

  /** Is told that an attempt failed, and how many did by now. */
  public interface Failure {
    void on(int failures, Now now);
  }

  private record Pending(ObjectRequest request, long sentNanos, Answer answer) {}

  private final TreeMap<Long, Pending> pending = new TreeMap<>();
  private final Agenda agenda;
  private final Backoff backoff;
  private final long timeoutMinNanos;
  private final long timeoutMaxNanos;
  private final Contact reads = new Contact();
  private final Contact writes = new Contact();
  private long paceNanos;
  private long lastId;
  private @Nullable String trouble;

  /** Nothing is under way. */
  public Requests(Site site, Agenda agenda) {
    S3Config.Requests config = site.config().requests();
    this.agenda = agenda;
    this.backoff = new Backoff(config.backoffMin(), config.backoffMax(), site.random());
    this.timeoutMinNanos = config.attemptTimeoutMin().toNanos();
    this.timeoutMaxNanos = config.attemptTimeoutMax().toNanos();
  }

  /** What the bucket answered last that was no answer; null while all is well. */
  public @Nullable String trouble() {
    return trouble;
  }

  /** How long to wait after the failure of this attempt; they count from 1. */
  public long backoffNanos(int attempt) {
    return backoff.afterAttempt(attempt);
  }

  /** When to ask again without waiting for the end of this attempt: its answer may be lost. */
  public long impatienceNanos(int attempt) {
    return timeoutNanos(attempt, timeoutMinNanos) / 4;
  }

  /**
   * Makes one attempt.
   *
   * @param attempt counts from 1; each is awaited for longer than the one before
   */
  public void attempt(ObjectRequest request, int attempt, Answer answer, Now now, Effects out) {
    attempt(request, attempt, timeoutMinNanos, answer, now, out);
  }

  /** Since when the store answers no read, see {@link Contact#silentSince}. */
  public long noReadSince(long sinceNanos, long patienceNanos) {
    return reads.silentSince(sinceNanos, patienceNanos);
  }

  /** Since when the store takes no write, see {@link Contact#silentSince}. */
  public long noWriteSince(long sinceNanos, long patienceNanos) {
    return writes.silentSince(sinceNanos, patienceNanos);
  }

  /** Makes one attempt, of which the first is awaited for at least so long. */
  public void attempt(
      ObjectRequest request, int attempt, long leastNanos, Answer answer, Now now, Effects out) {
    lastId++;
    pending.put(lastId, new Pending(request, now.monotonicNanos(), answer));
    out.object(lastId, request, timeoutNanos(attempt, leastNanos));
  }

  /**
   * Makes attempts until one is answered for certain, or nobody wants the answer any more. Only for
   * what may be repeated without a thought: reads, deletes, writes to keys that are never used
   * twice.
   */
  public void untilAnswered(
      ObjectRequest request, BooleanSupplier wanted, Answer answer, Now now, Effects out) {
    untilAnswered(request, wanted, (failures, then) -> {}, answer, now, out);
  }

  /** The same, for somebody who wants to know how often it failed. */
  public void untilAnswered(
      ObjectRequest request,
      BooleanSupplier wanted,
      Failure failure,
      Answer answer,
      Now now,
      Effects out) {
    repeat(request, 1, 1, wanted, failure, answer, now, out);
  }

  /** Receives one key of a listing. */
  public interface KeyVisitor {
    void on(String key, Now now, Effects out);
  }

  /** Visits all keys with a prefix, page by page, for as long as they are wanted. */
  public void list(
      ObjectRequest.List page, BooleanSupplier wanted, KeyVisitor visitor, Now now, Effects out) {
    Answer answer =
        (result, sentNanos, then, effects) -> {
          if (result instanceof ObjectResult.Listed listed) {
            listed.items().forEach(item -> visitor.on(item.key(), then, effects));
            if (listed.continuation() != null) {
              var next = new ObjectRequest.List(page.key(), listed.continuation());
              list(next, wanted, visitor, then, effects);
            }
          }
        };
    untilAnswered(page, wanted, answer, now, out);
  }

  private void repeat(
      ObjectRequest request,
      int attempt,
      int patience,
      BooleanSupplier wanted,
      Failure failure,
      Answer answer,
      Now now,
      Effects out) {
    Answer judge =
        (result, sentNanos, then, effects) -> {
          if (!wanted.getAsBoolean()) {
            return;
          }
          if (isDefinite(result)) {
            answer.on(result, sentNanos, then, effects);
            return;
          }
          failure.on(attempt, then);
          int next = patience + (isSilence(result, sentNanos, then) ? 1 : 0);
          agenda.at(
              then.monotonicNanos() + backoffNanos(attempt),
              (later, more) -> {
                if (wanted.getAsBoolean()) {
                  repeat(request, attempt + 1, next, wanted, failure, answer, later, more);
                }
              });
        };
    attempt(request, patience, judge, now, out);
  }

  /**
   * More patience with each attempt, and with a store that was slow a moment ago: a slow answer is
   * as good as a quick one, but only if somebody still waits for it.
   */
  private long timeoutNanos(int attempt, long leastNanos) {
    long first = Math.min(timeoutMaxNanos, Math.max(leastNanos, 2 * paceNanos));
    return Math.min(timeoutMaxNanos, first << Math.min(2 * (attempt - 1), 10));
  }

  /**
   * Whether an attempt ended because nobody answered, and not with an error: that comes sooner.
   * Half of the time is enough, since whoever measured it may have another clock.
   */
  public boolean isSilence(ObjectResult result, long sentNanos, Now now) {
    return result instanceof ObjectResult.Unclear
        && now.monotonicNanos() - sentNanos >= timeoutMinNanos / 2;
  }

  /** Whether the answer says what is, or what was done. */
  public static boolean isDefinite(ObjectResult result) {
    return !result.isTransient() && !(result instanceof ObjectResult.Refused);
  }

  /** Hands an answer to whom it is for. */
  public void onDone(long id, ObjectResult result, Now now, Effects out) {
    Pending done = pending.remove(id);
    if (done == null) {
      out.trace(new Trace.Noted("s3 request", "nobody asked for answer " + id));
      return;
    }
    if (isDefinite(result)) {
      paceNanos = Math.max(now.monotonicNanos() - done.sentNanos, paceNanos / 2);
    }
    (done.request.mutates() ? writes : reads).on(result, now.monotonicNanos());
    noteTrouble(done.request, result, out);
    done.answer.on(result, done.sentNanos, now, out);
  }

  private void noteTrouble(ObjectRequest request, ObjectResult result, Effects out) {
    String seen =
        switch (result) {
          case ObjectResult.Refused refused ->
              "the store refuses " + request.key() + ": " + refused.what();
          case ObjectResult.Unclear unclear ->
              "no clear answer about " + request.key() + ": " + unclear.what();
          case ObjectResult.Throttled throttled -> "the store asks for less load";
          default -> null;
        };
    boolean news =
        trouble == null || result instanceof ObjectResult.Refused && !trouble.equals(seen);
    if (seen != null && news) {
      noteTrouble(seen, out);
    } else if (seen != null || isDefinite(result)) {
      trouble = seen;
    }
  }

  /** Something is wrong with the bucket, whatever it answers. */
  void noteTrouble(String seen, Effects out) {
    out.trace(new Trace.Noted("s3 store", seen));
    trouble = seen;
  }
}
