// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.runtime.apply;

import io.quorate.api.statemachine.QueryContext;
import io.quorate.core.apply.DetachedQuery;
import io.quorate.core.apply.QueryFailedException;
import io.quorate.core.port.Actor;
import io.quorate.core.port.ActorHost;
import io.quorate.core.port.Clock;
import io.quorate.core.protocol.Now;
import io.quorate.core.protocol.Refusal;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Runs one {@link DetachedQuery} at a time, away from the apply loop. Only that loop calls {@link
 * #start}, {@link #cancel} and {@link #takeOutcome}, and it also sends the response.
 */
public final class QueryWorker implements Actor {
  /** Starts the actor of a worker. */
  public interface Starter {
    /** Starts an actor, for which a closing replica stops waiting once {@code hangs} is true. */
    ActorHost.Handle start(Actor actor, BooleanSupplier hangs);
  }

  /** How a query ended. If the answer and the refusal are both null, the storage has failed. */
  record Outcome(byte @Nullable [] answer, @Nullable Refusal refusal, long runNanos) {}

  private record Job(DetachedQuery query, QueryContext context) {}

  private final Clock clock;
  private final Runnable onOutcome;
  private final ActorHost.Handle handle;

  /** The job that has not begun. The thread that takes it must close its view. */
  private final AtomicReference<@Nullable Job> next = new AtomicReference<>();

  private final AtomicReference<@Nullable Outcome> outcome = new AtomicReference<>();
  private volatile long startedNanos;
  private volatile @Nullable Thread thread;

  QueryWorker(Starter starter, Clock clock, Duration hangsAfter, Runnable onOutcome) {
    this.clock = clock;
    this.onOutcome = onOutcome;
    handle =
        starter.start(this, () -> clock.monotonicNanos() - startedNanos > hangsAfter.toNanos());
  }

  void start(DetachedQuery query, QueryContext context) {
    startedNanos = clock.monotonicNanos();
    next.set(new Job(query, context));
    handle.wake();
  }

  /** Discards the query if it has not begun, and returns true in that case. */
  boolean cancel() {
    Job job = next.getAndSet(null);
    if (job != null) {
      job.query.discard();
    }
    return job != null;
  }

  /** Returns the outcome of the query, or null while it runs. */
  @Nullable Outcome takeOutcome() {
    return outcome.getAndSet(null);
  }

  boolean hasOutcome() {
    return outcome.get() != null;
  }

  /** Returns the stack of the running query, for a log message. */
  String stack() {
    Thread running = thread;
    return running == null ? "" : ApplyWatchdog.format(running.getStackTrace());
  }

  @Override
  public Workload workload() {
    return Workload.SLOW;
  }

  @Override
  public long turn(Now now) {
    Job job = next.getAndSet(null);
    if (job != null) {
      thread = Thread.currentThread();
      byte[] answer = null;
      Refusal refusal = null;
      try {
        answer = job.query.run(job.context);
      } catch (QueryFailedException e) {
        refusal = e.refusal();
      }
      thread = null;
      outcome.set(new Outcome(answer, refusal, clock.monotonicNanos() - now.monotonicNanos()));
      onOutcome.run();
    }
    return Long.MAX_VALUE;
  }
}
