// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.check;

import io.quorate.sim.check.KeyHistory.PreparedSearch;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Checks that a history is linearizable: each operation appears to take effect atomically, between
 * its invocation and its completion. Linearizability is a local property, so each key is checked
 * separately. Reads that may be stale must not be in the history.
 */
public final class Linearizability {
  private static final String PROPERTY = "linearizability";
  private static final int SHRINK_OPERATIONS_MAX = 2000;
  private static final int SHRINK_RUNS_MAX = 400;

  /**
   * The number of search steps allowed for each key in the first round. Later rounds raise the
   * limit.
   */
  private static final long INITIAL_STEP_BUDGET = 10_000;

  private Linearizability() {}

  /**
   * Limits on the search. Reaching either one makes the verdict undecided.
   *
   * @param stepsPerKey the step limit per key; simulations set only this, because it is
   *     machine-independent
   * @param time the time limit for the whole history
   */
  public record Limits(long stepsPerKey, Duration time) {
    /** The default limits: four million search steps per key, and ten minutes in total. */
    public static final Limits DEFAULT = new Limits(4_000_000, Duration.ofMinutes(10));
  }

  /** Checks that the history is linearizable, using {@link Limits#DEFAULT}. */
  public static Verdict check(History history, Model<?> model) {
    return check(history, model, Limits.DEFAULT);
  }

  /**
   * Checks all keys, stopping at the first violation.
   *
   * @return {@link Verdict.Violated} with a diagram of the smallest failing window if a key fails;
   *     otherwise {@link Verdict.Undecided} if any key reached a limit; otherwise {@link
   *     Verdict.Passed}
   */
  public static Verdict check(History history, Model<?> model, Limits limits) {
    return check(history, model, limits, true);
  }

  /**
   * Checks all keys. If {@code useFastPaths} is true, first tries to reach a verdict from log
   * indexes and value lifetimes, without a search.
   */
  static <S> Verdict check(History history, Model<S> model, Limits limits, boolean useFastPaths) {
    long deadlineNanos = System.nanoTime() + limits.time().toNanos();
    List<KeyHistory> keys = groupByKey(history);
    List<PendingSearch<S>> open = new ArrayList<>();
    int operations = 0;
    long steps = 0;
    for (KeyHistory key : keys) {
      operations += key.operations().size();
      if (useFastPaths && key.isLinearizableInLogOrder(model)) {
        steps += key.operations().size();
        continue;
      }
      PreparedSearch<S> prepared = key.prepare(model, key.events().length, new BitSet());
      Verdict.Violated seen = useFastPaths ? findContradiction(key, prepared.lifetimes()) : null;
      if (seen != null) {
        return seen;
      }
      switch (prepared
          .search()
          .run(Math.min(INITIAL_STEP_BUDGET, limits.stepsPerKey()), deadlineNanos)) {
        case ORDER -> steps += prepared.search().stepsDone();
        case NO_ORDER -> {
          return minimizeViolation(key, model, prepared, limits, deadlineNanos);
        }
        case NOTHING_WITHIN_LIMITS -> open.add(new PendingSearch<>(key, prepared));
      }
    }
    // A violation on any key ends the check, and some keys fail much faster than others. Therefore,
    // search all keys with a small step budget first and increase it in each round.
    for (long budget = INITIAL_STEP_BUDGET; budget < limits.stepsPerKey() && !open.isEmpty(); ) {
      budget = Math.min(budget * 4, limits.stepsPerKey());
      for (Iterator<PendingSearch<S>> each = open.iterator(); each.hasNext(); ) {
        PendingSearch<S> next = each.next();
        LinearizationSearch search = next.prepared.search();
        switch (search.run(budget, deadlineNanos)) {
          case ORDER -> {
            steps += search.stepsDone();
            each.remove();
          }
          case NO_ORDER -> {
            return minimizeViolation(next.key, model, next.prepared, limits, deadlineNanos);
          }
          case NOTHING_WITHIN_LIMITS -> {}
        }
      }
    }
    if (!open.isEmpty()) {
      String text =
          PROPERTY
              + ": no verdict within "
              + limits
              + " for "
              + open.size()
              + " of "
              + keys.size()
              + " keys, including "
              + open.stream().limit(10).map(each -> keyOf(each.key)).toList();
      return new Verdict.Undecided(PROPERTY, text);
    }
    return new Verdict.Passed(PROPERTY, operations, keys.size(), steps);
  }

  /** A key whose linearization search has not finished yet. */
  private record PendingSearch<S>(KeyHistory key, PreparedSearch<S> prepared) {}

  private static Verdict.@Nullable Violated findContradiction(
      KeyHistory key, @Nullable ValueLifetimeAnalyzer lifetimes) {
    if (lifetimes == null) {
      return null;
    }
    Operation unwritten = lifetimes.readOfUnwrittenValue();
    ValueLifetimeAnalyzer.OrderingConflict conflict = lifetimes.conflict();
    String begin = "not linearizable: key " + keyOf(key) + ", ";
    if (unwritten != null) {
      String text = begin + "no operation wrote the value that " + unwritten + " read";
      return new Verdict.Violated(PROPERTY, List.of(unwritten), text);
    }
    if (conflict != null) {
      String picture = ViolationDiagram.drawTable(conflict.window(), Long.MAX_VALUE, List.of());
      String text = begin + conflict.text() + "\n\n" + picture;
      return new Verdict.Violated(PROPERTY, conflict.window(), text);
    }
    return null;
  }

