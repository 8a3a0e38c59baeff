// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.clock;

import io.quorate.core.port.Clock;
import io.quorate.core.protocol.Now;
import io.quorate.sim.world.World;

/**
 * The monotonic and wall clocks of one machine. They start at an arbitrary offset and drift, and
 * the wall clock can be stepped. They survive crashes of the replica.
 */
public final class SimClock implements Clock {
  /** Wall-clock time at the start of every simulation: 2025-01-01T00:00:00Z. */
  public static final long EPOCH_WALL_NANOS = 1_735_689_600_000_000_000L;

  private final World world;
  private final long monotonicOffset;
  private long ratePpm;
  private long rateSinceNanos;
  private long elapsedAtRateChange;
  private long wallOffset;
  private long busyNanos;
  private long readAheadNanos;
  private boolean stepped;

  /**
   * Creates the clocks of a machine.
   *
   * @param ratePpm the drift in parts per million; positive is fast and negative is slow
   */
  public SimClock(World world, long monotonicOffset, long wallOffset, long ratePpm) {
    this.world = world;
    this.monotonicOffset = monotonicOffset;
    this.wallOffset = wallOffset;
    this.ratePpm = ratePpm;
  }

  @Override
  public Now now() {
    readAheadNanos = Math.max(readAheadNanos, busyNanos);
    long elapsed = elapsed(world.now() + busyNanos);
    return new Now(monotonicOffset + elapsed, EPOCH_WALL_NANOS + wallOffset + elapsed);
  }

  @Override
  public long monotonicNanos() {
    return monotonicOffset + elapsed(world.now() + busyNanos);
  }

  /**
   * Returns how far ahead of the simulation a busy actor has ever read the wall clock. Its turn is
   * one event, so the other actors see that reading earlier than real threads could.
   */
  public long readAheadNanos() {
    return readAheadNanos;
  }

  /** Lets time pass for the running actor only, which simulates a slow computation. */
  public void spend(long nanos) {
    busyNanos += nanos;
  }

  /** Returns the time that the running actor has spent in its current turn. */
  public long busyNanos() {
    return busyNanos;
  }

  /** Ends an actor's turn, and returns the virtual time until which that actor is busy. */
  public long endTurn() {
    long until = world.now() + busyNanos;
    busyNanos = 0;
    return until;
  }

  /** Steps the wall clock forward or backward. */
  public void step(long nanos) {
    wallOffset += nanos;
    stepped = true;
  }

  /** Returns true if the wall clock was ever stepped, so that a replica may have a wrong time. */
  public boolean wasStepped() {
    return stepped;
  }

  /** Sets the drift of both clocks in parts per million; positive is fast and negative is slow. */
  public void setRate(long ppm) {
    elapsedAtRateChange = elapsed(world.now());
    rateSinceNanos = world.now();
    ratePpm = ppm;
  }

  /** Returns the virtual time at which the monotonic clock reaches {@code monotonicNanos}. */
  public long worldTimeOf(long monotonicNanos) {
    long elapsed = monotonicNanos - monotonicOffset;
    if (elapsed <= elapsedAtRateChange) {
      return rateSinceNanos;
    }
    long ahead = elapsed - elapsedAtRateChange;
    long guess = rateSinceNanos + ahead - driftNanos(ahead);
    while (elapsed(guess) < elapsed) {
      guess += Math.max(1, (elapsed - elapsed(guess)) / 2);
    }
    return guess;
  }

  private long elapsed(long worldNanos) {
    long since = worldNanos - rateSinceNanos;
    return elapsedAtRateChange + since + driftNanos(since);
  }

  private long driftNanos(long nanos) {
    return nanos / 1_000_000 * ratePpm + nanos % 1_000_000 * ratePpm / 1_000_000;
  }
}
