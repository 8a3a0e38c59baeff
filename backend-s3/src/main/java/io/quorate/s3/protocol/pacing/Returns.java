// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.protocol.pacing;

/**
 * Expects those back who were just answered. Callers that wait for each answer call again together,
 * within moments: a batch that leaves before they are all there parts them for good, and each half
 * then waits for the PUT of the other one, too.
 *
 * <p>They are there once as many calls have come as were answered. Since some may not call again,
 * the wait also ends once the answers have left and as much time has passed again, and never later
 * than after {@value #EACH_NANOS} ns for each of them and a millisecond.
 */
final class Returns {
  /** What an answer and the next call cost on a slow machine. */
  private static final long EACH_NANOS = 20_000;

  /** What the way there and back takes. */
  private static final long WAY_NANOS = 1_000_000;

  private final long mostNanos;
  private boolean expected;
  private boolean answering;
  private int waiting;
  private int missing;
  private long slot;
  private long sinceNanos;
  private long untilNanos;

  /** Nobody is expected, and nobody ever for longer than this. */
  Returns(long mostNanos) {
    this.mostNanos = mostNanos;
  }

  /** The callers of this slot get their answers as soon as it is applied. */
  void stored(long storedSlot, int commands, long now) {
    if (commands < 2) {
      return; // whoever is alone has nobody to wait for
    }
    missing = commands + (backAt(now) == now ? 0 : missing);
    long until = now + Math.min(mostNanos, WAY_NANOS + commands * EACH_NANOS);
    untilNanos = expected && untilNanos - until > 0 ? untilNanos : until;
    expected = true;
    answering = true;
    slot = storedSlot;
    sinceNanos = now;
  }

  /** All slots up to this one were applied. */
  void applied(long appliedSlot, long now) {
    if (answering && appliedSlot >= slot) {
      answering = false;
      long until = now + Math.min(mostNanos, WAY_NANOS + now - sinceNanos);
      untilNanos = untilNanos - until > 0 ? until : untilNanos;
    }
  }

  /** So many calls wait for the next batch. */
  void gathered(int commands) {
    missing = Math.max(0, missing - Math.max(0, commands - waiting));
    waiting = commands;
    expected &= missing > 0;
  }

  /** Those that waited are on their way. */
  void left() {
    waiting = 0;
  }

  /** When all are back that were expected; {@code now} if nobody is. */
  long backAt(long now) {
    return expected && untilNanos - now > 0 ? untilNanos : now;
  }
}
