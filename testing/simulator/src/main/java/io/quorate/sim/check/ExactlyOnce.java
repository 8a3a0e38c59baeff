// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.check;

import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Checks client outcomes against the log. Every command must be applied at most once. An
 * acknowledged command must be applied at the index reported to its client, and a rejected command
 * must not be applied.
 */
public final class ExactlyOnce {
  private static final String PROPERTY = "exactly once";

  private ExactlyOnce() {}

  /**
   * Checks all session commands.
   *
   * @param effects all applied commands, taken from a fully caught-up replica
   */
  public static Verdict check(History history, List<Effect> effects) {
    Map<Integer, Long> indexOf = new HashMap<>();
    for (Effect effect : effects) {
      Long earlier = indexOf.putIfAbsent(effect.operation(), effect.index());
      if (earlier != null) {
        Operation operation = history.operation(effect.operation());
        return violated(
            operation, "took effect twice, at indexes " + earlier + " and " + effect.index());
      }
    }
    int commands = 0;
    for (int id = 0; id < history.size(); id++) {
      Operation operation = history.operation(id);
      Long index = indexOf.get(id);
      if (operation.consistency() != null) {
        if (index != null) {
          return violated(operation, "is a read, but was applied at index " + index);
        }
        continue;
      }
      commands++;
      if (operation.outcome() == Outcome.OK && index == null) {
        return violated(operation, "was acknowledged, but never took effect");
      }
      if (operation.outcome() == Outcome.FAIL && index != null) {
        return violated(
            operation, "was reported as not applied, but took effect at index " + index);
      }
      if (index != null && operation.index() != 0 && operation.index() != index) {
        return violated(
            operation,
            "returned index " + operation.index() + ", but took effect at index " + index);
      }
    }
    return new Verdict.Passed(PROPERTY, commands, 0, effects.size());
  }

  private static Verdict violated(Operation operation, String what) {
    return new Verdict.Violated(
        PROPERTY, List.of(operation), PROPERTY + ": " + operation + " " + what);
  }
}
