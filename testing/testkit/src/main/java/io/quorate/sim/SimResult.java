// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim;

import io.quorate.sim.trace.TraceLine;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/**
 * The result of a simulation run.
 *
 * @param plan the plan that was run
 * @param failure a description of the failure, or null if the run passed
 * @param failedAtNanos the virtual time of the failure, or of the end of the run
 * @param reproduce a shell command that reproduces the run
 * @param hash a hash of all events, equal for identical runs
 * @param undecided whether the only failure is a check that reached its limits without a verdict
 * @param trace the full trace if it was captured, otherwise its last lines
 */
public record SimResult(
    SimPlan plan,
    @Nullable String failure,
    long failedAtNanos,
    String reproduce,
    long hash,
    boolean undecided,
    Counts counts,
    SortedMap<String, Long> coverage,
    List<TraceLine> trace) {

  /**
   * Statistics of a run.
   *
   * @param events simulator events processed
   * @param messages messages sent between replicas
   * @param lost messages lost
   * @param faults faults injected
   * @param operations operations invoked by clients
   * @param completed operations that returned a result
   * @param commands distinct commands applied
   * @param elections elections won
   */
  public record Counts(
      long events,
      long messages,
      long lost,
      long faults,
      long operations,
      long completed,
      long commands,
      long elections) {}

  /** Returns true if all checks passed. */
  public boolean passed() {
    return failure == null;
  }

  /** Returns {@code passed}, {@code failed} or {@code undecided}. Only the first is a success. */
  public String verdict() {
    return passed() ? "passed" : undecided ? "undecided" : "failed";
  }

  /** Returns the trace hash in hexadecimal. */
  public String hashText() {
    return HexFormat.of().toHexDigits(hash);
  }

  /** Returns a one-line summary if the run passed, or a detailed report otherwise. */
  public String report() {
    if (failure == null) {
      return String.format(
          Locale.ROOT,
          "seed %d: ok, %d events, %d messages (%d lost), %d faults, %d operations (%d completed),"
              + " %d elections, trace %s",
          plan.seed(),
          counts.events(),
          counts.messages(),
          counts.lost(),
          counts.faults(),
          counts.operations(),
          counts.completed(),
          counts.elections(),
          hashText());
    }
    StringBuilder text = new StringBuilder();
    text.append("seed ").append(plan.seed()).append(undecided ? ": UNDECIDED at " : ": FAILED at ");
    text.append(TraceLine.time(failedAtNanos).trim()).append(" s: ").append(failure).append('\n');
    text.append("  ").append(reproduce).append('\n');
    int shown = Math.min(trace.size(), 40);
    for (TraceLine line : trace.subList(trace.size() - shown, trace.size())) {
      text.append("  ").append(line).append('\n');
    }
    return text.toString();
  }
}
