// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.runtime.apply;

import io.quorate.api.statemachine.QueryContext;
import io.quorate.core.apply.DetachedQuery;
import io.quorate.core.runtime.ReplicaLogger;
import io.quorate.core.runtime.shared.SharedState;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * The workers of one replica, and the reads that they are answering. Workers start on demand, so a
 * state machine without views has none. Confined to the apply loop.
 *
 * @param <T> the type of a read
 */
final class QueryWorkers<T> {
  /** The number of queries that run at once, and so the number of open views. */
  static final int WORKERS_MAX = 4;

  private static final Logger LOG = ReplicaLogger.of(QueryWorkers.class);

  /** Counting samples instead of time ignores a pause of the whole process. */
  private static final int SAMPLES_UNTIL_HUNG = 11;

  /** A read that has ended, and the index of the state that it has seen. */
  record Finished<T>(T read, long index, QueryWorker.Outcome outcome) {}

  private final class Running {
    final QueryWorker worker;
    final long index;
    @Nullable T read; // Null once the read has been rejected.
    int samples;

    Running(QueryWorker worker, T read, long index) {
      this.worker = worker;
      this.read = read;
      this.index = index;
    }
  }

  private final SharedState shared;
  private final QueryWorker.Starter starter;
  private final ApplyWatchdog watchdog;
  private final Duration timeout;
  private final ArrayDeque<QueryWorker> idle = new ArrayDeque<>(0);
  private final List<Running> running = new ArrayList<>();
  private long sampleNanos = Long.MIN_VALUE;
  private int hung;

  QueryWorkers(SharedState shared, QueryWorker.Starter starter, ApplyWatchdog watchdog) {
    this.shared = shared;
    this.starter = starter;
    this.watchdog = watchdog;
    timeout = shared.components.applyOptions().applyTimeout();
  }

  boolean hasCapacity() {
    return running.size() < WORKERS_MAX;
  }

  void start(T read, DetachedQuery query, QueryContext context) {
    QueryWorker worker =
        idle.isEmpty()
            ? new QueryWorker(starter, shared.clock, timeout, shared.tasks::wake)
            : idle.pop();
    running.add(new Running(worker, read, context.index()));
    worker.start(query, context);
  }

  /** Returns true if a query has ended, and waits for {@link #poll}. */
  boolean hasOutcome() {
    return !running.isEmpty() && running.stream().anyMatch(each -> each.worker.hasOutcome());
  }

  /** Removes a read that has ended, or returns null if there is none. */
  @Nullable Finished<T> poll() {
    for (int i = running.size() - 1; i >= 0; i--) {
      Running each = running.get(i);
      QueryWorker.Outcome outcome = each.worker.takeOutcome();
      if (outcome != null) {
        release(each);
        if (each.read != null) {
          return new Finished<>(each.read, each.index, outcome);
        }
      }
    }
    return null;
  }

  /** Removes all reads. A query that has begun keeps its worker until it returns. */
  void removeAll(Consumer<T> onRemoved) {
    for (Running each : List.copyOf(running)) {
      if (each.worker.cancel()) {
        release(each);
      }
      if (each.read != null) {
        onRemoved.accept(each.read);
        each.read = null;
      }
    }
  }

  private void release(Running ended) {
    running.remove(ended);
    idle.push(ended.worker);
    if (ended.samples == SAMPLES_UNTIL_HUNG) {
      setHung(hung - 1);
    }
  }

  /** Logs the queries that exceed the timeout, and returns when to call this again. */
  long detectHangs(long nowNanos) {
    if (running.size() == hung) {
      return Long.MAX_VALUE;
    }
    if (nowNanos >= sampleNanos) {
      sampleNanos = nowNanos + timeout.toNanos() / (SAMPLES_UNTIL_HUNG - 1);
      for (Running each : running) {
        if (each.samples < SAMPLES_UNTIL_HUNG && ++each.samples == SAMPLES_UNTIL_HUNG) {
          LOG.error("a query has been running in its view {}{}", limit(), each.worker.stack());
          setHung(hung + 1);
        }
      }
    }
    return sampleNanos;
  }

  /** Suspends the replica while it can answer no query with a view, so that another one leads. */
  private void setHung(int count) {
    hung = count;
    watchdog.setViewStall(
        hung < WORKERS_MAX
            ? null
            : "all threads for query views have been busy "
                + limit()
                + ". Fix the code and restart");
    shared.queue.wake();
  }

  private String limit() {
    return "for more than " + timeout.toMillis() + " ms (state-machine.apply-timeout)";
  }
}
