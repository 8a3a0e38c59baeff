// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.machine;

import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Detects a state machine that throws an exception for every command. No other check detects this,
 * because all replicas throw the same exceptions. Outcomes are accumulated across seeds, because in
 * a short run all commands may happen to fail.
 *
 * @hidden
 */
public final class CommandFailureTracker {
  private static final int CONCLUSIVE_FAILURES = 100;

  private final Map<Integer, String> firstFailureByVersion = new TreeMap<>();
  private final Set<Integer> versionsWithSuccess = new TreeSet<>();
  private long failures;

  /** Creates an empty tracker. */
  public CommandFailureTracker() {}

  void add(AppliedCommand applied, ExecutionLog log) {
    if (applied.outcome().thrown() != null) {
      failures++;
      firstFailureByVersion.computeIfAbsent(
          applied.version(), version -> log.format(applied) + " -> " + applied.outcome().thrown());
    } else if (!applied.isUpgrade()) {
      versionsWithSuccess.add(applied.version());
    }
  }

  /**
   * Returns true if no command has succeeded and at least {@code CONCLUSIVE_FAILURES} commands have
   * thrown an exception.
   */
  public boolean isConclusive() {
    return failures >= CONCLUSIVE_FAILURES && versionsWithSuccess.isEmpty();
  }

  /**
   * Returns an error message if there is a state machine version under which every command threw an
   * exception, or null otherwise.
   */
  public @Nullable String problem() {
    for (Map.Entry<Integer, String> first : firstFailureByVersion.entrySet()) {
      if (!versionsWithSuccess.contains(first.getKey())) {
        return "every command threw an exception under version "
            + first.getKey()
            + "; fix apply(), or make the clients submit valid commands\n  first failure: "
            + first.getValue();
      }
    }
    return null;
  }
}
