// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.check;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Computes the period during which a key held each value, using the method of Gibbons and Korach.
 * Only values with a single writer are considered.
 *
 * <p>Every operation that writes or reads a value overlaps that value's period, and periods are
 * disjoint. If an operation of period A completes before one of period B is invoked, A precedes B.
 * Two periods that must each precede the other prove that no linearization exists. Otherwise, the
 * order of the periods is a good heuristic for the search.
 */
final class ValueLifetimeAnalyzer {
  /**
   * Evidence of a linearizability violation: two values, each of which must have been written
   * before the other.
   *
   * @param reasons the explanation of both orderings
   * @param window the conflicting operations and the writers of both values
   */
  record OrderingConflict(String value, String otherValue, String reasons, List<Operation> window) {
    String text() {
      return "value " + value + " must come before " + otherValue + ", because " + reasons;
    }
  }

  private static final class ValueInterval {
    private final String value;
    private @Nullable Operation writer;
    private @Nullable Operation firstEnded;
    private @Nullable Operation lastCalled;
    private boolean initial;
    private long minIndex = Long.MAX_VALUE;

    ValueInterval(String value) {
      this.value = value;
    }

    void add(Operation operation, long endedAt) {
      if (endedAt < endedAt()) {
        firstEnded = operation;
      }
      if (operation.index() > 0) {
        minIndex = Math.min(minIndex, operation.index());
      }
      if (operation.calledAt() > calledAt()) {
        lastCalled = operation;
      }
    }

    long endedAt() {
      return initial ? -1 : firstEnded == null ? Long.MAX_VALUE : firstEnded.endedAt();
    }

    long calledAt() {
      return lastCalled == null ? -1 : lastCalled.calledAt();
    }

    boolean isForward() {
      return endedAt() < calledAt();
    }
  }

  private final Map<Integer, ValueInterval> periodOf = new HashMap<>();
  private final List<ValueInterval> periods = new ArrayList<>();
  private @Nullable OrderingConflict conflict;
  private @Nullable Operation unwritten;
  private long @Nullable [] forwardStarts;
  private long[] forwardEnds = {};

  private ValueLifetimeAnalyzer() {}

  /**
   * Computes the interval during which the key held each of its values.
   *
   * @param answers each operation's response, by position; null if it is indeterminate
   * @return the periods, or null if the model cannot identify the values
   */
  static @Nullable ValueLifetimeAnalyzer of(
      Model<?> model, List<Operation> operations, @Nullable Answer[] answers) {
    ValueLifetimeAnalyzer periods = new ValueLifetimeAnalyzer();
    Map<String, Integer> writers = new HashMap<>();
    @Nullable Touch[] touches = new @Nullable Touch[answers.length];
    String initial = model.initialValue();
    if (initial == null) {
      return null;
    }
    writers.merge(initial, 1, Integer::sum);
    for (int operationIndex = 0; operationIndex < answers.length; operationIndex++) {
      Touch touch = model.touch(operations.get(operationIndex).call(), answers[operationIndex]);
      touches[operationIndex] = touch;
      if (touch == null) {
        return null;
      }
      if (touch.leaves() != null) {
        writers.merge(touch.leaves(), 1, Integer::sum);
      }
    }
    periods.collect(operations, answers, touches, writers, initial);
    periods.detectConflicts();
    return periods;
  }

  /** Returns an operation that read a value that was never written, or null. */
  @Nullable Operation readOfUnwrittenValue() {
    return unwritten;
  }

  /**
   * Returns two values whose ordering constraints contradict each other, or null if there are none.
   */
  @Nullable OrderingConflict conflict() {
    return conflict;
  }

  /**
   * Returns the lowest log index among the operations that read or wrote the same value as this
   * operation, or {@code Long.MAX_VALUE} if none is known.
   */
  long minIndex(int operationIndex) {
    ValueInterval period = periodOf.get(operationIndex);
    return period == null ? Long.MAX_VALUE : period.minIndex;
  }

  /** Returns true if the operation is the write that starts the lifetime of a value. */
  boolean isWriter(int operationIndex, Operation operation) {
    ValueInterval period = periodOf.get(operationIndex);
    return period != null && operation.equals(period.writer);
  }

  /** Estimates an operation's linearization point, as a position among the events. */
  long estimateLinearizationPoint(int operationIndex, long endedAt) {
    ValueInterval period = periodOf.get(operationIndex);
    return period == null ? endedAt : estimateWritePosition(period);
  }

