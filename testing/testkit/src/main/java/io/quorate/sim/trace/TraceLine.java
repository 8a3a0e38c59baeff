// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.trace;

import java.util.Locale;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * One event in the trace of a simulation.
 *
 * @param number sequence number in the run, from 1
 * @param nanos virtual time
 * @param at the location: a node, a client, or "world"
 * @param peer the other endpoint of a message, or null if there is none
 * @param what the description; it is formatted lazily, so it must be immutable
 */
public record TraceLine(
    long number, long nanos, TraceKind kind, String at, @Nullable String peer, Object what) {
  /** The text that marks the end of the faults and of the client workload. */
  public static final String END_OF_FAULTS = "all faults end";

  @Override
  public String toString() {
    StringBuilder line = new StringBuilder(120);
    line.append(time(nanos)).append("  ").append(at);
    if (peer != null) {
      boolean arrives = kind == TraceKind.DELIVER || peer.equals("store");
      line.append(arrives ? " <- " : " -> ").append(peer);
    }
    while (line.length() < 26) {
      line.append(' ');
    }
    return line.append("  ").append(kind.word()).append("  ").append(what).toString();
  }

  /** Returns a description that is formatted only if the line is shown. */
  public static Object lazy(Supplier<String> text) {
    return new Object() {
      @Override
      public String toString() {
        return text.get();
      }
    };
  }

  /** Formats virtual time as seconds with six decimal places. */
  public static String time(long nanos) {
    long micros = nanos / 1_000;
    return String.format(Locale.ROOT, "%5d.%06d", micros / 1_000_000, micros % 1_000_000);
  }
}
