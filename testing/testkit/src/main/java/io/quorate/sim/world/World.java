// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.world;

import io.quorate.sim.trace.TraceKind;
import io.quorate.sim.trace.TraceLog;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.PriorityQueue;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * A discrete-event simulation. Events run on the caller's thread, ordered by time and sequence
 * number. Virtual time jumps from event to event, so idle time costs nothing.
 *
 * <p>This class is not thread-safe. The first failure ends the run.
 */
public final class World {

  /** Observes trace lines. */
  public interface Listener {
    /** Called for each trace line, in the middle of an event. Must not modify the simulation. */
    void onTrace(TraceKind kind, String at, Object what);
  }

  /** A scheduled event that can be cancelled. */
  public static final class Timer implements Comparable<Timer> {
    private final long nanos;
    private final long sequence;
    private @Nullable Runnable action;

    Timer(long nanos, long sequence, Runnable action) {
      this.nanos = nanos;
      this.sequence = sequence;
      this.action = action;
    }

    /** Returns the time at which the event is due. */
    public long nanos() {
      return nanos;
    }

    /** Cancels the event. Has no effect if it has already run. */
    public void cancel() {
      action = null;
    }

    @Override
    public int compareTo(Timer other) {
      int byTime = Long.compare(nanos, other.nanos);
      return byTime != 0 ? byTime : Long.compare(sequence, other.sequence);
    }
  }

  private static final long SOON_NANOS = 20_000_000;

  // Most events are due soon. They would have to pass hundreds of planned faults in a single heap.
  private final PriorityQueue<Timer> soon = new PriorityQueue<>();
  private final PriorityQueue<Timer> later = new PriorityQueue<>(1024);

  private final List<Listener> subscribers = new ArrayList<>();
  private final SimRandom random;
  private final TraceLog trace;
  private final Coverage coverage = new Coverage();
  private final long eventsMax;
  private long now;
  private long sequence;
  private long events;
  private int compactAtSize;
  private @Nullable String failure;

  /**
   * Creates a simulation at time 0 with no events.
   *
   * @param seed the seed of all random streams
   * @param eventsMax the number of events beyond which the run fails
   */
  public World(long seed, long eventsMax, TraceLog trace) {
    this.random = new SimRandom(seed);
    this.eventsMax = eventsMax;
    this.trace = trace;
  }

  /** Returns the virtual time in nanoseconds since the start. */
  public long now() {
    return now;
  }

  /** Returns a new random stream derived from the seed and the name. */
  public SimRandom random(String name) {
    return random.child(name);
  }

  /** Returns the trace. */
  public TraceLog trace() {
    return trace;
  }

  /** Returns the coverage counters. */
  public Coverage coverage() {
    return coverage;
  }

  /** Returns the number of events run so far. */
  public long events() {
    return events;
  }

  /** Schedules an event. A time in the past is treated as the current time. */
  public Timer at(long nanos, Runnable action) {
    Timer timer = new Timer(Math.max(nanos, now), sequence++, action);
    (timer.nanos - now < SOON_NANOS ? soon : later).add(timer);
    if (later.size() > compactAtSize) {
      compact();
    }
    return timer;
  }

  /** Most deadlines are cancelled long before they are due, and would slow down the queue. */
  private void compact() {
    List<Timer> live = later.stream().filter(timer -> timer.action != null).toList();
    later.clear();
    later.addAll(live);
    compactAtSize = 3 * live.size() + 64;
  }

  /** Schedules an event after a delay. */
  public Timer after(long delayNanos, Runnable action) {
    return at(now + delayNanos, action);
  }

  /** Runs an action after each of the delays, until a condition holds at the end of one. */
  public void repeatUntil(BooleanSupplier ended, LongSupplier delayNanos, Runnable action) {
    after(
        delayNanos.getAsLong(),
        () -> {
          if (!ended.getAsBoolean()) {
            action.run();
            repeatUntil(ended, delayNanos, action);
          }
        });
  }

  /** Runs an action periodically, for the rest of the run. */
  public void every(long periodNanos, Runnable action) {
    repeatUntil(() -> false, () -> periodNanos, action);
  }

  /** Adds a fault that belongs to no single machine to the trace. */
  public void traceFault(String what) {
    trace(TraceKind.FAULT, "world", what, 0);
  }

  /** Adds a line to the trace. Its hash includes {@code digest} instead of the description. */
  public void trace(TraceKind kind, String at, Object what, long digest) {
    trace(kind, at, null, what, digest);
  }

  /** Adds a line about a message to the trace. */
  public void trace(TraceKind kind, String at, @Nullable String peer, Object what, long digest) {
    trace.add(now, kind, at, peer, what, digest);
    for (int i = 0; i < subscribers.size(); i++) {
      subscribers.get(i).onTrace(kind, at, what);
    }
  }

  /** Adds a listener. */
  public void subscribe(Listener subscriber) {
    subscribers.add(subscriber);
  }

  /** Removes a listener that {@link #subscribe} added. Must not be called by a listener. */
  public void unsubscribe(Listener subscriber) {
    subscribers.remove(subscriber);
  }

  /** Fails the run. Only the first failure is kept. */
  public void fail(String what) {
    fail(Violation.Kind.OTHER, what);
  }

  /** Fails the run with a specific kind of violation. */
  public void fail(Violation.Kind kind, String what) {
    fail(new Violation(kind, what, null));
  }

  /** Fails the run because the simulated code threw an exception. */
  public void fail(Throwable cause, String what) {
    fail(new Violation(Violation.Kind.HALTED, what, cause));
  }

  private void fail(Violation violation) {
    if (failure == null) {
      failure = violation.message();
      trace(TraceKind.VIOLATION, "world", violation, 0);
    }
  }

  /** Returns the reason for the failure, or null if the run has not failed. */
  public @Nullable String failure() {
    return failure;
  }

  /** Runs the next event. Returns false if there is none or the run has failed. */
  public boolean step() {
    Timer timer = failure == null ? nextQueue().poll() : null;
    if (timer == null) {
      return false;
    }
    Runnable action = Objects.requireNonNull(timer.action);
    now = timer.nanos;
    timer.action = null;
    events++;
    if (events > eventsMax) {
      fail(
          Violation.Kind.ENDLESS_ACTIVITY,
          "the simulation did not finish within " + eventsMax + " events");
      return false;
    }
    trace.mix(now);
    action.run();
    return failure == null;
  }

  /** Runs all events that are due by the given time, and then advances the clock to that time. */
  public void runUntil(long nanos) {
    runUntil(() -> false, nanos);
  }

  /**
   * Runs until a condition holds. It is evaluated before the first event and after each event.
   *
   * @return false if the deadline passed, no events were left, or the run failed
   */
  public boolean runUntil(BooleanSupplier condition, long nanos) {
    while (failure == null) {
      if (condition.getAsBoolean()) {
        return true;
      }
      Timer next = nextQueue().peek();
      if (next == null || next.nanos > nanos) {
        now = Math.max(now, nanos);
        return false;
      }
      step();
    }
    return false;
  }

  /** Returns the queue that has the next event, after dropping the cancelled ones before it. */
  private PriorityQueue<Timer> nextQueue() {
    while (true) {
      boolean isSoon =
          later.isEmpty() || (!soon.isEmpty() && soon.element().compareTo(later.element()) < 0);
      PriorityQueue<Timer> queue = isSoon ? soon : later;
      if (queue.isEmpty() || queue.element().action != null) {
        return queue;
      }
      queue.remove();
    }
  }
}
