// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.identity;

import java.util.ArrayList;
import java.util.List;

/**
 * The history of a directory's starts. Peers use it to detect that the directory was replaced by an
 * older copy, which has the same id.
 *
 * @param first the number of the oldest start in {@code ids}, counted from 1
 * @param ids the random ids of the most recent starts, oldest first
 */
record Starts(long first, List<Long> ids) {
  static final Starts NONE = new Starts(1, List.of());

  /** A start that is too old to be listed is assumed to belong to the history. */
  private static final int KEPT_MAX = 256;

  /** One start. Its id distinguishes copies of a directory with the same number of starts. */
  record Start(long number, long id) {}

  Starts {
    ids = List.copyOf(ids);
  }

  boolean isEmpty() {
    return ids.isEmpty();
  }

  /** Returns the most recent start. The history must not be empty. */
  Start last() {
    return new Start(first + ids.size() - 1, ids.getLast());
  }

  Starts with(long id) {
    List<Long> longer = new ArrayList<>(ids);
    longer.add(id);
    int dropped = Math.max(0, longer.size() - KEPT_MAX);
    return new Starts(first + dropped, longer.subList(dropped, longer.size()));
  }

  boolean includes(Start start) {
    long at = start.number - first;
    return at < 0 || (at < ids.size() && ids.get((int) at) == start.id);
  }
}
