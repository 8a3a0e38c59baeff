// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.protocol.pacing;

/**
 * Delays a batch until callers that have just received results have submitted their next commands.
 * Synchronous callers submit again at almost the same time. Sending a batch too early would split
 * the callers across two alternating batches, so that each command would wait for two PUTs instead
 * of one.
 *
 * <p>The wait ends when the number of new commands equals the number of results delivered. Some
 * callers may not submit again, so the wait also ends after about twice the time it took to deliver
 * the results. It never exceeds one millisecond plus {@value #PER_CALLER_NANOS} ns per caller.
 */
final class CommandArrivalEstimator {
  /**
   * Estimated time for a slow machine to deliver one result and receive the caller's next command.
   */
  private static final long PER_CALLER_NANOS = 20_000;

  /** Assumed round-trip time to a caller. */
  private static final long ROUND_TRIP_NANOS = 1_000_000;

  private final long maxNanos;
  private boolean expectingCommands;
  private boolean deliveringResults;
  private int queuedCommands;
  private int expectedCommands;
  private long slot;
  private long storedAtNanos;
  private long deadlineNanos;

  /** Creates an instance that never waits longer than {@code maxNanos}. */
  CommandArrivalEstimator(long maxNanos) {
    this.maxNanos = maxNanos;
  }

  /**
   * Starts waiting for new commands from the callers whose commands were just stored. These callers
   * receive their results once the slot is applied.
   */
  void onStored(long storedSlot, int commands, long now) {
    if (commands < 2) {
      // There is no benefit in delaying the next batch for a single caller.
      return;
    }
    expectedCommands = commands + (waitUntil(now) == now ? 0 : expectedCommands);
    long until = now + Math.min(maxNanos, ROUND_TRIP_NANOS + commands * PER_CALLER_NANOS);
    deadlineNanos = expectingCommands && deadlineNanos - until > 0 ? deadlineNanos : until;
    expectingCommands = true;
    deliveringResults = true;
    slot = storedSlot;
    storedAtNanos = now;
  }

  /** Records that all slots up to {@code appliedSlot} are applied. */
  void onApplied(long appliedSlot, long now) {
    if (deliveringResults && appliedSlot >= slot) {
      deliveringResults = false;
      long until = now + Math.min(maxNanos, ROUND_TRIP_NANOS + now - storedAtNanos);
      deadlineNanos = deadlineNanos - until > 0 ? until : deadlineNanos;
    }
  }

  /** Records the number of commands waiting for the next batch. */
  void setQueuedCommands(int commands) {
    expectedCommands = Math.max(0, expectedCommands - Math.max(0, commands - queuedCommands));
    queuedCommands = commands;
    expectingCommands &= expectedCommands > 0;
  }

  /** Records that the waiting commands were sent. */
  void onSent() {
    queuedCommands = 0;
  }

  /**
   * Returns the time until which the next batch should be delayed, or {@code now} if no further
   * commands are expected.
   */
  long waitUntil(long now) {
    return expectingCommands && deadlineNanos - now > 0 ? deadlineNanos : now;
  }
}
