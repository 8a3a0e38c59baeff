// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.check;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The invocations and completions of client operations, in real-time order.
 *
 * <p>This class is thread-safe. Record each invocation before sending it and each completion after
 * receiving it, so that the order is one an external observer could have seen. An operation with no
 * recorded completion is indeterminate.
 *
 * <p>Storage is columnar, so millions of operations fit in memory.
 */
public final class History {
  private static final byte OPEN = 0;
  private static final byte OK = 1;
  private static final byte FAIL = 2;
  private static final byte INFO = 3;

  private final List<Call> calls = new ArrayList<>();
  private final List<@Nullable Object> results = new ArrayList<>();
  private int[] clients = new int[1024];
  private byte[] outcomes = new byte[1024];
  private long[] calledNanos = new long[1024];
  private long[] endedNanos = new long[1024];
  private long[] indexes = new long[1024];
  private int[] calledAt = new int[1024];
  private int[] endedAt = new int[1024];
  private int[] events = new int[2048];
  private int eventCount;

  /** Records an invocation and returns its id. Call this before sending it. */
  public synchronized int call(int client, Call call, long nowNanos) {
    int id = calls.size();
    if (id == clients.length) {
      grow();
    }
    calls.add(call);
    results.add(null);
    clients[id] = client;

    calledNanos[id] = nowNanos;
    endedNanos[id] = Long.MAX_VALUE;
    calledAt[id] = eventCount;
    endedAt[id] = Integer.MAX_VALUE;
    addEvent(id << 1);
    return id;
  }

  /**
   * Records a successful completion. Call this after receiving the response.
   *
   * @param value the response, in the form that the model expects
   * @param index the index of the command, or of the state that a read saw; 0 if unknown
   */
  public synchronized void ok(int id, @Nullable String value, long index, long nowNanos) {
    recordCompletion(id, OK, Answer.of(value), nowNanos);
    indexes[id] = index;
  }

  /** Records that the operation definitely had no effect. */
  public synchronized void fail(int id, String reason, long nowNanos) {
    recordCompletion(id, FAIL, reason, nowNanos);
  }

  /** Records that the client stopped waiting and the outcome is unknown. */
  public synchronized void info(int id, String reason, long nowNanos) {
    recordCompletion(id, INFO, reason, nowNanos);
  }

  /**
   * Records the log index at which an indeterminate command was applied. This hint can make the
   * linearizability search unnecessary, but the checker verifies it rather than trusting it.
   */
  public synchronized void hint(int id, long index) {
    if (outcomeOf(id) == Outcome.INFO) {
      indexes[id] = index;
    }
  }

  /** Returns the number of operations. */
  public synchronized int size() {
    return calls.size();
  }

  /**
   * Counts the operations with the given outcome. Incomplete operations count as {@link
   * Outcome#INFO}.
   */
  public synchronized int count(Outcome outcome) {
    int count = 0;
    for (int id = 0; id < calls.size(); id++) {
      if (outcomeOf(id) == outcome) {
        count++;
      }
    }
    return count;
  }

  /** Returns the operation with the given id. */
  public synchronized Operation operation(int id) {
    Outcome outcome = outcomeOf(id);
    Object end = results.get(id);
    return new Operation(
        id,
        clients[id],
        calls.get(id),
        calledAt[id],
        outcome == Outcome.INFO ? Long.MAX_VALUE : endedAt[id],
        calledNanos[id],
        endedNanos[id],
        outcome,
        end instanceof Answer answer ? answer : null,
        indexes[id],
        end instanceof String reason ? reason : "");
  }

  /** Returns all operations in invocation order. */
  public List<Operation> operations() {
    List<Operation> all = new ArrayList<>(size());
    for (int id = 0; id < size(); id++) {
      all.add(operation(id));
    }
    return all;
  }

  /** Returns the number of invocations and completions. */
  public synchronized int eventCount() {
    return eventCount;
  }

  /**
   * Returns the event at a position, encoded as {@code 2 * id} for an invocation and {@code 2 * id
   * + 1} for a completion.
   */
  synchronized int event(int position) {
    return events[position];
  }

  private void recordCompletion(int id, byte outcome, Object end, long nowNanos) {
    if (outcomes[id] != OPEN) {
      throw new IllegalStateException("operation " + operation(id) + " has already completed");
    }
    outcomes[id] = outcome;
    results.set(id, end);
    endedNanos[id] = nowNanos;
    endedAt[id] = eventCount;
    addEvent(id << 1 | 1);
  }

  private Outcome outcomeOf(int id) {
    return switch (outcomes[id]) {
      case OK -> Outcome.OK;
      case FAIL -> Outcome.FAIL;
      default -> Outcome.INFO;
    };
  }

  private void addEvent(int event) {
    if (eventCount == events.length) {
      events = Arrays.copyOf(events, eventCount * 2);
    }
    events[eventCount] = event;
    eventCount++;
  }

  private void grow() {
    int larger = clients.length * 2;
    clients = Arrays.copyOf(clients, larger);
    outcomes = Arrays.copyOf(outcomes, larger);

    calledNanos = Arrays.copyOf(calledNanos, larger);
    endedNanos = Arrays.copyOf(endedNanos, larger);
    indexes = Arrays.copyOf(indexes, larger);
    calledAt = Arrays.copyOf(calledAt, larger);
    endedAt = Arrays.copyOf(endedAt, larger);
  }
}
