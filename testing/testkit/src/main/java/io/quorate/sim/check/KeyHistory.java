// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.check;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The history of one key.
 *
 * @param operations the operations that may have taken effect, in invocation order
 * @param events the events in order, encoded as {@code 2 * i} for the invocation of operation
 *     {@code i} and {@code 2 * i + 1} for its completion
 */
record KeyHistory(List<Operation> operations, int[] events) {

  /**
   * A linearization search that is ready to run. The search identifies operations by number, and
   * {@code positions} maps each number to a position in the history.
   */
  record PreparedSearch<S>(
      LinearizationSearch search,
      TransitionTable<S> steps,
      int[] positions,
      @Nullable ValueLifetimeAnalyzer lifetimes) {

    /** Maps the search's operation numbers to operations. */
    List<Operation> operations(KeyHistory history, int[] numbers) {
      return Arrays.stream(numbers).mapToObj(n -> history.operations().get(positions[n])).toList();
    }
  }

  /**
   * Prepares a search.
   *
   * @param eventCount the number of events to include; operations that complete later are
   *     indeterminate
   * @param excluded the positions of operations to omit
   */
  <S> PreparedSearch<S> prepare(Model<S> model, int eventCount, BitSet excluded) {
    BitSet ended = new BitSet(operations.size());
    for (int i = 0; i < eventCount; i++) {
      if ((events[i] & 1) == 1) {
        ended.set(events[i] >> 1);
      }
    }
    int[] numbers = new int[operations.size()];
    int[] positions = new int[operations.size()];
    int[] kept = new int[eventCount];
    int keptCount = 0;
    int size = 0;
    for (int i = 0; i < eventCount; i++) {
      int place = events[i] >> 1;
      boolean uselessRead = !ended.get(place) && model.isRead(operations.get(place).call(), null);
      if (uselessRead || excluded.get(place)) {
        continue;
      }
      if ((events[i] & 1) == 0) {
        numbers[place] = size;
        positions[size] = place;
        size++;
      }
      kept[keptCount] = numbers[place] << 1 | events[i] & 1;
      keptCount++;
    }
    TransitionTable<S> steps = new TransitionTable<>(model);
    int[] symbols = new int[size];
    @Nullable Answer[] answers = new @Nullable Answer[size];
    List<Operation> included = new ArrayList<>(size);
    for (int number = 0; number < size; number++) {
      Operation operation = operations.get(positions[number]);
      included.add(operation);
      answers[number] = ended.get(positions[number]) ? operation.answer() : null;
      symbols[number] = steps.internSymbol(operation.call(), answers[number]);
    }
    ValueLifetimeAnalyzer lifetimes = ValueLifetimeAnalyzer.of(model, included, answers);
    int[] ranks = computeRanks(model, Arrays.copyOf(positions, size), answers, lifetimes);
    LinearizationSearch search =
        new LinearizationSearch(steps, symbols, ranks, Arrays.copyOf(kept, keptCount));
    return new PreparedSearch<>(search, steps, positions, lifetimes);
  }

  /**
   * Returns true if the order of the reported log indexes is a valid linearization, which makes a
   * search unnecessary.
   */
  <S> boolean isLinearizableInLogOrder(Model<S> model) {
    List<Operation> order = new ArrayList<>(operations.size());
    for (Operation operation : operations) {
      boolean ended = operation.outcome() == Outcome.OK;
      boolean read = model.isRead(operation.call(), null);
      if (ended && !read && operation.index() == 0) {
        return false;
      }
      // Include all completed operations, and indeterminate commands with a known index. For a
      // read, index 0 is valid and denotes the initial state.
      if (ended || (!read && operation.index() > 0)) {
        order.add(operation);
      }
    }
    // Sort by log index. At the same index, the command comes first, followed by the reads in
    // invocation order.
    order.sort(
        Comparator.comparingLong(Operation::index)
            .thenComparing(operation -> model.isRead(operation.call(), null))
            .thenComparingLong(Operation::calledAt));
    S state = model.initial();
    long lastCall = -1;
    for (Operation operation : order) {
      S next = model.step(state, operation.call(), operation.answer());
      if (next == null || operation.endedAt() < lastCall) {
        return false;
      }
      state = next;
      lastCall = Math.max(lastCall, operation.calledAt());
    }
    return true;
  }

  /**
   * Computes the order in which the search tries operations. Uses log indexes if all completed
   * commands have one, and otherwise the estimates from {@code ValueLifetimeAnalyzer}.
   * Indeterminate operations without an estimate come last.
   */
  private int[] computeRanks(
      Model<?> model,
      int[] positions,
      @Nullable Answer[] answers,
      @Nullable ValueLifetimeAnalyzer lifetimes) {
    boolean commandsIndexed = true;
    boolean readsIndexed = false;
    for (int number = 0; number < positions.length; number++) {
      Operation operation = operations.get(positions[number]);
      if (model.isRead(operation.call(), null)) {
        readsIndexed |= operation.index() > 0;
      } else {
        commandsIndexed &= answers[number] == null || operation.index() > 0;
      }
    }
    long[] hints = new long[positions.length];
    long[] ends = new long[positions.length];
    for (int number = 0; number < positions.length; number++) {
      Operation operation = operations.get(positions[number]);
      boolean ended = answers[number] != null;
      ends[number] = ended ? operation.endedAt() : Long.MAX_VALUE;
      if (lifetimes != null && lifetimes.isWriter(number, operation)) {
        ends[number] = -1;
      }
      if (!commandsIndexed) {
        hints[number] =
            lifetimes == null
                ? ends[number]
                : lifetimes.estimateLinearizationPoint(number, ends[number]);
      } else if (model.isRead(operation.call(), null)) {
        hints[number] = readsIndexed ? 2 * operation.index() + 1 : Long.MAX_VALUE;
      } else {
        long index = operation.index();
        if (index == 0 && lifetimes != null) {
          index = lifetimes.minIndex(number);
        }
        hints[number] = index > 0 && index < Long.MAX_VALUE ? 2 * index : Long.MAX_VALUE;
      }
    }
    int[] order = sortedBy(hints, ends);
    int[] ranks = new int[positions.length];
    for (int rank = 0; rank < order.length; rank++) {
      ranks[order[rank]] = rank;
    }
    return ranks;
  }

  /**
   * Returns the operation numbers sorted by estimated linearization point, with ties broken by
   * completion order.
   */
  private static int[] sortedBy(long[] hints, long[] ends) {
    Integer[] boxed = new Integer[hints.length];
    Arrays.setAll(boxed, i -> i);
    Arrays.sort(
        boxed,
        (a, b) ->
            hints[a] != hints[b]
                ? Long.compare(hints[a], hints[b])
                : Long.compare(ends[a], ends[b]));
    return Arrays.stream(boxed).mapToInt(Integer::intValue).toArray();
  }
}
