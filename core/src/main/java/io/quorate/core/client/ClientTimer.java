// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.client;

import io.quorate.api.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The one timer of a client. It holds all of the client's sessions and pending calls, and runs each
 * on the client's actor when it is due. Thread-safe. It calls no other code while it holds its
 * lock, so callers may hold theirs.
 */
final class ClientTimer {
  static final long NEVER = Long.MAX_VALUE;

  /** Work that lasts until its {@link Entry} is stopped. */
  interface Task {
    /** Does what is due, and returns when to run again. It may be called early. */
    long run(long nowNanos);

    /** Fails the task's calls, because the client has ended. */
    void abort(String reason);

    /** Reports that a probe has found the successor of an unresponsive leader. */
    default void onLeaderReplaced(NodeId unresponsive) {}
  }

  private final Runnable wake;
  private final TreeSet<Entry> entries =
      new TreeSet<>((a, b) ->
          a.dueNanos != b.dueNanos
              ? Long.compare(a.dueNanos, b.dueNanos)
              : Long.compare(a.ordinal, b.ordinal));

  /** New entries, in no order. Most calls end before the actor runs, and are then never sorted. */
  private final List<Entry> unsorted = new ArrayList<>();

  private long lastOrdinal;

  /** The actor runs by this time, so an entry that is due later need not wake it. */
  private long plannedNanos = NEVER;

  private volatile @Nullable String closedReason;

  ClientTimer(Runnable wake) {
    this.wake = wake;
  }

  /** A task's place in the schedule. */
  final class Entry {
    private final Task task;
    private long ordinal;
    private int unsortedIndex = -1;
    private volatile long dueNanos = NEVER;

    Entry(Task task) {
      this.task = task;
    }

    /** Adds the task. Returns why the client has ended instead, and otherwise null. */
    @Nullable String start(long firstNanos) {
      boolean early;
      synchronized (ClientTimer.this) {
        if (closedReason != null) {
          return closedReason;
        }
        ordinal = ++lastOrdinal;
        unsortedIndex = unsorted.size();
        unsorted.add(this);
        early = setDue(firstNanos);
      }
      if (early) {
        wake.run();
      }
      return null;
    }

    /** Makes a started task run no later than the given time. Takes no lock if it already does. */
    void runBy(long nanos) {
      if (nanos < dueNanos && advance(nanos)) {
        wake.run();
      }
    }

    void runSoon() {
      runBy(Long.MIN_VALUE);
    }

    private boolean advance(long nanos) {
      synchronized (ClientTimer.this) {
        return nanos < dueNanos && remove() && insert(nanos);
      }
    }

    /** Returns true if the actor must be woken. */
    private boolean insert(long nanos) {
      boolean early = setDue(nanos);
      entries.add(this);
      return early;
    }

    private boolean setDue(long nanos) {
      dueNanos = nanos;
      boolean early = nanos < plannedNanos;
      plannedNanos = Math.min(plannedNanos, nanos);
      return early;
    }

    /** Removes the task. Returns false if it was not started, or has been stopped already. */
    boolean stop() {
      synchronized (ClientTimer.this) {
        return remove();
      }
    }

    private boolean remove() {
      if (unsortedIndex < 0) {
        return entries.remove(this);
      }
      Entry last = unsorted.removeLast();
      if (last != this) {
        unsorted.set(unsortedIndex, last);
        last.unsortedIndex = unsortedIndex;
      }
      unsortedIndex = -1;
      return true;
    }
  }

  /** Runs the tasks that are due. The actor must then call {@link #plan}. */
  void run(long nowNanos) {
    List<Entry> due = new ArrayList<>();
    synchronized (this) {
      sort();
      plannedNanos = Long.MIN_VALUE;
      while (!entries.isEmpty() && entries.first().dueNanos <= nowNanos) {
        Entry first = entries.first();
        entries.remove(first);
        first.insert(NEVER);
        due.add(first);
      }
    }
    for (Entry entry : due) {
      entry.runBy(entry.task.run(nowNanos));
    }
  }

  /** Returns when the actor must run again. */
  synchronized long plan(long nowNanos) {
    sort();
    plannedNanos = entries.isEmpty() ? NEVER : entries.first().dueNanos;
    return Math.max(plannedNanos, nowNanos + 1);
  }

  private void sort() {
    for (Entry entry : unsorted) {
      entry.unsortedIndex = -1;
      entries.add(entry);
    }
    unsorted.clear();
  }

  synchronized List<Task> tasks() {
    sort();
    return entries.stream().map(entry -> entry.task).toList();
  }

  /** Returns why new tasks are rejected, or null if they are accepted. */
  @Nullable String closedReason() {
    return closedReason;
  }

  /** Aborts all tasks, and rejects new ones. */
  void close(String reason) {
    closedReason = reason;
    tasks().forEach(task -> task.abort(reason));
  }
}
