// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.outbox;

import io.quorate.api.GroupId;
import io.quorate.api.Role;
import io.quorate.api.effect.Attempt;
import io.quorate.api.effect.Effect;
import io.quorate.api.effect.EffectOptions;
import io.quorate.core.log.CommandKind;
import io.quorate.core.port.Actor;
import io.quorate.core.port.ActorHost;
import io.quorate.core.port.EffectHost;
import io.quorate.core.port.Gateway.ReplySink;
import io.quorate.core.port.ReplyUtils;
import io.quorate.core.protocol.Now;
import io.quorate.core.protocol.RoleChange;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jctools.queues.atomic.MpscUnboundedAtomicArrayQueue;
import org.jspecify.annotations.Nullable;

/**
 * Runs side effects on the leader. The runner finds the effects that are due with a linearizable
 * read on the local replica. The read confirms the leadership and shows that all entries from
 * earlier leaders have been applied. The outcome of each attempt is logged, and this replica does
 * not retry the effect until that outcome is applied.
 *
 * <p>A deposed leader may still have a call in flight that cannot be cancelled. The idempotency key
 * and the fencing token let receivers handle that.
 */
public final class OutboxRunner implements Actor {
  private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  /** The replica operations that the runner uses. */
  public interface Replica {
    /** Runs a query as a linearizable read. */
    void query(OutboxQuery query, ReplySink sink, long tag);

    /** Submits a command to the log. */
    void submit(CommandKind kind, byte[] payload, ReplySink sink, long tag);
  }

  private sealed interface Completion {
    /** Signals that an attempt to execute an effect has finished. */
    record AttemptEnded(Origin origin, long epoch, Settlement settlement) implements Completion {}

    /**
     * Signals that the command recording an attempt's outcome was either applied or must be
     * resubmitted.
     */
    record OutcomeLogged(Origin origin, long epoch, boolean applied) implements Completion {}

    /**
     * Signals that the query for due effects has completed. The answer is null if the query failed.
     */
    record QueryCompleted(long epoch, @Nullable DueEffectsQuery answer) implements Completion {}
  }

  /**
   * A side effect whose handler is running, or whose outcome has not yet been applied from the log.
   */
  private static final class InFlightEffect {
    final String type;
    final String key;
    EffectHost.@Nullable Running attempt;
    @Nullable Settlement settlement;
    boolean submitting;

    InFlightEffect(Effect effect) {
      this.type = effect.type();
      this.key = effect.key();
    }
  }

  private final GroupId group;
  private final EffectHost host;
  private final Replica replica;
  private final Supplier<RoleChange> role;
  private final LongSupplier changes;
  private final int answerBytesMax;
  private final MpscUnboundedAtomicArrayQueue<Completion> completions =
      new MpscUnboundedAtomicArrayQueue<>(64);
  private final TreeMap<Origin, InFlightEffect> inFlight = new TreeMap<>();

  private long epoch = -1;
  private boolean querying;
  private long changesSeen = -1;
  private long nextQueryNanos = Long.MAX_VALUE;
  private long resubmitNanos = Long.MAX_VALUE;
  private ActorHost.@Nullable Handle handle;

  /**
   * Creates an idle runner.
   *
   * @param role supplies the latest role
   * @param changes supplies {@link Outbox#effectChanges} of the applied state
   * @param commandBytesMax the maximum payload size of a command
   */
  public OutboxRunner(
      GroupId group,
      EffectHost host,
      Replica replica,
      Supplier<RoleChange> role,
      LongSupplier changes,
      int commandBytesMax) {
    this.group = group;
    this.host = host;
    this.replica = replica;
    this.role = role;
    this.changes = changes;
    this.answerBytesMax = commandBytesMax - Settlement.DONE_BYTES;
  }

  /** Starts the runner. The runner uses the given handle to wake itself. */
  public void begin(ActorHost.Handle actorHandle) {
    handle = actorHandle;
    actorHandle.wake();
  }

  /** Signals that the role or the effects have changed. Thread-safe. */
  public void wake() {
    ActorHost.Handle actorHandle = handle;
    if (actorHandle != null) {
      actorHandle.wake();
    }
  }

