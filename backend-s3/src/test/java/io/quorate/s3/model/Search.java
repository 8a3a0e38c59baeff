// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.model;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Explores every interleaving of transitions within a scope. */
final class Search {

  /**
   * The result of a search.
   *
   * @param states the number of distinct states visited
   * @param violation the first violation found, or null if there is none
   * @param steps the steps that lead to the violation
   * @param whole whether the state space was fully explored
   */
  record Result(int states, @Nullable Violation violation, List<String> steps, boolean whole) {
    @Override
    public String toString() {
      String end = violation == null ? "no violation found" : violation.getMessage();
      return String.join("\n", steps)
          + "\n"
          + end
          + ", "
          + states
          + " states, exhaustive: "
          + whole;
    }
  }

  private record Step(@Nullable Step before, String what, Object[] details) {
    String text() {
      return what.formatted(details);
    }
  }

  private record Reached(State state, @Nullable Step by) {}

  private final int statesMax;
  private final boolean shortestFirst;
  private final Fingerprints met = new Fingerprints();
  private final Deque<Reached> open = new ArrayDeque<>();

  private Search(int statesMax, boolean shortestFirst) {
    this.statesMax = statesMax;
    this.shortestFirst = shortestFirst;
  }

  /** Searches breadth-first for the shortest counterexample, storing the path to each state. */
  static Result forShortest(Scope scope, int statesMax) {
    return new Search(statesMax, true).run(new State(scope));
  }

  /**
   * Searches depth-first without storing paths, so that memory is needed mainly for fingerprints.
   */
  static Result through(Scope scope, int statesMax) {
    return new Search(statesMax, false).run(new State(scope));
  }

  private Result run(State first) {
    met.add(first.fingerprint());
    open.add(new Reached(first, null));
    while (!open.isEmpty() && met.size() < statesMax) {
      Reached from = shortestFirst ? open.removeFirst() : open.removeLast();
      try {
        Protocol.next(from.state, (next, what, details) -> reach(from, next, what, details));
      } catch (Violation broken) {
        return new Result(met.size(), broken, steps(from.by), false);
      }
    }
    return new Result(met.size(), null, List.of(), open.isEmpty());
  }

  private void reach(Reached from, State next, String what, Object[] details) {
    if (met.add(next.fingerprint())) {
      open.addLast(new Reached(next, shortestFirst ? new Step(from.by, what, details) : null));
    }
  }

  private static List<String> steps(@Nullable Step last) {
    List<String> steps = new ArrayList<>();
    for (Step step = last; step != null; step = step.before) {
      steps.add(0, step.text());
    }
    return steps;
  }
}
