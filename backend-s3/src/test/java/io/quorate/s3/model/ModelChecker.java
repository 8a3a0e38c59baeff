// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.model;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Explores every interleaving of the model's transitions within the given bounds. */
final class ModelChecker {

  /**
   * The result of a search.
   *
   * @param states the number of distinct states visited
   * @param violation the first violation found, or null if there is none
   * @param steps the steps that lead to the violation
   * @param exhaustive whether the state space was fully explored
   */
  record Result(
      int states,
      @Nullable SafetyViolationException violation,
      List<String> steps,
      boolean exhaustive) {
    @Override
    public String toString() {
      String end = violation == null ? "no violation found" : violation.getMessage();
      return String.join("\n", steps)
          + "\n"
          + end
          + ", "
          + states
          + " states, exhaustive: "
          + exhaustive;
    }
  }

  private record Step(@Nullable Step before, String format, Object[] details) {
    String text() {
      return format.formatted(details);
    }
  }

  private record SearchNode(ModelState state, @Nullable Step by) {}

  private final int statesMax;
  private final boolean shortestFirst;
  private final FingerprintSet visited = new FingerprintSet();
  private final Deque<SearchNode> frontier = new ArrayDeque<>();

  private ModelChecker(int statesMax, boolean shortestFirst) {
    this.statesMax = statesMax;
    this.shortestFirst = shortestFirst;
  }

  /** Searches breadth-first for the shortest counterexample, storing the path to each state. */
  static Result breadthFirst(ModelBounds scope, int statesMax) {
    return new ModelChecker(statesMax, true).run(new ModelState(scope));
  }

  /**
   * Searches depth-first without storing paths, so that memory is needed mainly for fingerprints.
   */
  static Result depthFirst(ModelBounds scope, int statesMax) {
    return new ModelChecker(statesMax, false).run(new ModelState(scope));
  }

  private Result run(ModelState first) {
    visited.add(first.fingerprint());
    frontier.add(new SearchNode(first, null));
    while (!frontier.isEmpty() && visited.size() < statesMax) {
      SearchNode from = shortestFirst ? frontier.removeFirst() : frontier.removeLast();
      try {
        ProtocolModel.next(
            from.state, (next, format, details) -> visit(from, next, format, details));
      } catch (SafetyViolationException broken) {
        return new Result(visited.size(), broken, steps(from.by), false);
      }
    }
    return new Result(visited.size(), null, List.of(), frontier.isEmpty());
  }

  private void visit(SearchNode from, ModelState next, String format, Object[] details) {
    if (visited.add(next.fingerprint())) {
      frontier.addLast(
          new SearchNode(next, shortestFirst ? new Step(from.by, format, details) : null));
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