  private void enqueue(Completion completion) {
    completions.add(completion);
    wake();
  }

  @Override
  public long turn(Now now) {
    long nowNanos = now.monotonicNanos();
    RoleChange current = role.get();
    boolean leads = current.role() == Role.LEADER;
    if (!leads || current.epoch() != epoch) {
      stop();
      epoch = leads ? current.epoch() : -1;
      changesSeen = -1;
    }
    for (Completion completion = completions.poll();
        completion != null;
        completion = completions.poll()) {
      onCompletion(completion, nowNanos);
    }
    if (!leads) {
      return Long.MAX_VALUE;
    }
    if (resubmitNanos <= nowNanos) {
      resubmitNanos = Long.MAX_VALUE;
      inFlight.forEach(this::submitOutcome);
    }
    if (!querying && (changes.getAsLong() != changesSeen || nextQueryNanos <= nowNanos)) {
      query();
    }
    return Math.min(resubmitNanos, querying ? Long.MAX_VALUE : nextQueryNanos);
  }

  private void onCompletion(Completion completion, long nowNanos) {
    switch (completion) {
      case Completion.AttemptEnded ended -> {
        InFlightEffect effect = ended.epoch == epoch ? inFlight.get(ended.origin) : null;
        if (effect != null) {
          effect.attempt = null;
          effect.settlement = ended.settlement;
          submitOutcome(ended.origin, effect);
        }
      }
      case Completion.OutcomeLogged settled -> {
        InFlightEffect effect = settled.epoch == epoch ? inFlight.get(settled.origin) : null;
        if (effect != null && settled.applied) {
          inFlight.remove(settled.origin);
          // Query even if nothing changed, as when an operator dropped the running effect.
          changesSeen = -1;
        } else if (effect != null) {
          effect.submitting = false;
          resubmitNanos = nowNanos + RETRY_NANOS;
        }
      }
      case Completion.QueryCompleted asked -> {
        querying = false;
        if (asked.answer == null) {
          nextQueryNanos = nowNanos + RETRY_NANOS;
        } else if (asked.epoch == epoch) {
          startDueEffects(asked.answer, nowNanos);
        }
      }
    }
  }

  /** Submits the outcome of an attempt to the log. Duplicates have no effect. */
  private void submitOutcome(Origin origin, InFlightEffect effect) {
    Settlement settlement = effect.settlement;
    if (settlement == null || effect.submitting) {
      return;
    }
    effect.submitting = true;
    long leaderEpoch = epoch;
    replica.submit(
        CommandKind.EFFECT,
        settlement.encode(),
        ReplyUtils.onReply(
            applied -> enqueue(new Completion.OutcomeLogged(origin, leaderEpoch, applied))),
        0);
  }

  private void query() {
    Map<String, Integer> attempted = inFlightByType();
    Map<String, Integer> wanted = new TreeMap<>();
    host.types()
        .forEach((type, options) -> {
          int ofType = attempted.getOrDefault(type, 0);
          if (ofType < options.atOnce()) {
            // Request extra effects, because the result also includes those that are already
            // running.
            wanted.put(type, options.atOnce() + ofType);
          }
        });
    nextQueryNanos = Long.MAX_VALUE;
    changesSeen = changes.getAsLong();
    if (wanted.isEmpty()) {
      return; // All handlers are at their concurrency limit. Query again when an attempt completes.
    }
    querying = true;
    DueEffectsQuery query = new DueEffectsQuery(wanted);
    long leaderEpoch = epoch;
    replica.query(
        query,
        ReplyUtils.onReply(answered ->
            enqueue(
                new Completion.QueryCompleted(
                    leaderEpoch, answered && isLeaderIn(leaderEpoch) ? query : null))),
        0);
  }

  /**
   * Returns true if this replica is the leader in the given epoch. A linearizable read confirms
   * leadership in an epoch only if this method returns true both before and after the read.
   */
  private boolean isLeaderIn(long leaderEpoch) {
    RoleChange current = role.get();
    return current.role() == Role.LEADER && current.epoch() == leaderEpoch;
  }

