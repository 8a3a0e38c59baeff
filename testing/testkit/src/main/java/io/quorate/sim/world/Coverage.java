// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.world;

import java.util.HashMap;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/** Counters for rare events, which show whether the simulation actually exercises them. */
public final class Coverage {
  private final Map<String, Long> counts = new HashMap<>();

  /** Increments a counter. */
  public void hit(String name) {
    hit(name, 1);
  }

  /** Adds to a counter. */
  public void hit(String name, long times) {
    counts.merge(name, times, Long::sum);
  }

  /** Returns the value of a counter. */
  public long count(String name) {
    return counts.getOrDefault(name, 0L);
  }

  /** Returns a copy of all counters by name. */
  public SortedMap<String, Long> counts() {
    return new TreeMap<>(counts);
  }
}