  private static String keyOf(KeyHistory key) {
    return key.operations().getFirst().call().key();
  }

  private static List<KeyHistory> groupByKey(History history) {
    int size = history.size();
    Map<String, Integer> numbers = new LinkedHashMap<>();
    List<List<Operation>> operations = new ArrayList<>();
    int[] keyOf = new int[size];
    int[] placeOf = new int[size];
    for (int id = 0; id < size; id++) {
      Operation operation = history.operation(id);
      keyOf[id] = -1;
      if (operation.outcome() != Outcome.FAIL) {
        int number = numbers.computeIfAbsent(operation.call().key(), key -> numbers.size());
        if (number == operations.size()) {
          operations.add(new ArrayList<>());
        }
        keyOf[id] = number;
        placeOf[id] = operations.get(number).size();
        operations.get(number).add(operation);
      }
    }
    int[][] events = new int[operations.size()][];
    int[] counts = new int[operations.size()];
    for (int number = 0; number < events.length; number++) {
      events[number] = new int[2 * operations.get(number).size()];
    }
    for (int at = 0; at < history.eventCount(); at++) {
      int id = history.event(at) >> 1;
      boolean isEnd = (history.event(at) & 1) == 1;
      if (id >= size || keyOf[id] < 0) {
        continue;
      }
      int number = keyOf[id];
      if (!isEnd || operations.get(number).get(placeOf[id]).outcome() == Outcome.OK) {
        events[number][counts[number]] = placeOf[id] << 1 | (isEnd ? 1 : 0);
        counts[number]++;
      }
    }
    List<KeyHistory> keys = new ArrayList<>();
    for (int number = 0; number < events.length; number++) {
      keys.add(
          new KeyHistory(operations.get(number), Arrays.copyOf(events[number], counts[number])));
    }
    return keys;
  }

  /**
   * Shrinks the history of a failing key to its shortest failing prefix, and then removes unneeded
   * reads. If the time or step limit is reached first, reports the smallest failing history found
   * so far.
   */
  private static <S> Verdict minimizeViolation(
      KeyHistory key, Model<S> model, PreparedSearch<S> failed, Limits limits, long deadlineNanos) {
    HistoryShrinker<S> shrinker = new HistoryShrinker<>(key, model, failed, limits, deadlineNanos);
    shrinker.shorten();
    shrinker.removeReads();
    return shrinker.verdict();
  }

  /** Tracks the smallest part of a key's history that is known to be non-linearizable. */
  private static final class HistoryShrinker<S> {
    private final KeyHistory key;
    private final Model<S> model;
    private final long deadlineNanos;
    private BitSet excluded = new BitSet();
    private int eventCount;
    private PreparedSearch<S> smallest;
    private long stepsLeft;

    HistoryShrinker(
        KeyHistory key,
        Model<S> model,
        PreparedSearch<S> failed,
        Limits limits,
        long deadlineNanos) {
      this.key = key;
      this.model = model;
      this.deadlineNanos = deadlineNanos;
      eventCount = key.events().length;
      smallest = failed;
      stepsLeft = limits.stepsPerKey();
    }

    void shorten() {
      int fits = 0;
      while (fits + 1 < eventCount && !isBudgetExhausted()) {
        int middle = (fits + eventCount) >>> 1;
        if (!fails(middle, excluded)) {
          fits = middle;
        }
      }
    }

    /**
     * Removes the reads that are not needed to show the violation. Writes are kept, because
     * removing one could make a valid read look like a violation.
     */
    void removeReads() {
      if (key.operations().size() > SHRINK_OPERATIONS_MAX) {
        return;
      }
      int runs = 0;
      for (int place = 0; place < key.operations().size() && runs < SHRINK_RUNS_MAX; place++) {
        Operation operation = key.operations().get(place);
        if (isBudgetExhausted()) {
          return;
        }
        if (model.isRead(operation.call(), operation.answer())) {
          runs++;
          BitSet fewer = (BitSet) excluded.clone();
          fewer.set(place);
          fails(eventCount, fewer);
        }
      }
    }

    private boolean isBudgetExhausted() {
      return stepsLeft <= 0 || System.nanoTime() - deadlineNanos > 0;
    }

    /**
     * Checks a reduced history. If it is definitely not linearizable, records it as the smallest
     * failing history and returns true.
     */
    private boolean fails(int events, BitSet without) {
      PreparedSearch<S> part = key.prepare(model, events, without);
      LinearizationSearch.SearchResult found = part.search().run(stepsLeft, deadlineNanos);
      stepsLeft -= part.search().stepsDone();
      if (found != LinearizationSearch.SearchResult.NO_ORDER) {
        return false;
      }
      smallest = part;
      eventCount = events;
      excluded = without;
      return true;
    }

    Verdict verdict() {
      LinearizationSearch.SearchProgress best = smallest.search().best();
      ViolationDiagram picture =
          new ViolationDiagram(
              keyOf(key),
              smallest.operations(key, best.placedLast()),
              smallest.operations(key, best.waiting()),
              best.placedCount(),
              smallest.steps().describe(best.state()),
              key.operations().get(key.events()[eventCount - 1] >> 1));
      return new Verdict.Violated(PROPERTY, picture.window(), picture.draw());
    }
  }
}