  private Map<String, Integer> inFlightByType() {
    Map<String, Integer> byType = new TreeMap<>();
    for (InFlightEffect effect : inFlight.values()) {
      byType.merge(effect.type, 1, Integer::sum);
    }
    return byType;
  }

  private void startDueEffects(DueEffectsQuery answer, long nowNanos) {
    if (answer.nextDueInNanos != Long.MAX_VALUE) {
      nextQueryNanos = nowNanos + answer.nextDueInNanos;
    }
    Map<String, Integer> attempted = inFlightByType();
    for (WaitingEffect effect : answer.due) {
      String type = effect.effect().type();
      EffectOptions options = host.types().get(type);
      if (options == null || inFlight.containsKey(effect.origin()) || isKeyBusy(effect.effect())) {
        continue;
      }
      if (attempted.merge(type, 1, Integer::sum) > options.atOnce()) {
        continue;
      }
      Duration maxAge = host.maxAge(type).orElse(null);
      if (maxAge != null && RetryPolicy.isExpired(effect, maxAge, answer.timeNanos)) {
        expire(effect);
      } else {
        begin(effect, options);
      }
    }
  }

  /**
   * Returns true if an effect with the same type and key is in flight. It is no longer the head of
   * its queue if an operator has dropped it, or has retried an earlier dead letter.
   */
  private boolean isKeyBusy(Effect effect) {
    return !effect.key().isEmpty()
        && inFlight.values().stream()
            .anyMatch(other -> other.key.equals(effect.key()) && other.type.equals(effect.type()));
  }

  /**
   * Marks a side effect that has exceeded its maximum age as a dead letter, without calling its
   * handler.
   */
  private void expire(WaitingEffect effect) {
    String reason = RetryPolicy.expiryReason(effect);
    InFlightEffect expired = new InFlightEffect(effect.effect());
    expired.settlement = new Settlement.Died(effect.origin(), effect.failures() + 1, reason);
    inFlight.put(effect.origin(), expired);
    host.onExpired(expired.type, effect.idempotencyKey(group), reason);
    submitOutcome(effect.origin(), expired);
  }

  private void begin(WaitingEffect effect, EffectOptions options) {
    Origin origin = effect.origin();
    int number = effect.failures() + 1;
    boolean last = number >= options.attempts();
    Attempt attempt =
        new Attempt(effect.idempotencyKey(group), epoch, number, last, options.timeout());
    InFlightEffect begun = new InFlightEffect(effect.effect());
    inFlight.put(origin, begun);
    long leaderEpoch = epoch;
    begun.attempt =
        host.begin(
            begun.type,
            effect.effect().payload().clone(),
            attempt,
            new EffectHost.Listener() {
              @Override
              public void done(byte @Nullable [] answer) {
                if (answer != null && answer.length > answerBytesMax) {
                  failed(
                      "the handler's result has %s bytes, which exceeds the command limit of %s"
                          .formatted(answer.length, answerBytesMax),
                      false);
                } else {
                  enqueue(
                      new Completion.AttemptEnded(
                          origin, leaderEpoch, new Settlement.Done(origin, answer)));
                }
              }

              @Override
              public void failed(String trouble, boolean permanent) {
                reportFailure(trouble, permanent, options.pauseAfter(number));
              }

              @Override
              public void retryAfter(String trouble, Duration delay) {
                reportFailure(trouble, false, RetryPolicy.backoff(options, number, delay));
              }

              private void reportFailure(String trouble, boolean permanent, Duration backoff) {
                Settlement settlement =
                    last || permanent
                        ? new Settlement.Died(origin, number, trouble)
                        : new Settlement.Failed(origin, number, backoff.toNanos(), trouble);
                enqueue(new Completion.AttemptEnded(origin, leaderEpoch, settlement));
              }
            });
  }

  /** Cancels all attempts because this replica is no longer the leader. */
  public void stop() {
    List<InFlightEffect> stopped = new ArrayList<>(inFlight.values());
    inFlight.clear();
    resubmitNanos = Long.MAX_VALUE;
    nextQueryNanos = Long.MAX_VALUE;
    for (InFlightEffect effect : stopped) {
      if (effect.attempt != null) {
        effect.attempt.stop();
      }
    }
  }
}
