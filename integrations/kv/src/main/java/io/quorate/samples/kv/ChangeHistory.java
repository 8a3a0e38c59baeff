// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.samples.kv;

import io.quorate.samples.kv.KvResult.Change;
import io.quorate.samples.kv.KvResult.Changes;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;

/** The most recent changes, kept for watchers. The history is bounded in count and size. */
final class ChangeHistory {
  static final int CHANGES_MAX = 8192;
  static final long CHARACTERS_MAX = 4L << 20;

  /**
   * The smallest gap between log indexes that indicates a restore or forced recovery. These
   * operations skip about a million indexes for each second since the previous recovery.
   */
  private static final long SKIPPED_MIN = 500_000;

  private final ArrayDeque<Change> changes = new ArrayDeque<>();
  private long characters;

  /** Revision of the last evicted change, or 0 if there is none. */
  private long lastEvicted;

  void add(Change change) {
    changes.add(change);
    characters += weight(change);
    while (changes.size() > CHANGES_MAX || (characters > CHARACTERS_MAX && changes.size() > 1)) {
      Change oldest = changes.remove();
      characters -= weight(oldest);
      lastEvicted = oldest.revision();
    }
  }

  /**
   * Returns the changes after revision {@code since}.
   *
   * @param last the revision of the last command that the store has applied
   * @param index the index of the last command of any kind that the replica has applied
   */
  Changes since(String prefix, long since, int limit, long last, long index) {
    List<Change> found = new ArrayList<>();
    long upTo = Math.max(since, index);
    for (Change change : changes) {
      if (change.revision() > since && change.key().startsWith(prefix)) {
        if (found.size() == limit) {
          upTo = found.isEmpty() ? since : found.get(found.size() - 1).revision();
          break;
        }
        found.add(change);
      }
    }
    return new Changes(found, upTo, last, since < lastEvicted || isUndone(since, last, index));
  }

  /**
   * Returns true if the position lies in a range of indexes that a restore or forced recovery
   * skipped. This is detected by a large gap between the position and the next known revision.
   */
  private boolean isUndone(long position, long last, long index) {
    if (position == lastEvicted || position == last) {
      return false;
    }
    for (Change change : changes) {
      if (change.revision() >= position) {
        return change.revision() - position >= SKIPPED_MIN;
      }
    }
    return index - position >= SKIPPED_MIN;
  }

  /** Returns all retained changes, oldest first. */
  List<Change> all() {
    return List.copyOf(changes);
  }

  long lastEvicted() {
    return lastEvicted;
  }

  void restore(List<Change> kept, long forgottenBefore) {
    changes.clear();
    characters = 0;
    lastEvicted = forgottenBefore;
    kept.forEach(this::add);
  }

  private static long weight(Change change) {
    return (long) change.key().length() + change.value().map(String::length).orElse(0);
  }
}
