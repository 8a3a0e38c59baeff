// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.outbox;

import io.quorate.api.GroupId;
import io.quorate.api.Role;
import io.quorate.api.effect.Attempt;
import io.quorate.api.effect.EffectOptions;
import io.quorate.core.log.CommandKind;
import io.quorate.core.port.Actor;
import io.quorate.core.port.ActorHost;
import io.quorate.core.port.EffectHost;
import io.quorate.core.port.Gateway.ReplySink;
import io.quorate.core.protocol.Now;
import io.quorate.core.protocol.Refusal;
import io.quorate.core.protocol.RoleChange;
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
 * Runs side effects on the leader. It finds the due effects with a linearizable read on its own
 * replica, which confirms the leadership and shows that all entries up to the takeover are applied.
 * The outcome of each attempt is logged, and this replica does not retry the effect until that
 * outcome is applied.
 *
 * <p>A deposed leader may still have a call in flight that cannot be cancelled. The idempotency key
 * and the fencing token let receivers handle that.
 */
public final class OutboxRunner implements Actor {
  private static final long LOOK_AGAIN_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  /** The replica operations that the runner uses. */
  public interface Replica {
    /** Runs a query as a linearizable read. */
    void ask(Question question, ReplySink sink, long tag);

    /** Submits a command to the log. */
    void submit(CommandKind kind, byte[] payload, ReplySink sink, long tag);
  }

  private sealed interface Report {
    /** An attempt ended. */
    record Ended(Origin origin, long epoch, Settlement settlement) implements Report {}

    /** The outcome of an attempt was applied, or must be resubmitted. */
    record Settled(Origin origin, long epoch, boolean applied) implements Report {}

    /** The read completed. The answer is null if it failed. */
    record Asked(long epoch, @Nullable DueEffects answer) implements Report {}
  }

  /** An effect that is being attempted, or whose outcome is not applied yet. */
  private static final class Busy {
    final String type;
    EffectHost.@Nullable Running attempt;
    @Nullable Settlement settlement;
    boolean saying;

    Busy(String type) {
      this.type = type;
    }
  }

  private final GroupId group;
  private final EffectHost host;
  private final Replica replica;
  private final Supplier<RoleChange> role;
  private final LongSupplier changes;
  private final int answerBytesMax;
  private final MpscUnboundedAtomicArrayQueue<Report> reports =
      new MpscUnboundedAtomicArrayQueue<>(64);
  private final TreeMap<Origin, Busy> busy = new TreeMap<>();

  private long epoch = -1;
  private boolean asking;
  private long changesSeen = -1;
  private long moreAtNanos = Long.MAX_VALUE;
  private long sayAgainNanos = Long.MAX_VALUE;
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

  /** Starts the runner with its actor handle. */
  public void begin(ActorHost.Handle own) {
    handle = own;
    own.wake();
  }

  /** Signals that the role or the effects have changed. Thread-safe. */
  public void wake() {
    ActorHost.Handle own = handle;
    if (own != null) {
      own.wake();
    }
  }

  private void report(Report report) {
    reports.add(report);
    wake();
  }

  @Override
  public long turn(Now now) {
    long nowNanos = now.monotonicNanos();
    RoleChange present = role.get();
    boolean leads = present.role() == Role.LEADER;
    if (!leads || present.epoch() != epoch) {
      stop();
      epoch = leads ? present.epoch() : -1;
      changesSeen = -1;
    }
    for (Report report = reports.poll(); report != null; report = reports.poll()) {
      take(report, nowNanos);
    }
    if (!leads) {
      return Long.MAX_VALUE;
    }
    if (sayAgainNanos <= nowNanos) {
      sayAgainNanos = Long.MAX_VALUE;
      busy.forEach(this::say);
    }
    if (!asking && (changes.getAsLong() != changesSeen || moreAtNanos <= nowNanos)) {
      ask();
    }
    return Math.min(sayAgainNanos, asking ? Long.MAX_VALUE : moreAtNanos);
  }

  private void take(Report report, long nowNanos) {
    switch (report) {
      case Report.Ended ended -> {
        Busy effect = ended.epoch == epoch ? busy.get(ended.origin) : null;
        if (effect != null) {
          effect.attempt = null;
          effect.settlement = ended.settlement;
          say(ended.origin, effect);
        }
      }
      case Report.Settled settled -> {
        Busy effect = settled.epoch == epoch ? busy.get(settled.origin) : null;
        if (effect != null && settled.applied) {
          busy.remove(settled.origin);
        } else if (effect != null) {
          effect.saying = false;
          sayAgainNanos = nowNanos + LOOK_AGAIN_NANOS;
        }
      }
      case Report.Asked asked -> {
        asking = false;
        if (asked.answer == null) {
          moreAtNanos = nowNanos + LOOK_AGAIN_NANOS;
        } else if (asked.epoch == epoch) {
          attempt(asked.answer, nowNanos);
        }
      }
    }
  }

