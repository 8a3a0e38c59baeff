// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim;

import io.quorate.sim.fault.ScriptDurations;
import io.quorate.sim.trace.SpaceTime;
import io.quorate.sim.trace.TraceKind;
import io.quorate.sim.trace.TraceLine;
import java.util.List;
import java.util.Locale;

/**
 * Formats a minimized failing run as a runnable {@link SimScript}. Comments in the script show the
 * failure, the earlier faults and role changes, and the last events with one column per replica.
 */
public final class AnnotatedTrace {
  private static final int KEY_EVENTS_MAX = 100;
  private static final int LAST_LINES_MAX = 200;

  private AnnotatedTrace() {}

  /**
   * Returns the annotated script.
   *
   * @param original the original failing run
   * @param minimized the minimized run, with its full trace
   * @param replay the shell command that runs the script
   */
  public static String of(SimResult original, SimResult minimized, String replay) {
    StringBuilder text = new StringBuilder();
    appendComment(text, minimized.verdict() + ": " + minimized.failure());
    appendComment(text, "found by   " + original.reproduce());
    appendComment(text, "replay     " + replay);
    appendComment(text, "minimized  " + difference(original.plan(), minimized.plan()));
    text.append(SimScript.text(minimized.plan()));
    List<TraceLine> lines = minimized.trace();
    int last = Math.max(0, lines.size() - LAST_LINES_MAX);
    List<TraceLine> keyEvents =
        lines.subList(0, last).stream().filter(line -> isKeyEvent(line.kind())).toList();
    appendComment(text, "");
    appendComment(text, "Earlier faults, restarts, role changes and snapshots:");
    if (keyEvents.size() > KEY_EVENTS_MAX) {
      appendComment(text, "(the last " + KEY_EVENTS_MAX + " of " + keyEvents.size() + ")");
    }
    for (TraceLine line :
        keyEvents.subList(Math.max(0, keyEvents.size() - KEY_EVENTS_MAX), keyEvents.size())) {
      appendComment(text, line.toString());
    }
    appendComment(text, "");
    appendComment(text, "The last " + (lines.size() - last) + " of " + lines.size() + " events:");
    appendComment(text, SpaceTime.draw(lines.subList(last, lines.size())).stripTrailing());
    return text.toString();
  }

  /** Returns a one-line summary of what minimization removed. */
  public static String difference(SimPlan original, SimPlan minimized) {
    return String.format(
        Locale.ROOT,
        "time %s (was %s), faults %d (was %d), clients %d (was %d)%s%s",
        ScriptDurations.format(minimized.timeNanos()),
        ScriptDurations.format(original.timeNanos()),
        minimized.faults().size(),
        original.faults().size(),
        minimized.workload().clients(),
        original.workload().clients(),
        original.features().isEmpty()
            ? ""
            : ", features "
                + minimized.features().size()
                + " (was "
                + original.features().size()
                + ")",
        minimized.hasCalmNetwork() && !original.hasCalmNetwork() ? ", reliable network" : "");
  }

  private static boolean isKeyEvent(TraceKind kind) {
    return switch (kind) {
      case FAULT, LIFE, ROLE, SNAPSHOT, VIOLATION -> true;
      case SEND, DELIVER, DROP, PERSIST, COMMIT, CALL, REPLY, NOTE, STORE, EFFECT, IGNORED -> false;
    };
  }

  private static void appendComment(StringBuilder text, String lines) {
    for (String line : lines.split("\n", -1)) {
      text.append(("# " + line).stripTrailing()).append('\n');
    }
  }
}
