// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.runtime.apply;

import io.quorate.api.statemachine.QueryContext;
import io.quorate.core.apply.DetachedQuery;
import io.quorate.core.runtime.shared.SharedState;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The workers of one replica, and the reads that they are answering. Workers start on demand, so a
 * state machine without views has none. Confined to the apply loop.
 *
 * @param <T> the type of a read
 */
final class QueryWorkers<T> {
  /** The number of queries that run at once, and so the number of open views. */
  static final int WORKERS_MAX = 4;

  /** A read that has ended, and the index of the state that it has seen. */
  record Finished<T>(T read, long index, QueryWorker.Outcome outcome) {}

  /** A busy worker. Its read is null if it has been rejected meanwhile. */
  private record Running<T>(QueryWorker worker, @Nullable T read, long index) {}

  private final SharedState shared;
  private final QueryWorker.Starter starter;
  private final ArrayDeque<QueryWorker> idle = new ArrayDeque<>(0);
  private final List<Running<T>> running = new ArrayList<>();

  QueryWorkers(SharedState shared, QueryWorker.Starter starter) {
    this.shared = shared;
    this.starter = starter;
  }

  boolean hasCapacity() {
    return running.size() < WORKERS_MAX;
  }

  void start(T read, DetachedQuery query, QueryContext context) {
    Duration timeout = shared.components.applyOptions().applyTimeout();
    QueryWorker worker =
        idle.isEmpty()
            ? new QueryWorker(starter, shared.clock, timeout, shared.tasks::wake)
            : idle.pop();
    running.add(new Running<>(worker, read, context.index()));
    worker.start(query, context);
  }

  /** Removes a read that has ended, or returns null if there is none. */
  @Nullable Finished<T> poll() {
    for (int i = running.size() - 1; i >= 0; i--) {
      Running<T> each = running.get(i);
      QueryWorker.Outcome outcome = each.worker.takeOutcome();
      if (outcome != null) {
        running.remove(i);
        idle.push(each.worker);
        if (each.read != null) {
          return new Finished<>(each.read, each.index, outcome);
        }
      }
    }
    return null;
  }

  /** Removes all reads. A query that has begun keeps its worker until it returns. */
  void removeAll(Consumer<T> onRemoved) {
    for (int i = running.size() - 1; i >= 0; i--) {
      Running<T> each = running.remove(i);
      if (each.worker.cancel()) {
        idle.push(each.worker);
      } else {
        running.add(new Running<>(each.worker, null, each.index));
      }
      if (each.read != null) {
        onRemoved.accept(each.read);
      }
    }
  }
}
