// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.greeting;

import java.util.ArrayList;
import java.util.List;

/**
 * The starts of a replica that its folder knows of, the last ones by their ids.
 *
 * @param generation 0 for the folder of a first start; one that takes the place of a lost disk has
 *     more than the one before
 * @param first number of the start with the first id
 * @param ids of the last starts, oldest first; empty: none is known
 */
public record Starts(long generation, long first, List<Long> ids) {
  /** Of how many starts the ids are kept; older ones are believed. */
  public static final int KEPT_MAX = 256;

  /** No start is known. */
  public static final Starts NONE = new Starts(0, 1, List.of());

  /** Keeps its own copy. */
  public Starts {
    ids = List.copyOf(ids);
  }

  /** Whether nothing is known. */
  public boolean isEmpty() {
    return ids.isEmpty();
  }

  /** The newest start; there must be one. */
  public Start last() {
    return new Start(generation, first + ids.size() - 1, ids.getLast());
  }

  /** These and one more. */
  public Starts with(long id) {
    List<Long> longer = new ArrayList<>(ids);
    longer.add(id);
    int dropped = Math.max(0, longer.size() - KEPT_MAX);
    return new Starts(generation, first + dropped, longer.subList(dropped, longer.size()));
  }

  /** The same starts, on a folder that counts as a later one. */
  public Starts inGeneration(long later) {
    return new Starts(later, first, ids);
  }

  /** Returns true if exactly this start is listed, which proves that it is the same directory. */
  public boolean contain(Start met) {
    long at = met.number() - first;
    return met.generation() == generation && at >= 0 && include(met);
  }

  /** Whether a replica with this memory has been through the start in which another one met it. */
  public boolean include(Start met) {
    if (met.generation() != generation) {
      return met.generation() < generation;
    }
    long at = met.number() - first;
    return at < 0 || (at < ids.size() && ids.get((int) at) == met.id());
  }
}
