// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.trace;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The trace of a run, as readable lines and as a hash. Two runs with equal hashes had the same
 * events at the same times and in the same order.
 *
 * <p>The most recent lines are always kept for failure reports. Keeping all lines is optional.
 */
public final class TraceLog {
  private static final int RECENT_MAX = 512;
  private static final int ALL_MAX = 2_000_000;

  private final ArrayDeque<TraceLine> recent = new ArrayDeque<>(RECENT_MAX);
  private final @Nullable List<TraceLine> all;
  private long hash = 0xcbf29ce484222325L;
  private long count;

  /**
   * Creates an empty trace.
   *
   * @param capture whether to keep all lines
   */
  public TraceLog(boolean capture) {
    all = capture ? new ArrayList<>() : null;
  }

  /** Mixes a number into the trace hash without adding a line. */
  public void mix(long value) {
    long x = (hash ^ value) * 0x9e3779b97f4a7c15L;
    hash = x ^ (x >>> 29);
  }

  /** Mixes a string into the trace hash without adding a line. */
  public void mix(String text) {
    mix(text.hashCode());
  }

  /**
   * Adds a line to the trace. The trace hash includes the time, kind, endpoints and {@code digest},
   * but not the description.
   */
  public void add(
      long nanos, TraceKind kind, String at, @Nullable String peer, Object what, long digest) {
    count++;
    mix(nanos);
    mix(kind.ordinal());
    mix(at);
    if (peer != null) {
      mix(peer);
    }
    mix(digest);
    TraceLine line = new TraceLine(count, nanos, kind, at, peer, what);
    if (recent.size() == RECENT_MAX) {
      recent.pollFirst();
    }
    recent.addLast(line);
    if (all != null && all.size() < ALL_MAX) {
      all.add(line);
    } else if (all != null && all.size() == ALL_MAX) {
      String notice = "the trace is limited to " + ALL_MAX + " lines; later events are omitted";
      all.add(new TraceLine(count, nanos, TraceKind.NOTE, at, null, notice));
    }
  }

  /** Returns the hash of the trace so far. */
  public long hash() {
    return hash;
  }

  /** Returns the number of lines added so far. */
  public long count() {
    return count;
  }

  /** Returns all lines if capturing is enabled, and otherwise the most recent ones. */
  public List<TraceLine> lines() {
    return all != null ? new ArrayList<>(all) : new ArrayList<>(recent);
  }

  /** Returns up to {@code limit} of the most recent lines, oldest first. */
  public List<TraceLine> newest(long limit) {
    List<TraceLine> lines = new ArrayList<>();
    for (var back = recent.descendingIterator(); back.hasNext() && lines.size() < limit; ) {
      lines.add(back.next());
    }
    Collections.reverse(lines);
    return lines;
  }
}
