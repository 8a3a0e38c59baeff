// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.check;

import io.quorate.api.ReadConsistency;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Checks that the indexes seen by each client never decrease. A read must see at least the highest
 * index that the client received before invoking it, and a command must get a higher one. A local
 * read must also see at least its requested index.
 *
 * <p>{@link Tokens#ALWAYS} assumes that clients pass their latest index to local reads and make no
 * bounded reads.
 */
public final class SessionMonotonic {
  private static final String PROPERTY = "session order";

  /** How clients choose the minimum index of local reads. */
  public enum Tokens {
    /** Clients always pass the highest index received, so any older read is a violation. */
    ALWAYS,

    /**
     * Clients may pass any minimum index. A local read must be at least as recent as that index,
     * and a bounded read has no minimum. Later commands and linearizable reads must not return a
     * lower index than either kind of read did.
     */
    AS_PASSED,

    /**
     * Like {@link #AS_PASSED}, but bounded and local reads do not constrain later operations. Use
     * this if a follower can be ahead of its leader.
     */
    UNBINDING
  }

  private SessionMonotonic() {}

  /** Checks all operations that returned an index, with {@link Tokens#ALWAYS}. */
  public static Verdict check(History history) {
    return check(history, Tokens.ALWAYS);
  }

  /** Checks all operations that returned an index. */
  public static Verdict check(History history, Tokens tokens) {
    Map<Integer, Operation> newest = new HashMap<>();
    @Nullable Operation[] floors = new @Nullable Operation[history.size()];
    int checked = 0;
    for (int at = 0; at < history.eventCount(); at++) {
      int id = history.event(at) >> 1;
      Operation operation = history.operation(id);
      Operation known = newest.get(operation.client());
      if ((history.event(at) & 1) == 0) {
        floors[id] = known;
      } else if (operation.outcome() == Outcome.OK && operation.index() > 0) {
        checked++;
        boolean free = tokens != Tokens.ALWAYS && operation.mayBeStale();
        Operation floor = free ? null : floors[id];
        boolean isCommand = operation.consistency() == null;
        if (floor != null && operation.index() < floor.index() + (isCommand ? 1 : 0)) {
          return violated(operation, floor);
        }
        if (operation.consistency() instanceof ReadConsistency.Local local
            && operation.index() < local.minIndex()) {
          String text =
              operation
                  + " saw index "
                  + operation.index()
                  + ", which is below the minimum index of "
                  + local;
          return new Verdict.Violated(PROPERTY, List.of(operation), PROPERTY + ": " + text);
        }
        boolean binds = tokens != Tokens.UNBINDING || !operation.mayBeStale();
        if (binds && (known == null || operation.index() > known.index())) {
          newest.put(operation.client(), operation);
        }
      }
    }
    return new Verdict.Passed(PROPERTY, checked, 0, 0);
  }

  private static Verdict violated(Operation operation, Operation floor) {
    List<Operation> window = List.of(floor, operation);
    String text =
        PROPERTY
            + ": "
            + operation
            + " returned index "
            + operation.index()
            + ", although "
            + floor
            + " had already returned index "
            + floor.index()
            + "\n\n"
            + ViolationDiagram.drawTable(window, Long.MAX_VALUE, List.of(operation));
    return new Verdict.Violated(PROPERTY, window, text);
  }
}
