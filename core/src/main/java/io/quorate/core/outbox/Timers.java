// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.outbox;

import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The pending timers of a group, indexed by unique name and by due time. Both indexes always
 * contain the same timers.
 */
public final class Timers {
  /** The maximum number of pending timers. */
  static final int MAX = 1_000_000;

  private static final int NAME_CHARS_MAX = 256;

  private final TreeMap<String, Timer> byName = new TreeMap<>();
  private final TreeSet<Timer> byTime = new TreeSet<>(Timer.ORDER);

  /** Throws unless a command may schedule a timer with this name. */
  void checkCanAdd(String name) {
    if (name.length() > NAME_CHARS_MAX) {
      throw new IllegalArgumentException(
          "timer name must have at most " + NAME_CHARS_MAX + " characters, not " + name.length());
    }
    if (byName.size() >= MAX && !byName.containsKey(name)) {
      throw new IllegalStateException("the group has reached its limit of " + MAX + " timers");
    }
  }

  /**
   * Adds a timer, and returns the one that it replaces. It ignores the limit, which a rollback can
   * exceed if it restores cancelled timers and keeps scheduled ones.
   */
  @Nullable Timer put(Timer timer) {
    Timer replaced = byName.put(timer.name(), timer);
    if (replaced != null) {
      byTime.remove(replaced);
    }
    byTime.add(timer);
    return replaced;
  }

  /** Removes and returns a timer, or returns null if there is none with that name. */
  @Nullable Timer remove(String name) {
    Timer removed = byName.remove(name);
    if (removed != null) {
      byTime.remove(removed);
    }
    return removed;
  }

  /**
   * Returns the timer that a fire command refers to, or null if it was replaced, cancelled or
   * already fired.
   */
  @Nullable Timer find(Firing firing) {
    Timer like = new Timer("", firing.origin(), firing.dueNanos(), new byte[0]);
    Timer found = byTime.ceiling(like);
    return found != null && Timer.ORDER.compare(found, like) == 0 ? found : null;
  }

  /** Returns the fire commands for up to {@code limit} timers that are due, earliest first. */
  public List<Firing> due(long timeNanos, int limit) {
    List<Firing> due = new ArrayList<>();
    for (Timer timer : byTime) {
      if (timer.dueNanos() > timeNanos || due.size() == limit) {
        break;
      }
      due.add(new Firing(timer.dueNanos(), timer.origin()));
    }
    return due;
  }

  /** Returns the consensus time of the next timer, or {@code Long.MAX_VALUE} if there is none. */
  public long nextNanos() {
    return byTime.isEmpty() ? Long.MAX_VALUE : byTime.first().dueNanos();
  }

  /** Returns the number of timers. */
  public int size() {
    return byName.size();
  }

  /** Returns all timers in a new array. */
  Timer[] toArray() {
    return byTime.toArray(Timer[]::new);
  }
}
