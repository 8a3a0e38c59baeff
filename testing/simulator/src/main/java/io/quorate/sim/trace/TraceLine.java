// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.trace;

import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * One thing that happened in a simulated world.
 *
 * @param number ordinal in the run, from 1
 * @param nanos virtual time
 * @param at where: a node, a client, or "world"
 * @param peer the other end of a message; null if there is none
 * @param what formatted when shown, so it must be immutable
 */
public record TraceLine(
    long number, long nanos, TraceKind kind, String at, @Nullable String peer, Object what) {
  /** What is told when the faults of a run end, and with them the work of its clients. */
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

  /** Virtual time for people: seconds with six digits. */
  public static String time(long nanos) {
    long micros = nanos / 1_000;
    return String.format(Locale.ROOT, "%5d.%06d", micros / 1_000_000, micros % 1_000_000);
  }
}
