// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.check;

import io.quorate.api.ReadConsistency;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Checks command results, and reads at every consistency level, against the log. Each response must
 * match the state at its reported index, so every read sees a prefix of the log. That prefix must
 * include:
 *
 * <ul>
 *   <li>for linearizable and lease reads, every index that any client received before the
 *       invocation
 *   <li>for bounded reads, every index that any client received at least the staleness bound before
 *       the invocation
 *   <li>for local reads, the requested index
 * </ul>
 */
public final class StaleReads {
  private static final String PROPERTY = "freshness of reads";

  private StaleReads() {}

  /**
   * Checks all operations that returned an index.
   *
   * @param effects all applied commands, including indeterminate ones
   * @param slackNanos the clock error to tolerate in staleness bounds
   */
  public static <S> Verdict check(
      History history, Model<S> model, List<Effect> effects, long slackNanos) {
    return check(history, model, effects, slackNanos, true);
  }

  /**
   * Checks all operations that returned an index.
   *
   * @param includeWeakReads whether indexes from bounded and local reads constrain later reads; if
   *     false, only those from commands, linearizable reads and lease reads do
   */
  public static <S> Verdict check(
      History history,
      Model<S> model,
      List<Effect> effects,
      long slackNanos,
      boolean includeWeakReads) {
    Map<String, TreeMap<Long, S>> states = new HashMap<>();
    List<Effect> inOrder = new ArrayList<>(effects);
    inOrder.sort(Comparator.comparingLong(Effect::index));
    for (Effect effect : inOrder) {
      Operation operation = history.operation(effect.operation());
      TreeMap<Long, S> ofKey = states.computeIfAbsent(operation.call().key(), k -> new TreeMap<>());
      S before = stateBefore(ofKey, effect.index(), model);
      S after = model.step(before, operation.call(), operation.answer());
      if (after == null) {
        String text = " returned a result that does not match the log; the preceding state is ";
        return violated(operation, text + model.describe(before));
      }
      ofKey.put(effect.index(), after);
    }
    ObservedIndexes observed = new ObservedIndexes(history, includeWeakReads);
    int checked = 0;
    for (int id = 0; id < history.size(); id++) {
      Operation operation = history.operation(id);
      ReadConsistency consistency = operation.consistency();
      if (consistency == null || operation.outcome() != Outcome.OK) {
        continue;
      }
      checked++;
      S state = stateBefore(states.get(operation.call().key()), operation.index() + 1, model);
      if (model.step(state, operation.call(), operation.answer()) == null) {
        String text =
            " read a value that does not match the log at index " + operation.index() + ": ";
        return violated(operation, text + model.describe(state));
      }
      long minIndex = minimumIndex(operation, consistency, observed, slackNanos);
      if (operation.index() < minIndex) {
        String text =
            " saw index "
                + operation.index()
                + ", but should have seen index "
                + minIndex
                + " or later";
        return violated(operation, text);
      }
    }
    return new Verdict.Passed(PROPERTY, checked, states.size(), 0);
  }

  /** Returns the state just before the given index. */
  private static <S> S stateBefore(@Nullable TreeMap<Long, S> states, long index, Model<S> model) {
    Map.Entry<Long, S> entry = states == null ? null : states.lowerEntry(index);
    return entry == null ? model.initial() : entry.getValue();
  }

  private static long minimumIndex(
      Operation read, ReadConsistency consistency, ObservedIndexes observed, long slackNanos) {
    return switch (consistency) {
      case ReadConsistency.Linearizable linearizable -> observed.beforeEvent(read.calledAt());
      case ReadConsistency.Lease lease -> observed.beforeEvent(read.calledAt());
      case ReadConsistency.Bounded bounded ->
          observed.beforeNanos(read.calledNanos() - bounded.maxStaleness().toNanos() - slackNanos);
      case ReadConsistency.Local local -> local.minIndex();
    };
  }

  private static Verdict violated(Operation operation, String what) {
    return new Verdict.Violated(PROPERTY, List.of(operation), PROPERTY + ": " + operation + what);
  }

  /** The highest index that any client had received, at each point in time. */
  private static final class ObservedIndexes {
    private final long[] events;
    private final long[] nanos;
    private final long[] highest;
    private int size;

    ObservedIndexes(History history, boolean includeWeakReads) {
      events = new long[history.size()];
      nanos = new long[history.size()];
      highest = new long[history.size()];
      for (int at = 0; at < history.eventCount(); at++) {
        if ((history.event(at) & 1) == 1) {
          Operation operation = history.operation(history.event(at) >> 1);
          boolean counts = includeWeakReads || !isWeakRead(operation);
          if (operation.outcome() == Outcome.OK && operation.index() > 0 && counts) {
            events[size] = at;
            nanos[size] = operation.endedNanos();
            highest[size] = Math.max(operation.index(), size == 0 ? 0 : highest[size - 1]);
            size++;
          }
        }
      }
    }

    private static boolean isWeakRead(Operation operation) {
      return operation.consistency() instanceof ReadConsistency.Bounded
          || operation.consistency() instanceof ReadConsistency.Local;
    }

    long beforeEvent(long event) {
      return before(events, event);
    }

    long beforeNanos(long instant) {
      return before(nanos, instant);
    }

    private long before(long[] ascending, long bound) {
      int at = Arrays.binarySearch(ascending, 0, size, bound);
      int first = at < 0 ? -at - 1 : at;
      while (first > 0 && ascending[first - 1] == bound) {
        first--;
      }
      return first == 0 ? 0 : highest[first - 1];
    }
  }
}