  private void collect(
      List<Operation> operations,
      @Nullable Answer[] answers,
      @Nullable Touch[] touches,
      Map<String, Integer> writers,
      String initialValue) {
    Map<String, ValueInterval> byValue = new HashMap<>();
    if (writers.getOrDefault(initialValue, 0) == 1) {
      ValueInterval initial = new ValueInterval(initialValue);
      initial.initial = true;
      byValue.put(initialValue, initial);
      periods.add(initial);
    }
    for (int operationIndex = 0; operationIndex < touches.length; operationIndex++) {
      Touch touch = touches[operationIndex];
      if (touch == null || touch.leaves() == null) {
        continue;
      }
      Operation operation = operations.get(operationIndex);
      ValueInterval period = new ValueInterval(touch.leaves());
      period.writer = operation;
      boolean unique = writers.getOrDefault(touch.leaves(), 0) == 1;
      if (unique) {
        byValue.put(touch.leaves(), period);
      }
      if (unique || answers[operationIndex] != null) {
        period.add(
            operation, answers[operationIndex] == null ? Long.MAX_VALUE : operation.endedAt());
        periods.add(period);
        periodOf.put(operationIndex, period);
      }
    }
    for (int operationIndex = 0; operationIndex < touches.length; operationIndex++) {
      Touch touch = touches[operationIndex];
      if (touch == null || touch.sees() == null) {
        continue;
      }
      Operation operation = operations.get(operationIndex);
      ValueInterval period = byValue.get(touch.sees());
      if (period != null) {
        period.add(operation, operation.endedAt());
        periodOf.putIfAbsent(operationIndex, period);
      } else if (!writers.containsKey(touch.sees())) {
        unwritten = operation;
      }
    }
  }

  /**
   * Detects conflicts using the zone conditions of Gibbons and Korach: forward intervals must not
   * overlap, and must not contain a backward interval. An interval is forward if one of its
   * operations completes before another is invoked, and backward otherwise.
   */
  private void detectConflicts() {
    List<ValueInterval> forward = new ArrayList<>();
    for (ValueInterval period : periods) {
      if (period.isForward()) {
        forward.add(period);
      }
    }
    forward.sort(Comparator.comparingLong(ValueInterval::endedAt));
    for (int i = 1; i < forward.size() && conflict == null; i++) {
      conflict = conflict(forward.get(i - 1), forward.get(i));
    }
    long[] starts = forward.stream().mapToLong(ValueInterval::endedAt).toArray();
    forwardStarts = starts;
    forwardEnds = forward.stream().mapToLong(ValueInterval::calledAt).toArray();
    for (int i = 0; i < periods.size() && conflict == null; i++) {
      ValueInterval period = periods.get(i);
      if (!period.isForward()) {
        int at = lastStartingBefore(starts, period.calledAt());
        conflict = at < 0 ? null : conflict(forward.get(at), period);
      }
    }
  }

  private static int lastStartingBefore(long[] starts, long position) {
    int found = Arrays.binarySearch(starts, position);
    return found >= 0 ? found - 1 : -found - 2;
  }

  private static @Nullable OrderingConflict conflict(ValueInterval one, ValueInterval two) {
    Operation a = one.firstEnded;
    Operation b = two.lastCalled;
    Operation c = two.firstEnded;
    Operation d = one.lastCalled;
    boolean contradicts = one.endedAt() < two.calledAt() && two.endedAt() < one.calledAt();
    if (!contradicts || b == null || c == null || d == null) {
      return null;
    }
    String before =
        a == null ? "it is the initial value" : a + " completed before " + b + " was invoked";
    String after =
        "; but it must also come after that value, because "
            + c
            + " completed before "
            + d
            + " was invoked";
    List<Operation> window =
        Stream.of(one.writer, two.writer, a, b, c, d)
            .filter(Objects::nonNull)
            .distinct()
            .sorted(Comparator.comparingInt(Operation::id))
            .toList();
    return new OrderingConflict(
        displayValue(one.value), displayValue(two.value), before + after, window);
  }

  private static String displayValue(String value) {
    return value.startsWith("=") ? value.substring(1) : value;
  }

  /**
   * Estimates when the value was written, as a position in the event sequence. Avoids the intervals
   * during which the key is known to have held another value.
   */
  private long estimateWritePosition(ValueInterval period) {
    long[] starts = forwardStarts;
    long end = period.endedAt();
    if (starts == null || period.isForward()) {
      return end;
    }
    int at = lastStartingBefore(starts, end);
    boolean inside = at >= 0 && end < forwardEnds[at];
    return inside ? starts[at] - 1 : end;
  }
}