  /** Submits the outcome of an attempt to the log. Duplicates have no effect. */
  private void say(Origin origin, Busy effect) {
    Settlement settlement = effect.settlement;
    if (settlement == null || effect.saying) {
      return;
    }
    effect.saying = true;
    long under = epoch;
    replica.submit(
        CommandKind.EFFECT,
        settlement.encode(),
        new Answer(applied -> report(new Report.Settled(origin, under, applied))),
        0);
  }

  private void ask() {
    Map<String, Integer> attempted = busyByType();
    Map<String, Integer> wanted = new TreeMap<>();
    host.types()
        .forEach((type, options) -> {
          int ofType = attempted.getOrDefault(type, 0);
          if (ofType < options.atOnce()) {
            wanted.put(type, options.atOnce() + ofType); // Effects in progress are still due.
          }
        });
    moreAtNanos = Long.MAX_VALUE;
    changesSeen = changes.getAsLong();
    if (wanted.isEmpty()) {
      return; // A completed attempt triggers the next query.
    }
    asking = true;
    DueEffects question = new DueEffects(wanted);
    long under = epoch;
    replica.ask(
        question,
        new Answer(answered ->
            report(new Report.Asked(under, answered && leads(under) ? question : null))),
        0);
  }

  /**
   * Returns true if this replica leads in the epoch. A read confirms that epoch only if this holds
   * both before and after it.
   */
  private boolean leads(long under) {
    RoleChange present = role.get();
    return present.role() == Role.LEADER && present.epoch() == under;
  }

  private Map<String, Integer> busyByType() {
    Map<String, Integer> byType = new TreeMap<>();
    for (Busy effect : busy.values()) {
      byType.merge(effect.type, 1, Integer::sum);
    }
    return byType;
  }

  private void attempt(DueEffects answer, long nowNanos) {
    if (answer.moreInNanos != Long.MAX_VALUE) {
      moreAtNanos = nowNanos + answer.moreInNanos;
    }
    Map<String, Integer> attempted = busyByType();
    for (WaitingEffect effect : answer.due) {
      String type = effect.effect().type();
      EffectOptions options = host.types().get(type);
      if (options == null || busy.containsKey(effect.origin())) {
        continue;
      }
      if (attempted.merge(type, 1, Integer::sum) <= options.atOnce()) {
        begin(effect, options);
      }
    }
  }

  private void begin(WaitingEffect effect, EffectOptions options) {
    Origin origin = effect.origin();
    int number = effect.failures() + 1;
    boolean last = number >= options.attempts();
    Attempt attempt =
        new Attempt(effect.idempotencyKey(group), epoch, number, last, options.timeout());
    Busy begun = new Busy(effect.effect().type());
    busy.put(origin, begun);
    long under = epoch;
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
                  report(new Report.Ended(origin, under, new Settlement.Done(origin, answer)));
                }
              }

              @Override
              public void failed(String trouble, boolean forGood) {
                Settlement settlement =
                    last || forGood
                        ? new Settlement.Died(origin, number, trouble)
                        : new Settlement.Failed(
                            origin, number, options.pauseAfter(number).toNanos(), trouble);
                report(new Report.Ended(origin, under, settlement));
              }
            });
  }

  /** Cancels all attempts because this replica is no longer the leader. */
  public void stop() {
    List<Busy> stopped = new ArrayList<>(busy.values());
    busy.clear();
    sayAgainNanos = Long.MAX_VALUE;
    moreAtNanos = Long.MAX_VALUE;
    for (Busy effect : stopped) {
      if (effect.attempt != null) {
        effect.attempt.stop();
      }
    }
  }

  /** Receives whether a call succeeded. */
  private interface Listener {
    void ended(boolean withResult);
  }

  private record Answer(Listener listener) implements ReplySink {
    @Override
    public void done(long tag, long index, long epoch, byte[] result) {
      listener.ended(true);
    }

    @Override
    public void refused(long tag, Refusal refusal) {
      listener.ended(false);
    }

    @Override
    public void flush() {}
  }
}
