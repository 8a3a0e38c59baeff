// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.greeting;

import java.util.ArrayList;
import java.util.List;

/**
 * The history of a replica's startups, stored in its data directory. Peers use it to detect that
 * the directory was replaced by an older copy.
 *
 * @param generation the directory's creation stamp, which is unrelated to backend switches. It is 0
 *     for the original directory, and increases when a lost disk is replaced
 * @param first the sequence number of the oldest startup in {@code ids}
 * @param ids the ids of the most recent starts, oldest first; empty if none is known
 */
public record Starts(long generation, long first, List<Long> ids) {
  /**
   * The maximum number of startup ids in the history. If a peer refers to a startup that is too old
   * to be listed, the startup is assumed to belong to this history.
   */
  public static final int KEPT_MAX = 256;

  /** The empty history. */
  public static final Starts NONE = new Starts(0, 1, List.of());

  /** Makes an immutable copy of the list. */
  public Starts {
    ids = List.copyOf(ids);
  }

  /** Returns true if no startup has been recorded. */
  public boolean isEmpty() {
    return ids.isEmpty();
  }

  /** Returns the most recent startup. The history must not be empty. */
  public Start last() {
    return new Start(generation, first + ids.size() - 1, ids.getLast());
  }

  /** Returns a copy of this history with a new startup appended. */
  public Starts with(long id) {
    List<Long> longer = new ArrayList<>(ids);
    longer.add(id);
    int dropped = Math.max(0, longer.size() - KEPT_MAX);
    return new Starts(generation, first + dropped, longer.subList(dropped, longer.size()));
  }

  /** Returns a copy of this history with the given creation stamp. */
  public Starts inGeneration(long later) {
    return new Starts(later, first, ids);
  }

  /**
   * Returns true if this history contains the given startup, which proves that the startup used the
   * same data directory.
   */
  public boolean contain(Start met) {
    long at = met.number() - first;
    return met.generation() == generation && at >= 0 && include(met);
  }

  /**
   * Returns true if this history is consistent with a startup that a peer has recorded: that
   * startup is listed, is too old to be listed, or belongs to an earlier directory.
   */
  public boolean include(Start met) {
    if (met.generation() != generation) {
      return met.generation() < generation;
    }
    long at = met.number() - first;
    return at < 0 || (at < ids.size() && ids.get((int) at) == met.id());
  }
}
